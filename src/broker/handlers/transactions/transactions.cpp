// What transactional producers ask: AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit, EndTxn. InitProducerId is in
// init_producer_id.cpp. All of it is decided by the coordinator.
#include <memory>

#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/commit_errors.hpp"
#include "handlers/known_partitions.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/messages/add_offsets_to_txn.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "producer_fencing.hpp"
#include "producer_ids.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::coordinator_effects;
using coordinator::producer_answer;
using coordinator::producer_claim;
using coordinator::rows_answer;
using coordinator::transaction_requests;
using coordinator::waiter;
using metadata::transaction_partition;
using protocol::add_partitions_to_txn_request;
using protocol::add_partitions_to_txn_response;
using protocol::error_code;

constexpr std::int16_t add_version_fenced = 2;
constexpr std::int16_t add_version_many = 4;
constexpr std::int16_t add_offsets_version_fenced = 2;
constexpr std::int16_t end_version_fenced = 2;
constexpr std::int16_t end_version_new_epoch = 5;
constexpr std::int16_t offsets_version_abortable = 4;
constexpr std::int16_t offsets_version_adds = 5;
constexpr std::int16_t offsets_version_topic_ids = 6;

// With one epoch for many transactions, only their order tells these requests apart.
fence_key key_of_producer(const request& r, std::string_view scope, const producer_claim& claim) {
  return fence_key_of(r, scope, claim.transactional_id, claim.id, claim.epoch);
}

void fence_transaction(request& r, const producer_claim& claim) {
  fence_by(r, fence_rule::transaction, key_of_producer(r, "transaction", claim));
}

// ---- AddPartitionsToTxn

// The partitions that are to be added to one transaction, and the outcome for each.
struct added_partitions {
  producer_claim claim;
  bool only_verify = false;
  std::int16_t version = 0;
  std::vector<transaction_partition> partitions;  // existing ones
  std::vector<error_code> rows;                   // of all that the request names, in that order
  std::vector<std::size_t> places;                // of `partitions` in `rows`
};

struct added {
  error_code error = error_code::none;
  std::vector<added_partitions> all;
};

template <class Topics>
void add_named(const request& r, const Topics& topics, added_partitions& to) {
  for (const auto& t : topics) {
    const auto* topic = r.home().image->find_topic(t.name);
    // Clients send these versions, and may not write to internal topics.
    const bool is_refused = to.version == 0 && (is_internal_topic(t.name) ||
                                                !authorize(r, acl_operation::write, resource_type::topic, t.name));
    for (const auto p : t.partitions) {
      const bool is_there = topic != nullptr && topic->has(p);
      to.rows.push_back(is_there ? error_code::none : error_code::unknown_topic_or_partition);
      if (is_refused) to.rows.back() = error_code::topic_authorization_failed;
      if (to.rows.back() != error_code::none) continue;
      to.places.push_back(to.rows.size() - 1);
      to.partitions.push_back({topic->name(), topic->id(), p});
    }
  }
  // All or nothing (KIP-98): if one partition is refused, the others are told that nothing was attempted.
  if (to.partitions.size() == to.rows.size()) return;
  for (const auto place : to.places) to.rows[place] = error_code::operation_not_attempted;
  to.partitions.clear();
}

std::vector<added_partitions> wanted(const request& r, const add_partitions_to_txn_request& asked) {
  std::vector<added_partitions> all;
  if (r.version() < add_version_many) {
    auto& one = all.emplace_back();
    one.claim = {std::string(asked.v3_and_below_transactional_id), producer_id{asked.v3_and_below_producer_id},
                 producer_epoch{asked.v3_and_below_producer_epoch}};
    add_named(r, asked.v3_and_below_topics, one);
    return all;
  }
  for (const auto& t : asked.transactions) {
    auto& one = all.emplace_back();
    one.claim = {std::string(t.transactional_id), t.producer_id, t.producer_epoch};
    one.only_verify = t.verify_only;
    one.version = coordinator::epoch_per_transaction;
    add_named(r, t.topics, one);
  }
  return all;
}

void verify(const transaction_requests& core, added_partitions& one) {
  for (std::size_t i = 0; i < one.partitions.size(); ++i)
    one.rows[one.places[i]] = core.verify(one.claim, one.partitions[i]);
}

