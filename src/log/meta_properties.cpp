// The meta.properties file of a data directory.
#include "jackdaw/base/text.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::log {

std::string meta_properties::encode() const {
  auto text = "version=1\nnode.id=" + std::to_string(node.value()) + "\ncluster.id=" + cluster_id +
              "\ndirectory.id=" + to_string(directory_id) + '\n';
  if (!metadata_directory.is_zero()) text += "jackdaw.metadata.directory.id=" + to_string(metadata_directory) + '\n';
  return text;
}

result<meta_properties> meta_properties::decode(std::string_view text) {
  meta_properties out;
  bool has_version = false;
  for (text_lines lines(text); !lines.at_end();) {
    const std::string_view line = trim(lines.next());
    const auto equals = line.find('=');
    if (line.starts_with('#') || equals == std::string_view::npos) continue;
    const std::string_view key = trim(line.substr(0, equals));
    const std::string_view value = trim(line.substr(equals + 1));
    if (key == "version") has_version = value == "0" || value == "1";
    if (key == "cluster.id") out.cluster_id = std::string(value);
    if (key == "node.id" || key == "broker.id") {
      out.node = broker_id{static_cast<std::int32_t>(parse_number(value).value_or(-1))};
    }
    if (key == "directory.id") out.directory_id = parse_uuid(value).value_or(uuid{});
    if (key == "jackdaw.metadata.directory.id") out.metadata_directory = parse_uuid(value).value_or(uuid{});
  }
  if (!has_version || out.cluster_id.empty() || out.node.value() < 0) {
    return fail(errc::corrupt, "meta.properties lacks a known version, cluster.id or node.id");
  }
  return out;
}

result<void> meta_properties::check_owner(const std::string& path, const std::string& expected_cluster,
                                          broker_id expected_node) const {
  const auto foreign = [&path](const std::string& kind, const std::string& found, const std::string& expected) {
    return fail(errc::invalid_argument, path + " belongs to " + kind + found + ", but this broker is configured for " +
                                            kind + expected +
                                            ": use another directory in log.dirs, or correct the configuration");
  };
  if (cluster_id != expected_cluster && !expected_cluster.empty())
    return foreign("cluster ", cluster_id, expected_cluster);
  if (node != expected_node)
    return foreign("node ", std::to_string(node.value()), std::to_string(expected_node.value()));
  return {};
}

}  // namespace jackdaw::log
