#include "metadata_location.hpp"

#include <algorithm>

namespace jackdaw::storage {
namespace {

using facts_span = std::span<const directory_facts>;

bool is_location_configured(const broker_config& config) {
  return config.metadata_log_dir != config.log_dirs.front() || config.settings.contains("metadata.log.dir");
}

// A node has chosen it for the metadata log, and exited before it created one.
bool awaits_metadata_log(const directory_facts& d) {
  return d.meta && d.meta->metadata_directory == d.meta->directory_id && d.partitions.empty() && d.list &&
         !d.list->has_metadata_log;
}

// Null if no directory is meant for a new metadata log.
const directory_facts* find_prepared(facts_span all, const directory_facts& configured, const broker_config& config) {
  if (configured.is_formatted() || awaits_metadata_log(configured) || configured.failure) return &configured;
  if (is_location_configured(config)) return nullptr;
  auto found = std::ranges::find_if(all, &directory_facts::is_formatted);
  if (found == all.end()) found = std::ranges::find_if(all, awaits_metadata_log);
  return found == all.end() ? nullptr : &*found;
}

// An operator who adds a disk, and omits the one with the metadata log, does not ask for a new log.
result<const directory_facts*> accept_new_log(const directory_facts& chosen, facts_span all,
                                              const broker_config& config) {
  const auto witness = std::ranges::find_if(
      all, [&](const auto& d) { return !d.lock.metadata_path.empty() && d.lock.metadata_path != chosen.path; });
  if (is_location_configured(config) || witness == all.end()) return &chosen;
  return fail(errc::invalid_argument, "Metadata log not found: it was in " + witness->lock.metadata_path + ", and " +
                                          chosen.path +
                                          " is new: mount the disk that has the log and list it in log.dirs. If it is "
                                          "permanently lost, set metadata.log.dir=" +
                                          chosen.path + " to create a new log there");
}

}  // namespace

result<const directory_facts*> find_metadata_directory(facts_span all, const broker_config& config) {
  const auto holder = std::ranges::find_if(all, &directory_facts::has_metadata_log);
  const auto configured = std::ranges::find(all, config.metadata_log_dir, &directory_facts::path);
  if (holder != all.end()) {
    const auto other = std::ranges::find_if(std::next(holder), all.end(), &directory_facts::has_metadata_log);
    if (other != all.end()) {
      return fail(errc::invalid_argument, "Metadata log found in two data directories: " + holder->path + " and " +
                                              other->path + ". Remove the unwanted one");
    }
    if (holder == configured || !is_location_configured(config)) return &*holder;
    return fail(errc::invalid_argument, "Metadata log directory mismatch: metadata.log.dir is " + configured->path +
                                            ", but the metadata log is in " + holder->path +
                                            ". Set metadata.log.dir to that directory");
  }
  if (const auto* prepared = find_prepared(all, *configured, config)) return accept_new_log(*prepared, all, config);
  // Empty directories next to an unreadable one may be the mount points of a node that has data.
  const auto used = std::ranges::find_if(all, [](const auto& d) { return d.is_used() || d.failure; });
  if (used == all.end()) return &*configured;
  return fail(errc::invalid_argument,
              "Metadata log not found in any data directory, and " + used->path +
                  (used->is_used() ? " is in use" : " cannot be read") +
                  ": mount the disk that has it. If it is permanently lost, run `jackdaw storage format "
                  "--ignore-formatted` to create a new one; logs of unknown partitions are kept as orphans");
}

}  // namespace jackdaw::storage
