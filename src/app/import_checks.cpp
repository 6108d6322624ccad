#include "import_checks.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "jackdaw/disk/owner_scope.hpp"
#include "jackdaw/migration/layout.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::app {

result<void> reject_import_blockers(const migration::findings& found) {
  if (!migration::has_blockers(found)) return {};
  for (const auto& f : found) {
    if (f.level == migration::severity::blocker)
      net::server_log().error("Kafka import: {}", migration::describe_finding(f));
  }
  return fail(errc::unsupported, "fix the errors above. Kafka's files are unchanged");
}

result<void> check_import_user(const broker_config& config) {
  if (::geteuid() != 0) return {};
  const auto path = disk::find_other_owner(migration::node_directories(config));
  if (path.empty()) return {};
  return fail(errc::invalid_argument, "jackdawd is running as root, but " + path +
                                          " belongs to another user. Use chown -R to give the data directories to one "
                                          "user, and run jackdawd as that user");
}

result<void> check_nothing_to_import(log::disk& d, const broker_config& config) {
  const auto directories = migration::node_directories(config);
  const auto is_formatted = [&d](const std::string& path) { return d.exists(path + "/meta.properties"); };
  if (std::ranges::any_of(directories, is_formatted)) return {};
  for (const auto& directory : directories) {
    const auto entries = d.list(directory);
    if (!entries) continue;
    for (const auto& entry : *entries) {
      if (!is_formatted(directory + '/' + entry.name)) continue;
      return fail(errc::invalid_argument,
                  fmt::format("{0} is not a data directory, but {0}/{1} is. Set log.dirs and metadata.log.dir as they "
                              "were for Kafka",
                              directory, entry.name));
    }
  }
  net::server_log().warn(
      "Kafka import: found nothing to import in {}, so this node starts empty. If it should have Kafka's data, stop it "
      "and check log.dirs and the mounted volumes",
      fmt::join(directories, ", "));
  return {};
}

}  // namespace jackdaw::app
