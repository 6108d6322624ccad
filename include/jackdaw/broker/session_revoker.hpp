// Revokes console sessions: on this broker immediately, and on all others through the metadata log.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/metadata/token_records.hpp"

namespace jackdaw::broker {

struct pending_revocations;

// Used on the thread of one shard, which outlives it.
class session_revoker {
 public:
  explicit session_revoker(broker::shard& home);

  bool is_revoked(const std::string& principal, const metadata::revoked_session& session) const;
  // The time since which other brokers may have stored revocations that this broker lacks. Nothing if its metadata is
  // current, or during a controller failover.
  std::optional<timestamp_ms> stale_since() const;
  // `done` is called within a few seconds. If the metadata log does not have the revocation by then, this broker keeps
  // it in memory and retries until the session expires.
  void revoke(std::string principal, metadata::revoked_session session, timestamp_ms expires,
              unique_function<void(bool is_stored)> done);

 private:
  broker::shard& shard_;
  std::shared_ptr<pending_revocations> pending_;  // shared with the shard's tasks
};

}  // namespace jackdaw::broker
