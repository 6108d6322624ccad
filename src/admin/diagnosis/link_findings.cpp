#include "jackdaw/admin/link_findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {
namespace {

using mirror_list = std::vector<const mirror_description*>;

constexpr std::int64_t mirror_lagging_after_ms = 300'000;  // as in the alert JackdawLinkLag

std::string mirrors_of_link(const mirror_list& mirrors, const link_description& owner) {
  return fmt::format("{} of link {}", counted(mirrors.size(), "mirror"), owner.name);
}

// "topic orders", "topic orders and 2 more"
std::string example_mirror(const mirror_list& mirrors) {
  const auto& first = mirrors.front()->topic;
  return mirrors.size() == 1 ? "topic " + first : fmt::format("topic {} and {} more", first, mirrors.size() - 1);
}

link_problem mirrors_stopped(const link_description& owner, const mirror_list& mirrors) {
  return {"mirror_stopped",
          finding_severity::warning,
          owner.name,
          {fmt::format("{} stopped ({})", mirrors_of_link(mirrors, owner), example_mirror(mirrors)),
           std::string(stop_cause(mirrors.front()->state)),
           "the copied records are kept. List the fixes: jackdaw link describe " + owner.name}};
}

link_problem mirrors_failing(const link_description& owner, const mirror_list& mirrors) {
  return {"mirror_failing",
          finding_severity::warning,
          owner.name,
          {fmt::format("{} cannot fetch ({})", mirrors_of_link(mirrors, owner), example_mirror(mirrors)),
           mirrors.front()->fetch_error,
           fmt::format("check the source, the network, and the link's credentials and ACLs. List all errors: jackdaw "
                       "link describe {} --partitions",
                       owner.name)}};
}

link_problem mirrors_lagging(const link_description& owner, const mirror_list& mirrors) {
  const auto& slowest = **std::ranges::max_element(mirrors, {}, &mirror_description::lag_ms);
  auto lag = counted(static_cast<std::uint64_t>(slowest.lag_ms / 60'000), "minute");
  if (slowest.lag_records > 0) lag += " and " + counted(static_cast<std::uint64_t>(slowest.lag_records), "record");
  return {"mirror_lagging",
          finding_severity::warning,
          owner.name,
          {mirrors_of_link(mirrors, owner) + " far behind",
           fmt::format("topic {} is {} behind the source", slowest.topic, lag),
           "this is expected during the initial copy. If the lag keeps growing, check the network and the link's "
           "bandwidth limit: jackdaw link describe " +
               owner.name}};
}

link_problem link_sync_failing(const link_description& owner, bool is_unused) {
  return {"link_sync_failing",
          finding_severity::warning,
          owner.name,
          {fmt::format("Link {} cannot synchronize with its source", owner.name), owner.sync_error,
           is_unused ? "restore access to the source, or delete the link if it is no longer needed: jackdaw link "
                       "delete " +
                           owner.name
                     : "check the source, the network, and the link's credentials and ACLs"}};
}

link_problem link_left_paused(const link_description& owner) {
  return {"link_paused",
          finding_severity::info,
          owner.name,
          {fmt::format("Link {} is paused", owner.name), "its mirrors receive no records or group offsets",
           "resume it before the source's retention deletes records: jackdaw link resume " + owner.name}};
}

// Not a warning: some omissions are permanent, or intended.
link_problem link_incomplete(const link_description& owner) {
  constexpr std::size_t shown_max = 3;
  const auto lines = link::grouped_lines(owner.report);
  std::string why;
  for (std::size_t i = 0; i < std::min(lines.size(), shown_max); ++i) why += (i == 0 ? "" : "; ") + lines[i];
  if (lines.size() > shown_max) why += "; and " + counted(lines.size() - shown_max, "more reason");
  return {"link_incomplete",
          finding_severity::info,
          owner.name,
          {fmt::format("Link {} does not copy everything ({})", owner.name,
                       counted(static_cast<std::uint64_t>(owner.report.known_omissions()), "omission")),
           std::move(why), "review the omissions before a promotion or failover: jackdaw link describe " + owner.name}};
}

// Also for a paused link, because a failover pauses it.
void add_source_only_records(const link_description& owner, std::vector<link_problem>& out) {
  const auto first_of = [&owner](link::omission_kind kind) {
    return std::ranges::find_if(owner.report.entries, [kind](const link::omission& entry) {
      return entry.kind == kind && link::is_about_source_only_records(entry);
    });
  };
  if (const auto found = first_of(link::omission_kind::source_only); found != owner.report.entries.end()) {
    out.push_back({"link_source_only_records",
                   finding_severity::warning,
                   owner.name,
                   {fmt::format("Promoted topics of link {} lack records that exist only at the source", owner.name),
                    fmt::format("topic {}: {}", found->name, found->reason),
                    "recover them before the source's retention deletes them. List all ranges: jackdaw link describe " +
                        owner.name}});
  }
  if (const auto found = first_of(link::omission_kind::unchecked); found != owner.report.entries.end()) {
    out.push_back(
        {"link_source_unchecked",
         finding_severity::info,
         owner.name,
         {fmt::format("Link {} cannot compare its promoted topics with the source", owner.name),
          fmt::format("topic {}: it is unknown {}", found->name, found->reason),
          "restore access to the source. If it is lost or shut down, run: jackdaw link delete " + owner.name}});
  }
}

// Each mirror counts once, for its worst problem.
void add_link_problems(const link_description& owner, const mirror_list& unpromoted, std::vector<link_problem>& out) {
  std::map<metadata::mirror_state, mirror_list> stopped;
  mirror_list failing;
  mirror_list lagging;
  for (const auto* mirror : unpromoted) {
    if (is_stopped(mirror->state)) {
      stopped[mirror->state].push_back(mirror);
    } else if (!mirror->fetch_error.empty()) {
      failing.push_back(mirror);
    } else if (mirror->lag_ms > mirror_lagging_after_ms) {
      lagging.push_back(mirror);
    }
  }
  for (const auto& [state, mirrors] : stopped) out.push_back(mirrors_stopped(owner, mirrors));
  add_source_only_records(owner, out);
  if (owner.is_paused) {
    if (!unpromoted.empty()) out.push_back(link_left_paused(owner));
    return;
  }
  if (!failing.empty()) out.push_back(mirrors_failing(owner, failing));
  if (!lagging.empty()) out.push_back(mirrors_lagging(owner, lagging));
  if (!owner.sync_error.empty()) out.push_back(link_sync_failing(owner, unpromoted.empty()));
  if (owner.report.known_omissions() != 0) out.push_back(link_incomplete(owner));
}

}  // namespace

std::vector<link_problem> link_problems(const link_listing& listing) {
  std::map<std::string_view, mirror_list> unpromoted;
  for (const auto& mirror : listing.mirrors) {
    if (mirror.state != metadata::mirror_state::promoted) unpromoted[mirror.link].push_back(&mirror);
  }
  std::vector<link_problem> out;
  for (const auto& owner : listing.links) add_link_problems(owner, unpromoted[owner.name], out);
  return out;
}

std::vector<link_problem> check_links(net::client& client, omissions& omitted) {
  const auto listing = attempt([&client] {
    // This request involves no other broker, so a stalled one cannot delay the check of a cluster without links.
    const auto known = describe_links(client, std::nullopt, link::detail_level::metadata);
    return known.links.empty() ? link_listing{} : describe_links(client, std::nullopt, link::detail_level::topics);
  });
  if (listing) return link_problems(*listing);
  if (listing.error().code != protocol::error_code::unsupported_version)
    omitted.push_back({broker_id{}, std::string(listing.error().reason())});
  return {};
}

health_finding finding_from(const link_problem& problem) {
  return {problem.name, problem.severity, problem.found, affected_type::link, {problem.link}};
}

}  // namespace jackdaw::admin
