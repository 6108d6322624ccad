#include "log_inventory.hpp"

namespace jackdaw::storage {
namespace {

found_log checkpoints_of(log::log_directory& directory, std::size_t index, const log::topic_partition& tp) {
  return {.directory = index,
          .clean = directory.was_clean(),
          .recovery_point = directory.recovery_points().find(tp).value_or(log::checkpointed{}),
          .log_start_offset = directory.log_starts().find(tp).value_or(log::checkpointed{}),
          .high_watermark = directory.high_watermarks().find(tp).value_or(log::checkpointed{}),
          .cleaned_to = directory.cleaned().find(tp).value_or(log::checkpointed{})};
}

}  // namespace

result<log_inventory> take_inventory(log::log_directory& directory, std::size_t index) {
  log_inventory found;
  const auto partitions = directory.scan(false);
  if (!partitions) return partitions.error();
  for (const auto& p : *partitions) found.logs.emplace_back(p.tp, checkpoints_of(directory, index, p.tp));
  auto futures = directory.futures();
  if (!futures) return futures.error();
  for (auto& f : *futures) found.futures.push_back({std::move(f.tp), index, std::move(f.path)});
  const auto orphans = directory.orphans();
  if (!orphans) return orphans.error();
  for (const auto& o : *orphans)
    found.orphans.push_back({o.name, o.path, checkpoints_of(directory, index, {o.name.topic, o.name.partition})});
  return found;
}

std::pair<duplicate_log, duplicate_log> survey_duplicates(log::disk& d, const std::string& selected_path,
                                                          const std::string& other_path) {
  const auto read = [&d](const std::string& path) {
    return duplicate_log{log::topic_id_of(d, path), d.exists(path + log::moved_here_marker)};
  };
  auto selected = read(selected_path);
  auto other = read(other_path);
  if (needs_last_batches(selected, other)) {
    selected.last_batch = log::extent_of(d, selected_path);
    other.last_batch = log::extent_of(d, other_path);
  }
  return {selected, other};
}

}  // namespace jackdaw::storage
