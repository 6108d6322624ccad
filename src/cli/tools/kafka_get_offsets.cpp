// kafka-get-offsets
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "given_flags.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/available_offsets.hpp"
#include "topic_arguments.hpp"

namespace jackdaw::cli::kafka_get_offsets {
namespace {

struct partition_rule {
  std::string topics;  // a pattern
  std::int64_t first = 0;
  std::int64_t end = std::numeric_limits<std::int64_t>::max();  // behind the last
};

std::int64_t partition_number(std::string_view text) {
  std::int32_t number = 0;
  const auto [stop, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (problem != std::errc() || stop != text.data() + text.size() || number < 0)
    throw misuse(fmt::format("invalid partition number '{}'", text));
  return number;
}

// "orders", "orders:1", "orders:1-3", ":-3", "orders:1-"
partition_rule rule_of(const std::string& text) {
  const auto colon = text.find(':');
  partition_rule rule{colon == 0 ? ".*" : text.substr(0, colon)};
  const auto range = colon == std::string::npos ? "" : text.substr(colon + 1);
  const auto dash = range.find('-');
  if (!range.empty() && dash != 0) rule.first = partition_number(range.substr(0, dash));
  if (!range.empty() && dash != range.size() - 1)
    rule.end = dash == std::string::npos ? rule.first + 1 : partition_number(range.substr(dash + 1));
  return rule;
}

std::vector<partition_rule> given_rules(const given_flags& given) {
  std::vector<partition_rule> rules;
  if (const auto list = given.find("--topic-partitions")) {
    if (given.has("--topic") || given.has("--partitions"))
      throw misuse("--topic-partitions cannot be used with --topic or --partitions");
    for (const auto& text : split_list(*list)) rules.push_back(rule_of(text));
  }
  const auto topics = given.find("--topic").value_or(".*");
  for (const auto& text : split_list(given.find("--partitions").value_or("")))
    rules.push_back({topics, partition_number(text), partition_number(text) + 1});
  if (rules.empty()) rules.push_back({topics});
  return rules;
}

std::int64_t given_time(const given_flags& given) {
  // ListOffsets knows them as -1, -2, and so on.
  const auto names = names_in("latest earliest max-timestamp earliest-local latest-tiered earliest-pending-upload");
  const auto named = std::ranges::find(names, given.find("--time").value_or("latest"));
  return named != names.end() ? -1 - (named - names.begin()) : *given.number("--time");
}

void report_skipped(const std::string& topic, partition_id p, std::string_view why) {
  fmt::print(stderr, "Skip getting offsets for topic-partition {}:{} due to error: {}\n", topic, p.value(), why);
}

void print_selected(net::client& client, const std::map<std::string, std::set<partition_id>>& selected,
                    std::int64_t time) {
  partitions_by_topic online;
  for (const auto& [topic, partitions] : selected) {
    for (const partition_id p : partitions) {
      if (client.metadata().partition(topic, p)->leader.value() >= 0) {
        online[topic].push_back(p);
      } else {
        report_skipped(topic, p, "the partition has no leader");
      }
    }
  }
  topic_failures failed;
  auto found = list_available_offsets(client, online, time, failed);
  for (const auto& [topic, offsets] : found) {
    for (const auto& [p, at] : offsets)
      if (at.value() >= 0) context::print(fmt::format("{}:{}:{}\n", topic, p.value(), at.value()));
  }
  for (const auto& [topic, cause] : failed) {
    for (const partition_id p : online[topic])
      if (!found[topic].contains(p)) report_skipped(topic, p, cause.text);
  }
  // An error code from a broker does not change the exit status, but an unreachable leader does.
  for (const auto& [topic, cause] : failed)
    if (cause.code == protocol::error_code::none) throw failure(cause);
}

void get_offsets(context& ctx, const given_flags& given) {
  const auto rules = given_rules(given);
  const auto time = given_time(given);
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  std::vector<std::string> names;
  for (const auto& [name, topic] : client.metadata().topics())
    if (!topic.is_internal || !given.has("--exclude-internal-topics")) names.push_back(name);
  std::map<std::string, std::set<partition_id>> selected;
  for (const auto& rule : rules) {
    for (const auto& name : names_matching_list(rule.topics, names)) {
      for (const auto& p : client.metadata().topic(name)->partitions)
        if (rule.first <= p.id.value() && p.id.value() < rule.end) selected[name].insert(p.id);
    }
  }
  if (selected.empty())
    throw failure{exit_status::not_found, "Could not match any topic-partitions with the specified filters"};
  print_selected(client, selected, time);
}

}  // namespace

tool declare() {
  return {.summary = "Print topic:partition:offset for the latest or earliest offset, or for a timestamp",
          .flags = {bootstrap_server,
                    command_config,
                    {"--topic", "PATTERN", "Pattern that must match the whole topic name (default: all)"},
                    {"--partitions", "LIST", "Filter by partition: 0,1,2"},
                    {"--topic-partitions", "LIST",
                     "Topic patterns with partitions: orders:1,pay.*:0-3,:4- (range ends are exclusive)"},
                    {"--time", "TIME",
                     "Milliseconds since 1970, or latest (-1), earliest (-2), max-timestamp (-3), earliest-local "
                     "(-4), latest-tiered (-5), earliest-pending-upload (-6)"},
                    {"--exclude-internal-topics", "", "Omit internal topics"}},
          .actions = {{"", "", "topic describe", get_offsets, "--bootstrap-server"}}};
}

}  // namespace jackdaw::cli::kafka_get_offsets
