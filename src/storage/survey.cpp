#include "survey.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/kafka_directories.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {
namespace {

bool is_node_file(std::string_view name) {
  if (name.ends_with(".tmp")) return false;
  return name == ".kafka_cleanshutdown" || name == "data-directories" || name == "disk-identity" ||
         name.contains("-offset-checkpoint");
}

// A nested data directory also indicates use: log.dirs or the mount point is then one level too high.
bool is_node_directory(log::disk& d, const std::string& parent, const std::string& name) {
  if (name == "lost+found") return false;
  return log::parse_directory_name(name) || name.ends_with("-delete") || name.ends_with("-orphan") ||
         name.ends_with("-future") || d.exists(parent + '/' + name + "/meta.properties");
}

void add_entry(log::disk& d, directory_facts& facts, log::directory_entry entry) {
  facts.has_metadata_log = facts.has_metadata_log || entry.name == metadata_log_name;
  facts.has_node_files = facts.has_node_files ||
                         (entry.is_directory ? is_node_directory(d, facts.path, entry.name) : is_node_file(entry.name));
  if (!entry.is_directory) {
    facts.files.push_back(std::move(entry.name));
  } else if (log::parse_directory_name(entry.name)) {
    facts.partitions.push_back(std::move(entry.name));
  }
}

directory_facts survey_directory(log::disk& d, const std::string& path) {
  directory_facts facts{path};
  if (auto entries = d.list(path)) {
    for (auto& entry : *entries) add_entry(d, facts, std::move(entry));
  } else if (entries.error().code != errc::not_found) {
    facts.failure = entries.error();
  }
  if (auto list = read_directory_list(d, path); !list) {
    facts.list = list.error();
  } else if (*list) {
    facts.list = std::move(**list);
    facts.has_list_file = true;
  }
  if (!d.exists(path + "/meta.properties")) return facts;
  auto meta = read_meta_properties(d, path);
  const auto lock = meta ? read_lock_text(d, path) : meta.error();
  if (meta) facts.meta = std::move(*meta);
  if (lock) {
    facts.lock = lock_file::decode(*lock);
  } else {
    facts.failure = lock.error();
  }
  return facts;
}

}  // namespace

result<log::meta_properties> read_meta_properties(log::disk& d, const std::string& directory) {
  const auto path = directory + "/meta.properties";
  const auto bytes = log::read_whole(d, path, 1 << 20);
  if (!bytes) return bytes.error();
  auto meta = log::meta_properties::decode(as_text(*bytes));
  if (!meta) return fail(meta.error().code, path + ": " + meta.error().detail);
  return meta;
}

result<std::vector<directory_facts>> survey_directories(log::disk& d, const broker_config& config) {
  auto paths = config.log_dirs;
  if (std::ranges::find(paths, config.metadata_log_dir) == paths.end()) paths.push_back(config.metadata_log_dir);
  if (auto is_ours = log::refuse_kafka_directories(d, paths); !is_ours) return is_ours.error();
  std::vector<directory_facts> all;
  all.reserve(paths.size());
  for (const auto& path : paths) all.push_back(survey_directory(d, path));
  return all;
}

}  // namespace jackdaw::storage
