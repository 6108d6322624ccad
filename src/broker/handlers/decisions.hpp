// Requests that change cluster state: the controller decides, all shards of this node apply the change, the client gets
// its answer.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "entry/api_entry.hpp"
#include "entry/metadata_submit.hpp"
#include "entry/request_checks.hpp"
#include "entry/shard_state.hpp"
#include "handlers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/decision.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

// A request and the controller's reply to it. On the request's home shard, except while the controller decides.
template <class Request, class Reply>
struct change {
  request_ptr r;
  Request asked;
  Reply reply;
  bool is_decided = false;
  bool has_records = false;

  const broker_config& config() const { return r->home().config(); }
  // Runs on shard 0 just before the decision, to fetch what only shard 0 has.
  void prepare(shard_state& /*zero*/) {}
};

// A change that creates or deletes partitions, for which its client may have a quota (KIP-599): from version
// `strict_since` on, a change that exceeds the quota is refused; before, it is made and the client waits.
template <class Request, class Reply, std::int16_t strict_since>
struct mutating_change : change<Request, Reply> {
  std::optional<mutation_budget> budget;

  void prepare(shard_state& control_shard) {
    const auto& sender = this->r->from().identity;
    // Brokers create internal and dead-letter topics with a node principal, which forwarding preserves.
    if (sender.type == node_principal_type) return;
    budget = control_shard.quotas.mutations_of(sender.name, this->r->client_id(), this->r->version() >= strict_since);
  }
  controller::mutation_quota* quota() noexcept { return budget ? &*budget : nullptr; }
  // Runs at home, after the decision.
  void throttle() {
    if (budget) this->r->throttle(budget->wait_ms());
  }
};

// Null: the request can't be decoded, and request::decode has dealt with it.
template <class Change>
std::unique_ptr<Change> decode_change(request_ptr r) {
  auto c = std::make_unique<Change>();
  c->r = std::move(r);
  if (!c->r->decode(c->asked)) return nullptr;
  return c;
}

template <class Change>
concept with_quota = requires(Change& c) { c.quota(); };

// Replaces the good verdicts of a reply by `why`; all of them, if `is_undecided`. A reply is rows with a verdict, rows
// of such rows, or one verdict for all.
template <class Reply>
void refuse_all(Reply& reply, const controller::verdict& why, bool is_undecided) {
  if constexpr (requires { reply.outcome; }) {
    if (is_undecided || reply.outcome.ok()) reply.outcome = why;
  } else if constexpr (requires { reply.partitions; }) {
    for (auto& row : reply.partitions) refuse_all(row, why, is_undecided);
  } else {
    for (auto& row : reply) refuse_all(row, why, is_undecided);
  }
}

// Fills the reply when the change failed. Without a controller's decision the rows come from this shard's image, but
// not their verdicts: another node may have changed the state since.
template <class Change, class Decide>
void refuse_change(Change& c, Decide& decide, const error& why) {
  auto& here = c.r->home();
  if (!c.is_decided) {
    c.reply = decide(c, *here.image, here.random).reply;
    // The budget belongs to shard 0.
    if constexpr (with_quota<Change>) c.budget.reset();
  }
  const bool disk = why.code == errc::no_space || why.code == errc::io;
  auto code = disk ? protocol::error_code::kafka_storage_error : protocol::error_code::not_controller;
  if (why.code == errc::too_large) code = protocol::error_code::policy_violation;
  // With its leadership this node also lost the records in flight: a refusal because of them ("it exists already") is
  // wrong.
  const bool is_undecided = !c.is_decided || why.code == errc::not_leader;
  refuse_all(c.reply, controller::refuse(code, why.detail), is_undecided);
}

// `decide(change&, image, random)` yields a controller::decision<Reply>; it runs on shard 0. `answer(change&)` runs at
// home, with every good verdict turned bad if the records could not be committed. A request that had no effect, for
// lack of a controller or because it is outdated, goes back to be forwarded, if it can (request::requeue). So does an
// idempotent one whose records were in flight when this node lost the leadership.
template <class Change, class Decide, class Answer>
void run_change(std::unique_ptr<Change> c, Decide decide, Answer answer) {
  auto& shard = c->r->home();
  auto* raw = c.get();
  const auto& entry = *shard.find_api(static_cast<std::int16_t>(raw->r->api().key));
  auto finish = [c = std::move(c), decide, answer,
                 is_idempotent = entry.is_idempotent](const result<void>& outcome) mutable {
    const bool had_no_effect = !outcome && !c->has_records;
    const bool may_retry = had_no_effect || (!outcome && outcome.error().code == errc::not_leader && is_idempotent);
    if (may_retry && c->r->can_requeue()) return request::requeue(std::move(c->r));
    if (!outcome) refuse_change(*c, decide, outcome.error());
    JD_ASSERT(c->is_decided || !outcome, c->r->api().name);
    if constexpr (with_quota<Change>) c->throttle();
    answer(*c);
  };
  if (raw->r->is_refused()) return finish(fail(errc::not_leader, "no active controller responded; try again"));
  // Requests between nodes carry their connection's principal, but they are not admin changes.
  const bool is_from_node = entry.callers == audience::nodes;
  submit_metadata(
      shard, is_from_node ? events::origin{} : origin_of(*raw->r),
      [raw](shard_state& control_shard) {
        raw->has_records = false;
        if (!passes_fence(control_shard, *raw->r)) return false;
        raw->prepare(control_shard);
        return true;
      },
      [raw, decide](const metadata::image& image, random_source& random) {
        auto decided = decide(*raw, image, random);
        raw->reply = std::move(decided.reply);
        raw->is_decided = true;
        raw->has_records = !decided.records.empty();
        return std::move(decided.records);
      },
      std::move(finish));
}

// The sentence of a verdict, kept alive by the request.
inline std::optional<std::string_view> sentence_of(request& r, const controller::verdict& v) {
  if (!v.message) return std::nullopt;
  return r.keep(*v.message);
}

}  // namespace jackdaw::broker
