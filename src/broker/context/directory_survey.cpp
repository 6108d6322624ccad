#include "directory_survey.hpp"

#include <algorithm>
#include <utility>

#include "directory_note.hpp"

#include "jackdaw/log/kafka_directories.hpp"

namespace jackdaw::broker {
namespace {

// Whether a running node wrote this file. Formatting, file systems and users' scripts also leave files here.
bool is_node_file(std::string_view name) {
  if (name.ends_with(".tmp")) return false;
  return name == ".kafka_cleanshutdown" || name == "data-directories" || name == "disk-identity" ||
         name == "registered-broker" || name == "log-end-offsets" || name.starts_with("replicas-in-") ||
         name.find("-offset-checkpoint") != std::string_view::npos;
}

// A nested data directory also indicates use: log.dirs or the mount point is then one level too high.
bool is_node_directory(log::disk& d, const std::string& parent, const std::string& name) {
  if (name == "lost+found") return false;
  return log::parse_directory_name(name) || name.ends_with("-delete") || name.ends_with("-orphan") ||
         name.ends_with("-future") || d.exists(parent + '/' + name + "/meta.properties");
}

// With the file's content, as far as `known` has it.
error without_identity(const std::string& path, const std::string& partition, const known_directories& known,
                       broker_id node) {
  const auto was_here = std::ranges::find(known.all, path, &known_directory::path);
  const auto id = was_here == known.all.end() ? std::string("(the previous ID)") : to_string(was_here->id);
  const auto cluster = known.cluster_id.empty() ? "(the ID on the other nodes)" : known.cluster_id;
  return fail(errc::corrupt, "Missing meta.properties: " + path + " contains partition " + partition +
                                 ". Restore the file, or recreate it with the lines version=1, node.id=" +
                                 std::to_string(node.value()) + ", cluster.id=" + cluster + ", directory.id=" + id);
}

result<surveyed_directory> survey(log::disk& d, const std::string& path) {
  surveyed_directory s{path};
  const std::string file = path + "/meta.properties";
  const auto entries = d.list(path);
  s.is_readable = entries || entries.error().code == errc::not_found;
  if (entries) {
    for (const auto& entry : *entries) {
      s.has_metadata_log = s.has_metadata_log || entry.name == "__cluster_metadata-0";
      s.is_used = s.is_used || (entry.is_directory ? is_node_directory(d, path, entry.name) : is_node_file(entry.name));
      if (entry.is_directory && log::parse_directory_name(entry.name)) s.partition = entry.name;
    }
  }
  if (!d.exists(file)) return s;
  const auto bytes = log::read_whole(d, file, 1 << 20);
  if (!bytes && bytes.error().code != errc::io) return bytes.error();
  if (!bytes) {
    s.is_readable = false;
    return s;
  }
  auto meta = log::meta_properties::decode(as_text(*bytes));
  if (!meta) return fail(meta.error().code, file + ": " + meta.error().detail);
  s.is_used = s.is_used || !meta->metadata_directory.is_zero();
  if (auto note = read_note(d, path); !was_used_by_99aace6(d, path)) {
    s.metadata_path = std::move(note.metadata_path);
    s.registered_as = note.registered_as;
  }
  s.meta = std::move(*meta);
  if (!s.has_metadata_log && s.partition.empty() && s.meta->metadata_directory == s.meta->directory_id) {
    const auto known = load_known_directories(d, path);
    s.awaits_metadata_log = known && !known->has_log;
  }
  return s;
}

}  // namespace

result<std::vector<surveyed_directory>> survey_directories(log::disk& d, const broker_config& config) {
  std::vector<std::string> paths = config.log_dirs;
  if (std::ranges::find(paths, config.metadata_log_dir) == paths.end()) paths.push_back(config.metadata_log_dir);
  if (auto is_ours = log::refuse_kafka_directories(d, paths); !is_ours) return is_ours.error();
  std::vector<surveyed_directory> all;
  for (const auto& path : paths) {
    auto s = survey(d, path);
    if (!s) return s.error();
    const auto is_copy = [&s](const auto& other) {
      return s->meta && other.meta && !s->meta->directory_id.is_zero() &&
             s->meta->directory_id == other.meta->directory_id;
    };
    if (const auto other = std::ranges::find_if(all, is_copy); other != all.end()) {
      return fail(
          errc::invalid_argument,
          "Duplicate data directory: " + other->path + " and " + path +
              " have the same directory.id in meta.properties, so one is a copy of the other. Remove the unwanted one");
    }
    all.push_back(std::move(*s));
  }
  for (const auto& s : all) {
    if (s.meta || s.partition.empty() || !s.is_readable) continue;
    known_directories known;
    for (const auto& other : all) {
      if (auto more = load_known_directories(d, other.path); more && known.all.empty()) known = std::move(*more);
    }
    return without_identity(s.path, s.partition, known, config.node_id);
  }
  return all;
}

namespace {

constexpr const char* way_out =
    ": mount the disk that has it. If it is permanently lost, run `jackdaw storage format --ignore-formatted` to "
    "create a new one; logs of unknown partitions are kept as orphans";

bool is_named(const broker_config& config) {
  return config.metadata_log_dir != config.log_dirs.front() || config.settings.contains("metadata.log.dir");
}

// A new metadata log is to begin in `path`. An operator who adds a disk, and leaves out or forgets the one with the
// log, doesn't mean that.
result<std::string> begin_in(const std::string& path, const std::vector<surveyed_directory>& all,
                             const broker_config& config) {
  const auto knows_another = [&path](const auto& s) { return !s.metadata_path.empty() && s.metadata_path != path; };
  const auto witness = std::ranges::find_if(all, knows_another);
  if (is_named(config) || witness == all.end()) return path;
  return fail(errc::invalid_argument, "Metadata log not found: it was in " + witness->metadata_path + ", and " + path +
                                          " is new: mount the disk that has the log and list it in log.dirs. If it is "
                                          "permanently lost, set metadata.log.dir=" +
                                          path + " to create a new log there");
}

}  // namespace

result<std::string> find_metadata_directory(const std::vector<surveyed_directory>& all, const broker_config& config) {
  const auto holds_it = &surveyed_directory::has_metadata_log;
  const auto holder = std::ranges::find_if(all, holds_it);
  const auto named = std::ranges::find(all, config.metadata_log_dir, &surveyed_directory::path);
  if (holder != all.end()) {
    const auto other = std::ranges::find_if(std::next(holder), all.end(), holds_it);
    if (other != all.end()) {
      return fail(errc::invalid_argument, "Metadata log found in two data directories: " + holder->path + " and " +
                                              other->path + ". Remove the unwanted one");
    }
    if (holder == named || !is_named(config)) return holder->path;
    return fail(errc::invalid_argument, "Metadata log directory mismatch: metadata.log.dir is " + named->path +
                                            ", but the metadata log is in " + holder->path +
                                            ". Set metadata.log.dir to that directory");
  }
  // A directory that an operator has formatted may have been made for the metadata log.
  const auto made = std::ranges::find_if(all, [](const auto& s) { return s.is_new(); });
  if (named->is_new() || named->awaits_metadata_log || !named->is_readable) return begin_in(named->path, all, config);
  if (made != all.end() && !is_named(config)) return begin_in(made->path, all, config);
  const auto begun = std::ranges::find_if(all, [](const auto& s) { return s.awaits_metadata_log; });
  if (begun != all.end() && !is_named(config)) return begin_in(begun->path, all, config);
  const auto used = std::ranges::find_if(all, [](const auto& s) { return s.is_used || !s.is_readable; });
  if (used == all.end()) return named->path;
  // Empty directories beside one that can't be read may be mount points of a node that has a past.
  return fail(errc::invalid_argument, "Metadata log not found in any data directory, and " + used->path +
                                          (used->is_used ? " is in use" : " cannot be read") + way_out);
}

std::set<std::string> compare_directories(const std::vector<surveyed_directory>& all, known_directories& known) {
  std::vector<known_directory*> missing;
  std::set<std::string> unmounted;
  const auto find = [&all](const known_directory& k) {
    return std::ranges::find_if(all, [&k](const auto& s) { return s.meta && s.meta->directory_id == k.id; });
  };
  const auto before = known.all;
  for (auto& k : known.all) {
    const auto found = find(k);
    const auto is_hidden_by = [&](const known_directory& other) {
      return other.state != directory_state::given_up && other.path == found->path && find(other) == all.end();
    };
    if (found != all.end() && k.state == directory_state::given_up && std::ranges::any_of(before, is_hidden_by)) {
      unmounted.insert(found->path);
    } else if (found != all.end()) {
      k.state = directory_state::in_use;
      k.path = found->path;
    } else if (k.state != directory_state::given_up) {
      k.leave(known.last_run);
      missing.push_back(&k);
    }
  }
  std::set<std::string> empty;
  for (const auto& s : all) {
    if (s.is_empty()) empty.insert(s.path);
  }
  // An older release may not have noted which directories there were.
  if (known.all.empty() && std::ranges::any_of(all, &surveyed_directory::has_metadata_log)) return empty;
  std::erase_if(missing, [&](known_directory* k) {
    const auto is_in_its_place = [k](const auto& s) { return s.is_new() && s.path == k->path; };
    if (std::ranges::any_of(all, is_in_its_place)) k->state = directory_state::given_up;
    if (k->state == directory_state::given_up) return true;
    if (empty.erase(k->path) == 0) return false;
    unmounted.insert(k->path);
    return true;
  });
  // The others' places are taken, or aren't named any more: mount points may have changed, so any empty directory may
  // be where they are missing.
  if (!missing.empty()) unmounted.merge(empty);
  return unmounted;
}

result<void> check_same_history(log::disk& d, const std::vector<surveyed_directory>& all, const std::string& path) {
  const auto& own = std::ranges::find(all, path, &surveyed_directory::path)->meta;
  if (!own) return {};
  const auto is_present = [&all](const uuid& id) {
    return std::ranges::any_of(all, [&id](const auto& s) { return s.meta && s.meta->directory_id == id; });
  };
  for (const auto& s : all) {
    // Opening a directory of another node or cluster fails with a more specific error.
    if (!s.meta || s.meta->node != own->node || s.meta->cluster_id != own->cluster_id) continue;
    const uuid& used_with = s.meta->metadata_directory;
    if (s.path == path || s.metadata_path.empty() || used_with.is_zero() || used_with == own->directory_id) continue;
    const auto known = load_known_directories(d, path);
    if (!known) return known.error();
    // A disk that was offline while the metadata disk was replaced takes the place of no other directory.
    const auto is_displaced = [&](const known_directory& k) {
      return k.path == s.path && k.state != directory_state::given_up && !is_present(k.id);
    };
    if (known->find(s.meta->directory_id) != nullptr || std::ranges::none_of(known->all, is_displaced)) continue;
    return fail(errc::invalid_argument,
                "Data directories do not belong together: " + s.path + " was not used with the metadata log in " +
                    path + ". One of them may have been created while its disk was not mounted. Mount all of the " +
                    "node's disks. If all are mounted, or the missing disk is permanently lost, remove " + s.path +
                    "/.lock to use both directories");
  }
  return {};
}

result<void> check_metadata_directory(const std::vector<surveyed_directory>& all, const std::string& path) {
  const auto own = std::ranges::find(all, path, &surveyed_directory::path);
  const auto newer = std::ranges::find_if(all, [&own](const auto& s) { return s.registered_as > own->registered_as; });
  if (own->registered_as == broker_epoch{} || newer == all.end()) return {};
  return fail(errc::invalid_argument,
              "Stale metadata directory: " + path + " is an older copy than " + newer->path +
                  ". Mount the disk that has the newest copy. If it is permanently lost, remove " + path +
                  "/.lock to continue with the older copy");
}

std::set<std::string> find_older_copies(const std::vector<surveyed_directory>& all, known_directories& known) {
  std::set<std::string> copies;
  for (auto& k : known.all) {
    const auto last = k.left.value_or(known.last_run);
    for (const auto& s : all) {
      const bool is_older = s.registered_as >= broker_epoch{0} && s.registered_as < last;
      if (!s.meta || s.meta->directory_id != k.id || k.state != directory_state::in_use || !is_older) continue;
      copies.insert(s.path);
      k.leave(known.last_run);
    }
  }
  return copies;
}

}  // namespace jackdaw::broker
