// ShareAcknowledge (KIP-932): what members of a share group did with their records.
#include "jackdaw/protocol/messages/share_acknowledge.hpp"

#include "handlers/leader_hints.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "share_acks.hpp"

namespace jackdaw::broker {

using protocol::error_code;

void acknowledge_there(shard_state& owner, share_acks& a, unique_function<void()> finished) {
  if (a.error != error_code::none) return finished();
  shares_of(owner).partitions.acknowledge(
      {{a.topic_id, a.partition}, a.group}, a.member, a.all,
      [&a, finished = std::move(finished)](const partition_problem& outcome) mutable {
        a.error = outcome.code;
        a.error_message = outcome.detail;
        finished();
      });
}

namespace {

using protocol::share_acknowledge_request;
using protocol::share_acknowledge_response;

// Continues the share session with this request, or ends it; an error if neither is possible.
error_code use_session(shard_state& shard, const share_acknowledge_request& asked) {
  if (!has_share_groups(*shard.image)) return error_code::unsupported_version;
  if (asked.group_id.value_or("").empty() || asked.member_id.value_or("").empty()) return error_code::invalid_request;
  if (asked.share_session_epoch == share_session::epoch_initial) return error_code::invalid_share_session_epoch;
  auto* session = shares_of(shard).sessions.find(std::string(*asked.group_id), std::string(*asked.member_id));
  if (session == nullptr) return error_code::share_session_not_found;
  if (asked.share_session_epoch == share_session::epoch_final) return error_code::none;
  if (asked.share_session_epoch != session->next_epoch()) return error_code::invalid_share_session_epoch;
  session->advance_epoch();
  return error_code::none;
}

void answer_acks(request& r, const std::string& group, std::vector<share_acks> filled) {
  share_acknowledge_response message;
  auto& shard = r.home();
  message.acquisition_lock_timeout_ms = shares_of(shard).partitions.config_of(group).record_lock_duration_ms;
  const auto* from = r.client();
  for (auto& a : filled) {
    auto& row = protocol::add_partition(message, a.topic_id, a.partition);
    row.error_code = a.error;
    if (!a.error_message.empty()) row.error_message = r.keep(std::move(a.error_message));
    if (is_about_leader(a.error) && from != nullptr)
      name_leader(message, row, *shard.image, a.topic_id, a.partition, from->info.listener);
  }
  r.respond(message);
}

}  // namespace

void handle_share_acknowledge(request_ptr r) {
  share_acknowledge_request asked;
  if (!r->decode(asked)) return;
  auto& shard = r->home();
  if (const auto wrong = use_session(shard, asked); wrong != error_code::none) {
    share_acknowledge_response message;
    message.error_code = wrong;
    return r->respond(message);
  }
  std::string group(*asked.group_id);
  const std::string member(*asked.member_id);
  auto acks = acks_of(*shard.image, group, member, asked.topics, asked.is_renew_ack);
  scatter<share_acks>::run(
      shard, std::move(acks), acknowledge_there,
      [r = std::move(r), group](std::vector<share_acks> filled) { answer_acks(*r, group, std::move(filled)); });
  if (asked.share_session_epoch != share_session::epoch_final) return;
  // The owners of partitions end the session after they got the acknowledgements.
  const auto number = shares_of(shard).sessions.find(group, member)->number();
  shares_of(shard).sessions.remove(group, member);
  shares_of(shard).end_session(number);
}

}  // namespace jackdaw::broker
