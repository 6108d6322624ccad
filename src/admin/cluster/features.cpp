#include "jackdaw/admin/features.hpp"
#include <charconv>
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/protocol/messages/update_features.hpp"

namespace jackdaw::admin {

using protocol::error_code;

std::map<std::string, known_feature> features_in(const node_versions& versions) {
  std::map<std::string, known_feature> all;
  for (const auto& f : versions.body.supported_features) all[std::string(f.name)] = {{}, f.min_version, f.max_version};
  for (const auto& f : versions.body.finalized_features) all[std::string(f.name)].level = f.max_version_level;
  return all;
}

feature_level parse_feature_level(std::string_view text) {
  const auto [name, level] = need(parse_pair(text));
  std::int16_t number = 0;
  const auto [end, problem] = std::from_chars(level.data(), level.data() + level.size(), number);
  if (problem != std::errc() || end != level.data() + level.size())
    throw usage("'" + level + "' is not a valid level for " + name + "; expected feature=number");
  return {name, number};
}

std::map<std::string, failure> change_levels(net::client& client, const std::vector<feature_level>& levels,
                                             level_change how, bool dry_run) {
  protocol::update_features_request request;
  request.timeout_ms = timeout_of(client);
  request.validate_only = dry_run;
  for (const auto& [name, level] : levels) {
    auto& f = request.feature_updates.emplace_back();
    f.feature = name;
    f.upgrade_type = static_cast<std::int8_t>(how);
    f.max_version_level = level;
  }
  const auto answered = need(client.call<protocol::update_features_response>(request));
  const auto& body = answered.body;
  std::map<std::string, failure> refusals;
  if (body.error_code != error_code::none) {
    for (const auto& [name, level] : levels)
      refusals.emplace(name, refused("the cluster", body.error_code, body.error_message));
  }
  for (const auto& r : body.results) {
    if (r.error_code != error_code::none)
      refusals.emplace(r.feature, refused("feature " + std::string(r.feature), r.error_code, r.error_message));
  }
  return refusals;
}

}  // namespace jackdaw::admin
