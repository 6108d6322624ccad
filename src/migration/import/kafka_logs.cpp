#include "kafka_logs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../switch/switch_files.hpp"
#include "jackdaw/controller/topic_names.hpp"

namespace jackdaw::migration::importing {
namespace {

result<void> describe_log_files(log::disk& d, const std::string& path, std::vector<std::string>& lines) {
  const auto entries = switching::list_sorted(d, path);
  if (!entries) return entries.error();
  auto line = path.substr(path.rfind('/') + 1);
  for (const auto& entry : *entries) {
    if (!entry.name.ends_with(".log") && !entry.name.ends_with(".swap") && !entry.name.ends_with("checkpoint"))
      continue;
    const auto size = d.file_size(path + '/' + entry.name);
    if (!size) return size.error();
    line += fmt::format(" {}={}", entry.name, *size);
  }
  lines.push_back(std::move(line));
  return {};
}

}  // namespace

result<std::vector<internal_log>> list_internal_logs(const locked_node& node) {
  std::vector<internal_log> logs;
  for (std::size_t i = 0; i < node.directories().size(); ++i) {
    const auto& directory = node.directories()[i];
    const auto entries = switching::list_sorted(node.disk(), directory);
    if (!entries) return entries.error();
    for (const auto& entry : *entries) {
      const bool is_future = log::is_future_directory_name(entry.name);
      const auto tp = is_future ? log::parse_future_directory_name(entry.name) : log::parse_directory_name(entry.name);
      if (entry.is_directory && tp && controller::is_internal_topic(tp->topic))
        logs.push_back({*tp, i, entry.name, directory + '/' + entry.name, is_future});
    }
  }
  return logs;
}

result<std::string> kafka_fingerprint(const locked_node& node, const broker_config& config) {
  auto& d = node.disk();
  const auto logs = list_internal_logs(node);
  if (!logs) return logs.error();
  std::vector<std::string> lines{fmt::format("node {} {} broker={} controller={}", node.meta().cluster_id,
                                             config.node_id.value(), config.is_broker, config.is_controller)};
  for (std::size_t i = 0; i < node.directories().size(); ++i) {
    lines.push_back(fmt::format("directory {} clean={}", to_string(node.directory_ids()[i]),
                                d.exists(node.directories()[i] + "/.kafka_cleanshutdown")));
  }
  if (auto described = describe_log_files(d, node.metadata_log(), lines); !described) return described.error();
  for (const auto& one : *logs) {
    if (auto described = describe_log_files(d, one.path, lines); !described) return described.error();
  }
  std::ranges::sort(lines);
  return fmt::format("{}\n", fmt::join(lines, "\n"));
}

}  // namespace jackdaw::migration::importing
