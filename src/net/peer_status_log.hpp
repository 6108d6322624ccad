// The lines of the log about a node that this one can't talk to: one for each reason, and one when the node is back.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/environment.hpp"

namespace jackdaw::net {

// Reasons for which other nodes have refused this one: several nodes have the same, on several lanes, and one line of
// the log is enough. Shared by all shards.
class logged_refusals {
 public:
  // Whether the reason wasn't told in the last minutes. It counts as told now.
  bool is_new(const std::string& why, time_point now);

 private:
  std::mutex mutex_;
  std::map<std::string, time_point> reported_;
};

// What a frame says with broker::reply::refusal_id in front.
std::string refusal_in(const buffer& frame);

class peer_status_log {
 public:
  // Both outlive the object. The address may change.
  peer_status_log(const broker::peer_address& node, logged_refusals& logged) noexcept
      : node_(node), reported_(logged) {}

  // One of the two nodes refuses the other, which only an operator can mend. `error`: 0 or EPROTO; EACCES if the other
  // node refuses this one; any other is no refusal. With TLS 1.3 a node hears of its refusal when its connection is
  // `up`.
  void add_refusal(int error, const std::string& why, bool was_up, time_point now);
  // A connection has lasted: the next refusal is a new one.
  void reset_refusals() noexcept { refusals_ = 0; }
  // The node has never answered.
  void add_absence(const std::string& why);
  // The node no longer answers; without `was_up` it hasn't answered before, either.
  void add_loss(const std::string& why, bool was_up);
  void add_return();
  void expect_shutdown() noexcept { is_stopping_ = true; }

 private:
  const broker::peer_address& node_;
  logged_refusals& reported_;
  bool is_missed_ = false;  // the log says that the node can't be reached
  bool is_stopping_ = false;
  std::string refusal_;         // why a connection was refused last
  std::uint32_t refusals_ = 0;  // in a row for that reason
};

}  // namespace jackdaw::net
