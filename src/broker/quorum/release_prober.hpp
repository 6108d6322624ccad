// Sends the requests of release_probes.hpp to peers that send no protocol number.
#pragma once

#include <memory>
#include <string>

#include "context/shard_context.hpp"
#include "peer_addresses.hpp"
#include "release_check.hpp"

namespace jackdaw::broker {

class release_probes;

// Shard 0's thread only. Both calls start a probe if one is due, and return what is known about that process.
class release_prober {
 public:
  // Both outlive this object.
  release_prober(shard_context& control_shard, const peer_addresses& peers);
  ~release_prober();

  // For a message without a number. `registration` is that of the sender's ID, possibly from another process, or null.
  probe_result on_message(const peer_address& from, const metadata::broker_registered* registration);
  // For a BrokerRegistration request.
  probe_result on_registration(const metadata::broker_registered& broker) { return probe_broker(broker, {}); }

 private:
  probe_result probe_broker(const metadata::broker_registered& broker, const std::string& password);
  task<> request_api_versions(peer_address at, uuid incarnation);
  task<> request_configs(peer_address at);

  shard_context& shard_;
  const peer_addresses& peers_;
  std::unique_ptr<release_probes> probes_;  // a pointer keeps the protocol headers out of quorum.hpp
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
