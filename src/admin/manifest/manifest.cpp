#include "jackdaw/admin/manifest.hpp"

#include <algorithm>

namespace jackdaw::admin {

bool subject_spec::has_schema_of(const subject_spec& other) const {
  const auto is_same = [](const schema_reference& a, const schema_reference& b) {
    return a.name == b.name && a.subject == b.subject && a.version == b.version;
  };
  return candidate.type == other.candidate.type && candidate.schema == other.candidate.schema &&
         std::ranges::equal(candidate.references, other.candidate.references, is_same);
}

bool manifest::claims(std::string_view name) const {
  return std::ranges::any_of(prefixes, [name](const std::string& prefix) { return name.starts_with(prefix); });
}

std::string manifest::error_at(const std::string& label, std::string_view text) const {
  const auto found = locations.find(label);
  return (found == locations.end() ? "" : found->second + ": ") + label + ": " + std::string(text);
}

bool is_reserved_topic(std::string_view name) {
  const auto starts = [name](std::initializer_list<std::string_view> prefixes) {
    return std::ranges::any_of(prefixes, [name](std::string_view prefix) { return name.starts_with(prefix); });
  };
  const auto ends = [name](std::initializer_list<std::string_view> suffixes) {
    return std::ranges::any_of(suffixes, [name](std::string_view suffix) { return name.ends_with(suffix); });
  };
  if (name == "_schemas" || starts({"__", "_confluent", "mm2-"})) return true;
  if (ends({"-changelog", "-repartition", "-subscription-registration-topic", "-subscription-response-topic",
            ".checkpoints.internal"}))
    return true;
  const bool names_connect = name.find("connect-") != std::string_view::npos ||
                             name.find("connect_") != std::string_view::npos ||
                             name.find("connect.") != std::string_view::npos;
  return names_connect && ends({"config", "configs", "offset", "offsets", "status", "statuses"});
}

bool is_throttle_config(std::string_view name) {
  return name.starts_with("leader.replication.throttled.") || name.starts_with("follower.replication.throttled.");
}

std::string quota_label(const quota_target& target) {
  std::string label = "quota";
  for (auto part = target.rbegin(); part != target.rend(); ++part)
    label += ' ' + part->first + '=' + part->second.value_or("(default)");
  return label;
}

std::string_view scram_mechanism_text(metadata::scram_mechanism mechanism) {
  return mechanism == metadata::scram_mechanism::sha_256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

}  // namespace jackdaw::admin
