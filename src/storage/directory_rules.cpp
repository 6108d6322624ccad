#include "directory_rules.hpp"

#include <algorithm>
#include <array>

#include "epoch_rules.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "metadata_location.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {
namespace {

struct surveyed_node {
  std::span<const directory_facts> all;
  const broker_config& config;

  const directory_facts* find(const uuid& id) const {
    const auto at = std::ranges::find_if(all, [&id](const auto& d) { return d.has_id(id); });
    return at == all.end() ? nullptr : &*at;
  }
  bool is_in_log_dirs(const directory_facts& d) const { return std::ranges::count(config.log_dirs, d.path) != 0; }
  // Empty for a new cluster.
  std::string cluster_id() const {
    const auto formatted = std::ranges::find_if(all, [](const auto& d) { return d.meta.has_value(); });
    return !config.cluster_id.empty() || formatted == all.end() ? config.cluster_id : formatted->meta->cluster_id;
  }
};

// The node, once its metadata directory is known.
struct located_node : surveyed_node {
  const directory_facts& metadata;
  const directory_list& list;

  const listed_directory* entry_of(const directory_facts& d) const {
    return d.meta ? list.find(d.meta->directory_id) : nullptr;
  }
  bool has_lost_list() const { return list.is_incomplete || (list.entries.empty() && metadata.has_metadata_log); }
  // The node expects the directory, and no path has it.
  bool misses(const listed_directory& entry) const {
    return entry.state != directory_state::given_up && find(entry.id) == nullptr;
  }
  bool misses_one_at(const std::string& path) const {
    return std::ranges::any_of(list.entries, [&](const auto& entry) { return entry.path == path && misses(entry); });
  }
  bool has_replacement(const listed_directory& entry) const {
    return std::ranges::any_of(all, [&entry](const auto& d) { return d.is_formatted() && d.path == entry.path; });
  }
};

// Each rule returns the message for the operator if it applies.
using fault = std::optional<error>;

// ---- faults of a directory's identity

// Only an I/O error is a failed disk, without which a node can start.
fault has_invalid_identity(const surveyed_node& /*node*/, const directory_facts& d) {
  return d.failure && d.failure->code != errc::io ? d.failure : std::nullopt;
}

fault is_duplicate(const surveyed_node& node, const directory_facts& d) {
  const auto* first = d.meta && !d.meta->directory_id.is_zero() ? node.find(d.meta->directory_id) : &d;
  if (first == &d) return std::nullopt;
  return fail(
      errc::invalid_argument,
      "Duplicate data directory: " + first->path + " and " + d.path +
          " have the same directory.id in meta.properties, so one is a copy of the other. Remove the unwanted one");
}

fault has_lost_identity(const surveyed_node& node, const directory_facts& d) {
  if (!d.is_empty() || d.partitions.empty()) return std::nullopt;
  const auto holder =
      std::ranges::find_if(node.all, [](const auto& one) { return one.list && !one.list->entries.empty(); });
  const auto list = holder == node.all.end() ? directory_list{} : *holder->list;
  const auto entry = std::ranges::find(list.entries, d.path, &listed_directory::path);
  const auto id = entry == list.entries.end() ? std::string("(the previous ID)") : to_string(entry->id);
  const auto cluster = list.cluster_id.empty() ? "(the ID on the other nodes)" : list.cluster_id;
  return fail(errc::corrupt, "Missing meta.properties: " + d.path + " contains partition " + d.partitions.back() +
                                 ". Restore the file, or recreate it with the lines version=1, node.id=" +
                                 std::to_string(node.config.node_id.value()) + ", cluster.id=" + cluster +
                                 ", directory.id=" + id);
}

// ---- faults that end the startup

// A node that starts with none of its disks mounted looks new, so it formats the mount points. It must not combine
// those directories with its real disks later. A disk that was offline while the metadata disk was replaced displaces
// nothing.
fault has_other_history(const located_node& node, const directory_facts& d) {
  const auto& own = node.metadata.meta;
  if (&d == &node.metadata || !own || !d.meta || !d.meta->check_owner(d.path, own->cluster_id, own->node))
    return std::nullopt;
  const uuid& used_with = d.meta->metadata_directory;
  if (d.lock.metadata_path.empty() || used_with.is_zero() || used_with == own->directory_id) return std::nullopt;
  if (node.entry_of(d) != nullptr || !node.misses_one_at(d.path)) return std::nullopt;
  return fail(errc::invalid_argument,
              "Data directories do not belong together: " + d.path + " was not used with the metadata log in " +
                  node.metadata.path +
                  ". One of them may have been created while its disk was not mounted. Mount all " +
                  "of the node's disks. If all are mounted, or the missing disk is permanently lost, remove " + d.path +
                  "/.lock to use both directories");
}

// The directory list is then outdated too.
fault is_newer_than_metadata(const located_node& node, const directory_facts& d) {
  const auto own = node.metadata.lock.registration;
  if (own == broker_epoch{} || d.lock.registration <= own) return std::nullopt;
  return fail(errc::invalid_argument,
              "Stale metadata directory: " + node.metadata.path + " is an older copy than " + d.path +
                  ". Mount the disk that has the newest copy. If it is permanently lost, remove " + node.metadata.path +
                  "/.lock to continue with the older copy");
}

fault is_unreadable_metadata(const located_node& node, const directory_facts& d) {
  if (&d != &node.metadata) return std::nullopt;
  return d.failure || d.list ? d.failure : d.list.error();
}

fault is_foreign(const located_node& node, const directory_facts& d) {
  if (!d.meta || d.failure) return std::nullopt;
  const auto is_ours = d.meta->check_owner(d.path, node.cluster_id(), node.config.node_id);
  return is_ours ? fault() : is_ours.error();
}

fault has_unreachable_partition(const located_node& node, const directory_facts& d) {
  const auto partition = std::ranges::find_if(
      d.partitions, [](const auto& name) { return log::parse_directory_name(name)->topic != metadata_topic; });
  if (node.is_in_log_dirs(d) || partition == d.partitions.end()) return std::nullopt;
  return fail(errc::invalid_argument, "Partition found outside log.dirs: metadata.log.dir " + d.path +
                                          " contains partition " + *partition + "; add the directory to log.dirs");
}

// ---- faults that leave a directory offline

fault is_unreadable(const located_node& /*node*/, const directory_facts& d) { return d.failure; }

// It lies under the mount point of its replacement, which would hide what is written now.
fault is_replaced(const located_node& node, const directory_facts& d) {
  const auto* entry = node.entry_of(d);
  if (entry == nullptr || entry->state != directory_state::given_up || !node.misses_one_at(d.path)) return std::nullopt;
  return fail(errc::io,
              d.path +
                  " is a data directory that was replaced, and its replacement is missing: mount the disk that "
                  "has it. To reuse the old directory as well, list it in log.dirs under a different path");
}

// Mount points can change. If a missing directory has left no empty one at its path, any empty one may be its own.
fault is_unmounted(const located_node& node, const directory_facts& d) {
  if (!d.is_empty()) return std::nullopt;
  const auto missing = std::ranges::count_if(
      node.list.entries, [&node](const auto& entry) { return node.misses(entry) && !node.has_replacement(entry); });
  const auto mount_points = std::ranges::count_if(
      node.all, [&node](const auto& one) { return one.is_empty() && node.misses_one_at(one.path); });
  if (!node.misses_one_at(d.path) && missing == mount_points) return std::nullopt;
  return fail(errc::io, d.path +
                            " is empty, but this node had another data directory: mount the disk that has it. If it is "
                            "permanently lost, run `jackdaw storage format --ignore-formatted` to create a new one");
}

fault may_be_unmounted(const located_node& node, const directory_facts& d) {
  if (!d.is_empty() || !node.has_lost_list()) return std::nullopt;
  return fail(errc::io, d.path +
                            " is empty, and this node has no complete list of its data directories: mount the disk "
                            "that has it. If it is new or permanently lost, run `jackdaw storage format "
                            "--ignore-formatted`");
}

// Its data was moved to a disk that is not mounted, or it was restored from a copy.
fault is_stale(const located_node& node, const directory_facts& d) {
  const auto* entry = node.entry_of(d);
  const auto epoch = d.lock.registration;
  if (entry == nullptr || epoch < broker_epoch{0} || epoch >= entry->left_in.value_or(node.list.registration))
    return std::nullopt;
  return fail(errc::io, d.path +
                            " is an older copy of one of this node's data directories: mount the disk that has the "
                            "newest copy. If it is permanently lost, remove " +
                            d.path + "/.lock to continue with the older copy");
}

// The first rule that applies decides. A directory to which none applies is in use, or new if it is empty.
constexpr std::array identity_rules{has_invalid_identity, is_duplicate, has_lost_identity};
constexpr std::array fatal_rules{has_other_history, is_newer_than_metadata, is_unreadable_metadata, is_foreign,
                                 has_unreachable_partition};
constexpr std::array offline_rules{is_unreadable, is_replaced, is_unmounted, may_be_unmounted, is_stale};

template <class Rules, class Node>
fault first_fault(const Rules& rules, const Node& node, std::span<const directory_facts> directories) {
  for (const auto rule : rules) {
    for (const auto& d : directories) {
      if (auto found = rule(node, d)) return found;
    }
  }
  return std::nullopt;
}

fault offline_reason(const located_node& node, const directory_facts& d) {
  return first_fault(offline_rules, node, {&d, 1});
}

listed_directory next_entry(const located_node& node, listed_directory entry) {
  if (const auto* found = node.find(entry.id); found != nullptr && !is_replaced(node, *found)) {
    entry.state = directory_state::in_use;
    entry.path = found->path;
    if (offline_reason(node, *found)) entry.mark_away(node.list.registration);
  } else if (node.misses(entry)) {
    entry.mark_away(node.list.registration);
    if (node.has_replacement(entry)) entry.state = directory_state::given_up;
  }
  return entry;
}

directory_list next_list(const located_node& node, const std::string& cluster_id) {
  auto list = node.list;
  list.cluster_id = cluster_id;
  for (auto& entry : list.entries) entry = next_entry(node, entry);
  list.has_metadata_log = list.has_metadata_log || node.metadata.has_metadata_log;
  list.is_formatted = list.is_formatted || (node.metadata.is_formatted() && node.is_in_log_dirs(node.metadata));
  list.is_incomplete = node.has_lost_list();
  list.has_unreported_loss = has_unreported_loss(node.list, list);
  return list;
}

result<std::string> id_of_new_cluster(const broker_config& config, random_source& random) {
  if (begins_alone(config)) return to_string(random_uuid(random));
  const auto configured = config.settings.find("jackdaw.cluster.id.of.new");
  if (configured != config.settings.end()) return configured->second;
  return fail(
      errc::invalid_argument,
      "Missing cluster ID: set the same CLUSTER_ID or jackdaw.cluster.id on every node of a multi-node cluster");
}

result<startup_plan> plan_of(const located_node& node, random_source& random) {
  startup_plan plan;
  const auto new_id = random_uuid(random);
  const auto& meta = node.metadata.meta;
  plan.metadata_index = static_cast<std::size_t>(&node.metadata - node.all.data());
  plan.metadata_id = meta && !meta->directory_id.is_zero() ? meta->directory_id : new_id;
  const auto cluster_id = node.cluster_id().empty() ? id_of_new_cluster(node.config, random) : node.cluster_id();
  if (!cluster_id) return cluster_id.error();
  plan.cluster_id = *cluster_id;
  plan.list = next_list(node, plan.cluster_id);
  for (const auto& d : node.all) {
    // A node cannot start without its metadata directory. The list has its fault, so the registration reports a loss.
    if (&d == &node.metadata) {
      plan.directories.push_back({.new_id = plan.metadata_id});
    } else if (auto reason = offline_reason(node, d)) {
      plan.directories.push_back({.offline_reason = std::move(reason)});
    } else {
      plan.directories.push_back({.new_id = random_uuid(random)});
    }
  }
  return plan;
}

}  // namespace

result<startup_plan> decide_startup(std::span<const directory_facts> all, const broker_config& config,
                                    random_source& random) {
  const surveyed_node surveyed{all, config};
  if (auto found = first_fault(identity_rules, surveyed, all)) return *found;
  const auto metadata = find_metadata_directory(all, config);
  if (!metadata) return metadata.error();
  const auto list = (*metadata)->list ? *(*metadata)->list : directory_list{};
  const located_node node{surveyed, **metadata, list};
  if (auto found = first_fault(fatal_rules, node, all)) return *found;
  return plan_of(node, random);
}

}  // namespace jackdaw::storage
