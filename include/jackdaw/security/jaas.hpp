// Java's notation for who logs in and how, as people have it in sasl.jaas.config and in the file that KAFKA_OPTS names:
// modules with options, read for what they say. No class is loaded.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::security {

struct jaas_module {
  std::string name;  // org.apache.kafka.common.security.plain.PlainLoginModule
  std::map<std::string, std::string, std::less<>> options;
};
using jaas_modules = std::vector<jaas_module>;
// By name: KafkaServer, internal.KafkaServer, ...
using jaas_entries = std::map<std::string, jaas_modules, std::less<>>;

// "MODULE required a="b" c="d";", once or more: the value of sasl.jaas.config. Errors repeat no word of the text.
result<jaas_modules> parse_jaas_modules(std::string_view text);
// NAME { modules };, once or more: a whole file.
result<jaas_entries> parse_jaas_file(std::string_view text);

// What a PlainLoginModule among them has as user_NAME="PASSWORD".
password_map users_of(const jaas_modules& modules);

}  // namespace jackdaw::security
