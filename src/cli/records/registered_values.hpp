// Keys and values whose records say which schema they have, as serializers write them that use a registry.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/protocol/schema_id.hpp"
#include "jackdaw/schema/schema.hpp"
#include "kit/record_format.hpp"
#include "schemas/registry_client.hpp"
#include "schemas/schema_references.hpp"

namespace jackdaw::cli {

// The words of --value and --key that say that values are registered. What they are is said by their schemas.
bool is_registered_format(std::string_view word) noexcept;

struct registered_schema {
  std::int32_t id = 0;
  schema::schema_ptr schema;
};
registered_schema find_schema(registry_client& registry, std::int32_t id);

// Turns what records hold into JSON for people. What can't be, stays as it is: a note says so once for each reason.
class registered_reader {
 public:
  registered_reader(context& ctx, registry_client registry, bool reads_keys, bool reads_values)
      : ctx_(ctx), registry_(std::move(registry)), reads_keys_(reads_keys), reads_values_(reads_values) {}

  registered_parts read(std::string_view topic, partition_id partition, const protocol::record_view& record);

 private:
  struct known_schema {
    std::int32_t id = 0;
    schema::schema_ptr schema{};  // null: it can't be used
    std::string why_not{};
    bool is_unknown = false;                         // to the registry
    std::chrono::steady_clock::time_point retry_at;  // of one that nobody could say anything about
  };

  // JSON, or why the bytes stay as they are; `kind` is the same for all that have this reason.
  struct reading {
    std::optional<registered_json> json{};
    std::string kind{};
    std::string why{};
  };
  reading read(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);
  const known_schema& find(const protocol::schema_id& named);

  context& ctx_;
  registry_client registry_;
  bool reads_keys_;
  bool reads_values_;
  std::map<protocol::schema_id, known_schema> schemas_;
  std::vector<std::string> warned_kinds_;
};

// Turns JSON into what records hold.
class registered_writer {
 public:
  // `named`: a file with a schema, which is registered for `subject`; an id; or `latest`, the subject's last version.
  // `format`: --value's word; empty: the file says its type.
  static registered_writer make(registry_client& registry, const std::string& subject, const std::string& named,
                                std::string_view format);

  // errc::invalid_argument names the field that doesn't fit.
  result<std::vector<std::byte>> write(std::string_view json) const;

 private:
  explicit registered_writer(registered_schema schema) : schema_(std::move(schema)) {}
  registered_schema schema_;
};

}  // namespace jackdaw::cli
