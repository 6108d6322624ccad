#include "large_metadata.hpp"

#include <chrono>
#include <optional>

#include "context/waits.hpp"
#include "entry/shard_state.hpp"
#include "handlers/quota_section.hpp"
#include "jackdaw/protocol/frames.hpp"

namespace jackdaw::broker {
namespace {

// The size of the fields after the topics: cluster_authorized_operations, error_code and the tagged fields.
std::size_t metadata_suffix_bytes(std::int16_t version) {
  static_assert(protocol::metadata_response::version_max == 13);
  return (version >= 8 && version <= 10 ? 4U : 0U) + (version >= 13 ? 2U : 0U) + (version >= 9 ? 1U : 0U);
}

buffer join_frame(const std::vector<std::vector<std::byte>>& parts) {
  std::size_t size = 0;
  for (const auto& part : parts) size += part.size();
  buffer frame(size);
  auto* next = frame.data();
  for (const auto& part : parts) next = std::copy(part.begin(), part.end(), next);
  store_be<std::int32_t>(frame.data(), static_cast<std::int32_t>(size - sizeof(std::int32_t)));
  return frame;
}

}  // namespace

task<budget_lease> wait_for_metadata_slot(shard_state& shard) {
  wait_list granted;
  budget_waiter waiter(shard.pools().large_metadata_responses,
                       shard.pools().waker(shard.id(), [&granted] { granted.wake_all(); }));
  auto slot = waiter.acquire(1);
  if (slot) co_return slot;
  // A stalled shard keeps its slots, so the request eventually proceeds without one.
  co_await granted.wait_until(shard, shard.now.steady + std::chrono::seconds(15));
  co_await next_turn(shard);  // `granted` must outlive wake_all()
  co_return waiter.acquire(1);
}

task<> respond_in_turns(request* r, protocol::metadata_response message, partition_filler fill) {
  const auto version = r->version();
  std::optional<quota_section> section(std::in_place, *r);
  r->complete(message);
  // The encoded topics of this frame are replaced, and the bytes around them are kept.
  const auto outline = protocol::encode_response_frame(r->correlation(), message, version).bytes;
  const auto suffix = outline.end() - static_cast<std::ptrdiff_t>(metadata_suffix_bytes(version));
  auto prefix_end = suffix;
  std::vector<std::vector<std::byte>> parts(1);
  section.reset();
  for (auto next = message.topics.begin(); next != message.topics.end();) {
    co_await next_turn(r->home());
    if (r->client() == nullptr) co_return;
    const paid_time paid(r->home().quotas, r->payer());
    for (std::size_t count = 0; count < metadata_partitions_per_turn && next != message.topics.end(); ++next) {
      auto topic = *next;
      prefix_end -= static_cast<std::ptrdiff_t>(topic.encoded_size(version));
      fill(topic);
      count += 1 + topic.partitions.size();
      protocol::writer out(parts.emplace_back(topic.encoded_size(version)));
      topic.encode(out, version);
    }
  }
  section.emplace(*r);
  parts.front().assign(outline.begin(), prefix_end);
  parts.emplace_back(suffix, outline.end());
  r->respond_frame(join_frame(parts));
}

}  // namespace jackdaw::broker
