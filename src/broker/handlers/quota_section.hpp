// Charges a handler's work after a wait to its client's request quota. Only the dispatch is charged automatically.
#pragma once

#include "entry/request.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Must not span a wait. Unlike paid_time it ends the section that is open, so nothing is charged twice if the handler
// is still inside the dispatch, and a response's throttle time includes the work before it. The request may be
// destroyed first.
class quota_section {
 public:
  explicit quota_section(const request& r) : quotas_(r.home().quotas) {
    quotas_.end_request();
    auto* client = quotas_.are_set() && r.came_directly() ? r.quota_client() : nullptr;
    if (client != nullptr) quotas_.begin_request(*client, r.client_id());
  }
  ~quota_section() { quotas_.end_request(); }
  quota_section(const quota_section&) = delete;
  quota_section& operator=(const quota_section&) = delete;

 private:
  client_quotas& quotas_;
};

}  // namespace jackdaw::broker
