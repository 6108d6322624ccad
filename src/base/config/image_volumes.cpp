// The data directory in a container. Each of Kafka's images has its own, and a compose file tells which one is meant
// only by where it mounts a volume.
#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/mountinfo.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr std::string_view image_volume = "/var/lib/kafka/data";
constexpr std::string_view working_data = "./data";  // the default of log.dirs

struct data_place {
  std::string_view directory;
  std::string_view widest_mount;  // a mount above it is for something else: /tmp, under a read-only root
};
constexpr data_place places_of_other_images[] = {
    {"/bitnami/kafka/data", "/bitnami"},
    {"/tmp/kraft-combined-logs", "/tmp/kraft-combined-logs"},  // Apache's, without settings
    {"/tmp/kafka-logs", "/tmp/kafka-logs"},                    // Apache's, with some
};
// In a volume at /var/lib/kafka, where the engine hides ./data under a volume of its own.
constexpr std::string_view beside_image_volume = "/var/lib/kafka/logs";

struct mount_point {
  std::string path;
  bool is_anonymous = false;  // a volume that the engine made for the image's VOLUME
  bool is_volume = false;     // of the engine, as opposed to a bind mount or a tmpfs
};

std::vector<mount_point> mount_points(read_file_function read_file) {
  std::vector<mount_point> mounts;
  const auto text = read_file("/proc/self/mountinfo");
  if (!text) return mounts;
  for (const auto& mount : parse_mountinfo(*text)) {
    auto folders = config_text::split(mount.root, '/');
    const bool is_volume = folders.size() > 1 && folders.back() == "_data";
    if (is_volume) folders.pop_back();
    // Docker and Podman use volumes/ID/_data, containerd uses volumes/ID, and CRI-O uses userdata/mounts/PATH.
    const bool has_id = folders.back().size() == 64 &&
                        folders.back().find_first_not_of("0123456789abcdef") == std::string_view::npos &&
                        (is_volume || (folders.size() > 1 && folders[folders.size() - 2] == "volumes"));
    const bool is_anonymous = has_id || mount.root.contains("/userdata/mounts/");
    mounts.push_back({mount.mount_point, is_anonymous, is_volume});
  }
  return mounts;
}

// The innermost mount that has `directory`. Null: the container's root.
const mount_point* mount_of(const std::vector<mount_point>& mounts, std::string_view directory) {
  const mount_point* found = nullptr;
  for (const auto& m : mounts) {
    const bool has_it = directory == m.path || directory.starts_with(m.path + '/');
    if (has_it && (found == nullptr || m.path.size() >= found->path.size())) found = &m;
  }
  return found;
}

bool is_mounted(const std::vector<mount_point>& mounts, const data_place& place) {
  const auto* mount = mount_of(mounts, place.directory);
  return mount != nullptr && mount->path.size() >= place.widest_mount.size();
}

// Whether the directory is lost when the container is replaced.
bool is_ephemeral(const std::vector<mount_point>& mounts, std::string_view directory) {
  const auto* mount = mount_of(mounts, directory);
  return directory.starts_with('/') &&
         (mount == nullptr || mount->is_anonymous || (mount->path == "/tmp" && !mount->is_volume));
}

// The directory in a volume that the user has named for data. Empty: there is none.
std::string_view named_volume(const std::vector<mount_point>& mounts) {
  const auto* own = mount_of(mounts, image_volume);
  const bool is_own_named = own != nullptr && !own->is_anonymous;
  for (const auto& place : places_of_other_images) {
    // A mount below /tmp may be a tmpfs.
    if (is_mounted(mounts, place) && !(is_own_named && place.directory.starts_with("/tmp/"))) return place.directory;
  }
  if (is_own_named) return image_volume;
  const auto* above = mount_of(mounts, beside_image_volume);
  return own != nullptr && above != nullptr && !above->is_anonymous ? beside_image_volume : std::string_view();
}

// Also recognizes a mount at a path that no Kafka image uses, if that path can only be meant for the data.
std::string_view intended_volume(const std::vector<mount_point>& mounts, const config_list& directories) {
  if (const auto named = named_volume(mounts); !named.empty()) return named;
  const auto is_on_volume = [&mounts](const std::string& directory) { return !is_ephemeral(mounts, directory); };
  if (std::ranges::any_of(directories, is_on_volume)) return {};
  constexpr std::string_view endings[] = {"/kafka/data", "/kafka-data", "/kafka-logs", "/kraft-combined-logs"};
  for (const auto& m : mounts) {
    // A bind mount at these two paths often holds scripts or sample files.
    const bool is_for_data = (m.is_volume && (m.path == "/data" || m.path == "/kafka")) ||
                             std::ranges::any_of(endings, [&m](auto ending) { return m.path.ends_with(ending); });
    if (!m.is_anonymous && is_for_data) return m.path;
  }
  return {};
}

