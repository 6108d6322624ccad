// jackdaw txn find-hanging|abort|commit
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "txn.hpp"

namespace jackdaw::cli {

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
  for (const auto& t : left) {
    rows.add({t.topic + ':' + std::to_string(t.partition.value()), t.start.value(), t.producer.value(),
              std::int64_t{t.producer_epoch}, format_time(t.last_write_ms)});
  }
  if (rows.empty()) ctx.note("no hanging transactions found");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

// ---- abort

struct abort_options {
  std::vector<std::string> ids;
  std::vector<std::string> partitions;
};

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
  auto left = hanging(client, open);
  for (const auto& t : left) write_abort_marker(client, t);
  if (left.size() < open.size()) {
    ctx.note("skipped " + counted(open.size() - left.size(), "transaction") +
             " still tracked by a coordinator; abort by transactional ID instead; see: jackdaw txn explain");
  }
  ctx.note(counted(left.size(), "hanging transaction") + " aborted");
}

void abort_txn(context& ctx, const abort_options& o) {
  if (o.ids.empty() == o.partitions.empty())
    throw usage("specify either transactional IDs, or --partition for hanging transactions");
  auto& client = ctx.client();
  if (!o.partitions.empty()) return abort_in(ctx, client, o.partitions);
  coordinators directory(client, coordinators::coordinated::transactions);
  for (const auto& id : o.ids) abort_of(ctx, directory, id);
}

// ---- commit

struct commit_options {
  std::vector<std::string> partitions;
  std::int64_t producer = -1;
};

void commit_txn(context& ctx, const commit_options& o) {
  auto& client = ctx.client();
  auto open = open_transactions(client, parse_selection(o.partitions));
  std::erase_if(open, [&o](const auto& t) { return t.producer != producer_id{o.producer}; });
  const auto found = diagnose_transactions(client, open);
  for (const auto& t : found) {
    // After a recovery, a leader can be unable to match a prepared commit to its open transaction.
    if (t.verdict == transaction_verdict::hanging || t.state == "PrepareCommit") continue;
    throw usage("the transaction of producer " + std::to_string(o.producer) + " in " + t.open.topic + ':' +
                std::to_string(t.open.partition.value()) + " is not hanging; see: jackdaw txn explain");
  }
  for (const auto& t : found) write_commit_marker(client, t.open);
  ctx.note("transaction committed in " + counted(found.size(), "partition"));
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
      },
      abort_txn);
}

void add_txn_commit(command noun, context& ctx) {
  add_verb<commit_options>(
      noun, ctx, "commit", "Commit a hanging transaction that is committed in its other partitions",
      [](command verb, commit_options& o) {
        verb.add_option("-p,--partition", o.partitions, "Commit it on: topic or topic:0,2-4").repeatable().required();
        verb.add_option("--producer-id", o.producer, "The transaction's producer ID").required();
      },
      commit_txn);
}

}  // namespace jackdaw::cli
