// jackdaw log orphans: directories that a broker set aside since the cluster's state doesn't know their partitions
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "kit/verbs.hpp"
#include "log_files.hpp"

namespace jackdaw::cli {
namespace {

struct orphans_options {
  std::vector<std::string> paths;
  bool remove = false;
};

struct orphan {
  std::string path;
  log::orphan_name name;
};

std::string last_of(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// `given` is an orphan, or a data directory that may have some.
std::vector<orphan> orphans_of(disk::posix_disk& disk, std::string given) {
  while (given.size() > 1 && given.ends_with('/')) given.pop_back();
  if (auto name = log::parse_orphan_directory_name(last_of(given)))
    return std::vector<orphan>{{given, std::move(*name)}};
  const auto entries = disk.list(given);
  if (!entries) throw failure{exit_status::not_found, entries.error().detail};
  std::vector<orphan> found;
  for (const auto& entry : *entries) {
    auto name = entry.is_directory ? log::parse_orphan_directory_name(entry.name) : std::nullopt;
    if (name) found.push_back({given + '/' + entry.name, std::move(*name)});
  }
  return found;
}

void orphans(context& ctx, const orphans_options& o) {
  disk::posix_disk disk;
  table rows({{"path"}, {"topic"}, {"partition"}, {"topic_id"}, {"reason"}, {"since"}, {"size", true}});
  for (const auto& given : o.paths) {
    const auto found = orphans_of(disk, given);
    for (const auto& one : found) {
      const auto id = log::topic_id_of(disk, one.path);
      const auto size = static_cast<std::int64_t>(log::size_of(disk, one.path));
      rows.add({one.path, one.name.topic, std::int64_t{one.name.partition.value()}, id ? cell(to_string(*id)) : cell(),
                one.name.reason, ctx.is_json() ? cell(one.name.since.value) : cell(format_time(one.name.since.value)),
                ctx.is_json() ? cell(size) : cell(format_bytes(static_cast<double>(size)))});
      if (!o.remove) continue;
      if (auto removed = disk.remove_all(one.path); !removed)
        throw failure{exit_status::failed, removed.error().detail};
    }
  }
  ctx.print(rows);
  if (o.remove && !rows.empty()) ctx.note("Deleted the listed directories");
}

}  // namespace

void add_log_orphans(command noun, context& ctx) {
  add_verb<orphans_options>(
      noun, ctx, "orphans", "List or delete quarantined logs of partitions that are not in the cluster metadata",
      [](command verb, orphans_options& o) {
        verb.add_option("paths", o.paths, "Log directories (log.dirs) or individual orphan directories")
            .required()
            .existing_path();
        verb.add_flag("--remove", o.remove, "Delete the orphaned logs permanently");
        verb.footer(
            "Safe to run while the broker is running. The broker deletes orphans after jackdaw.orphans.retention.ms,\n"
            "and restores one at startup if its partition is in the cluster metadata again.");
      },
      orphans);
}

}  // namespace jackdaw::cli
