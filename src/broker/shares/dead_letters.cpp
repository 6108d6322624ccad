#include "dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "context/waits.hpp"
#include "entry/shard_state.hpp"
#include "handlers/records/dead_letter_queue.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "partitions/topic_settings.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

constexpr int tries_max = 5;
constexpr int reads_max = 12;  // over two minutes and a half: without its record there is no letter
constexpr duration first_pause_between_tries = std::chrono::milliseconds(100);
constexpr backoff dead_letter_backoff(2 * first_pause_between_tries, std::chrono::seconds(30));
// Limits of one batch: its bytes, well below any max.message.bytes, and its records.
constexpr std::size_t batch_bytes_max = 512 << 10;
constexpr std::int64_t batch_records_max = 1000;

std::string prefix_of_queues(const shard_context& shard) {
  return setting<std::string>(*shard.image, shard.config(), "errors.deadletterqueue.topic.name.prefix");
}

std::optional<std::vector<std::byte>> to_copy(const std::optional<bytes_view>& bytes) {
  if (!bytes) return std::nullopt;
  return std::vector<std::byte>(bytes->begin(), bytes->end());
}

struct letter_content {
  std::optional<std::vector<std::byte>> key;
  std::optional<std::vector<std::byte>> value;
};

// Records that were read to be copied into letters.
struct copied_records {
  std::map<offset, letter_content> contents;  // an offset before `end` that is missing here has no record
  offset end;                                 // records from here on are read for the next batch
};

// Copies the slice's records from `first` to `last`.
result<copied_records> records_in(const file_slice& slice, offset first, offset last) {
  std::vector<std::byte> bytes(slice.size);
  const auto got = slice.size == 0 ? result<std::size_t>(0) : slice.file->read_at(bytes, slice.position);
  if (!got) return got.error();
  bytes.resize(*got);
  copied_records found{{}, first};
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
  if (found.end <= first) return fail(errc::io, "the read returned no records");
  return found;
}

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

// Writes the letters for one range of records, batch by batch.
class letter_writer {
 public:
  letter_writer(shard_state& shard, share_key key, std::string source, const dead_records& dead, share_config config)
      : shard_(shard), key_(std::move(key)), source_(std::move(source)), config_(std::move(config)), dead_(dead) {}
  task<> write_all();

 private:
  struct failure {
    std::string why;
    int tries_allowed;
  };
  // Nothing: the step brought the letters forward.
  using step = task<std::optional<failure>>;

  step next_step();
  step create_missing_queue();
  step copy_records();
  step write_batch(const metadata::topic* queue);
  offset fill(protocol::batch_builder& builder) const;
  void continue_at(offset first);
  void give_up_before(offset end, const std::string& why);

  shard_state& shard_;
  const share_key key_;
  const std::string source_;  // the topic's name
  const share_config config_;
  dead_records dead_;                             // records that have no letter yet
  std::optional<copied_records> records_;         // only where letters have copies of them
  std::int64_t records_max_ = batch_records_max;  // of a batch
  int tries_ = 0;
};

task<> letter_writer::write_all() {
  while (dead_.first <= dead_.last) {
    const auto failed = co_await next_step();
    if (!failed) continue;
    if (++tries_ >= failed->tries_allowed) co_return give_up_before(dead_.last + 1, failed->why);
    co_await pause(shard_, dead_letter_backoff.after(static_cast<std::uint32_t>(tries_)));
  }
}

// The queue and its settings may change during any wait, so each step checks them.
letter_writer::step letter_writer::next_step() {
  const auto& name = config_.dead_letter_topic;
  const auto prefix = prefix_of_queues(shard_);
  const auto* queue = shard_.image->find_topic(name);
  if (!name.starts_with(prefix))
    co_return failure{"the topic name does not start with '" + prefix + "' (errors.deadletterqueue.topic.name.prefix)",
                      1};
  if (queue == nullptr) co_return co_await create_missing_queue();
  if (!takes_dead_letters(shard_, name))
    co_return failure{"errors.deadletterqueue.group.enable is false for the topic", 1};
  if (config_.copy_dead_letters && !records_) co_return co_await copy_records();
  co_return co_await write_batch(queue);
}

letter_writer::step letter_writer::create_missing_queue() {
  if (!may_create_queues(shard_))
    co_return failure{"the topic does not exist, and errors.deadletterqueue.auto.create.topics.enable is false", 1};
  const auto code = co_await create_queue(shard_, config_.dead_letter_topic);
  if (code == error_code::none && shard_.image->find_topic(config_.dead_letter_topic) != nullptr)
    co_return std::nullopt;
  co_return failure{"failed to create the topic: " + std::string(protocol::name_of(code)), tries_max};
}

