#include "legacy_files.hpp"

#include <algorithm>

namespace jackdaw::storage {
namespace {

// Before the directory list, the metadata directory had a file with this prefix and the ID of each other directory. It
// got the suffix once the cluster knew that the directory was missing. Releases up to 0.5.0 still wrote such files.
constexpr std::string_view legacy_entry_prefix = "replicas-in-";
constexpr std::string_view legacy_missing_suffix = ".missing";

bool is_legacy_file(std::string_view name) {
  if (name.ends_with(".tmp")) name.remove_suffix(4);
  return name.starts_with(legacy_entry_prefix) || name == "registered-broker" || name == "log-end-offsets";
}

directory_list list_from_file_names(const std::vector<std::string>& names) {
  directory_list list;
  for (std::string_view name : names) {
    if (!name.starts_with(legacy_entry_prefix)) continue;
    name.remove_prefix(legacy_entry_prefix.size());
    const bool is_missing = name.ends_with(legacy_missing_suffix);
    if (is_missing) name.remove_suffix(legacy_missing_suffix.size());
    const auto id = parse_uuid(name);
    if (!id || list.find(*id) != nullptr) continue;
    list.entries.push_back({*id});
    if (is_missing) list.entries.back().mark_away({});
  }
  return list;
}

}  // namespace

directory_facts migrate_facts(directory_facts facts) {
  const auto shows_use = [](const std::string& name) { return is_legacy_file(name) && !name.ends_with(".tmp"); };
  facts.has_node_files = facts.has_node_files || std::ranges::any_of(facts.files, shows_use);
  if (facts.list && !facts.has_list_file) facts.list = list_from_file_names(facts.files);
  return facts;
}

void remove_legacy_files(log::disk& d, const directory_facts& facts) {
  if (std::ranges::none_of(facts.files, is_legacy_file)) return;
  // On a full disk, meta.properties may not show yet that the directory is in use. It must not look newly formatted.
  const auto meta = read_meta_properties(d, facts.path);
  if (!meta || meta->metadata_directory.is_zero()) return;
  for (const auto& name : facts.files) {
    if (is_legacy_file(name)) static_cast<void>(d.remove(facts.path + '/' + name));
  }
}

}  // namespace jackdaw::storage
