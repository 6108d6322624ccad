// Finding the groups that a command line means.
#include "group_tools.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>

#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::cli::group_tools {
namespace {

// The items of a flag's list, each one of `known` in any case.
std::vector<std::string> filter_of(const given_flags& given, std::string_view flag_name, std::string_view known) {
  const auto names = names_in(known);
  std::vector<std::string> out;
  for (const auto& item : split_list(given.find(flag_name).value_or(""))) {
    const auto found =
        std::ranges::find_if(names, [&](auto name) { return boost::iequals(name, boost::trim_copy(item)); });
    if (found == names.end())
      throw misuse(fmt::format("{} must be one or more of {}, not '{}'", flag_name, fmt::join(names, ", "), item));
    out.emplace_back(*found);
  }
  return out;
}

}  // namespace

std::vector<flag> common_flags(std::vector<flag> own) {
  own.insert(own.end(),
             {bootstrap_server,
              command_config,
              {"--group", "GROUP", "Group ID (repeatable, except with --delete-offsets)"},
              {"--all-groups", "", "Select all groups of this type"},
              {"--timeout", "MS", "Timeout for cluster requests (default: 30000)"},
              {"--state", "[STATES]", "With --describe: show the state. With --list: add a column or filter by state"},
              {"--members", "", "With --describe: show members"},
              {"--offsets", "", "With --describe: show offsets and lag (default)"},
              {"--verbose", "", "With --describe: include epochs and assignments"},
              {"--dry-run", "", "With --reset-offsets: show the new offsets without applying them"},
              {"--execute", "", "With --reset-offsets: apply the reset"},
              {"--export", "", "With --reset-offsets: print CSV for --from-file"},
              {"--from-file", "FILE", "Reset from [group,]topic,partition,offset lines"},
              {"--to-earliest", "", "Reset to the log start offset"},
              {"--to-latest", "", "Reset to the end of the log"},
              {"--to-current", "", "Keep committed offsets; reset other partitions to the end"},
              {"--to-offset", "OFFSET", "Reset to this offset, clamped to the log's range"},
              {"--to-datetime", "TIME", "Reset to this time: 2026-05-01T10:20:30.000 (default zone: UTC)"}});
  return own;
}

net::client& connect(context& ctx, const given_flags& given) {
  const auto ms = given.number("--timeout", 0, std::numeric_limits<std::int32_t>::max());
  if (ms) ctx.timeout = fmt::format("{}ms", std::max<std::int64_t>(*ms, 1));
  ctx.patience = ms ? std::chrono::milliseconds(*ms) : std::min(ctx.patience, std::chrono::milliseconds(30'000));
  return ctx.client();
}

std::vector<group_listing> listed(context& ctx, const given_flags& given, const group_kind& kind) {
  const bool has_filters = given.has("--list");
  const auto states = has_filters ? filter_of(given, "--state", kind.states) : std::vector<std::string>();
  const auto types = has_filters ? filter_of(given, "--type", "Classic Consumer") : std::vector<std::string>();
  auto all = list_groups(connect(ctx, given), states, types);
  std::erase_if(all, [&kind](const group_listing& g) {
    // Connect's workers and registries have classic groups, too.
    const bool has_other_protocol = !g.protocol_type.empty() && g.protocol_type != kind.name;
    return has_other_protocol || !kind.has_type(g.type.empty() ? "classic" : g.type);
  });
  return all;
}

std::vector<std::string> named_groups(context& ctx, const given_flags& given, const group_kind& kind) {
  auto names = given.values("--group");
  if (given.has("--all-groups")) {
    for (const auto& g : listed(ctx, given, kind)) names.push_back(g.name);
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

void require_kind(const group_description& group, const group_kind& kind) {
  if (group.state != "Dead" && !kind.has_type(group.type))
    throw failure{exit_status::not_found, fmt::format("Group {} is not a {} group.", group.name, kind.name)};
}

group_description described_or_dead(coordinators& directory, const std::string& name, const group_kind& kind) {
  auto group = describe_group_or_none(directory, name);
  require_kind(group, kind);
  return group;
}

std::vector<group_description> described_groups(context& ctx, const given_flags& given, coordinators& directory,
                                                const group_kind& kind) {
  std::vector<group_description> all;
  for (auto& [name, described] : describe_groups_or_none(directory, named_groups(ctx, given, kind))) {
    if (!described) throw failure(described.error());
    auto& group = *described;
    require_kind(group, kind);
    if (group.state != "Dead") {
      all.push_back(std::move(group));
    } else if (!given.has("--all-groups")) {
      throw failure{exit_status::not_found, fmt::format("Group {} not found.", name)};
    }
  }
  return all;
}

void list_with_states(context& ctx, const given_flags& given, const group_kind& kind) {
  padded_rows rows({{"GROUP"}, {"STATE"}});
  std::string names;
  for (const auto& g : listed(ctx, given, kind)) {
    rows.add({g.name, g.state});
    names += g.name + '\n';
  }
  context::print(given.has("--state") ? rows.with_spaces() : names);
}

std::string_view chosen_view(const given_flags& given, std::string_view views) {
  if (given.find("--state")) throw misuse("--state takes no value with --describe");
  auto named = names_in(views);
  std::erase_if(named, [&given](auto name) { return !given.has(name); });
  if (named.size() > 1) throw misuse(fmt::format("specify at most one of {}", fmt::join(named, ", ")));
  return named.empty() ? "--offsets" : named.front();
}

}  // namespace jackdaw::cli::group_tools