// Each transaction is decided for itself; `done` comes after the last.
void decide_all(active_coordinator& host, std::vector<added_partitions> all, unique_function<void(added)> done) {
  struct gathered {
    added answer;
    std::size_t left = 1;
    unique_function<void(added)> done;
    void one_less() {
      if (--left == 0) done(std::move(answer));
    }
  };
  auto g = std::make_shared<gathered>();
  g->answer.all = std::move(all);
  g->done = std::move(done);
  for (std::size_t i = 0; i < g->answer.all.size(); ++i) {
    auto& one = g->answer.all[i];
    // A request that names no partitions begins the transaction all the same.
    if (one.partitions.empty() && (one.only_verify || !one.rows.empty())) continue;
    ++g->left;
    if (one.only_verify) {
      // Another coordinator might have ended the transaction, and this node not know yet.
      host.confirm([g, i, &host](error_code outcome) {
        auto& asked = g->answer.all[i];
        if (outcome == error_code::none) {
          verify(host.transactions(), asked);
        } else {
          for (const auto place : asked.places) asked.rows[place] = outcome;
        }
        g->one_less();
      });
      continue;
    }
    host.decide<rows_answer>(
        &coordinator::group_coordinator::transactions,
        [&one](transaction_requests& core, waiter w, now_t now, coordinator_effects& out) {
          core.add(one.claim, one.version, one.partitions, w, now, out);
        },
        [g, i](const rows_answer& a) {
          auto& asked = g->answer.all[i];
          for (std::size_t k = 0; k < asked.places.size(); ++k) asked.rows[asked.places[k]] = error_of_row(a, k);
          g->one_less();
        });
  }
  g->one_less();
}

template <class Topics, class Results>
void fill_rows(const request& r, const Topics& topics, const added& a, std::size_t which, Results& results) {
  std::size_t next = 0;
  for (const auto& t : topics) {
    auto& topic = results.emplace_back();
    topic.name = t.name;
    for (const auto p : t.partitions) {
      auto& row = topic.results_by_partition.emplace_back();
      row.partition_index = p;
      row.partition_error_code = fenced_as_of(add_version_fenced, r.version(),
                                              a.error != error_code::none ? a.error : a.all.at(which).rows.at(next));
      ++next;
    }
  }
}

}  // namespace

void handle_add_partitions_to_txn(request_ptr r) {
  add_partitions_to_txn_request asked;
  if (!r->decode(asked)) return;
  // Only brokers send these versions.
  if (r->version() >= add_version_many &&
      !authorize(*r, acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource)) {
    add_partitions_to_txn_response message;
    message.error_code = error_code::cluster_authorization_failed;
    return r->respond(message);
  }
  auto all = wanted(*r, asked);
  // A broker only verifies partitions, or adds them in an epoch that ends with the transaction.
  r->version() >= add_version_many ? skip_fence(*r) : fence_transaction(*r, all.front().claim);
  ask_coordinator<added>(
      std::move(r),
      [all = std::move(all)](active_coordinator& host, request&, auto done) mutable {
        decide_all(host, std::move(all), std::move(done));
      },
      [asked = std::move(asked)](request& it, const added& a) {
        add_partitions_to_txn_response message;
        if (it.version() < add_version_many) {
          fill_rows(it, asked.v3_and_below_topics, a, 0, message.results_by_topic_v3_and_below);
        } else {
          for (std::size_t i = 0; i < asked.transactions.size(); ++i) {
            auto& result = message.results_by_transaction.emplace_back();
            result.transactional_id = asked.transactions[i].transactional_id;
            fill_rows(it, asked.transactions[i].topics, a, i, result.topic_results);
          }
        }
        it.respond(message);
      });
}

// ---- AddOffsetsToTxn

void handle_add_offsets_to_txn(request_ptr r) {
  protocol::add_offsets_to_txn_request asked;
  if (!r->decode(asked)) return;
  producer_claim claim{std::string(asked.transactional_id), asked.producer_id, asked.producer_epoch};
  fence_transaction(*r, claim);
  ask_of<&coordinator::group_coordinator::transactions, rows_answer>(
      std::move(r),
      [claim = std::move(claim), group = std::string(asked.group_id)](transaction_requests& core, waiter w, now_t now,
                                                                      coordinator_effects& out) {
        core.add_group(claim, group, w, now, out);
      },
      [](request& it, const rows_answer& a) {
        protocol::add_offsets_to_txn_response message;
        message.error_code = fenced_as_of(add_offsets_version_fenced, it.version(), a.error);
        it.respond(message);
      });
}

// ---- TxnOffsetCommit

