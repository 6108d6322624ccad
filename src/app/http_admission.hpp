// Authenticates callers over HTTP and checks their rights: every request passes here before its handler answers it.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "http_logins.hpp"
#include "http_rules.hpp"
#include "jackdaw/audit/record.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/http/message.hpp"
#include "jackdaw/metadata/acl_records.hpp"

namespace jackdaw::app {

class http_admission {
 public:
  // Answers a request of a caller who is let in. Runs on any thread, also on a shard's: work that takes more than some
  // microseconds belongs on a worker.
  using caller_handler =
      std::function<void(const broker::outside_caller& requester, http::request asked, http::responder respond)>;

  // `host` runs the shards of the node that is given later, and outlives this.
  http_admission(http_rules rules, broker::node_host& host) : rules_(std::move(rules)), host_(host) {}

  // For http::routes, or for all requests of a listener. Authenticates the caller and calls `answer`, or refuses: 401
  // for a login that is missing or wrong, 503 while this node doesn't serve. This object outlives it.
  http::handler for_callers(caller_handler answer, audit::access_path path = audit::access_path::registry) const;
  // The same, but only callers to whom the ACLs allow `what` on the cluster are let in; others get 403.
  http::handler for_callers_who_may(metadata::acl_operation what, caller_handler answer) const;

  // Called when clients are served: from then on callers can log in, until stops(). The shards end before this object.
  void serves(broker::node& node);
  void stops() noexcept { node_ = nullptr; }
  // While the truststores may be stale, requests with a client certificate get 503. Any thread.
  void set_truststores_stale(bool are_stale) noexcept { are_truststores_stale_ = are_stale; }

 private:
  // Makes `respond` complete the audit record, and returns a handler that adds the caller to it and calls `answer`.
  caller_handler with_audit(audit::access_path path, const http::request& asked, http::responder& respond,
                            caller_handler answer) const;
  // The listeners of a dedicated controller do not show whether the cluster's clients must authenticate.
  caller_handler unless_brokers_authenticate(caller_handler answer) const;
  caller_handler unless_rejected(caller_handler answer) const;
  void check(broker::node& node, security::http_credentials given, std::string address,
             http_logins::outcome_function done) const;

  const http_rules rules_;
  broker::node_host& host_;
  const shard_id shard_id_{0};           // authenticates requests; other shards can stall on a data disk
  std::unique_ptr<http_logins> logins_;  // used on the thread of shard_id_ only
  std::atomic<broker::node*> node_ = nullptr;
  std::atomic<bool> are_truststores_stale_ = false;
};

}  // namespace jackdaw::app
