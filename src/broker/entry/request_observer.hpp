// Sees the requests, authorization decisions and authentications of one shard, for the audit log.
#pragma once

#include <memory>
#include <string_view>

#include "audit_notes.hpp"
#include "clients/connection.hpp"

namespace jackdaw::broker {

struct refused_login;

// Installed in shard_state::observer while the shard is constructed, and outlives its requests. The shard's thread
// only. An observer cannot change a response. Without one, each hook costs a null check.
class request_observer {
 public:
  virtual ~request_observer() = default;

  // ---- requests
  // Null if the request is not observed. The other three are called only for a request that has notes.
  virtual std::unique_ptr<audit_notes> begin(const request& r) = 0;
  virtual void allowed(const request& r, metadata::resource_type on, std::string_view name) = 0;
  virtual void denied(const request& r, metadata::acl_operation what, metadata::resource_type on, std::string_view name,
                      protocol::error_code error) = 0;
  // When the response is ready, even if the client has disconnected.
  virtual void finish(const request& r, std::unique_ptr<audit_notes> notes) = 0;

  // ---- connections
  virtual void authenticated(const connection& c, std::string_view mechanism) = 0;
  virtual void authentication_failed(const refused_login& login) = 0;
  // The broker closes the connection without executing the request.
  virtual void rejected(const connection& c, std::string_view operation, std::string_view reason) = 0;
  // Routine inter-node requests are not recorded. One record per connection shows who was treated as a node.
  virtual void acts_as_node(connection& c) = 0;

  // Called before the shard's other parts stop. The requests that they complete are still reported.
  virtual void stop() = 0;
};

}  // namespace jackdaw::broker
