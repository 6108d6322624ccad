#include "jackdaw/log/offset_checkpoint.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::log {

namespace {

constexpr std::string_view topics_suffix = "-topics";

// A corrupt log start offset would make all replicas delete records, so that checkpoint ends with an entry that has the
// CRC of the text before it. No topic has this name. A program that keeps the entry as a partition's sorts it first,
// where it is ignored.
constexpr std::string_view checksummed_name = "/log-start-offset-checkpoint";
constexpr std::string_view checksum_topic = "#crc32c";

std::string checksum_entry(std::string_view text) {
  return std::string(checksum_topic) + " 0 " + std::to_string(crc32c(as_bytes(text))) + '\n';
}

std::string_view last_line(std::string_view text) { return text.substr(text.rfind('\n', text.size() - 2) + 1); }

bool has_wrong_checksum(std::string_view text) {
  const auto entry = last_line(text);
  return entry.starts_with(checksum_topic) && entry != checksum_entry(text.substr(0, text.size() - entry.size()));
}

std::string encode(const offset_checkpoint::table& table, bool has_checksum) {
  std::string out = "0\n" + std::to_string(table.size() + (has_checksum ? 1 : 0)) + '\n';
  for (const auto& [tp, row] : table) {
    out += tp.topic;
    out += ' ' + std::to_string(tp.partition.value()) + ' ' + std::to_string(row.value.value()) + '\n';
  }
  if (has_checksum) out += checksum_entry(out);
  return out;
}

// Calls `take(words)` for each row; false if one call returns false, or the text isn't such a file.
template <class Take>
bool decode_rows(std::string_view text, Take take) {
  text_lines lines(text);
  if (lines.next() != "0") return false;
  const auto count = lines.next_number();
  if (!count || *count < 0) return false;
  for (std::int64_t i = 0; i < *count; ++i) {
    text_words words(lines.next());
    if (!take(words)) return false;
  }
  return lines.at_end();
}

bool decode(std::string_view text, offset_checkpoint::table& out) {
  return decode_rows(text, [&out](text_words& words) {
    const std::string_view topic = words.next();
    const auto partition = words.next_number();
    const auto value = words.next_number();
    if (topic.empty() || !partition || !value || !words.at_end()) return false;
    if (*partition < 0 || *partition > INT32_MAX || *value < 0) return false;
    if (topic == checksum_topic) return true;
    out[{std::string(topic), partition_id{static_cast<std::int32_t>(*partition)}}] = {offset{*value}, {}};
    return true;
  });
}

std::string encode(const offset_checkpoint::topic_ids& topics) {
  std::string out = "0\n" + std::to_string(topics.size()) + '\n';
  for (const auto& [name, id] : topics) out += name + ' ' + to_string(id) + '\n';
  return out;
}

bool decode(std::string_view text, offset_checkpoint::topic_ids& out) {
  return decode_rows(text, [&out](text_words& words) {
    const std::string_view name = words.next();
    const auto id = parse_uuid(words.next());
    if (name.empty() || !id || !words.at_end()) return false;
    out[std::string(name)] = *id;
    return true;
  });
}

// Each name has one topic at a time: the one whose offsets were set last. Rows that an earlier topic of the name left
// are kept out of the file.
offset_checkpoint::topic_ids keep_one_topic_a_name(offset_checkpoint::table& table,
                                                   const offset_checkpoint::topic_ids& newest) {
  offset_checkpoint::topic_ids topics;
  for (auto at = table.begin(); at != table.end();) {
    const auto& [tp, row] = *at;
    const auto now = newest.find(tp.topic);
    auto& known = topics.try_emplace(tp.topic, now != newest.end() ? now->second : row.topic).first->second;
    if (known.is_zero()) known = row.topic;
    at = row.speaks_of(known) ? std::next(at) : table.erase(at);
  }
  return topics;
}

bool removes(const offset_checkpoint::change& c, const checkpointed& row) {
  return !c.value && (c.topic.is_zero() || row.speaks_of(c.topic));
}

// Gives the rows their topic ids.
void tell_topics(offset_checkpoint::table& table, const offset_checkpoint::topic_ids& topics, bool was_clean) {
  for (auto at = table.begin(); at != table.end();) {
    const auto topic = topics.find(at->first.topic);
    if (topic != topics.end()) at->second.topic = topic->second;
    at = topic != topics.end() || was_clean ? std::next(at) : table.erase(at);
  }
}

}  // namespace

