#include "dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "dead_letter_queue.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "partitions/topic_settings.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

constexpr int tries_max = 5;
constexpr int reads_max = 12;  // over two minutes and a half: without its record there is no letter
constexpr duration longest_pause_between_tries = std::chrono::seconds(30);
constexpr duration first_pause_between_tries = std::chrono::milliseconds(100);
// Limits of one batch: its bytes, well below any max.message.bytes, and its records.
constexpr std::size_t batch_bytes_max = 512 << 10;
constexpr std::int64_t batch_records_max = 1000;

std::string prefix_of_queues(const shard_state& shard) {
  return setting<std::string>(*shard.image, shard.config(), "errors.deadletterqueue.topic.name.prefix");
}

std::optional<std::vector<std::byte>> to_copy(const std::optional<bytes_view>& bytes) {
  if (!bytes) return std::nullopt;
  return std::vector<std::byte>(bytes->begin(), bytes->end());
}

}  // namespace

// Records that were read to be copied into letters.
struct read_records {
  std::map<offset, letter_content> contents;  // an offset before `end` that is missing here has no record
  offset end;                                 // records from here on are read for the next batch
};

namespace {

// Copies the slice's records from `first` to `last`.
result<read_records> records_in(const file_slice& slice, offset first, offset last) {
  std::vector<std::byte> bytes(slice.size);
  const auto got = slice.size == 0 ? result<std::size_t>(0) : slice.file->read_at(bytes, slice.position);
  if (!got) return got.error();
  bytes.resize(*got);
  read_records found{{}, first};
  protocol::batch_iterator batches(bytes);
  protocol::record_reader reader;
  for (;;) {
    auto batch = batches.next();
    if (!batch) return batch.error();
    if (!*batch) break;
    found.end = (*batch)->next_offset();
    if ((*batch)->magic() != protocol::batch_magic || (*batch)->is_control()) continue;
    if (auto opened = reader.open(**batch); !opened) return opened.error();
    for (protocol::record_view record;;) {
      auto more = reader.next(record);
      if (!more) return more.error();
      if (!*more) break;
      if (record.offset >= first && record.offset <= last)
        found.contents[record.offset] = {to_copy(record.key), to_copy(record.value)};
    }
  }
  if (found.end <= first) return fail(errc::io, "nothing was read");
  return found;
}

}  // namespace

struct dead_letters::letters {
  share_key key;
  std::string source;   // the topic's name
  dead_records dead;    // records that have no letter yet
  offset batch_last{};  // the last offset of the batch that is being written
  share_config config;
  unique_function<void()> done;
  std::optional<read_records> records{};         // only where letters have copies of them
  std::int64_t records_max = batch_records_max;  // of a batch
  int tries = 0;
};

void dead_letters::write(const share_key& key, const dead_records& dead, const share_config& config,
                         unique_function<void()> done) {
  const auto* topic = shard_.image->find_topic(key.partition.topic_id);
  if (topic == nullptr || !has_dead_letter_queues(*shard_.image)) return done();
  auto l = std::make_shared<letters>(letters{key, topic->name(), dead, dead.first, config, std::move(done)});
  // Posted, because the caller is still in the middle of giving up the records.
  shard_.env.post(shard_.id(), [this, l](broker::shard&) { go_on(l); });
}

void dead_letters::go_on(const letters_ptr& l) {
  if (l->dead.first > l->dead.last) return l->done();
  if (find_queue(l) == nullptr) return;
  if (l->config.copy_dead_letters && !l->records) return read(l);
  send(l);
}

// Null: the queue can't be used yet. Its creation or the next try goes on with the letters, or they are given up.
const metadata::topic* dead_letters::find_queue(const letters_ptr& l) {
  const auto& name = l->config.dead_letter_topic;
  const auto prefix = prefix_of_queues(shard_);
  const auto* topic = shard_.image->find_topic(name);
  if (!name.starts_with(prefix)) {
    failed(l, "its name doesn't begin with '" + prefix + "' (errors.deadletterqueue.topic.name.prefix)", 1);
  } else if (topic == nullptr && may_create_queues(shard_)) {
    create(l);
  } else if (topic == nullptr) {
    failed(l, "there is no such topic, and errors.deadletterqueue.auto.create.topics.enable is false", 1);
  } else if (!takes_dead_letters(shard_, name)) {
    failed(l, "errors.deadletterqueue.group.enable of the topic is false", 1);
  } else {
    return topic;
  }
  return nullptr;
}

void dead_letters::create(const letters_ptr& l) {
  create_queue(shard_, l->config.dead_letter_topic, [this, l](error_code code) {
    if (code == error_code::none && shard_.image->find_topic(l->config.dead_letter_topic) != nullptr) return go_on(l);
    failed(l, "it could not be created: " + std::string(protocol::name_of(code)), tries_max);
  });
}

// ---- records

