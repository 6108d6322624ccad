#include "host_survey.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>

#include "jackdaw/base/mountinfo.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

// The longest mount point that contains the path applies, and of equal ones the last. The directory need not exist.
std::string file_system_type_of(const std::string& directory, const std::vector<mount_entry>& mounts) {
  std::error_code problem;
  const auto absolute = std::filesystem::absolute(directory, problem);
  if (problem) return {};
  const auto path = std::filesystem::weakly_canonical(absolute, problem).string() + '/';
  if (problem) return {};
  const mount_entry* found = nullptr;
  for (const auto& mount : mounts) {
    if (mount.mount_point != "/" && !path.starts_with(mount.mount_point + '/')) continue;
    if (found == nullptr || mount.mount_point.size() >= found->mount_point.size()) found = &mount;
  }
  return found != nullptr ? found->type : std::string();
}

}  // namespace

broker::host_facts survey_host(const broker_config& config) {
  std::ifstream file("/proc/self/mountinfo");
  const auto mounts = parse_mountinfo(std::string(std::istreambuf_iterator<char>(file), {}));
  broker::host_facts facts{static_cast<std::int64_t>(open_files_max())};
  auto directories = config.log_dirs;
  directories.push_back(config.metadata_log_dir);
  for (const auto& directory : directories) facts.file_systems[directory] = file_system_type_of(directory, mounts);
  return facts;
}

}  // namespace jackdaw::app
