// Notes for the log about settings that are accepted and have no effect.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/cordon.hpp"

namespace jackdaw::controller {

inline std::string note_on_unknown(const std::string& name) {
  std::string note = name + " has no effect: unknown setting";
  if (const auto near = nearest_key(config_scope::broker, name))
    note.append("; did you mean ").append(*near).append("?");
  return note;
}

inline constexpr const char* read_at_start =
    " has no effect as a dynamic config: each node reads it from its server.properties at startup";
// Changed keys and certificates take effect while a node runs, changed login settings only at its next start.
inline bool waits_for_start(std::string_view name) {
  const auto key = key_without_listener(name);
  return !key.starts_with("ssl.") && (key != name || key.starts_with("sasl."));
}

// "cleanup.policy has no effect: ...", one sentence for each key of `configs` that has none.
inline std::vector<std::string> notes_on_effects(config_scope scope, const config_map& configs) {
  std::vector<std::string> out;
  for (const auto& [name, value] : configs) {
    if (scope == config_scope::broker && key_without_listener(name) != name) {
      if (waits_for_start(name)) out.push_back(name + read_at_start);
      continue;
    }
    if (name == cordon_key && !value.empty() && !has_cordon(configs))
      out.push_back(name + " has no effect: individual log directories cannot be cordoned; use * to cordon the broker");
    const config_key* key = find_key(scope, name);
    if (key == nullptr && scope == config_scope::broker) out.push_back(note_on_unknown(name));
    if (key != nullptr && key->effect != config_effect::ignored && waits_for_start(name))
      out.push_back(name + read_at_start);
    if (key == nullptr || key->effect != config_effect::ignored) continue;
    if (key->fallback && canonical(*key, value) == *key->fallback) continue;
    out.push_back(name + " has no effect: " + std::string(key->note));
  }
  return out;
}

}  // namespace jackdaw::controller
