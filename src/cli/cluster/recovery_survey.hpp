// Finds and queries the nodes of a cluster without a quorum. Metadata requests cannot be used: a broker that has
// restarted holds them, and they omit controllers and fenced brokers.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "kit/context.hpp"
#include "recovery_plan.hpp"

namespace jackdaw::cli {

class recovery_survey {
 public:
  struct contact {
    broker_id id;  // -1: unknown
    net::endpoint address;
    bool is_controller_listener = false;
    std::string error{};
    bool is_rejected = false;  // a server is running there, but did not describe its log
  };

  // Starts from the bootstrap addresses of both options. Throws if no node responds.
  recovery_survey(net::client_options brokers, net::client_options controllers);

  // The strings in the descriptions live as long as the survey.
  const node_logs& logs() const noexcept { return logs_; }
  // Failed attempts, except for nodes that responded at another address.
  std::vector<contact> failures() const;
  std::string address_of(broker_id id) const;
  // Sends a request to a node of logs(). Throws if it fails.
  net::answer<node_log> call(broker_id id, const protocol::recover_quorum_request& request);

 private:
  void add(contact next);
  void query(contact& target);

  net::client_options broker_options_;
  net::client_options controller_options_;
  std::deque<contact> contacts_;
  std::map<broker_id, std::unique_ptr<net::client>> clients_;
  std::vector<buffer> frames_;
  node_logs logs_;
};

}  // namespace jackdaw::cli
