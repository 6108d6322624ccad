// The replicated state of a streams group: its members, as in every kind that the coordinator assigns, and the topology
// that they run.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "jackdaw/coordinator/runtime/stored_members.hpp"
#include "jackdaw/metadata/streams_group_records.hpp"

namespace jackdaw::coordinator {

class stored_streams_group : public stored_members<metadata::streams_group_head, metadata::streams_member> {
 public:
  using change = metadata::streams_group_change;

  // Null until the first member has sent a topology.
  const std::shared_ptr<const metadata::streams_topology>& topology() const noexcept { return topology_; }
  // Null until a member sent a description, which may be of an older topology.
  const std::shared_ptr<const metadata::streams_description>& description() const noexcept { return description_; }

  std::size_t bytes() const noexcept {
    return stored_members::bytes() + (topology_ ? metadata::bytes_of(*topology_) : 0) +
           (description_ ? description_->message.size() : 0);
  }

  void replay(metadata::edit_id edit, const change& c) {
    stored_members::replay(edit, c.members);
    if (c.topology) topology_ = c.topology;
    if (c.description) description_ = c.description;
    // No member joins without a topology. If members have none, an older release deleted their group while they were in
    // it: they are removed, and join again.
    if (topology_ || members().empty()) return;
    stored_members::change all{c.members.head, {}, {}};
    for (const auto& [id, m] : members()) all.gone.push_back(id);
    stored_members::replay(edit, all);
  }
  // The first change has the topology.
  void for_each_change(const std::function<void(change)>& yield) const {
    bool is_first = true;
    stored_members::for_each_change([&](stored_members::change some) {
      change c{std::move(some), {}, {}};
      if (std::exchange(is_first, false)) {
        c.topology = topology_;
        c.description = description_;
      }
      yield(std::move(c));
    });
  }

  bool operator==(const stored_streams_group& other) const {
    return stored_members::operator==(other) && same(topology_, other.topology_) &&
           same(description_, other.description_);
  }

 private:
  template <class T>
  static bool same(const std::shared_ptr<const T>& a, const std::shared_ptr<const T>& b) {
    return a == b || (a && b && *a == *b);
  }

  std::shared_ptr<const metadata::streams_topology> topology_;
  std::shared_ptr<const metadata::streams_description> description_;
};

}  // namespace jackdaw::coordinator
