// Schemas that lie in files, on their way into a registry.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "kit/command_line.hpp"
#include "registry_client.hpp"
#include "schema_text.hpp"

namespace jackdaw::cli {

struct schema_file {
  std::string path;                          // empty or "-": standard input
  std::string type = {};                     // avro, protobuf, json-schema; empty: the file tells
  std::vector<std::string> references = {};  // "NAME=SUBJECT:VERSION"
  bool must_normalize = false;
};
void declare_schema_file(command verb, schema_file& file);

// A registry's request about the schema in `file`.
boost::json::object read_schema(const schema_file& file);

struct schema_verdict {
  bool is_compatible = false;
  incompatibility why;
};
// Whether `subject` would take `body`, which was read from `file`. `version`: this one alone counts; empty: those that
// the subject's level names.
schema_verdict check_schema(registry_client& registry, const std::string& subject, const std::string& version,
                            const schema_file& file, const boost::json::object& body);
failure unfit(const std::string& subject, const incompatibility& why);

// The version that `subject` has with this schema, from now on if it had none: its `version` and `id`.
boost::json::value register_schema(registry_client& registry, const std::string& subject, const schema_file& file);

// Above 0.
std::int32_t parse_schema_id(const std::string& text);

}  // namespace jackdaw::cli
