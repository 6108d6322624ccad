// kafka-leader-election
#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>

#include "given_flags.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "json_file.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli::kafka_leader_election {
namespace {

// Nothing: all.
std::optional<std::vector<topic_partition>> partitions_asked(const given_flags& given) {
  const auto id = given.number("--partition", 0, std::numeric_limits<std::int32_t>::max());
  if (id.has_value() != given.has("--topic")) throw misuse("--topic and --partition must be used together");
  if (id) return std::vector<topic_partition>{{given.value("--topic"), partition_id{static_cast<std::int32_t>(*id)}}};
  const auto file = given.find("--path-to-json-file");
  if (!file) return std::nullopt;
  auto listed = parse_partition_list(read_json_file(*file));
  if (!listed) throw usage(*file + ": " + listed.error().detail);
  return std::move(*listed);
}

void elect_leaders(context& ctx, const given_flags& given) {
  const auto type = boost::to_upper_copy(given.value("--election-type"));
  if (type != "PREFERRED" && type != "UNCLEAN")
    throw misuse("--election-type must be preferred or unclean, not '" + given.value("--election-type") + "'");
  const auto partitions = partitions_asked(given);
  std::vector<std::string> elected;
  std::vector<std::string> needless;
  std::vector<std::string> failed;
  for (const auto& r : elect(ctx.client(), type == "UNCLEAN" ? election::unclean : election::preferred, partitions)) {
    const auto name = fmt::format("{}-{}", r.partition.first, r.partition.second.value());
    if (r.error == protocol::error_code::none) {
      elected.push_back(name);
    } else if (r.error == protocol::error_code::election_not_needed) {
      needless.push_back(name);
    } else {
      failed.push_back(name + ": " + (r.message.empty() ? std::string(name_of(r.error)) : r.message));
    }
  }
  if (!elected.empty())
    context::print(
        fmt::format("Successfully completed leader election ({}) for partitions {}\n", type, fmt::join(elected, ", ")));
  if (!needless.empty())
    context::print(fmt::format("Valid replica already elected for partitions {}\n", fmt::join(needless, ", ")));
  for (const auto& line : failed)
    context::print(fmt::format("Error completing leader election ({}) for partition: {}\n", type, line));
  if (!failed.empty())
    throw failure{exit_status::failed, fmt::format("{} replica(s) could not be elected", failed.size())};
}

}  // namespace

tool declare() {
  return {
      .summary = "Run a preferred or unclean leader election",
      .flags =
          {bootstrap_server,
           command_config,
           {"--admin.config", "FILE", "Deprecated alias of --command-config", flag_role::client_file},
           {"--election-type", "TYPE",
            "preferred (the first replica) or unclean (any live replica of an offline partition; can lose records)"},
           {"--all-topic-partitions", "", "Select all partitions that need an election"},
           {"--topic", "TOPIC", "Topic name; requires --partition"},
           {"--partition", "NUMBER", "Partition number; requires --topic"},
           {"--path-to-json-file", "FILE", R"(Partition list: {"partitions":[{"topic":"orders","partition":0}]})"}},
      .actions = {{"", "", "topic elect", elect_leaders,
                   "--bootstrap-server --election-type --topic|--all-topic-partitions|--path-to-json-file"}}};
}

}  // namespace jackdaw::cli::kafka_leader_election
