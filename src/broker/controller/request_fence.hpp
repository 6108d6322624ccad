// Keeps a request from taking effect after a later request of the same client. The network can deliver a request long
// after the client has retried it through another broker, so the active controller remembers, for each recently changed
// key, which connection changed it and when. Pure; docs/development/internals.md#outdated-requests has the rules.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "context/request_stamp.hpp"

namespace jackdaw::broker {

// A hash of the client's identity and of the state that its request changes.
using fence_key = std::uint64_t;

enum class fence_rule : std::uint8_t {
  none,
  shared,       // different clients can use the keys at the same time
  exclusive,    // one client uses them, through one connection at a time
  transaction,  // the same, and an open connection does not prove that the client still waits
};

enum class fence_verdict : std::uint8_t {
  admitted,
  other_epoch,  // the stamp is of another controller's clock
  outdated,
};

struct fenced_request {
  // Of the active controller's clock. Absent if the request was not forwarded with a stamp.
  std::optional<request_stamp> stamp{};
  // The controller epoch that the stamp was translated for. Absent if the request arrived at this node.
  std::optional<raft_term> term{};
  fence_rule rule = fence_rule::shared;
  std::vector<fence_key> keys{};
  // A key that the request does not change, but whose later change makes it outdated.
  std::optional<fence_key> superseded_by{};
  fence_verdict verdict = fence_verdict::admitted;  // for the way back to the broker
};

// Exists while this node is the active controller.
class request_fence {
 public:
  // Earlier controllers executed no request after `known_from`.
  request_fence(raft_term term, time_point known_from);
  request_fence(const request_fence&) = delete;
  request_fence& operator=(const request_fence&) = delete;
  ~request_fence();

  // Records the request if it is admitted.
  fence_verdict admit(const fenced_request& r, time_point now);

 private:
  struct history;

  bool is_outdated(const fenced_request& r, const request_stamp& stamp, time_point now) const;

  raft_term term_;
  time_point known_from_;
  std::unique_ptr<history> history_;
};

}  // namespace jackdaw::broker
