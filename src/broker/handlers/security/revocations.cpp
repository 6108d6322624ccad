// RevokeSessions and RevokeDelegationTokens.
#include "delegation_tokens.hpp"
#include "handlers/decisions.hpp"
#include "jackdaw/controller/tokens.hpp"
#include "jackdaw/metadata/session_revocations.hpp"
#include "jackdaw/protocol/messages/revoke_delegation_tokens.hpp"
#include "jackdaw/protocol/messages/revoke_sessions.hpp"

namespace jackdaw::broker {
namespace {

using token_revocation = change<protocol::revoke_delegation_tokens_request, controller::revoked_tokens>;
using sign_out_change = change<protocol::revoke_sessions_request, controller::stored_revocations>;

metadata::session_revocations revocations_in(const protocol::revoke_sessions_request& message) {
  metadata::session_revocations added{{}, timestamp_ms{message.issued_before_ms}, timestamp_ms{message.expires_ms}};
  for (const auto& one : message.sessions)
    added.sessions.push_back({timestamp_ms{one.issued_ms}, std::string(as_text(one.session_id))});
  return added;
}

}  // namespace

void handle_revoke_sessions(request_ptr r) {
  auto c = decode_change<sign_out_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](sign_out_change& it, const metadata::image& image, random_source&) {
        return controller::store_revocations(image, std::string(as_text(it.asked.principal)), revocations_in(it.asked));
      },
      [](sign_out_change& it) {
        protocol::revoke_sessions_response response;
        response.error_code = it.reply.outcome.code;
        response.error_message = sentence_of(*it.r, it.reply.outcome);
        it.r->respond(response);
      });
}

void handle_revoke_delegation_tokens(request_ptr r) {
  auto c = decode_change<token_revocation>(std::move(r));
  if (!c) return;
  const auto now = c->r->home().now.wall;
  run_change(
      std::move(c),
      [now](token_revocation& it, const metadata::image& image, random_source&) {
        return controller::revoke_tokens_of(image, it.asked.principal, it.asked.validate_only, now);
      },
      [](token_revocation& it) {
        protocol::revoke_delegation_tokens_response response;
        response.error_code = it.reply.outcome.code;
        response.error_message = sentence_of(*it.r, it.reply.outcome);
        response.token_count = it.reply.outcome.ok() ? it.reply.count : 0;
        it.r->respond(response);
      });
}

void remove_expired_revocations(shard_state& control_shard) {
  if (!control_shard.controller.is_here || control_shard.image->revocations().empty() ||
      !control_shard.metadata->clock().may_expire(control_shard.now))
    return;
  submit_metadata(
      control_shard,
      [now = control_shard.metadata->clock().read(control_shard.now).wall](const metadata::image& image,
                                                                           random_source&) {
        const auto expired = metadata::expire_revocations(image.revocations(), now);
        return std::vector<metadata::record>(expired.begin(), expired.end());
      },
      [](const result<void>&) {});  // the next round retries
}

}  // namespace jackdaw::broker
