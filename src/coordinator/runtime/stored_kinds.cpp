#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {
namespace {

constexpr kind_names names_of(const stored_consumer_group&) noexcept { return {"consumer", "consumer"}; }
constexpr kind_names names_of(const stored_share_group&) noexcept { return {"share", "share"}; }
constexpr kind_names names_of(const stored_streams_group&) noexcept { return {"streams", "streams"}; }

}  // namespace

kind_names names_of(const group_entry* entry) noexcept {
  if (entry && entry->kind()) return std::visit([](const auto& s) { return names_of(s); }, entry->kind()->state);
  const auto* stored = entry ? entry->stored() : nullptr;
  return {"classic", stored ? std::string_view(stored->protocol_type) : std::string_view()};
}

void replay(std::shared_ptr<stored_kind>& state, const metadata::group_change& c, metadata::edit_id edit) {
  std::visit(
      [&](const auto& change) {
        using stored = stored_for_t<std::decay_t<decltype(change)>>;
        if (!state || !std::holds_alternative<stored>(state->state)) {
          state = std::make_shared<stored_kind>(stored_kind{stored{}, edit});
        } else if (state->edit != edit) {
          state = std::make_shared<stored_kind>(stored_kind{state->state, edit});
        }
        std::get<stored>(state->state).replay(edit, change);
      },
      c.what);
}

std::size_t bytes_of(const stored_kind* state) noexcept {
  if (state == nullptr) return 0;
  return sizeof *state + std::visit([](const auto& s) { return s.bytes(); }, state->state);
}

bool has_members(const stored_kind& state) noexcept {
  return std::visit([](const auto& s) { return !s.members().empty(); }, state.state);
}

timestamp_ms empty_since(const stored_kind& state) noexcept {
  return std::visit([](const auto& s) { return s.head().state_since; }, state.state);
}

std::int32_t epoch_of(const stored_kind& state) noexcept {
  return std::visit([](const auto& s) { return s.head().group_epoch; }, state.state);
}

bool has_progress(const stored_kind* state) noexcept {
  const auto* shares = state ? std::get_if<stored_share_group>(&state->state) : nullptr;
  return shares && !shares->partitions().empty();
}

void for_each_record(const std::string& group, const stored_kind& state,
                     const std::function<void(metadata::record)>& yield) {
  std::visit(
      [&](const auto& s) { s.for_each_change([&](auto change) { yield(changed_record(group, std::move(change))); }); },
      state.state);
}

bool are_equal(const stored_kind* a, const stored_kind* b) {
  return a == b || (a != nullptr && b != nullptr && a->state == b->state);
}

}  // namespace jackdaw::coordinator
