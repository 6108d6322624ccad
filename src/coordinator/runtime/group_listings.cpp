// How the runtime lists and describes groups for requests.
#include <cstdint>
#include <utility>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {

namespace {

// At most one of `entry` and `kind` is null.
group_listing listing_of(const std::string& name, const group_entry* entry, const group_kind* kind) {
  const auto known = names_of(entry);
  group_listing row{name, std::string(known.protocol_type), name_of(group_state::empty), known.type};
  if (kind == nullptr) return row;
  row.state = std::visit([](const auto& g) { return state_name(g); }, *kind);
  row.type = std::visit([](const auto& g) { return type_name(g); }, *kind);
  const auto& type = std::visit([](const auto& g) -> const std::string& { return g.protocol_type(); }, *kind);
  if (!type.empty()) row.protocol_type = type;
  return row;
}

}  // namespace

bool group_runtime::exists(std::string_view group) const noexcept {
  if (newest().find(group)) return true;
  const auto* kind = find(group);
  return kind && !is_idle(*kind);
}

group_description group_runtime::describe(std::string_view group) const {
  const auto* kind = find(group);
  const auto* entry = committed().find(group);
  group_description d;
  d.state = name_of(group_state::empty);
  if (kind && !(is_idle(*kind) && !entry)) {
    d = std::visit([](const auto& g) { return coordinator::describe(g); }, *kind);
  } else if (!entry) {
    d.state = name_of(group_state::dead);
    d.is_dead = true;
  }
  const auto names = names_of(entry);
  if (d.protocol_type.empty()) d.protocol_type = names.protocol_type;
  if (d.type.empty()) d.type = names.type;
  return d;
}

std::vector<group_listing> group_runtime::list() const {
  std::vector<group_listing> all;
  std::optional<std::string> after;
  while (list_some(after, SIZE_MAX, all)) {
  }
  return all;
}

bool group_runtime::list_some(std::optional<std::string>& after, std::size_t count,
                              std::vector<group_listing>& to) const {
  const auto& stored = committed().groups();
  auto entry = after ? stored.lower_bound(*after) : stored.begin();
  if (after && entry != stored.end() && entry.key() == *after) ++entry;
  auto live = after ? live_.upper_bound(*after) : live_.begin();
  const std::string* last = nullptr;
  for (; count != 0 && (entry != stored.end() || live != live_.end()); --count) {
    const bool is_stored = entry != stored.end() && (live == live_.end() || entry.key() <= live->first);
    const bool is_live = live != live_.end() && (entry == stored.end() || live->first <= entry.key());
    last = is_stored ? &entry.key() : &live->first;
    const auto* kind = is_live ? &refreshed(live) : nullptr;
    if (is_stored || !is_idle(*kind)) to.push_back(listing_of(*last, is_stored ? entry.value().get() : nullptr, kind));
    if (is_stored) ++entry;
    if (is_live) ++live;
  }
  if (last != nullptr) after = *last;
  return entry != stored.end() || live != live_.end();
}

}  // namespace jackdaw::coordinator
