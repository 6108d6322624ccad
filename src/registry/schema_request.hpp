// The body of calls that bring a schema: to register it, look it up, or hold it against others.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/registry_changes.hpp"
#include "jackdaw/schema/schema.hpp"
#include "refusal.hpp"

namespace jackdaw::registry {

struct schema_request {
  std::optional<std::int32_t> id;  // given only in import mode
  std::int32_t version = 0;        // 0: the next one
  schema::schema_type type = schema::schema_type::avro;
  std::string text;  // blank: that of the last version
  std::vector<metadata::schema_reference> references;
  std::optional<metadata::schema_metadata> metadata;
  std::optional<metadata::schema_rule_set> rule_set;

  bool is_blank() const noexcept { return text.find_first_not_of(" \t\r\n") == std::string::npos; }
};

refusable<schema_request> read_schema_request(std::string_view body);
// Of POST …/tags: the schema `tagged` with the changes that the body names. Rules are merged into those of `latest`.
refusable<schema_request> read_tags_request(std::string_view body, const metadata::registered_schema& tagged,
                                            const metadata::registered_schema& latest);

}  // namespace jackdaw::registry