void dead_letters::read(const letters_ptr& l) {
  auto job = std::make_unique<read_job>();
  auto& item = job->items.emplace_back();
  item.target.topic_id = l->key.partition.topic_id;
  item.target.partition = l->key.partition.partition;
  item.target.fetch_offset = l->dead.first;
  item.target.max_bytes = batch_bytes_max;
  job->max_bytes = batch_bytes_max;
  job->done = [this, l](read_job_ptr filled) {
    auto& given = filled->items.front();
    if (given.error == error_code::offset_out_of_range && given.log_start_offset > l->dead.first) {
      skip(l, std::min(given.log_start_offset, l->dead.last + 1), "the log doesn't have them any more");
    } else if (given.error != error_code::none) {
      failed(l, "they can't be read: " + std::string(protocol::name_of(given.error)), reads_max);
    } else {
      copy_records(l, std::make_shared<file_slice>(std::move(given.records)));
    }
  };
  shard_.partitions.read(std::move(job));
}

void dead_letters::copy_records(const letters_ptr& l, const std::shared_ptr<file_slice>& slice) {
  auto copied = std::make_shared<result<read_records>>(fail(errc::io, "nothing was read"));
  shard_.env.run_on_worker(
      work_class::read, [l, slice, copied] { *copied = records_in(*slice, l->dead.first, l->dead.last); },
      [this, l, copied] {
        if (!*copied) return failed(l, "they can't be read: " + to_string(copied->error()), reads_max);
        l->records = std::move(**copied);
        send(l);
      });
}

// Records before `end` get no letter.
void dead_letters::skip(const letters_ptr& l, offset end, const std::string& why) {
  log_lost(*l, end - 1, why);
  l->dead.first = end;
  l->records.reset();
  l->tries = 0;
  go_on(l);
}

namespace {

struct letter_text {
  std::array<std::string, 6> values;

  // Kafka's names.
  static constexpr std::array<std::string_view, 6> names{"__dlq.errors.topic",          "__dlq.errors.partition",
                                                         "__dlq.errors.offset",         "__dlq.errors.group",
                                                         "__dlq.errors.delivery.count", "__dlq.errors.message"};

  std::array<protocol::record_header, 6> headers() const {
    std::array<protocol::record_header, 6> all;
    for (std::size_t i = 0; i < all.size(); ++i) {
      all[i].key = names[i];
      all[i].value = as_bytes(values[i]);
    }
    return all;
  }
};

}  // namespace

// Adds the next letters to the batch, as many as fit. Returns the offset behind the last one.
offset dead_letters::fill(protocol::batch_builder& builder, const letters& l) const {
  const auto& d = l.dead;
  auto at = d.first;
  for (; at <= d.last && builder.record_count() < l.records_max; ++at) {
    const letter_text text{
        {l.source, std::to_string(l.key.partition.partition.value()), std::to_string(at.value()), l.key.group,
         std::to_string(d.delivery_count),
         d.is_rejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."}};
    const auto headers = text.headers();
    protocol::new_record record;
    record.timestamp = shard_.now.wall;
    record.headers = headers;
    if (l.records) {
      if (at >= l.records->end) break;
      const auto found = l.records->contents.find(at);
      if (found == l.records->contents.end()) continue;  // compacted away
      if (found->second.key) record.key = *found->second.key;
      if (found->second.value) record.value = *found->second.value;
    }
    const auto size = builder.uncompressed_size_bytes() + protocol::batch_builder::size_bound(record);
    if (!builder.empty() && size > batch_bytes_max) break;
    builder.add(record);
  }
  return at;
}

void dead_letters::send(const letters_ptr& l) {
  const auto* queue = find_queue(l);
  if (queue == nullptr) return;
  protocol::batch_builder builder;
  l->batch_last = fill(builder, *l) - 1;
  if (builder.empty()) return written(l);
  const auto made = builder.finish();
  JD_ASSERT(made, l->key.group);
  const partition_id to{l->key.partition.partition.value() % queue->partition_count()};
  write_to_queue(shard_, *queue, to, made->bytes(), [this, l](error_code code) { sent(l, code); });
}

void dead_letters::sent(const letters_ptr& l, error_code code) {
  if (code == error_code::message_too_large && l->records) {
    // Letter by letter, so that only those that are too large are lost.
    if (l->records_max == 1) return skip(l, l->batch_last + 1, "with its headers it is larger than the queue allows");
    l->records_max = 1;
    return send(l);
  }
  if (code != error_code::none) return failed(l, std::string(protocol::name_of(code)), tries_max);
  written(l);
}

void dead_letters::written(const letters_ptr& l) {
  l->dead.first = l->batch_last + 1;
  l->records.reset();
  l->tries = 0;
  go_on(l);
}

void dead_letters::log_lost(const letters& l, offset last, const std::string& why) const {
  shard_.log(
      log_level::warning,
      fmt::format("records {} to {} of {}-{}, given up by the share group {}, are not in its dead-letter queue {}: {}",
                  l.dead.first.value(), last.value(), l.source, l.key.partition.partition.value(), l.key.group,
                  l.config.dead_letter_topic, why));
}

void dead_letters::failed(const letters_ptr& l, const std::string& why, int tries) {
  if (++l->tries < tries) {
    const auto pause = std::min<duration>(first_pause_between_tries * (1 << l->tries), longest_pause_between_tries);
    shard_.timers.schedule(shard_.now.steady + pause, [this, l] { go_on(l); });
    return;
  }
  log_lost(*l, l->dead.last, why);
  l->done();
}

}  // namespace jackdaw::broker
