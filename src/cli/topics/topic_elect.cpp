// jackdaw topic elect
#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "topic.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct elect_options {
  std::vector<std::string> topics;
  bool unclean = false;
  bool yes = false;
};

void may_lose_records(const elect_options& o) {
  if (o.topics.empty()) throw usage("--unclean requires explicit partitions: topic or topic:0,2-4");
  if (o.yes) return;
  const auto answer = confirm(
      "An unclean leader election can elect an out-of-sync replica and permanently lose acknowledged records. "
      "Continue?");
  if (!answer) throw usage("an unclean leader election can lose acknowledged records; add --yes to confirm");
  if (!*answer) throw failure{exit_status::failed, "cancelled; nothing was changed"};
}

void elect_leaders(context& ctx, const elect_options& o) {
  auto selection = parse_selection(o.topics);
  if (o.unclean) {
    may_lose_records(o);
  }
  auto& client = ctx.client();
  auto partitions = partitions_to_elect(client, selection);
  auto results = elect(client, o.unclean ? election::unclean : election::preferred, partitions);
  std::size_t elected = 0;
  std::size_t failed = 0;
  table rows({{"topic"}, {"partition"}, {"result"}});
  for (const auto& r : results) {
    const bool is_needless = r.error == error_code::election_not_needed;
    if (r.error == error_code::none) ++elected;
    if (r.error != error_code::none && !is_needless) ++failed;
    if (is_needless && !ctx.is_json()) continue;
    std::string text = is_needless ? "not needed" : "elected";
    if (!is_needless && r.error != error_code::none) text = name_of(r.error);
    if (!r.message.empty() && !is_needless) text += ": " + r.message;
    rows.add({r.partition.first, std::int64_t{r.partition.second.value()}, std::move(text)});
  }
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
  ctx.note(elected == 0 ? "no leaders changed" : counted(elected, "partition") + " changed leader");
  if (failed != 0) {
    throw failure{exit_status::failed,
                  counted(failed, "partition") + " could not elect a leader; see: jackdaw cluster explain"};
  }
}

}  // namespace

void add_topic_elect(command noun, context& ctx) {
  add_verb<elect_options>(
      noun, ctx, "elect", "Run a preferred or unclean leader election",
      [](command verb, elect_options& o) {
        verb.add_option("topics", o.topics, "Topics or partitions: topic or topic:0,2-4 (default: all)");
        verb.add_flag("--unclean", o.unclean, "Elect any live replica for offline partitions; can lose records");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
      },
      elect_leaders);
}

}  // namespace jackdaw::cli
