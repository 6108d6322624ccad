// The replicated state that all kinds of groups share whose members the coordinator assigns itself.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/group_members.hpp"
#include "jackdaw/metadata/persistent_map.hpp"

namespace jackdaw::coordinator {

// `bytes_of(const Head&)` and `bytes_of(const Member&)`, beside those types, return about the memory that each takes.
template <class Head, class Member>
class stored_members {
 public:
  using change = metadata::members_change<Head, Member>;
  using member_map = metadata::persistent_map<std::string, std::shared_ptr<const Member>>;

  // For a group that may have no stored state yet.
  static const stored_members& or_empty(const stored_members* stored) noexcept {
    static const stored_members empty{};
    return stored != nullptr ? *stored : empty;
  }

  const Head& head() const noexcept { return head_; }
  // By member id.
  const member_map& members() const noexcept { return members_; }
  // Null if there is none. Valid until the next replay.
  template <class Id>
  const Member* find(const Id& member_id) const noexcept {
    const auto* found = members_.find(member_id);
    return found ? found->get() : nullptr;
  }
  std::size_t bytes() const noexcept { return bytes_; }

  // `edit` is the id of the table that owns this object.
  void replay(metadata::edit_id edit, const change& c) {
    bytes_ -= bytes_of(head_);
    head_ = c.head;
    bytes_ += bytes_of(head_);
    for (const auto& m : c.members) {
      if (const auto* before = find(m.member_id)) forget(*before);
      bytes_ += bytes_of(m);
      members_.set(edit, m.member_id, std::make_shared<const Member>(m));
    }
    for (const auto& id : c.gone) {
      const auto* before = find(id);
      if (before == nullptr) continue;
      forget(*before);
      members_.erase(edit, id);
    }
  }

  // The changes that make this state from an empty one: some members each, so that no record is very large.
  void for_each_change(const std::function<void(change)>& yield) const {
    constexpr std::size_t members_per_record = 64;
    change some{head_, {}, {}};
    for (const auto& [id, m] : members_) {
      some.members.push_back(*m);
      if (some.members.size() < members_per_record) continue;
      yield(std::exchange(some, change{head_, {}, {}}));
    }
    if (!some.members.empty() || members_.empty()) yield(std::move(some));
  }

  bool operator==(const stored_members& other) const {
    if (head_ != other.head_ || members_.size() != other.members_.size()) return false;
    auto theirs = other.members_.begin();
    for (auto ours = members_.begin(); ours != members_.end(); ++ours, ++theirs) {
      if (!(*ours.value() == *theirs.value())) return false;
    }
    return true;
  }

 private:
  void forget(const Member& m) {
    JD_ASSERT(bytes_of(m) <= bytes_, m.member_id, bytes_);
    bytes_ -= bytes_of(m);
  }

  Head head_;
  member_map members_;
  std::size_t bytes_ = bytes_of(Head{});
};

}  // namespace jackdaw::coordinator
