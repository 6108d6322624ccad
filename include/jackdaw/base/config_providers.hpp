// Values of settings that stand elsewhere, as ${env:PASSWORD} and ${file:/run/secrets/kafka:password} do (KIP-297,
// KIP-421, KIP-887): Kafka's own providers, for operators who keep passwords out of server.properties.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw {

// The bytes of a file, as disk::whole_file gives them.
using read_file_function = result<std::string> (*)(const std::string& path);

class config_providers {
 public:
  // config.providers in `settings` names the providers. `read_file`: null if no file may be read.
  config_providers(const config_map& settings, std::vector<std::pair<std::string, std::string>> environment,
                   read_file_function read_file);

  // `text` with the values of its references; a reference that names no provider stays as it is, as in Kafka. Errors
  // name the reference, never a value.
  result<std::string> resolve(std::string_view text) const;

  // Whether `text` has a reference that resolve() leaves as it is.
  bool has_unknown_reference(std::string_view text) const;

 private:
  result<std::string> look_up(std::string_view provider, const std::string& path, const std::string& key) const;

  config_map classes_;  // by the name that the settings give a provider
  std::vector<std::pair<std::string, std::string>> environment_;
  read_file_function read_file_;
};

}  // namespace jackdaw
