// jackdaw txn find-hanging|abort|commit
#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "kit/terminal.hpp"
#include "txn.hpp"

namespace jackdaw::cli {

std::string partition_name(const open_transaction& t) { return t.topic + ':' + std::to_string(t.partition.value()); }

// A recovery moves all leader epochs and the next producer ID to a new generation.
bool began_before_recovery(net::client& client, const open_transaction& t) {
  const auto* known = client.metadata().partition(t.topic, t.partition);
  if (known == nullptr || recovery_generation(known->epoch) == 0) return false;
  // The epochs do not show this if the transaction's first records were deleted.
  if (t.producer.value() / recovery_producer_id_step == recovery_generation(known->epoch)) return false;
  protocol::offset_for_leader_epoch_request request;
  request.replica_id = broker_id{-1};
  request.topics.emplace_back().topic = t.topic;
  auto& entry = request.topics.back().partitions.emplace_back();
  entry.partition = t.partition;
  entry.leader_epoch =
      leader_epoch{static_cast<std::int32_t>(recovery_generation(known->epoch) * recovery_epoch_step - 1)};
  const auto response = need(client.call<protocol::offset_for_leader_epoch_response>(request, known->leader));
  for (const auto& topic : response.body.topics) {
    for (const auto& p : topic.partitions) {
      if (p.error_code != protocol::error_code::none) throw refused(partition_name(t), p.error_code);
      if (t.start < p.end_offset) return true;
    }
  }
  return false;
}

namespace {

struct hanging_options {
  std::vector<std::string> topics;
  std::string longer_than = "15m";  // transaction.max.timeout.ms: nobody is allowed to take longer
};

partition_selection selected(net::client& client, const std::vector<std::string>& texts) {
  if (!texts.empty()) return parse_selection(texts);
  need(client.refresh_metadata(std::nullopt));
  partition_selection all;
  for (const auto& [name, topic] : client.metadata().topics()) all[name].reset();
  return all;
}

void find_hanging(context& ctx, const hanging_options& o) {
  auto longer = need(parse_duration_ms(o.longer_than));
  auto& client = ctx.client();
  auto selection = selected(client, o.topics);
  auto open = open_transactions(client, selection);
  const auto limit = wall_clock_ms() - longer;
  std::erase_if(open, [limit](const auto& t) { return t.last_write_ms > limit; });
  auto left = hanging(client, open);
  table rows({{"partition"}, {"start_offset"}, {"producer_id"}, {"producer_epoch"}, {"last_write"}});
  if (left.unverified != 0) ctx.warn(left.warning());
  for (const auto& t : left.found) {
    rows.add({partition_name(t), t.start.value(), t.producer.value(), std::int64_t{t.producer_epoch},
              format_time(t.last_write_ms)});
  }
  if (rows.empty()) ctx.note("no hanging transactions found");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

// ---- abort and commit

struct abort_options {
  std::vector<std::string> ids;
  std::vector<std::string> partitions;
  std::optional<std::int64_t> producer;
};

struct commit_options {
  std::vector<std::string> partitions;
  std::int64_t producer = -1;
};

void require_verified(const diagnosed_transaction& t) {
  if (t.verdict != transaction_verdict::unknown) return;
  throw failure(failure_kind::failed, "cannot check the transaction of producer " +
                                          std::to_string(t.open.producer.value()) + " in " + partition_name(t.open) +
                                          ": " + std::string(hidden_transaction_hint));
}

void complete_for_producer(context& ctx, const std::vector<std::string>& partitions, producer_id producer,
                           bool commits) {
  auto& client = ctx.client();
  auto open = open_transactions(client, parse_selection(partitions));
  std::erase_if(open, [producer](const auto& t) { return t.producer != producer; });
  const auto name = "producer " + std::to_string(producer.value());
  if (open.empty())
    throw failure(failure_kind::not_found,
                  name + " has no open transaction in these partitions; see: jackdaw txn explain");
  for (const auto& t : diagnose_transactions(client, open)) {
    require_verified(t);
    const bool is_hanging = t.verdict == transaction_verdict::hanging;
    // Leaders can ignore a recovered coordinator's decision, because it may be for an earlier transaction.
    const bool is_prepared = t.state == "PrepareCommit" || t.state == "PrepareAbort";
    if ((is_hanging && !commits) || ((is_hanging || is_prepared) && began_before_recovery(client, t.open))) continue;
    const std::string_view cause = is_hanging ? " is not from before a quorum recovery" : " is not hanging";
    throw failure(failure_kind::failed, "the transaction of " + name + " in " + partition_name(t.open) +
                                            std::string(cause) + "; see: jackdaw txn explain");
  }
  table rows({{"partition"}, {"start_offset"}, {"outcome"}});
  for (const auto& t : open) {
    (commits ? write_commit_marker : write_abort_marker)(client, t);
    rows.add({partition_name(t), t.start.value(), std::string(commits ? "committed" : "aborted")});
  }
  ctx.print(rows);
}

void commit_txn(context& ctx, const commit_options& o) {
  complete_for_producer(ctx, o.partitions, producer_id{o.producer}, true);
}

void abort_of(context& ctx, coordinators& directory, const std::string& id) {
  auto now = describe_transaction(directory, id);
  if (!now.is_open()) {
    ctx.note(directory.named(id) + " has no open transaction");
    return;
  }
  fence_producer(directory, id, now.timeout_ms);
  ctx.note(directory.named(id) + ": transaction aborted and producer fenced");
}

void abort_in(context& ctx, net::client& client, const std::vector<std::string>& partitions) {
  auto selection = parse_selection(partitions);
  auto open = open_transactions(client, selection);
  const auto left = hanging(client, open);
  for (const auto& t : left.found) write_abort_marker(client, t);
  if (const auto tracked = open.size() - left.found.size() - left.unverified; tracked != 0) {
    ctx.warn("skipped " + counted(tracked, "transaction") +
             " still tracked by a coordinator; abort by transactional ID instead; see: jackdaw txn explain");
  }
  ctx.note(counted(left.found.size(), "hanging transaction") + " aborted");
  if (left.unverified != 0) {
    throw failure(failure_kind::failed,
                  "skipped " + counted(left.unverified, "transaction") + ": " + std::string(hidden_transaction_hint));
  }
}

void abort_txn(context& ctx, const abort_options& o) {
  if (o.ids.empty() == o.partitions.empty())
    throw usage("specify either transactional IDs, or --partition for hanging transactions");
  if (o.producer && o.partitions.empty()) throw usage("--producer-id requires --partition");
  if (o.producer) return complete_for_producer(ctx, o.partitions, producer_id{*o.producer}, false);
  auto& client = ctx.client();
  if (!o.partitions.empty()) return abort_in(ctx, client, o.partitions);
  coordinators directory(client, coordinators::coordinated::transactions);
  for (const auto& id : o.ids) abort_of(ctx, directory, id);
}

}  // namespace

void add_txn_hanging(command noun, context& ctx) {
  add_verb<hanging_options>(
      noun, ctx, "find-hanging", "Find hanging transactions, which no coordinator will complete",
      [](command verb, hanging_options& o) {
        verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
        verb.add_option("--longer-than", o.longer_than, "Minimum time since the last write").show_default();
      },
      find_hanging);
}

void add_txn_abort(command noun, context& ctx) {
  add_verb<abort_options>(
      noun, ctx, "abort", "Abort transactions by transactional ID, or hanging transactions by partition",
      [](command verb, abort_options& o) {
        verb.add_option("ids", o.ids, "Transactional IDs; their producers are fenced");
        verb.add_option("-p,--partition", o.partitions, "Abort hanging transactions on: topic or topic:0,2-4")
            .repeatable();
        verb.add_option("--producer-id", o.producer, "With --partition: abort only this producer's transaction");
      },
      abort_txn);
}

void add_txn_commit(command noun, context& ctx) {
  add_verb<commit_options>(
      noun, ctx, "commit", "Commit a transaction whose outcome a quorum recovery could not determine",
      [](command verb, commit_options& o) {
        verb.add_option("-p,--partition", o.partitions, "Commit it on: topic or topic:0,2-4").repeatable().required();
        verb.add_option("--producer-id", o.producer, "The transaction's producer ID").required();
      },
      commit_txn);
}

}  // namespace jackdaw::cli
