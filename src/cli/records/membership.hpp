// A reader's membership in a consumer group, by either protocol. The members mean what those of net::client_group and
// net::group_member do.
#pragma once

#include <memory>

#include "topic_reader.hpp"

namespace jackdaw::cli {

class membership {
 public:
  virtual ~membership() = default;

  virtual result<void> step(unique_function<net::group_positions()>& positions) = 0;
  virtual std::chrono::milliseconds wait(std::chrono::milliseconds most) const = 0;
  virtual void heartbeat() = 0;
  virtual void stop() = 0;
  virtual bool is_over() const = 0;
  virtual bool may_read() const = 0;
  virtual const net::assigned_partitions& assigned() const = 0;
  virtual std::uint64_t assignment_count() const = 0;
  virtual std::int32_t generation() const = 0;
  virtual bool subscribe(std::vector<std::string> topics) = 0;
  virtual void commit_soon() = 0;
  virtual net::group_positions take_confirmed() = 0;
};

// `client` outlives the result. `assignor`: the broker's, for the protocol of KIP-848, where empty is its default;
// nothing: the classic protocol.
std::unique_ptr<membership> join_group(net::client& client, net::group_member_options options,
                                       const std::optional<std::string>& assignor);

// In the protocols of KIP-848 and KIP-932 a member names itself.
std::string new_member_id();

}  // namespace jackdaw::cli
