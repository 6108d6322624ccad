// jackdaw topic elect
#include "jackdaw/base/counted.hpp"
#include "kit/offsets.hpp"
#include "kit/terminal.hpp"
#include "replicas/reassignments.hpp"
#include "topic.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct elect_options {
  std::vector<std::string> topics;
  bool unclean = false;
  bool yes = false;
};

// Nothing: all partitions of the cluster.
std::optional<std::vector<topic_partition>> partitions_to_elect(net::client& client,
                                                                const partition_selection& selection) {
  if (selection.empty()) return std::optional<std::vector<topic_partition>>{};
  std::vector<topic_partition> out;
  for (const auto& [name, partitions] : selection) {
    auto topic = find_topic(client, name);
    for (const partition_id id : partitions ? *partitions : all_partitions(*topic)) out.emplace_back(name, id);
  }
  return std::optional(std::move(out));
}

void may_lose_records(const elect_options& o) {
  if (o.topics.empty()) throw usage("--unclean wants the partitions that it is for: topic, or topic:0,2-4");
  if (o.yes) return;
  const auto answer = confirm(
      "Partitions without leader get one that may lack records which were acknowledged. Those records are lost for "
      "good. Go on?");
  if (!answer) throw usage("an unclean election can lose records that were acknowledged; say that you want it: --yes");
  if (!*answer) throw failure{exit_status::failed, "nothing is changed"};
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
  ctx.note(elected == 0 ? "no partition got another leader" : counted(elected, "partition") + " got another leader");
  if (failed != 0) {
    throw failure{exit_status::failed,
                  counted(failed, "partition") + " couldn't get one; see why: jackdaw cluster explain"};
  }
}

}  // namespace

void add_topic_elect(command noun, context& ctx) {
  add_verb<elect_options>(
      noun, ctx, "elect", "Makes preferred replicas the leaders again",
      [](command verb, elect_options& o) {
        verb.add_option("topics", o.topics, "Only these: topic, or topic:0,2-4; else all");
        verb.add_flag("--unclean", o.unclean, "Where nobody leads: anybody who is up, though records may be lost");
        verb.add_flag("--yes", o.yes, "Don't ask whether that is meant");
      },
      elect_leaders);
}

}  // namespace jackdaw::cli
