#include "jackdaw/broker/session_revoker.hpp"

#include <chrono>
#include <utility>

#include "context/calls.hpp"
#include "context/waits.hpp"
#include "entry/forwarding.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/metadata/session_revocations.hpp"
#include "jackdaw/protocol/messages/revoke_sessions.hpp"

namespace jackdaw::broker {

// The revocations that this shard's image does not have yet.
struct pending_revocations {
  metadata::image::revocation_map all;
  bool is_retrying = false;
};

namespace {

using pending_revocations_ptr = std::shared_ptr<pending_revocations>;

constexpr duration revocation_timeout = std::chrono::seconds(3);
constexpr duration revocation_backoff = std::chrono::seconds(1);
// Enough time to elect a controller.
constexpr duration stale_revocations_grace = std::chrono::seconds(10);

// Returns whether the metadata log has the revocations.
task<bool> send_revocations(shard_state& shard, std::string principal, metadata::session_revocations added) {
  if (metadata::has_revocations(shard.image->revocations(), principal, added)) co_return true;
  protocol::revoke_sessions_request message;
  message.principal = as_bytes(principal);
  message.issued_before_ms = added.issued_before.value;
  message.expires_ms = added.expires.value;
  for (const auto& session : added.sessions) {
    auto& entry = message.sessions.emplace_back();
    entry.issued_ms = session.issued.value;
    entry.session_id = as_bytes(session.id);
  }
  const auto response = co_await call(shard, to_this_node(), message, shard.now.steady + revocation_timeout);
  co_return response && response->body.error_code == protocol::error_code::none;
}

// An entry stays pending until this shard's image has it, so the session is never valid in between.
void drop_settled_revocations(const shard_state& shard, pending_revocations& pending) {
  auto settled = metadata::expire_revocations(pending.all, shard.now.wall);
  for (const auto& [principal, entry] : pending.all) {
    if (metadata::has_revocations(shard.image->revocations(), principal, *entry))
      settled.push_back({principal, std::nullopt});
  }
  const auto edit = metadata::edit_id::fresh();
  for (const auto& one : settled) metadata::apply_revocation(pending.all, edit, one);
}

task<> retry_revocations(shard_state& shard, pending_revocations_ptr pending) {
  while (!pending->all.empty()) {
    co_await pause(shard, revocation_backoff);
    drop_settled_revocations(shard, *pending);
    const auto round = pending->all;  // unaffected by later edits
    for (auto it = round.begin(); it != round.end(); ++it) {
      const bool is_stored = co_await send_revocations(shard, it.key(), *it.value());
      if (!is_stored) break;
    }
  }
  pending->is_retrying = false;
}

task<> store_sign_out(shard_state& shard, std::string principal, metadata::session_revocations added,
                      unique_function<void(bool)> done) {
  const bool is_stored = co_await send_revocations(shard, std::move(principal), std::move(added));
  done(is_stored);
}

}  // namespace

session_revoker::session_revoker(broker::shard& home)
    : shard_(home), pending_(std::make_shared<pending_revocations>()) {}

bool session_revoker::is_revoked(const std::string& principal, const metadata::revoked_session& session) const {
  return metadata::is_revoked(pending_->all, principal, session) ||
         metadata::is_revoked(shard_.state().image->revocations(), principal, session);
}

std::optional<timestamp_ms> session_revoker::stale_since() const {
  auto& state = shard_.state();
  auto since = state.forwarding->currency().behind_since();
  if (!since || state.now.steady < *since + stale_revocations_grace) since = state.monitor().self_fenced_since();
  if (!since) return std::nullopt;
  return subtract_ms(state.now.wall, to_ms(state.now.steady - *since));
}

void session_revoker::revoke(std::string principal, metadata::revoked_session session, timestamp_ms expires,
                             unique_function<void(bool)> done) {
  auto& state = shard_.state();
  metadata::session_revocations added{{std::move(session)}, {}, expires};
  const auto edit = metadata::edit_id::fresh();
  for (const auto& one : metadata::add_revocations(pending_->all, principal, added))
    metadata::apply_revocation(pending_->all, edit, one);
  if (!std::exchange(pending_->is_retrying, true)) state.tasks.spawn(retry_revocations(state, pending_));
  state.tasks.spawn(store_sign_out(state, std::move(principal), std::move(added), std::move(done)));
}

}  // namespace jackdaw::broker
