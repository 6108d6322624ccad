// jackdaw txn list|describe
#include "txn.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/admin/transactions.hpp"

namespace jackdaw::cli {

namespace {

struct list_txn_options {
  std::vector<std::string> states;
  std::string longer_than;
  std::string pattern;
};

void list_txn(context& ctx, const list_txn_options& o) {
  transaction_filter filter;
  filter.states = o.states;
  filter.pattern = o.pattern;
  if (!o.longer_than.empty()) {
    auto ms = need(parse_duration_ms(o.longer_than));
    filter.longer_than_ms = ms;
    if (filter.states.empty()) filter.states = {"Ongoing", "PrepareCommit", "PrepareAbort"};
  }
  auto& client = ctx.client();
  auto all = list_transactions(client, filter);
  table rows({{"transactional_id"}, {"producer_id"}, {"state"}});
  for (const auto& t : all) rows.add({t.transactional_id, t.producer.value(), t.state});
  if (rows.empty()) ctx.note("no matching transactional IDs");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct describe_txn_options {
  std::vector<std::string> ids;
};

void describe_txn(context& ctx, const describe_txn_options& o) {
  auto& client = ctx.client();
  coordinators directory(client, coordinators::coordinated::transactions);
  table rows({{"transactional_id"},
              {"producer_id"},
              {"producer_epoch"},
              {"state"},
              {"started"},
              {"timeout_ms"},
              {"partitions"}});
  for (const auto& id : o.ids) {
    auto t = describe_transaction(directory, id);
    rows.add({id, t.producer.value(), std::int64_t{t.producer_epoch}, t.state,
              t.started_ms < 0 ? cell{} : cell{format_time(t.started_ms)}, std::int64_t{t.timeout_ms},
              t.partitions.empty() ? cell{} : cell{format_partitions(t.partitions)}});
  }
  ctx.print(rows);
}

}  // namespace

void add_txn(command app, context& ctx) {
  const command noun = add_noun(app, "txn", "Inspect and abort transactions");
  add_verb<list_txn_options>(
      noun, ctx, "list", "List transactional IDs",
      [](command verb, list_txn_options& o) {
        verb.add_option("-s,--state", o.states, "Filter by state: ongoing, empty, completecommit, ...").delimiter(',');
        verb.add_option("--longer-than", o.longer_than, "Show only transactions open for longer than this: 10s, 5m");
        verb.add_option("--pattern", o.pattern, "Regular expression that must match the whole ID");
      },
      list_txn);
  add_verb<describe_txn_options>(
      noun, ctx, "describe", "Show a transaction's state, timing and partitions",
      [](command verb, describe_txn_options& o) { verb.add_option("ids", o.ids, "Transactional IDs").required(); },
      describe_txn);
  add_txn_explain(noun, ctx);
  add_txn_hanging(noun, ctx);
  add_txn_abort(noun, ctx);
  add_txn_commit(noun, ctx);
}

}  // namespace jackdaw::cli
