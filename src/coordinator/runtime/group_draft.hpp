// The changes that one request or deadline makes to a consumer, share or streams group, and the record that holds them.
// Reads through a draft show the group as it will be. Only the members that change are copied.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_members.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::coordinator {

template <class Change>
metadata::record changed_record(const std::string& group, Change change) {
  return metadata::group_changed{
      std::make_shared<const metadata::group_change>(metadata::group_change{group, std::move(change)})};
}

template <class Head, class Member>
class group_draft {
 public:
  using stored_state = stored_members<Head, Member>;
  using change = metadata::members_change<Head, Member>;
  using edit_map = std::map<std::string, std::optional<Member>, std::less<>>;  // nothing: the member is gone

  // Null for a group that has no stored state yet. The draft lives no longer than `stored`.
  explicit group_draft(const stored_state* stored)
      : head(stored_state::or_empty(stored).head()),
        stored_(stored_state::or_empty(stored)),
        size_(stored_.members().size()) {}

  // The group before the draft.
  const stored_state& stored() const noexcept { return stored_; }

  // The group epoch rises once for all that happens together.
  void raise_epoch() noexcept {
    if (!has_new_epoch()) ++head.group_epoch;
  }
  bool has_new_epoch() const noexcept { return head.group_epoch != stored_.head().group_epoch; }

  // Null if there is none. Lives until that member changes or goes.
  const Member* find(std::string_view id) const {
    const auto at = edits_.find(id);
    if (at == edits_.end()) return stored_.find(id);
    return at->second ? &*at->second : nullptr;
  }
  // The member must exist. The reference is valid until the member is removed.
  Member& edit(std::string_view id) {
    if (const auto at = edits_.find(id); at != edits_.end()) {
      JD_ASSERT(at->second.has_value(), id);
      return *at->second;
    }
    const auto* before = stored_.find(id);
    JD_ASSERT(before != nullptr, id);
    return *edits_.emplace(before->member_id, *before).first->second;
  }
  // Adds the member, or replaces the member with its id.
  void put(Member m) {
    if (find(m.member_id) == nullptr) ++size_;
    auto& place = edits_[m.member_id];
    place = std::move(m);
  }
  // The member must be new.
  void add(Member m) {
    JD_ASSERT(find(m.member_id) == nullptr, m.member_id);
    put(std::move(m));
  }
  // The member must exist.
  void remove(const std::string& id) {
    JD_ASSERT(find(id) != nullptr, id);
    --size_;
    edits_[id].reset();
  }

  std::size_t size() const noexcept { return size_; }
  // In the order of ids; valid until a member changes.
  std::vector<const Member*> members() const {
    std::vector<const Member*> all;
    all.reserve(size_);
    auto next = edits_.begin();
    const auto add_edits_before = [&](const std::string* id) {
      for (; next != edits_.end() && (id == nullptr || next->first < *id); ++next) {
        if (next->second) all.push_back(&*next->second);
      }
    };
    for (const auto& [id, m] : stored_.members()) {
      add_edits_before(&id);
      if (next == edits_.end() || next->first != id) all.push_back(m.get());
    }
    add_edits_before(nullptr);
    JD_ASSERT(all.size() == size_, all.size(), size_);
    return all;
  }
  // Makes no list of the members, and ends at the first member that fails.
  template <class Predicate>
  bool all_members(Predicate holds) const {
    const auto& before = stored_.members();
    return std::all_of(edits_.begin(), edits_.end(), [&](const auto& e) { return !e.second || holds(*e.second); }) &&
           std::all_of(before.begin(), before.end(),
                       [&](const auto& m) { return holds(*m.value) || edits_.contains(m.key); });
  }

  const edit_map& edits() const noexcept { return edits_; }
  bool is_edited() const { return !edits_.empty() || head != stored_.head(); }
  // Every member that was edited, without a copy or a comparison. Ends the use of the draft.
  change release_edits() {
    change c{std::move(head), {}, {}};
    c.members.reserve(edits_.size());
    for (auto& [id, m] : edits_) {
      if (m) c.members.push_back(std::move(*m));
      if (!m && stored_.find(id) != nullptr) c.gone.push_back(id);
    }
    return c;
  }
  // Only the members that differ from the stored ones.
  change difference() const {
    change c{head, {}, {}};
    for (const auto& [id, m] : edits_) {
      const auto* before = stored_.find(id);
      if (m && (before == nullptr || !(*before == *m))) c.members.push_back(*m);
      if (!m && before != nullptr) c.gone.push_back(id);
    }
    return c;
  }

  Head head;

 private:
  const stored_state& stored_;
  edit_map edits_;
  std::size_t size_;
};

}  // namespace jackdaw::coordinator
