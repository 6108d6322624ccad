// What a command line of kafka-configs is about, and what it changes. Pure. Failures are thrown, and never hold a
// setting's value, which may be a password.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "given_flags.hpp"

namespace jackdaw::cli {

struct config_entity {
  std::string type;                      // as --entity-type has it: "topics"
  std::optional<std::string> name = {};  // nothing: all of the type, or its default
  bool is_default = false;

  // "topic"
  std::string_view singular() const noexcept { return std::string_view(type).substr(0, type.size() - 1); }
};

// One entity, or a user and a client in either order.
std::vector<config_entity> config_entities_of(const given_flags& given);

// "a=1,b=[x,y]": between brackets commas and equals signs belong to the value.
std::map<std::string, std::string> parse_added_configs(std::string_view text);

struct scram_password {
  std::int32_t iterations = 0;
  std::string password;
};

// "iterations=8192,password=secret" or "password=secret".
scram_password parse_scram_password(std::string_view text);

}  // namespace jackdaw::cli
