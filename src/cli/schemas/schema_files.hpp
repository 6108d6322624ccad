// Schemas that lie in files, on their way into a registry.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/admin/schemas.hpp"
#include "kit/command_line.hpp"
#include "registry_client.hpp"

namespace jackdaw::cli {

struct schema_file {
  std::string path;                          // empty or "-": standard input
  std::string type = {};                     // avro, protobuf, json-schema; empty: the file tells
  std::vector<std::string> references = {};  // "NAME=SUBJECT:VERSION"
  bool must_normalize = false;
};
void declare_schema_file(command verb, schema_file& file);

schema_candidate read_schema(const schema_file& file);

// Above 0.
std::int32_t parse_schema_id(const std::string& text);

}  // namespace jackdaw::cli
