#include "rename_plan.hpp"

#include "jackdaw/log/text_lines.hpp"
#include "switch_files.hpp"

namespace jackdaw::migration::switching {
namespace {

constexpr std::string_view journal_version = "journal 1";

// Skipped renames count too: the process that made them may have been killed before its sync.
void add_parents(path_set& to, const rename_plan& plan, const planned_rename& one) {
  to.directories.insert(log::parent_directory(plan.path(one.live)));
  to.directories.insert(log::parent_directory(plan.path(one.parked)));
}

result<void> retire_files(log::disk& d, const rename_plan& plan, path_set& changed) {
  std::set<std::string_view> replaced;
  for (const auto& one : plan.installed) {
    if (!d.exists(plan.path(one.parked))) replaced.insert(one.live);
  }
  for (const auto& one : plan.retired) {
    add_parents(changed, plan, one);
    if (replaced.contains(one.live) || d.exists(plan.path(one.parked)) || !d.exists(plan.path(one.live))) continue;
    if (auto moved = d.rename(plan.path(one.live), plan.path(one.parked)); !moved) return moved;
  }
  return {};
}

result<void> install_files(log::disk& d, const rename_plan& plan, path_set& changed) {
  for (const auto& one : plan.installed) {
    add_parents(changed, plan, one);
    if (!d.exists(plan.path(one.parked)) && d.exists(plan.path(one.live))) continue;
    if (auto moved = d.rename(plan.path(one.parked), plan.path(one.live)); !moved) return moved;
  }
  return {};
}

}  // namespace

// Fields end with NUL, the only character that a path cannot contain.
std::string encode_journal(const rename_plan& plan) {
  auto text = std::string(journal_version) + '\0' + std::to_string(plan.directory_count) + '\0';
  for (const auto& one : plan.retired) text += '-' + one.live + '\0' + one.parked + '\0';
  for (const auto& one : plan.installed) text += '+' + one.live + '\0' + one.parked + '\0';
  return with_checksum(text);
}

result<rename_plan> decode_journal(const std::string& directory, std::string_view text) {
  const auto verified = verify_checksum(text);
  if (!verified) return verified.error();
  log::text_pieces fields(*verified, '\0');
  if (fields.next() != journal_version) return fail(errc::unsupported, "another version of Jackdaw wrote it");
  rename_plan plan{directory, fields.next_number().value_or(0)};
  while (!fields.at_end()) {
    const auto live = fields.next();
    const auto parked = fields.next();
    if (live.size() < 2 || !parked.starts_with(migration_name)) return fail(errc::corrupt, "invalid entry");
    (live.front() == '-' ? plan.retired : plan.installed).push_back({std::string(live.substr(1)), std::string(parked)});
  }
  return plan;
}

result<void> apply_plans(log::disk& d, const std::vector<rename_plan>& plans) {
  for (const auto phase : {&retire_files, &install_files}) {
    path_set changed;
    for (const auto& plan : plans) {
      if (auto done = phase(d, plan, changed); !done) return done;
    }
    if (auto synced = changed.sync(d); !synced) return synced;
  }
  return {};
}

}  // namespace jackdaw::migration::switching
