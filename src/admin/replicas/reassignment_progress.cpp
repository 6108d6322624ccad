#include "jackdaw/admin/reassignment_progress.hpp"
#include <algorithm>
#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::admin {

namespace {

std::optional<std::int64_t> leader_size(const topic_partition& tp, const replica_sizes& sizes,
                                        const net::client& client) {
  const auto* partition = client.metadata().partition(tp.first, tp.second);
  const auto found = partition == nullptr ? sizes.end() : sizes.find({tp, partition->leader});
  return found == sizes.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

copy_estimate estimate_copy(net::client& client, const std::vector<partition_move>& moves) {
  std::set<topic_partition> copied;
  for (const auto& m : moves) {
    if (!m.added().empty()) copied.emplace(m.topic, m.id);
  }
  copy_estimate out;
  if (copied.empty()) return out;
  const auto sizes = sizes_in_bytes(client, copied);
  for (const auto& m : moves) {
    const auto added = m.added().size();
    const auto size = leader_size({m.topic, m.id}, sizes, client);
    out.replicas += added;
    out.bytes += size.value_or(0) * static_cast<std::int64_t>(added);
    if (added != 0 && !size) out.is_complete = false;
  }
  return out;
}

std::string copied_bytes::describe() const {
  const std::int64_t percent = of == 0 ? 100 : done * 100 / of;
  return format_bytes(static_cast<double>(done)) + " of " + format_bytes(static_cast<double>(of)) + " copied (" +
         std::to_string(percent) + " %)";
}

std::set<topic_partition> partitions_of(const std::vector<ongoing_move>& moves) {
  std::set<topic_partition> out;
  for (const auto& m : moves) out.insert(m.partition);
  return out;
}

std::optional<copied_bytes> progress_of(const ongoing_move& move, const replica_sizes& sizes,
                                        const net::client& client) {
  const auto whole = leader_size(move.partition, sizes, client);
  if (!whole) return std::nullopt;
  copied_bytes out;
  for (const broker_id b : move.adding) {
    const auto part = sizes.find({move.partition, b});
    out.of += *whole;
    if (part != sizes.end()) out.done += std::min(part->second, *whole);
  }
  return out;
}

copied_bytes progress_of(const std::vector<ongoing_move>& moves, const replica_sizes& sizes,
                         const net::client& client) {
  copied_bytes out;
  for (const auto& m : moves) {
    const copied_bytes one = progress_of(m, sizes, client).value_or(copied_bytes{});
    out.done += one.done;
    out.of += one.of;
  }
  return out;
}

}  // namespace jackdaw::admin
