// Rejects live nodes whose inter-node protocol is too old. A stored registration alone rejects nothing, because it can
// outlive its process. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "jackdaw/metadata/records.hpp"
#include "jackdaw/raft/messages.hpp"

namespace jackdaw::broker {

// Each release raises both by one (docs/development/formats/metadata.md). A missing number, as from 0.5.0, is 0.
inline constexpr std::int16_t own_protocol_number = 1;
inline constexpr std::int16_t oldest_protocol_number = 0;

inline constexpr std::string_view unsupported_release_reason =
    "release 0.4.0 or earlier. A rolling upgrade requires 0.5.0 on every node: upgrade one release at a time, or stop "
    "all nodes and then upgrade them";

// Whether the registration is from release 0.3.0 or earlier.
bool is_outdated_registration(const metadata::broker_registered& broker);

// What the probes (release_probes.hpp) have shown about a process. A failed probe shows nothing.
enum class probe_result : std::uint8_t { unknown, pending, supported, outdated };

class release_check {
 public:
  enum class verdict : std::uint8_t {
    accept,
    // Drop the message, which Raft repeats. This node has just started, and must not join an old cluster.
    await_probe,
    reject,
    // The sender leads a working quorum, and this node has had no supported peer since it started. This node must exit.
    unsupported_cluster,
  };

  struct sender {
    broker_id id;
    uuid incarnation;
    std::int16_t protocol_number = 0;
    const metadata::broker_registered* registration = nullptr;  // of its ID, possibly from another process
    probe_result probe = probe_result::unknown;
  };

  // `m` is null for a keepalive. `own_term` is this node's current term.
  verdict check(const sender& from, const raft::message* m, raft_term own_term);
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
