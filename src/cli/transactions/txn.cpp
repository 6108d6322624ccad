// jackdaw txn list|describe
#include "kit/arguments.hpp"
#include "kit/partition_health.hpp"
#include "transactions.hpp"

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
  if (rows.empty()) ctx.note("there are no such transactional ids");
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
  const command noun = add_noun(app, "txn", "Transactions: who has one open, and who waits for it");
  add_verb<list_txn_options>(
      noun, ctx, "list", "Lists transactional ids",
      [](command verb, list_txn_options& o) {
        verb.add_option("-s,--state", o.states, "Only these: ongoing, empty, completecommit, ...").delimiter(',');
        verb.add_option("--longer-than", o.longer_than, "Only transactions open for longer: 10s, 5m");
        verb.add_option("--pattern", o.pattern, "Only ids that this regular expression matches as a whole");
      },
      list_txn);
  add_verb<describe_txn_options>(
      noun, ctx, "describe", "State, times and partitions of transactional ids",
      [](command verb, describe_txn_options& o) { verb.add_option("ids", o.ids, "The transactional ids").required(); },
      describe_txn);
  add_txn_explain(noun, ctx);
  add_txn_hanging(noun, ctx);
  add_txn_abort(noun, ctx);
}

}  // namespace jackdaw::cli
