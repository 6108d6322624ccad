// jackdaw txn explain
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "transactions.hpp"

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
  auto known = transactions_of(client, open);
  auto left = hanging(client, open);
  table rows({{"partition"},
              {"waits_at"},
              {"producer_id"},
              {"transactional_id"},
              {"state"},
              {"since"},
              {"times_out"},
              {"last_write"}});
  for (const auto& t : open) {
    const bool is_left = std::any_of(left.begin(), left.end(), [&](const auto& h) {
      return h.topic == t.topic && h.partition == t.partition && h.key() == t.key();
    });
    const auto at = known.find(t.producer);
    const auto* by = at == known.end() ? nullptr : &at->second;
    const bool is_its = by != nullptr && !is_left;
    rows.add({name_of(t), t.start.value(), t.producer.value(), by != nullptr ? cell{by->transactional_id} : cell{},
              is_left  ? std::string("hanging")
              : is_its ? by->state
                       : std::string("ended"),
              time_of(is_its ? std::optional(by->started_ms) : std::nullopt),
              time_of(is_its ? by->times_out_ms() : std::nullopt), time_of(t.last_write_ms)});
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
