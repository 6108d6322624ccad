// jackdaw txn explain
#include <fmt/format.h>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "txn.hpp"

namespace jackdaw::cli {

namespace {

struct explain_txn_options {
  std::vector<std::string> partitions;
};

cell time_of(std::optional<std::int64_t> ms) { return ms && *ms >= 0 ? cell{format_time(*ms)} : cell{}; }

std::string remedy_for(net::client& client, const open_transaction& t) {
  const auto partition = "--partition " + partition_name(t);
  if (!began_before_recovery(client, t)) return "abort it with: jackdaw txn abort " + partition;
  return fmt::format(
      "it began before a quorum recovery and may have been committed. If the application committed it, run: "
      "jackdaw txn commit {0} --producer-id {1}. Otherwise, run: jackdaw txn abort {0} --producer-id {1}",
      partition, t.producer.value());
}

void tell_way_out(context& ctx, const std::vector<open_transaction>& left) {
  for (const auto& o : left) {
    const finding hangs{partition_name(o), "hanging transaction of producer " + std::to_string(o.producer.value()),
                        remedy_for(ctx.client(), o)};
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
    const char* const verdict = is_left ? "hanging" : t.verdict == transaction_verdict::unknown ? "unknown" : "ended";
    rows.add({partition_name(t.open), t.open.start.value(), t.open.producer.value(),
              t.transactional_id ? cell{*t.transactional_id} : cell{}, t.state.value_or(verdict), time_of(t.started_ms),
              time_of(t.times_out_ms), time_of(t.open.last_write_ms)});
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
