#include "producer.hpp"

#include <algorithm>

#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/murmur2.hpp"

namespace jackdaw::net {

using client_clock = client::clock;
using std::chrono::milliseconds;

client_producer::client_producer(client& via, producer_options options, std::uint64_t seed)
    : via_(via),
      options_(std::move(options)),
      random_(seed),
      next_refresh_(client_clock::now() + options_.metadata_age_max) {}

client_producer::~client_producer() = default;

result<void> client_producer::start() {
  if (!options_.is_idempotent) return {};
  if (options_.acks != -1) return fail(errc::invalid_argument, "an idempotent producer requires acks=all");
  const auto until = client_clock::now() + via_.options().request_timeout;
  while (true) {
    protocol::init_producer_id_request request;
    request.transactional_id.reset();
    auto answered = via_.call<protocol::init_producer_id_response>(request);
    if (!answered) return answered.error();
    const auto code = answered->body.error_code;
    if (code == protocol::error_code::none) {
      id_ = answered->body.producer_id;
      epoch_ = answered->body.producer_epoch;
      return {};
    }
    if (!is_retriable(code) || client_clock::now() >= until) {
      return fail(errc::unknown_producer, "failed to obtain a producer ID: " + std::string(name_of(code)));
    }
    via_.poll(options_.retry_backoff);
  }
}

result<int> client_producer::add_topic(std::string_view name, milliseconds patience) {
  auto found = via_.topic(name, patience);
  if (!found) return found.error();
  auto topic = std::make_unique<topic_state>();
  topic->name = name;
  add_partitions(*topic);
  switch_sticky_partition(*topic);
  topics_.push_back(std::move(topic));
  return static_cast<int>(topics_.size() - 1);
}

// Keys are hashed over all partitions that the topic has now, as by every other producer.
void client_producer::add_partitions(topic_state& topic) {
  const topic_metadata* known = via_.metadata().topic(topic.name);
  while (known != nullptr && topic.partitions.size() < known->partitions.size()) {
    const partition_id id = known->partitions[topic.partitions.size()].id;
    auto& queue = topic.partitions.emplace_back(std::make_unique<partition_queue>());
    queue->topic = &topic;
    queue->id = id;
  }
  if (known == nullptr || known->partitions.empty()) return;
  topic.count = known->partitions.size();
  topic.sticky %= topic.count;
}

std::int32_t client_producer::partition_count(int topic) const {
  return static_cast<std::int32_t>(topics_.at(static_cast<std::size_t>(topic))->count);
}

// Prefers partitions that have a leader.
void client_producer::switch_sticky_partition(topic_state& topic) {
  topic.sticky_bytes = 0;
  topic.sticky = random_.below(topic.count);
  for (std::size_t tried = 0; tried < topic.count; ++tried) {
    const partition_metadata* known = via_.metadata().partition(topic.name, topic.partitions[topic.sticky]->id);
    if (known != nullptr && known->leader.value() >= 0) return;
    topic.sticky = (topic.sticky + 1) % topic.count;
  }
}

client_producer::partition_queue& client_producer::choose(topic_state& topic, std::optional<partition_id> wanted,
                                                          const protocol::new_record& record) {
  if (wanted) return *topic.partitions[static_cast<std::size_t>(wanted->value())];
  if (record.key && !options_.ignores_keys) {
    const auto count = static_cast<std::int32_t>(topic.count);
    return *topic.partitions[static_cast<std::size_t>(protocol::partition_of_key(*record.key, count).value())];
  }
  return *topic.partitions[topic.sticky];
}

result<void> client_producer::send(int topic, std::optional<partition_id> partition,
                                   const protocol::new_record& record) {
  topic_state& to = *topics_.at(static_cast<std::size_t>(topic));
  if (partition && (partition->value() < 0 || partition->value() >= static_cast<std::int32_t>(to.partitions.size()))) {
    return fail(errc::invalid_argument, "topic '" + to.name + "' has no partition " +
                                            std::to_string(partition->value()) + "; its partition count is " +
                                            std::to_string(to.partitions.size()));
  }
  const std::size_t bound = protocol::batch_builder::size_bound(record);
  if (bound > options_.buffer_bytes) {
    return fail(errc::too_large,
                "a record of " + std::to_string(bound) + " bytes is larger than the producer's buffer allows");
  }
  while (buffered_bytes_ + bound > options_.buffer_bytes && batches_ != 0) step(milliseconds(100));
  partition_queue& queue = choose(to, partition, record);
  if (queued_) queued_(queue.id);
  if (!queue.filling.empty() && queue.filling.uncompressed_size_bytes() + bound > options_.batch_bytes) seal(queue);
  if (queue.filling.empty()) {
    queue.filling.reset(batch_format());
    queue.filling_since = client_clock::now();
    ++batches_;
  }
  const std::size_t before = queue.filling.uncompressed_size_bytes();
  queue.filling.add(record);
  const std::size_t added = queue.filling.uncompressed_size_bytes() - before;
  buffered_bytes_ += added;
  if (options_.sticky_bytes != 0 && !partition && (!record.key || options_.ignores_keys)) {
    to.sticky_bytes += added;
    if (to.sticky_bytes >= options_.sticky_bytes) switch_sticky_partition(to);
  }
  // A full batch leaves without waiting for somebody to call step().
  if (queue.filling.uncompressed_size_bytes() >= options_.batch_bytes) {
    seal(queue);
    step(milliseconds(0));
  }
  return {};
}

protocol::batch_options client_producer::batch_format() const {
  protocol::batch_options format;
  format.compression = options_.compression;
  format.is_transactional = !options_.transactional_id.empty();
  return format;
}

client_producer::batch_ptr client_producer::make_batch(partition_queue& queue, protocol::batch_builder& records,
                                                       client_clock::time_point created) {
  auto sealed = std::make_shared<batch>();
  sealed->queue = &queue;
  sealed->records = records.record_count();
  sealed->buffered_bytes = records.uncompressed_size_bytes() - protocol::batch_header_bytes;
  sealed->created = created;
  auto built = records.finish();
  JD_ASSERT(built.has_value(), built.error().detail);  // levels are checked when options are read
  sealed->bytes.assign(built->bytes().begin(), built->bytes().end());
  return sealed;
}

// The halves keep the sequences of their records, so that the batches behind them stay in order.
void client_producer::split(const batch_ptr& large) {
  partition_queue& queue = *large->queue;
  const protocol::batch_view whole = **protocol::batch_iterator(large->bytes).next();
  protocol::record_reader reader;
  const bool is_open = reader.open(whole).has_value();
  JD_ASSERT(is_open);
  auto at = queue.sealed.erase(std::find(queue.sealed.begin(), queue.sealed.end(), large));
  buffered_bytes_ -= large->buffered_bytes;
  const std::int32_t middle = large->records / 2;
  for (const auto& [first, end] : {std::pair(0, middle), std::pair(middle, large->records)}) {
    protocol::batch_builder records(batch_format());
    protocol::record_view record;
    for (auto n = first; n < end && reader.next(record).value(); ++n) {
      const std::vector<protocol::record_header> headers(record.headers.begin(), record.headers.end());
      records.add({record.timestamp, record.key, record.value, headers});
    }
    auto half = make_batch(queue, records, large->created);
    if (options_.is_idempotent)
      protocol::mutable_batch(half->bytes).set_producer(id_, epoch_, whole.sequence_at(first));
    buffered_bytes_ += half->buffered_bytes;
    at = std::next(queue.sealed.insert(at, std::move(half)));
  }
  ++batches_;
  queue.is_retrying = true;
  queue.topic->largest_accepted_bytes = 0;  // the limit may have been lowered
  options_.batch_bytes = std::min(options_.batch_bytes, large->buffered_bytes / 2 + protocol::batch_header_bytes);
}

void client_producer::seal(partition_queue& queue) {
  if (queue.filling.empty()) return;
  auto sealed = make_batch(queue, queue.filling, queue.filling_since);
  queue.filling.reset({});
  if (options_.is_idempotent) stamp(*sealed);
  queue.sealed.push_back(std::move(sealed));
  topic_state& topic = *queue.topic;
  if (options_.sticky_bytes == 0 && &queue == topic.partitions[topic.sticky].get()) switch_sticky_partition(topic);
}

void client_producer::stamp(batch& sealed) {
  std::int32_t& next = sealed.queue->next_sequence;
  protocol::mutable_batch(sealed.bytes).set_producer(id_, epoch_, next);
  next = static_cast<std::int32_t>((static_cast<std::uint32_t>(next) + static_cast<std::uint32_t>(sealed.records)) &
                                   0x7fffffffU);
}

void client_producer::take_new_id(producer_id id, producer_epoch epoch) {
  id_ = id;
  epoch_ = epoch;
  id_state_ = id_state::valid;
  for (auto& topic : topics_) {
    for (auto& queue : topic->partitions) {
      queue->next_sequence = 0;
      queue->has_delivered = false;
      for (auto& sealed : queue->sealed) stamp(*sealed);
    }
  }
}

void client_producer::seal_due(client_clock::time_point now) {
  for (auto& topic : topics_) {
    for (auto& queue : topic->partitions) {
      if (queue->filling.empty()) continue;
      // With an idle partition there is nothing to gain from waiting once linger is over.
      if (linger_over_ || now >= queue->filling_since + options_.linger) seal(*queue);
    }
  }
}

client_clock::time_point client_producer::next_due(client_clock::time_point now) const {
  auto due = client_clock::time_point::max();
  for (const auto& topic : topics_) {
    for (const auto& queue : topic->partitions) {
      if (!queue->filling.empty()) due = std::min(due, queue->filling_since + options_.linger);
      if (!queue->sealed.empty() && queue->in_flight == 0)
        due = std::min(due, std::max(queue->not_before, now + milliseconds(1)));
    }
  }
  return due;
}

bool client_producer::step(milliseconds wait, int also_fd) {
  const auto now = client_clock::now();
  seal_due(now);
  expire(now);
  send_ready(now);
  const auto due = next_due(now);
  if (due < now + wait) wait = std::chrono::ceil<milliseconds>(due - now);
  if (now >= next_refresh_) {
    next_refresh_ = now + options_.metadata_age_max;
    via_.refresh_metadata_later();
  }
  const bool input = via_.poll(wait, also_fd);
  // A transaction has only the partitions that were added to it.
  if (options_.transactional_id.empty()) {
    for (auto& topic : topics_) add_partitions(*topic);
  }
  if (is_idle()) linger_over_ = false;
  return input;
}

void client_producer::flush() {
  linger_over_ = true;
  while (!is_idle()) step(milliseconds(100));
}

void client_producer::remove(const batch_ptr& done) {
  partition_queue& queue = *done->queue;
  const auto at = std::find(queue.sealed.begin(), queue.sealed.end(), done);
  if (at == queue.sealed.end()) return;
  queue.sealed.erase(at);
  buffered_bytes_ -= done->buffered_bytes;
  --batches_;
}

}  // namespace jackdaw::net
