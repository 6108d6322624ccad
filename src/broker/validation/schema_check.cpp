#include "schema_check.hpp"

#include <fmt/format.h>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

// Limits for a batch that is divided: refused records, the bytes of their letters, and the bytes of the other records,
// uncompressed.
constexpr std::size_t letters_max = 10'000;
constexpr std::size_t letter_bytes_max = 32 << 20;
constexpr std::size_t rest_bytes_max = 64 << 20;
// Size of one batch of letters: well below any max.message.bytes.
constexpr std::size_t letter_batch_bytes = 512 << 10;

std::vector<std::byte> bytes_of(protocol::batch_builder& builder) {
  const auto made = builder.finish();
  JD_ASSERT(made, builder.record_count());
  return {made->bytes().begin(), made->bytes().end()};
}

protocol::new_record copy_of(const protocol::record_view& record, std::vector<protocol::record_header>& headers) {
  headers.assign(record.headers.begin(), record.headers.end());
  return {record.timestamp, record.key, record.value, headers, record.attributes};
}

// Packs letters, many to a batch, by the codec that their records came with: so a record that was small enough for the
// topic is small enough for the queue.
class rejected_record_writer {
 public:
  rejected_record_writer(const schema_check::place& from, protocol::codec codec)
      : topic_(from.topic), partition_(std::to_string(from.partition.value())) {
    options_.compression.type = codec;
    builder_.reset(options_);
  }

  void add(const protocol::record_view& record, const std::string& why) {
    auto letter = copy_of(record, headers_);
    headers_.push_back({"__dlq.errors.topic", as_bytes(topic_)});
    headers_.push_back({"__dlq.errors.partition", as_bytes(partition_)});
    headers_.push_back({"__dlq.errors.message", as_bytes(why)});
    letter.headers = headers_;
    const auto size = protocol::batch_builder::size_bound(letter);
    if (!builder_.empty() && builder_.uncompressed_size_bytes() + size > letter_batch_bytes) end_batch();
    builder_.add(letter);
    bytes_ += size;
  }
  std::size_t bytes() const noexcept { return bytes_; }
  letter_batches take() {
    if (!builder_.empty()) end_batch();
    return std::move(batches_);
  }

 private:
  void end_batch() {
    batches_.push_back(bytes_of(builder_));
    builder_.reset(options_);
  }

  std::string topic_;
  std::string partition_;
  protocol::batch_options options_;
  protocol::batch_builder builder_;
  std::vector<protocol::record_header> headers_;
  letter_batches batches_;
  std::size_t bytes_ = 0;
};

// The same batch with fewer records.
protocol::batch_builder builder_of_rest(const protocol::batch_view& batch, bool is_empty) {
  protocol::batch_options options;
  options.base_offset = batch.base_offset();
  options.leader_epoch = batch.leader_epoch();
  options.compression = {*batch.compressed_by(), {}};
  options.timestamp_type = batch.timestamp_type();
  options.append_time = batch.max_timestamp();
  options.producer_id = batch.producer_id();
  options.producer_epoch = batch.producer_epoch();
  options.base_sequence = batch.base_sequence();
  options.is_transactional = batch.is_transactional();
  protocol::batch_builder builder(options);
  builder.set_base_timestamp(is_empty ? batch.max_timestamp() : batch.base_timestamp());
  if (is_empty) builder.set_max_timestamp(batch.max_timestamp());
  return builder;
}

}  // namespace

void schema_check::run(const known_schemas& known, bool is_newest) {
  if (!batch_.is_finished()) batch_.run();
  if (!batch_.valid()) return;  // the log refuses the batch and says why
  const protocol::batch_view batch(batch_.valid()->bytes);
  judging_limits limits;
  if (!queue().empty()) limits.refused_max = letters_max;
  schema_validator judge(*rules_, where_.topic, known, limits);
  protocol::record_reader reader;
  const auto judged = judge_batch(judge, batch, reader);
  newly_read_ = std::move(judge.newly_read());
  refused_ = judge.refused();
  is_unsure_ = judge.is_unsure();
  if (!judged) return refuse(error_code::invalid_record, judged.error().detail);
  if (refused_.empty() || (is_unsure_ && !is_newest)) return;
  if (queue().empty() || bypasses_queue_) return refuse(error_code::invalid_record, describe_refused(refused_));
  const auto divided =
      judge.has_refused_too_many()
          ? fail(errc::too_large, fmt::format("more than {} records in the batch were rejected", letters_max))
          : divide(batch, reader);
  if (divided) return;
  refuse(error_code::invalid_record, fmt::format("{}. No records were written to dead-letter queue {}: {}",
                                                 describe_refused(refused_), queue(), divided.error().detail));
}

result<void> schema_check::divide(const protocol::batch_view& batch, protocol::record_reader& reader) {
  const bool leaves_none = refused_.size() == static_cast<std::size_t>(batch.record_count());
  auto rest = builder_of_rest(batch, leaves_none);
  rejected_record_writer letters(where_, *batch.compressed_by());
  std::vector<protocol::record_header> headers;
  if (auto opened = reader.open(batch); !opened) return opened;
  auto next_refused = refused_.begin();
  protocol::record_view record;
  for (std::int32_t i = 0; i < batch.record_count(); ++i) {
    if (const auto more = reader.next(record); !more) return more.error();
    // In a small container, the copies must fit beside the record that is being read.
    if (letters.bytes() + rest.uncompressed_size_bytes() + record.size_bytes > record_memory_bytes_ / 3)
      return fail(errc::too_large, "the batch is too large to split within the container's memory limit");
    if (next_refused != refused_.end() && next_refused->batch_index == i) {
      letters.add(record, next_refused->message);
      ++next_refused;
    } else {
      rest.add_at(i, copy_of(record, headers));
    }
    if (letters.bytes() > letter_bytes_max || rest.uncompressed_size_bytes() > rest_bytes_max)
      return fail(errc::too_large, "the batch is too large to split");
  }
  reader.close();
  rest.set_last_offset_delta(batch.last_offset_delta());
  rest_ = bytes_of(rest);
  letters_ = letters.take();
  return {};
}

}  // namespace jackdaw::broker
