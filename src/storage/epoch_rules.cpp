#include "epoch_rules.hpp"

#include <algorithm>

namespace jackdaw::storage {
namespace {

// The registration up to which the directory is complete, or -1. Only the clean-shutdown marker counts, because a copy
// of a running node looks exactly like a killed one.
broker_epoch complete_until(const directory_list& before, const opened_directory& d) {
  const auto* entry = before.find(d.id);
  if (entry == nullptr || !entry->left_in || d.clean_shutdown == before.registration) return d.clean_shutdown;
  // Replicas stay eligible while their directory is away, so it must return with all that it had.
  const bool is_unchanged = d.clean_shutdown != broker_epoch{} && d.clean_shutdown == *entry->left_in;
  return is_unchanged ? before.registration : broker_epoch{};
}

bool is_added_disk(const directory_list& before, const opened_directory& d) {
  return !before.entries.empty() && before.find(d.id) == nullptr && !d.has_logs;
}

std::optional<broker_epoch> common_clean_shutdown(const directory_list& before,
                                                  std::span<const opened_directory> opened) {
  std::optional<broker_epoch> common;
  for (const auto& d : opened) {
    if (!d.is_online || is_added_disk(before, d)) continue;
    const auto epoch = complete_until(before, d);
    if (epoch == broker_epoch{} || epoch != common.value_or(epoch)) return std::nullopt;
    common = epoch;
  }
  return common;
}

bool had_state(const directory_list& list, const uuid& id, directory_state state) {
  const auto* entry = list.find(id);
  return entry != nullptr && entry->state == state;
}

}  // namespace

bool has_unreported_loss(const directory_list& before, const directory_list& now) {
  if (now.is_incomplete && (!before.is_incomplete || before.has_unreported_loss)) return true;
  return std::ranges::any_of(now.entries, [&before](const auto& entry) {
    return entry.state != directory_state::in_use &&
           (before.has_unreported_loss || had_state(before, entry.id, directory_state::in_use));
  });
}

directory_list complete_list(const directory_list& before, directory_list planned,
                             std::span<const opened_directory> opened, const listed_directory& metadata) {
  for (const auto& d : opened) {
    if (!d.is_online) planned.mark_failed(d.path);
    if (d.is_online && planned.find(d.id) == nullptr) planned.entries.push_back({d.id, d.path});
  }
  if (planned.find(metadata.id) == nullptr) planned.entries.push_back(metadata);
  if (std::ranges::all_of(opened, &opened_directory::is_online)) planned.is_incomplete = false;
  planned.has_unreported_loss = has_unreported_loss(before, planned);
  return planned;
}

node_history decide_history(const directory_list& before, const directory_list& now,
                            std::span<const opened_directory> opened) {
  startup_epochs epochs{.clean_shutdown = common_clean_shutdown(before, opened)};
  // A missing directory may have had records with which this broker was in sync.
  if (!now.has_unreported_loss) epochs.previous = epochs.clean_shutdown;
  for (const auto& d : opened) epochs.last_registration = std::max(epochs.last_registration, d.registration);
  missing_directories missing{.has_away = now.is_incomplete, .may_have_replicas = now.is_incomplete};
  for (const auto& entry : now.entries) {
    if (entry.state == directory_state::in_use) continue;
    if (entry.state == directory_state::given_up) missing.given_up.push_back(entry.id);
    if (entry.state == directory_state::away) missing.has_away = true;
    if (!had_state(before, entry.id, directory_state::given_up)) missing.may_have_replicas = true;
  }
  missing.has_replacement = now.is_formatted || !missing.given_up.empty();
  return {epochs, std::move(missing)};
}

}  // namespace jackdaw::storage