result<offset_checkpoint> offset_checkpoint::load(disk& d, std::string path, bool was_clean) {
  offset_checkpoint out;
  out.path_ = std::move(path);
  out.table_ = std::make_unique<table>();
  auto content = read_whole(d, out.path_);
  if (!content && content.error().code == errc::not_found) return out;
  if (!content) return content.error();
  if (!decode(as_text(*content), *out.table_)) return fail(errc::corrupt, out.path_ + " is corrupt");
  if (!out.table_->empty() && has_wrong_checksum(as_text(*content))) {
    return fail(errc::corrupt, out.path_ +
                                   " is corrupt: its checksum does not match. Restore or remove the file; without "
                                   "it, records removed by DeleteRecords can reappear");
  }
  auto topics = read_whole(d, out.path_ + std::string(topics_suffix));
  if (!topics && topics.error().code == errc::not_found) return out;
  if (!topics) return topics.error();
  out.topics_.emplace();
  if (!decode(as_text(*topics), *out.topics_)) out.topics_->clear();  // as if the rows' topics weren't known
  tell_topics(*out.table_, *out.topics_, was_clean);
  // A file of an earlier release gets its checksum with the next write, even if no offset changes.
  const bool lacks_checksum =
      out.path_.ends_with(checksummed_name) && !last_line(as_text(*content)).starts_with(checksum_topic);
  if (const auto first = out.table_->begin();
      lacks_checksum && first != out.table_->end() && !first->second.topic.is_zero())
    out.changes_[first->first] = {first->second.value, first->second.topic};
  return out;
}

std::string offset_checkpoint::file_content(const table& rows) { return encode(rows, false); }

void offset_checkpoint::set(const topic_partition& tp, const uuid& topic, offset value) {
  JD_ASSERT(value.value() >= 0 && !tp.topic.empty(), tp.topic, value.value());  // such a file couldn't be read again
  if (find(tp) == checkpointed{value, topic}) return;
  changes_[tp] = {value, topic};
  if (!topic.is_zero()) newest_[tp.topic] = topic;
}

void offset_checkpoint::remove(const topic_partition& tp, const uuid& topic) {
  const auto changed = changes_.find(tp);
  const bool is_anothers = changed != changes_.end() && changed->second.value &&
                           !removes({std::nullopt, topic}, {*changed->second.value, changed->second.topic});
  if (!is_anothers) changes_[tp] = {std::nullopt, topic};
}

std::optional<checkpointed> offset_checkpoint::find(const topic_partition& tp) const {
  const auto changed = changes_.find(tp);
  if (changed != changes_.end() && changed->second.value)
    return checkpointed{*changed->second.value, changed->second.topic};
  // While a write has the table, its rows can't be read: set() then notes even offsets that may not have changed.
  if (!table_) return std::nullopt;
  const auto known = table_->find(tp);
  if (known == table_->end()) return std::nullopt;
  if (changed != changes_.end() && removes(changed->second, known->second)) return std::nullopt;
  return known->second;
}

const offset_checkpoint::table& offset_checkpoint::written() const {
  JD_ASSERT(table_ != nullptr, path_);
  return *table_;
}

offset_checkpoint::write_job* offset_checkpoint::prepare_write() {
  if (changes_.empty() || !table_) return nullptr;
  job_ = std::make_unique<write_job>();
  auto& job = *job_;
  job.path_ = path_;
  job.table_ = std::move(table_);
  job.topics_ = std::move(topics_);
  job.changes_.reserve(changes_.size());
  for (auto& [tp, value] : changes_) job.changes_.emplace_back(tp, value);
  changes_.clear();
  job.newest_ = std::exchange(newest_, {});
  return &job;
}

// The topic IDs are written second, so that they never claim an earlier topic's rows. Only in a new checkpoint do they
// come first: rows without that file would apply to any later topic with the same name.
result<void> offset_checkpoint::write_job::run(disk& d) {
  JD_ASSERT(table_ != nullptr && !written_, path_, changes_.size());
  for (const auto& [tp, c] : changes_) {
    if (c.value) {
      (*table_)[tp] = {*c.value, c.topic};
    } else if (const auto row = table_->find(tp); row != table_->end() && removes(c, row->second)) {
      table_->erase(row);
    }
  }
  auto topics = keep_one_topic_a_name(*table_, newest_);
  const auto write_topics = [&]() -> result<void> {
    if (topics_ == topics) return {};
    const std::string ids = encode(topics);
    auto done = replace_file(d, path_ + std::string(topics_suffix), as_bytes(ids), true);
    if (done) topics_ = topics;
    return done;
  };
  if (!topics_ && !d.exists(path_)) {
    if (auto done = write_topics(); !done) return done;
  }
  const std::string text = encode(*table_, path_.ends_with(checksummed_name) && !table_->empty());
  if (auto done = replace_file(d, path_, as_bytes(text), true); !done) return done;
  if (auto done = write_topics(); !done) return done;
  written_ = true;
  return {};
}

void offset_checkpoint::write_done() {
  JD_ASSERT(!table_ && job_ != nullptr, path_);
  const auto job = std::move(job_);
  table_ = std::move(job->table_);
  topics_ = std::move(job->topics_);
  failures_ = job->written_ ? 0 : failures_ + 1;
  if (job->written_) return;
  for (auto& [tp, value] : job->changes_) changes_.try_emplace(tp, value);
  newest_.merge(job->newest_);
}

result<void> offset_checkpoint::write_now(disk& d) {
  if (job_) write_done();
  auto* job = prepare_write();
  if (job == nullptr) return {};
  auto written = job->run(d);
  write_done();
  return written;
}

}  // namespace jackdaw::log
