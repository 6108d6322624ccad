#include "jackdaw/admin/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/streams_topics.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {

bool subject_spec::has_schema_of(const subject_spec& other) const {
  const auto is_same = [](const schema_reference& a, const schema_reference& b) {
    return a.name == b.name && a.subject == b.subject && a.version == b.version;
  };
  return candidate.type == other.candidate.type && candidate.schema == other.candidate.schema &&
         std::ranges::equal(candidate.references, other.candidate.references, is_same);
}

bool manifest::claims(manifest_section section, std::string_view name) const {
  const auto claimed = prefixes.find(section);
  if (claimed == prefixes.end()) return false;
  for (std::size_t length = 0; length <= name.size(); ++length) {
    if (claimed->second.contains(name.substr(0, length))) return true;
  }
  return false;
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
  if (is_streams_internal_topic(name) || name.ends_with(".checkpoints.internal")) return true;
  const bool names_connect = name.find("connect-") != std::string_view::npos ||
                             name.find("connect_") != std::string_view::npos ||
                             name.find("connect.") != std::string_view::npos;
  return names_connect && ends({"config", "configs", "offset", "offsets", "status", "statuses"});
}

bool is_reserved_subject(std::string_view subject) {
  // A foreign-key join also registers subjects such as TOPIC-fk--key.
  for (auto end = subject.find('-'); end != std::string_view::npos; end = subject.find('-', end + 1)) {
    if (is_repartition_topic(subject.substr(0, end))) return true;
  }
  return is_reserved_topic(subject.substr(0, subject.rfind('-')));
}

bool is_throttle_config(std::string_view name) {
  return name.starts_with("leader.replication.throttled.") || name.starts_with("follower.replication.throttled.");
}

std::string acl_label(const metadata::acl& entry) {
  return fmt::format("acl {} {} {} on {}{} {}{}", to_lower(security::word_of(entry.permission)), entry.principal,
                     security::word_of(entry.operation), to_lower(security::word_of(entry.type)),
                     entry.pattern == metadata::pattern_type::prefixed ? " prefix" : "", entry.name,
                     entry.host == metadata::any_name ? "" : " from " + entry.host);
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
