// DescribeClusterLinks, and what the CLI and the console derive from it.
#include <algorithm>

#include "jackdaw/admin/links.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"
#include "link_responses.hpp"

namespace jackdaw::admin {
namespace {

using links_response = protocol::describe_cluster_links_response;

link_description to_link_description(const links_response::link_description& in) {
  link_description out;
  out.name = in.name;
  out.source_cluster_id = without_control_characters(in.source_cluster_id);
  out.is_paused = in.is_paused;
  for (const auto& setting : in.settings) out.settings.emplace(setting.key, setting.value);
  out.sync_age_ms = in.sync_age_ms;
  out.sync_error = without_control_characters(in.sync_error);
  for (const auto& skipped : in.skipped_topics)
    out.skipped_topics.push_back(
        {without_control_characters(skipped.name), without_control_characters(skipped.reason)});
  std::ranges::sort(out.skipped_topics, {}, &skipped_topic::topic);
  out.report = link::read_report(in);
  return out;
}

mirror_description to_mirror_description(const links_response::mirror_description& in) {
  mirror_description out;
  out.topic = in.name;
  out.link = in.link;
  out.source_cluster_id = without_control_characters(in.source_cluster_id);
  out.state = static_cast<metadata::mirror_state>(in.state);
  out.detail = without_control_characters(in.detail);
  out.partition_count = in.partition_count;
  out.lag_records = in.lag_records;
  out.lag_ms = in.lag_ms;
  out.unknown_partitions = in.unknown_partitions;
  out.fetch_error = without_control_characters(in.fetch_error);
  for (const auto& p : in.partitions) {
    out.partitions.push_back({partition_id{p.index}, p.leader_id, p.high_watermark, p.log_end_offset,
                              p.last_stable_offset, p.source_high_watermark, p.lag_ms, p.idle_ms,
                              without_control_characters(p.error)});
  }
  for (const auto& s : in.skips) {
    if (s.offsets > 0)
      out.skips[partition_id{s.partition}] = {s.offsets, s.first_offset, s.end_offset, timestamp_ms{s.at_ms}};
  }
  std::ranges::sort(out.partitions, {}, &mirror_partition::index);
  return out;
}

// The dot is the only metacharacter that a topic name can contain.
std::string pattern_for_topic(std::string_view topic) {
  std::string pattern;
  for (const char c : topic) {
    if (c == '.') pattern += '\\';
    pattern += c;
  }
  return pattern;
}

}  // namespace

std::int64_t mirror_partition::lag_records() const noexcept {
  if (source_high_watermark.value() < 0 || log_end.value() < 0) return -1;
  return std::max<std::int64_t>(source_high_watermark - log_end, 0);
}

std::string link_description::setting(std::string_view key) const {
  const auto found = settings.find(key);
  return found == settings.end() ? std::string() : found->second.value_or("");
}

link_listing describe_links(net::client& client, const std::optional<std::string>& name, link::detail_level detail) {
  load_brokers(client);
  protocol::describe_cluster_links_request request;
  if (name) request.name = *name;
  request.detail = static_cast<std::int8_t>(detail);
  const auto response = client.call<links_response>(request);
  if (!response) throw link_call_failure(response.error());
  const auto& body = response->body;
  const auto what = name ? "Cannot describe link " + *name : "Cannot list links";
  if (body.error_code != protocol::error_code::none) throw link_refusal(what, body.error_code, body.error_message);
  if (name && body.links.empty()) throw link_refusal(what, protocol::error_code::resource_not_found, "no such link");
  link_listing out;
  out.coordinator = body.coordinator_id;
  out.unreachable_brokers.assign(body.unreachable_brokers.begin(), body.unreachable_brokers.end());
  for (const auto& one : body.links) out.links.push_back(to_link_description(one));
  for (const auto& one : body.mirrors) out.mirrors.push_back(to_mirror_description(one));
  std::ranges::sort(out.links, {}, &link_description::name);
  std::ranges::sort(out.mirrors, {}, &mirror_description::topic);
  return out;
}

mirror_totals total_mirrors(const link_listing& listing, std::string_view link_name) {
  mirror_totals totals;
  for (const auto& mirror : listing.mirrors) {
    if (mirror.link != link_name) continue;
    if (mirror.state == metadata::mirror_state::promoted) {
      ++totals.promoted;
      continue;
    }
    ++(is_stopped(mirror.state) ? totals.stopped : totals.mirroring);
    if (mirror.lag_records >= 0) {
      // A source can report any offset, so the sum saturates.
      const auto sum = std::max<std::int64_t>(totals.lag_records, 0);
      totals.lag_records = sum + std::min(mirror.lag_records, INT64_MAX - sum);
    }
    totals.lag_ms = std::max(totals.lag_ms, mirror.lag_ms);
  }
  return totals;
}

std::string_view stop_cause(metadata::mirror_state state) noexcept {
  using enum metadata::mirror_state;
  switch (state) {
    case mirroring:
    case recopying:
    case promoted: break;
    case source_deleted: return "The topic was deleted at the source.";
    case source_recreated: return "The topic was deleted and created again at the source, so its offsets differ.";
    case source_truncated: return "The source's log was truncated, so the mirror has records that the source lost.";
    case source_expired:
      return "The source deleted records, such as tombstones or markers, before the link copied them.";
    case invalid_source: return "The source returned records that cannot be stored.";
  }
  return {};
}

std::vector<std::string> stop_remedies(const mirror_description& mirror) {
  using metadata::mirror_state;
  if (!is_stopped(mirror.state)) return {};
  const auto name = word_for_shell(mirror.link);
  const auto selection = name + " --topics " + word_for_shell(pattern_for_topic(mirror.topic)) + " --execute";
  const auto deletion = ": jackdaw topic delete " + word_for_shell(mirror.topic);
  auto last = "Copy the topic again and keep its groups' offsets: jackdaw link recopy " + selection;
  if (mirror.state == mirror_state::source_deleted) last = "Delete the copy" + deletion;
  if (mirror.state == mirror_state::source_recreated)
    last = "Delete the copy and its groups' offsets, and mirror the new topic" + deletion;
  return {"Retry, if the source has been repaired: jackdaw link resume " + name,
          "Keep the copy as a writable topic: jackdaw link failover " + selection, last};
}

}  // namespace jackdaw::admin