namespace {

struct offsets_work {
  protocol::txn_offset_commit_request asked;
  known_partitions partitions;
};

coordinator::pending_offsets_request to_core(const request& r, offsets_work& work) {
  const auto& asked = work.asked;
  coordinator::pending_offsets_request c;
  c.claim = {std::string(asked.transactional_id), asked.producer_id, asked.producer_epoch};
  c.version = r.version() >= offsets_version_adds ? coordinator::epoch_per_transaction : std::int16_t{0};
  c.group = asked.group_id;
  c.member_id = asked.member_id;
  if (asked.group_instance_id) c.instance_id = std::string(*asked.group_instance_id);
  c.generation = asked.generation_id_or_member_epoch;
  const bool by_id = r.version() >= offsets_version_topic_ids;
  work.partitions.find(asked, *r.home().image, by_id, [&c](const metadata::topic& topic, const auto& entry) {
    c.offsets.push_back(offset_to_commit(topic, entry));
  });
  return c;
}

error_code offsets_error_for_version(error_code code, std::int16_t version) {
  switch (code) {
    case error_code::producer_fenced: return error_code::invalid_producer_epoch;
    case error_code::transaction_abortable:
      return version < offsets_version_abortable ? error_code::invalid_txn_state : code;
    default: return code;
  }
}

void answer_offsets(request& r, const offsets_work& work, const rows_answer& a) {
  protocol::txn_offset_commit_response response;
  work.partitions.answer(work.asked, response,
                         [&](std::size_t n) { return offsets_error_for_version(error_of_row(a, n), r.version()); });
  r.respond(response);
}

}  // namespace

void handle_txn_offset_commit(request_ptr r) {
  offsets_work work;
  if (!r->decode(work.asked)) return;
  auto core = to_core(*r, work);
  if (core.offsets.empty()) return answer_offsets(*r, work, {});
  if (core.group.empty()) return answer_offsets(*r, work, {error_code::invalid_group_id, {}});
  if (r->timeout().has_expired) return answer_offsets(*r, work, {commit_timeout_error(*r), {}});
  // Producers send this request to the group's coordinator, on another connection than the rest of the transaction.
  fence_by(*r, fence_rule::transaction, mix_hash(key_of_producer(*r, "offsets", core.claim), core.group));
  r->fencing().superseded_by = key_of_producer(*r, "end", core.claim);
  ask_of<&coordinator::group_coordinator::transactions, rows_answer>(
      std::move(r),
      [core = std::move(core)](transaction_requests& decider, waiter w, now_t now, coordinator_effects& out) mutable {
        decider.commit_offsets(std::move(core), w, now, out);
      },
      [work = std::move(work)](request& it, const rows_answer& a) { answer_offsets(it, work, a); });
}

// ---- EndTxn

namespace {

void answer_end(request& r, const producer_answer& a) {
  protocol::end_txn_response message;
  message.error_code = fenced_as_of(end_version_fenced, r.version(), a.error);
  message.producer_id = a.id;
  message.producer_epoch = a.epoch;
  r.respond(message);
}

void end_transaction(request_ptr r, const protocol::end_txn_request& asked, producer_id new_id) {
  coordinator::end_request core;
  core.claim = {std::string(asked.transactional_id), asked.producer_id, asked.producer_epoch};
  core.commit = asked.committed;
  core.version = r->version() >= end_version_new_epoch ? coordinator::epoch_per_transaction : std::int16_t{0};
  core.new_id = new_id;
  fence_transaction(*r, core.claim);
  r->fencing().keys.push_back(key_of_producer(*r, "end", core.claim));
  ask_of<&coordinator::group_coordinator::transactions, producer_answer>(
      std::move(r),
      [core = std::move(core)](transaction_requests& decider, waiter w, now_t now, coordinator_effects& out) mutable {
        decider.end(std::move(core), w, now, out);
      },
      answer_end);
}

}  // namespace

void handle_end_txn(request_ptr r) {
  protocol::end_txn_request asked;
  if (!r->decode(asked)) return;
  if (r->version() < end_version_new_epoch || !coordinator::has_last_epoch(asked.producer_epoch))
    return end_transaction(std::move(r), asked, producer_id{});
  if (r->is_refused()) return answer_end(*r, {error_code::not_coordinator});
  auto& shard = r->home();
  take_producer_id(shard, [r = std::move(r), asked](std::optional<producer_id> id) mutable {
    if (!id) return answer_end(*r, {error_code::coordinator_load_in_progress});
    end_transaction(std::move(r), asked, *id);
  });
}

}  // namespace jackdaw::broker
