// kafka-groups
#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "group_tools.hpp"

namespace jackdaw::cli::kafka_groups {
namespace {

bool is_meant(const given_flags& given, const group_listing& g) {
  if (given.has("--consumer")) return g.protocol_type == "consumer" || (g.protocol_type.empty() && g.type == "classic");
  if (given.has("--share")) return g.type == "share";
  if (given.has("--streams")) return g.type == "streams";
  return given.find("--protocol").value_or(g.protocol_type) == g.protocol_type;
}

void list(context& ctx, const given_flags& given) {
  const int filters = int{given.has("--consumer")} + int{given.has("--share")} + int{given.has("--streams")} +
                      int{given.has("--group-type") || given.has("--protocol")};
  if (filters > 1) throw misuse("--consumer, --share and --streams cannot be combined with other filters");
  std::vector<std::string> types;
  if (const auto type = given.find("--group-type")) {
    types.push_back(boost::to_lower_copy(*type));
    if (std::ranges::count(names_in("classic consumer share streams"), types.front()) == 0)
      throw misuse("--group-type must be classic, consumer, share or streams, not '" + *type + "'");
  }
  auto groups = list_groups(ctx.client(), {}, types);
  std::erase_if(groups, [&given](const auto& g) { return !is_meant(given, g); });
  padded_rows rows({{"GROUP", 20}, {"TYPE", 20}, {"PROTOCOL", 20}});
  for (const auto& g : groups) rows.add({g.name, group_tools::capitalized(g.type), g.protocol_type});
  context::print(rows.with_spaces());
}

}  // namespace

tool declare() {
  return {.summary = "List groups of all types",
          .flags = {bootstrap_server,
                    command_config,
                    {"--group-type", "TYPE", "Filter by type: classic, consumer, share, streams"},
                    {"--protocol", "PROTOCOL", "Filter by protocol, such as consumer or connect"},
                    {"--consumer", "", "Only consumer groups (classic and consumer protocols)"},
                    {"--share", "", "Only share groups"},
                    {"--streams", "", "Only streams groups"}},
          .actions = {{"--list", "List groups", "group list", list, "--bootstrap-server"}}};
}

}  // namespace jackdaw::cli::kafka_groups
