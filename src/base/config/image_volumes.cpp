// The data directory in a container. Each of Kafka's images has its own, and a compose file tells which one is meant
// only by where it mounts a volume.
#include <algorithm>

#include "image.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr std::string_view image_volume = "/var/lib/kafka/data";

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
};

// proc(5): the fourth field is the mounted folder within its file system, the fifth the mount point.
std::vector<mount_point> mount_points(read_file_function read_file) {
  std::vector<mount_point> mounts;
  const auto text = read_file("/proc/self/mountinfo");
  if (!text) return mounts;
  for (const auto line : config_text::split(*text, '\n')) {
    const auto fields = config_text::split(line, ' ');
    if (fields.size() < 5) continue;
    const auto folders = config_text::split(fields[3], '/');
    const auto volume = folders.size() > 1 && folders.back() == "_data" ? folders[folders.size() - 2] : "";
    mounts.push_back({std::string(fields[4]),
                      volume.size() == 64 && volume.find_first_not_of("0123456789abcdef") == std::string_view::npos});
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

// Empty: ./data.
std::string_view mounted_directory(const std::vector<mount_point>& mounts, const std::string& working_directory) {
  for (const auto& place : places_of_other_images) {
    const auto* mount = mount_of(mounts, place.directory);
    if (mount != nullptr && mount->path.size() >= place.widest_mount.size()) return place.directory;
  }
  const auto* own = mount_of(mounts, image_volume);
  if (own == nullptr) return {};
  const auto* above = mount_of(mounts, beside_image_volume);
  if (own->is_anonymous && above != nullptr && !above->is_anonymous) return beside_image_volume;
  const bool is_elsewhere = !working_directory.empty() && mount_of(mounts, working_directory + "/data") == nullptr;
  return is_elsewhere ? image_volume : std::string_view();
}

}  // namespace

void default_image_directory(settings& to, const variable_list& environment, read_file_function read_file) {
  if (read_file == nullptr || to.has("log.dirs") || to.has("log.dir")) return;
  const auto mounts = mount_points(read_file);
  // A file that is another user's counts: the start then ends with that directory's name.
  const auto has_data = [read_file](std::string_view directory) {
    const auto text = read_file(std::string(directory) + "/meta.properties");
    return text || text.error().code != errc::not_found;
  };
  const std::string_view mounted = mounted_directory(mounts, variable_value(environment, "PWD"));
  std::string_view chosen = mounted;
  if (has_data("data")) {
    chosen = {};
  } else if (mount_of(mounts, image_volume) != nullptr && has_data(image_volume)) {
    chosen = image_volume;
  }
  if (!chosen.empty()) to.fill_in("log.dirs", std::string(chosen));
  if (chosen == mounted || mounted.empty() || mounted == image_volume) return;
  to.warn("The data stays in " + std::string(chosen.empty() ? "./data" : chosen) + ", where an earlier start put it, " +
          "and the volume with " + std::string(mounted) + " isn't used: move the data there while the node is stopped");
}

void warn_of_data_outside_volumes(settings& to, const broker_config& config, read_file_function read_file) {
  if (read_file == nullptr) return;
  const auto mounts = mount_points(read_file);
  const auto* own = mount_of(mounts, image_volume);
  if (own == nullptr || own->is_anonymous) return;
  const auto is_in_volume = [&](const std::string& d) { return !d.starts_with('/') || mount_of(mounts, d) != nullptr; };
  const auto outside = std::ranges::find_if_not(config.log_dirs, is_in_volume);
  if (outside == config.log_dirs.end()) return;
  to.warn("The data directory " + *outside +
          " is in no volume and is removed with the container. To keep the data in " +
          "the volume that is mounted, set log.dirs=" + std::string(image_volume));
}

}  // namespace jackdaw::config_loader
