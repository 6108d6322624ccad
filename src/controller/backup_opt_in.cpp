#include "backup_opt_in.hpp"

#include <algorithm>
#include <string>

namespace jackdaw::controller {
namespace {

constexpr const char* cluster_backup_key = "jackdaw.log.remote.backup";
constexpr const char* backup_opt_in_key = "jackdaw.log.remote.backup.opt.in";

}  // namespace

void make_backups_opt_in(const metadata::image& image, std::vector<metadata::record>& records) {
  constexpr auto type = metadata::config_resource::broker;
  const std::string name(metadata::default_broker_resource);
  if (image.configs(type, name).contains(cluster_backup_key)) return;
  records.emplace_back(metadata::config_changed{type, name, backup_opt_in_key, "true"});
  records.emplace_back(metadata::config_changed{type, name, cluster_backup_key, "none"});
}

void adjust_backup_opt_in(const resource_edits& request, const config_map& before, config_map& after) {
  const auto selects_backups = [](const config_edit& e) {
    return e.key == cluster_backup_key && e.kind == edit_kind::set;
  };
  if (std::ranges::any_of(request.edits, selects_backups)) {
    after.erase(backup_opt_in_key);
  } else if (request.replaces_all && before.contains(backup_opt_in_key)) {
    for (const char* key : {backup_opt_in_key, cluster_backup_key}) {
      if (const auto stored = before.find(key); stored != before.end()) after.insert(*stored);
    }
  }
}

}  // namespace jackdaw::controller
