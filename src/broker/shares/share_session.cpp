#include "share_session.hpp"

#include <algorithm>

namespace jackdaw::broker {

std::vector<partition_key> share_session::take_turns() {
  std::vector<partition_key> all(partitions_.begin(), partitions_.end());
  if (all.empty()) return all;
  const auto next = first_ ? std::upper_bound(all.begin(), all.end(), *first_) : all.begin();
  std::rotate(all.begin(), next == all.end() ? all.begin() : next, all.end());
  first_ = all.front();
  return all;
}

share_session* share_session_cache::find(const std::string& group, const std::string& member) noexcept {
  const auto found = all_.find({group, member});
  return found == all_.end() ? nullptr : &found->second;
}

share_session* share_session_cache::begin(const std::string& group, const std::string& member, std::uint64_t number,
                                          connection_id connection) {
  if (auto* known = find(group, member)) {
    known->begin_again();
    return known;
  }
  auto slot = slots_.try_lease(1);
  if (!slot) return nullptr;
  return &all_.emplace(std::pair(group, member), share_session(number, connection, std::move(slot))).first->second;
}

std::vector<std::uint64_t> share_session_cache::remove_all_of(connection_id connection) {
  std::vector<std::uint64_t> gone;
  std::erase_if(all_, [&](const auto& s) {
    if (s.second.connection() != connection) return false;
    gone.push_back(s.second.number());
    return true;
  });
  return gone;
}

}  // namespace jackdaw::broker