letter_writer::step letter_writer::copy_records() {
  const auto filled = co_await wait_for<read_job_ptr>([&](resumer<read_job_ptr> done) {
    auto job = std::make_unique<read_job>();
    auto& target = job->items.emplace_back().target;
    target.topic_id = key_.partition.topic_id;
    target.partition = key_.partition.partition;
    target.fetch_offset = dead_.first;
    target.max_bytes = batch_bytes_max;
    job->max_bytes = batch_bytes_max;
    job->pattern = read_pattern::partial;
    job->done = std::move(done);
    shard_.partitions.read(std::move(job));
  });
  const auto& item = filled->items.front();
  if (item.error == error_code::offset_out_of_range && item.log_start_offset > dead_.first) {
    give_up_before(std::min(item.log_start_offset, dead_.last + 1), "the records are no longer in the log");
    co_return std::nullopt;
  }
  // The records still exist, so an outage of the remote store does not count as an attempt.
  if (item.remote != remote_status::none) {
    co_await pause(shard_, first_pause_between_tries);
    co_return std::nullopt;
  }
  if (item.error != error_code::none)
    co_return failure{"failed to read the records: " + std::string(protocol::name_of(item.error)), reads_max};
  auto copied =
      co_await on_worker(shard_, work_class::read, [&] { return records_in(item.records, dead_.first, dead_.last); });
  if (!copied) co_return failure{"failed to read the records: " + to_string(copied.error()), reads_max};
  records_ = std::move(*copied);
  co_return std::nullopt;
}

letter_writer::step letter_writer::write_batch(const metadata::topic* queue) {
  protocol::batch_builder builder;
  const offset end = fill(builder);
  auto code = error_code::none;
  if (!builder.empty()) {
    const auto batch = builder.finish();
    JD_ASSERT(batch, key_.group);
    const partition_id to{key_.partition.partition.value() % queue->partition_count()};
    code = co_await write_to_queue(shard_, *queue, to, batch->bytes());
  }
  if (code == error_code::none) {
    continue_at(end);
  } else if (code != error_code::message_too_large || !records_) {
    co_return failure{std::string(protocol::name_of(code)), tries_max};
  } else if (records_max_ == 1) {
    give_up_before(end, "the record and its headers exceed the queue's maximum message size");
  } else {
    records_max_ = 1;  // letter by letter, so that only the letters that are too large are lost
  }
  co_return std::nullopt;
}

// Adds the next letters to the batch, as many as fit. Returns the offset behind the last one.
offset letter_writer::fill(protocol::batch_builder& builder) const {
  auto at = dead_.first;
  for (; at <= dead_.last && builder.record_count() < records_max_; ++at) {
    const letter_text text{
        {source_, std::to_string(key_.partition.partition.value()), std::to_string(at.value()), key_.group,
         std::to_string(dead_.delivery_count),
         dead_.is_rejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."}};
    const auto headers = text.headers();
    protocol::new_record record;
    record.timestamp = shard_.now.wall;
    record.headers = headers;
    if (records_) {
      if (at >= records_->end) break;
      const auto found = records_->contents.find(at);
      if (found == records_->contents.end()) continue;  // compacted away
      if (found->second.key) record.key = *found->second.key;
      if (found->second.value) record.value = *found->second.value;
    }
    const auto size = builder.uncompressed_size_bytes() + protocol::batch_builder::size_bound(record);
    if (!builder.empty() && size > batch_bytes_max) break;
    builder.add(record);
  }
  return at;
}

void letter_writer::continue_at(offset first) {
  dead_.first = first;
  records_.reset();
  tries_ = 0;
}

void letter_writer::give_up_before(offset end, const std::string& why) {
  shard_.log(
      log_component::requests, log_level::warning,
      fmt::format(
          "Failed to write dead-letter records (first_offset={} last_offset={} partition={}-{} group={} queue={}): {}",
          dead_.first.value(), end.value() - 1, source_, key_.partition.partition.value(), key_.group,
          config_.dead_letter_topic, why));
  continue_at(end);
}

}  // namespace

task<> send_dead_letters(shard_state& shard, share_key key, dead_records dead, share_config config) {
  const auto* topic = shard.image->find_topic(key.partition.topic_id);
  if (topic == nullptr || !has_dead_letter_queues(*shard.image)) co_return;
  letter_writer writer(shard, std::move(key), topic->name(), dead, std::move(config));
  co_await next_turn(shard);  // the caller is still in the middle of giving up the records
  co_await writer.write_all();
}

}  // namespace jackdaw::broker