// The data directories that an earlier start has chosen and formatted.
std::vector<std::string_view> places_with_data(const std::vector<mount_point>& mounts, read_file_function read_file) {
  // A file that is another user's counts: the start then ends with that directory's name.
  const auto identity_of = [read_file](std::string_view directory) -> std::optional<std::string> {
    auto text = read_file(std::string(directory) + "/meta.properties");
    if (text) return std::move(*text);
    return text.error().code == errc::not_found ? std::nullopt : std::optional<std::string>("");
  };
  std::vector<std::string_view> found;
  const auto here = identity_of("data");
  if (here) found.push_back(working_data);
  const auto look_at = [&](const data_place& place) {
    const auto there = is_mounted(mounts, place) ? identity_of(place.directory) : std::nullopt;
    if (there && (place.directory != image_volume || there != here)) found.push_back(place.directory);
  };
  look_at({image_volume, "/"});
  look_at({beside_image_volume, "/"});
  std::ranges::for_each(places_of_other_images, look_at);
  return found;
}

}  // namespace

std::vector<std::string_view> default_directories_with_data(read_file_function read_file) {
  return places_with_data(mount_points(read_file), read_file);
}

void default_image_directory(settings& to, const variable_list& environment, read_file_function read_file) {
  if (read_file == nullptr || to.has("log.dirs") || to.has("log.dir")) return;
  const auto mounts = mount_points(read_file);
  const auto used = places_with_data(mounts, read_file);
  if (used.size() > 1) {
    return to.problem("Ambiguous log directory: both " + std::string(used[0]) + " and " + std::string(used[1]) +
                      " contain node data. Set log.dirs (KAFKA_LOG_DIRS) to the one to use");
  }
  const std::string_view named = named_volume(mounts);
  std::string_view chosen = used.empty() ? named : used.front();
  if (chosen.empty() && mount_of(mounts, image_volume) != nullptr) chosen = image_volume;
  const std::string working_directory = variable_value(environment, "PWD");
  const bool is_elsewhere = !working_directory.empty() && mount_of(mounts, working_directory + "/data") == nullptr;
  const bool is_default =
      chosen.empty() || chosen == working_data || (chosen == image_volume && used.empty() && !is_elsewhere);
  if (!is_default) to.fill_in("log.dirs", std::string(chosen));
  if (named.empty() || chosen == named || (chosen == working_data && named == image_volume)) return;
  to.warn("Mounted volume is unused: the node's data is in another directory (directory=" + std::string(chosen) +
          " volume=" + std::string(named) + "). Stop the node and move the data to the volume");
}

void resolve_relative_directories(settings& to, read_file_function read_file) {
  // This relative path exists only from the image's root. PWD is not set unless a shell started the process.
  if (read_file == nullptr || is_missing("usr/lib/jackdaw/start", read_file)) return;
  const auto mounts = mount_points(read_file);
  const std::string key = to.has("log.dirs") ? "log.dirs" : "log.dir";
  const auto resolve = [&](const std::string& directory) {
    if (directory.empty() || directory.starts_with('/')) return directory;
    const std::string from_root = '/' + directory.substr(directory.starts_with("./") ? 2 : 0);
    const std::string from_home = "/var/lib/kafka" + from_root;
    const bool is_in_root = !is_missing(directory + "/meta.properties", read_file) ||
                            (to.has(key) && mount_of(mounts, from_root) != nullptr);
    return is_in_root && is_missing(from_home + "/meta.properties", read_file) ? directory : from_home;
  };
  auto directories = to.list(key);
  std::ranges::transform(directories, directories.begin(), resolve);
  if (to.has("metadata.log.dir")) to.fill_in("metadata.log.dir", resolve(to.text("metadata.log.dir")));
  if (directories != to.list(key)) to.fill_in("log.dirs", config_text::join(directories, ","));
}

void check_data_outside_volumes(settings& to, const broker_config& config, read_file_function read_file) {
  if (read_file == nullptr) return;
  const auto mounts = mount_points(read_file);
  config_list directories = config.log_dirs;
  if (std::ranges::count(directories, config.metadata_log_dir) == 0) directories.push_back(config.metadata_log_dir);
  const std::string volume(intended_volume(mounts, directories));
  if (volume.empty()) return;
  for (const std::string& directory : directories) {
    if (directory == volume || !is_ephemeral(mounts, directory)) continue;
    const bool is_log_dir = std::ranges::count(config.log_dirs, directory) > 0;
    const std::string text =
        "Log directory is not on a named volume: its data is lost when the container is replaced (directory=" +
        directory + "). To use the mounted volume, set " + (is_log_dir ? "log.dirs=" : "metadata.log.dir=") + volume;
    if (is_missing(directory + "/meta.properties", read_file)) {
      to.problem(text + ". Otherwise, mount a volume at " + directory + ", or remove the unused volume");
    } else {
      to.warn(text + " after you have moved the data");
    }
  }
}

}  // namespace jackdaw::config_loader
