// Rejects live nodes of releases before 0.3.0. Only their messages count, because the stored metadata still has their
// registrations after all nodes were stopped and upgraded. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "jackdaw/raft/messages.hpp"

namespace jackdaw::broker {

inline constexpr std::string_view unsupported_release_reason =
    "a release before 0.3.0, and a rolling upgrade cannot skip 0.3.0. Upgrade every node to "
    "0.3.0 first, or stop all nodes and then upgrade them";

class release_check {
 public:
  enum class verdict : std::uint8_t {
    accept,
    reject,
    // The sender leads a working quorum, and this node has had no supported peer since it started. This node must exit.
    unsupported_cluster,
  };

  // `own_term` is this node's current term. Only appends and their responses show the release, so a process is accepted
  // until it sends one.
  verdict check(const uuid& incarnation, const raft::message& m, raft_term own_term);
  bool is_rejected(broker_id id, const uuid& incarnation) const;

 private:
  struct rejected_process {
    uuid incarnation;
    raft::log_position first_end{};  // its last entry when it first sent an append in its latest term
  };

  std::map<broker_id, rejected_process> rejected_;
  bool has_supported_peer_ = false;
};

}  // namespace jackdaw::broker
