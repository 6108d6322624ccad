// Validates what a link reports about its source.
#include <algorithm>

#include "jackdaw/link/requests.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {

using protocol::error_code;

leader_epoch highest_leader_epoch(const metadata::topic& topic) {
  leader_epoch highest{0};
  for (std::int32_t p = 0; p < topic.partition_count(); ++p)
    highest = std::max(highest, topic.partition(partition_id{p}).leader_epoch);
  return highest;
}

// The numbers come from the source, which is not trusted.
verdict check_source_numbers(const mirror_update& u) {
  if (u.partition_count < 1)
    return refuse(error_code::invalid_partitions, fmt::format("Invalid source partition count {}", u.partition_count));
  if (std::max(u.source_epoch, u.fork_epoch) <= link::source_epoch_max) return {};
  return reject_update("Source leader epoch {} is too high: the limit is {}",
                       std::max(u.source_epoch, u.fork_epoch).value(), link::source_epoch_max.value());
}

verdict check_failback(const metadata::image& image, const metadata::topic& topic, const mirror_update& u) {
  constexpr std::string_view fix =
      "Save the records that you need. Delete the local topic; the link then copies it in full.";
  if (const auto highest = highest_leader_epoch(topic); highest >= u.fork_epoch) {
    return reject_update("Local leader epoch {} is not below epoch {}, at which the source promoted the topic. {}",
                         highest.value(), u.fork_epoch.value(), fix);
  }
  if (topic.partition_count() > u.partition_count) {
    return reject_update("The topic has {} partitions here but {} at the source. {}", topic.partition_count(),
                         u.partition_count, fix);
  }
  if (std::ssize(u.forks) != topic.partition_count())
    return reject_update("Expected {} fork points, found {}. Try again.", topic.partition_count(), u.forks.size());
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    const auto& fork = u.forks[static_cast<std::size_t>(p)];
    if (fork.missing_offsets < 0 || fork.end_offset.value() < fork.missing_offsets || fork.epoch >= u.fork_epoch)
      return reject_update("The source returned an invalid fork point for partition {}. {}", p, fix);
    const auto* remote = image.find_remote_log(topic.id(), partition_id{p});
    const offset common_end = fork.end_offset - fork.missing_offsets;
    if (remote != nullptr && remote->end > common_end) {
      return reject_update("Partition {} has diverged records in tiered storage: offsets {} to {}. {}", p,
                           common_end.value(), remote->end.value() - 1, fix);
    }
    // Allocating it would leave no replica that is eligible to lead.
    if (const auto& state = topic.partition(partition_id{p}); state.is_unallocated && state.leader == broker_id{})
      return refuse(error_code::leader_not_available, fmt::format("Partition {} has no leader. Start its brokers.", p));
  }
  return {};
}

}  // namespace jackdaw::controller
