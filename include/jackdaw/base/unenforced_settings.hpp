// Settings that select a Java plugin or another feature that Jackdaw lacks. Startup, dynamic config changes and the
// migration checks share this table.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw {

struct setting_loss {
  std::string_view consequence;  // of ignoring the setting
  bool restricts_access = true;  // otherwise a node can start with the setting, and only a migration is blocked
};

// Empty if Jackdaw implements this value, or the key selects no such feature. `key` can have a listener prefix.
std::optional<setting_loss> loss_if_ignored(std::string_view key, std::string_view value);

// Why this dynamic broker config would not restrict access as intended, or that it was removed. Otherwise empty.
std::optional<std::string> why_unenforced_if_dynamic(std::string_view key, std::string_view value);

inline constexpr std::string_view strimzi_validator_class =
    "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler";

}  // namespace jackdaw
