// jackdaw txn explain
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "txn.hpp"

namespace jackdaw::cli {

namespace {

struct explain_txn_options {
  std::vector<std::string> partitions;
};

std::string name_of(const open_transaction& o) { return o.topic + ':' + std::to_string(o.partition.value()); }

cell time_of(std::optional<std::int64_t> ms) { return ms && *ms >= 0 ? cell{format_time(*ms)} : cell{}; }

void tell_way_out(const context& ctx, const std::vector<open_transaction>& left) {
  for (const auto& o : left) {
    const finding hangs{name_of(o), "hanging transaction of producer " + std::to_string(o.producer.value()),
                        "abort it with: jackdaw txn abort --partition " + name_of(o)};
    ctx.note(hangs.sentence());
  }
}

void explain_txn(context& ctx, const explain_txn_options& o) {
  auto selection = parse_selection(o.partitions);
  auto& client = ctx.client();
  auto open = open_transactions(client, selection);
  std::vector<open_transaction> left;
  table rows({{"partition"},
              {"waits_at"},
              {"producer_id"},
              {"transactional_id"},
              {"state"},
              {"since"},
              {"times_out"},
              {"last_write"}});
  for (const auto& t : diagnose_transactions(client, open)) {
    const bool is_left = t.verdict == transaction_verdict::hanging;
    if (is_left) left.push_back(t.open);
    rows.add({name_of(t.open), t.open.start.value(), t.open.producer.value(),
              t.transactional_id ? cell{*t.transactional_id} : cell{}, t.state.value_or(is_left ? "hanging" : "ended"),
              time_of(t.started_ms), time_of(t.times_out_ms), time_of(t.open.last_write_ms)});
  }
  if (rows.empty()) ctx.note("no open transactions on these partitions; read_committed consumers are not blocked");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
  tell_way_out(ctx, left);
}

}  // namespace

void add_txn_explain(command noun, context& ctx) {
  add_verb<explain_txn_options>(
      noun, ctx, "explain", "Show the open transactions that block read_committed consumers",
      [](command verb, explain_txn_options& o) {
        verb.add_option("partitions", o.partitions, "topic:0,2-4, or topic for all its partitions").required();
      },
      explain_txn);
}

}  // namespace jackdaw::cli
