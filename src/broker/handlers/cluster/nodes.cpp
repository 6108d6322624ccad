// BrokerRegistration and BrokerHeartbeat (KIP-631), AlterPartition (KIP-497), AssignReplicasToDirs (KIP-858): what
// brokers of the cluster ask of the active controller.
#include "entry/isr_changes.hpp"
#include "handlers/decisions.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

// `reply` runs at home.
void ask_member(request_ptr r, broker_request asked, void (*reply)(request&, const broker_answer&)) {
  auto& shard = r->home();
  shard.env.post(
      control_shard_id, [r = std::move(r), asked = std::move(asked), reply, to = shard.id()](broker::shard& s) mutable {
        auto& control_shard = s.state();
        auto* member = control_shard.metadata.get();
        JD_ASSERT(member != nullptr, to.value());
        member->registrar().on_request(
            asked, [&control_shard, r = std::move(r), reply, to](const broker_answer& answer) mutable {
              control_shard.env.post(to, [r = std::move(r), reply, answer](broker::shard&) { reply(*r, answer); });
            });
      });
}

}  // namespace

void handle_broker_registration(request_ptr r) {
  protocol::broker_registration_request asked;
  if (!r->decode(asked)) return;
  ask_member(std::move(r), from_message(asked), [](request& to, const broker_answer& answer) {
    protocol::broker_registration_response message;
    message.error_code = answer.error;
    message.broker_epoch = answer.epoch;
    if (answer.error != protocol::error_code::none) message.unknown_tags.add({refusal_tag, as_bytes(answer.why)});
    to.respond(message);
  });
}

void handle_broker_heartbeat(request_ptr r) {
  protocol::broker_heartbeat_request asked;
  if (!r->decode(asked)) return;
  ask_member(std::move(r), from_message(asked), [](request& to, const broker_answer& answer) {
    protocol::broker_heartbeat_response message;
    message.error_code = answer.error;
    message.is_fenced = answer.is_fenced;
    message.should_shut_down = answer.may_shut_down;
    message.is_caught_up = answer.error == protocol::error_code::none;
    to.respond(message);
  });
}

void handle_alter_partition(request_ptr r) {
  auto d = std::make_shared<isr_decision>();
  if (!r->decode(d->asked)) return;
  auto& shard = r->home();
  decide_isr(shard, d, [d, r = std::move(r)] { r->respond(d->reply); });
}

namespace {

struct assigned_replicas {
  controller::verdict outcome;
  protocol::assign_replicas_to_dirs_response message;
};
using replica_assignment = change<protocol::assign_replicas_to_dirs_request, assigned_replicas>;

}  // namespace

void handle_assign_replicas_to_dirs(request_ptr r) {
  auto c = decode_change<replica_assignment>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](replica_assignment& it, const metadata::image& image, random_source&) {
        auto decided = controller::assign_replicas(image, it.asked, it.config());
        return controller::decision<assigned_replicas>{std::move(decided.records), {{}, std::move(decided.reply)}};
      },
      [](replica_assignment& it) {
        if (!it.reply.outcome.ok()) it.reply.message = {};
        if (!it.reply.outcome.ok()) it.reply.message.error_code = it.reply.outcome.code;
        it.r->respond(it.reply.message);
      });
}

}  // namespace jackdaw::broker
