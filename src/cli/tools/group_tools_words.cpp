// The cells and sentences that the tools for groups print.
#include <fmt/format.h>

#include <cctype>
#include <cstdio>

#include "group_tools.hpp"

namespace jackdaw::cli::group_tools {

std::string sentence_of(const failure& why) {
  using code = protocol::error_code;
  if (!why.message.empty()) return why.message;
  switch (why.code) {
    case code::non_empty_group: return "The group is not empty.";
    case code::group_id_not_found: return "The group id does not exist.";
    case code::group_authorization_failed: return "Group authorization failed.";
    case code::cluster_authorization_failed: return "Cluster authorization failed.";
    case code::topic_authorization_failed: return "Topic authorization failed.";
    case code::unknown_topic_or_partition: return "This server does not host this topic-partition.";
    case code::offset_out_of_range:
      return "The requested offset is not within the range of offsets maintained by the server.";
    case code::group_subscribed_to_topic:
      return "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.";
    default: return why.text;
  }
}

void print_error(std::string_view text) { context::print(fmt::format("\nError: {}\n", text)); }

int report(const failure& why, const group_kind& kind) {
  if (why.status == exit_status::usage || std::ferror(stdout) != 0) {
    std::fflush(stdout);
    fmt::print(stderr, "{}\n", why.text);
    return 1;
  }
  print_error(fmt::format("Executing {} group command failed due to {}", kind.name, sentence_of(why)));
  return kind.name == "streams" ? 1 : 0;
}

void warn_of_state(const group_description& group, const group_kind& kind) {
  if (group.state == "Stable") return;
  std::fflush(stdout);
  if (group.state == "Empty") {
    fmt::print(stderr, "\n{} group '{}' has no active members.\n", kind.title, group.name);
  } else {
    fmt::print(stderr, "\nWarning: {} group '{}' is {}.\n", kind.title, group.name,
               group.state == "NotReady" ? "not ready" : "rebalancing");
  }
}

std::string capitalized(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

std::string or_dash(std::optional<std::int64_t> number) { return number >= 0 ? std::to_string(*number) : "-"; }

std::int64_t offset_in(const committed_offsets& offsets, const topic_partition& tp) {
  const auto at = offsets.find(tp);
  return at == offsets.end() ? -1 : at->second.value();
}

std::string host_text(const group_member_description& member) { return member.host.empty() ? "-" : '/' + member.host; }

std::string coordinator_text(const net::client& client, const group_description& group, std::string_view between) {
  const auto* broker = client.metadata().broker(group.coordinator);
  return fmt::format("{}{}({})", broker != nullptr ? to_string(broker->at) : "-", between, group.coordinator.value());
}

std::string assignment_text(const net::assigned_partitions& assigned) {
  std::string out;
  for (const auto& [topic, partitions] : assigned) {
    if (partitions.empty()) continue;
    out += (out.empty() ? "" : ";") + topic;
    char before = ':';
    for (const partition_id p : partitions) out += std::exchange(before, ',') + std::to_string(p.value());
  }
  return or_dash(out);
}

std::int64_t partition_count(const net::assigned_partitions& assigned) {
  std::int64_t count = 0;
  for (const auto& [topic, partitions] : assigned) count += std::ssize(partitions);
  return count;
}

}  // namespace jackdaw::cli::group_tools
