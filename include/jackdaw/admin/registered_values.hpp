// Converts between JSON and the keys and values that schema registry serializers write.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/schemas.hpp"
#include "jackdaw/protocol/schema_id.hpp"

namespace jackdaw::admin {

struct decoded_value {
  std::optional<std::string> json{};
  std::int32_t schema_id = 0;
  schema::schema_type type{};
  // Without `json`: why, as in "has no schema ID". `kind` is the same for all values that fail for the same cause.
  std::string kind{};
  std::string why{};
  bool is_invalid = false;               // the value is at fault, rather than permissions, limits or the registry
  std::optional<std::string> message{};  // the full name of a Protobuf message
};

// Caches schemas, and failures to load them.
class registered_decoder {
 public:
  using converter = std::function<result<std::string>(const schema::parsed_schema&, bytes_view)>;

  // `convert` replaces parsed_schema::to_json.
  explicit registered_decoder(registry_client registry, converter convert = {},
                              schema::memory_charge charge = schema::no_charge)
      : registry_(std::move(registry)), convert_(std::move(convert)), charge_(std::move(charge)) {}

  decoded_value decode(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);
  bool is_cached(const protocol::schema_id& id) const { return schemas_.contains(id); }
  void clear_cache() noexcept { schemas_.clear(); }

 private:
  struct known_schema {
    registered_schema found{};  // its schema is null if it cannot be used
    std::string why_not{};
    bool is_unknown = false;  // to the registry
    std::chrono::steady_clock::time_point retry_at = std::chrono::steady_clock::time_point::max();
  };
  const known_schema& find(const protocol::schema_id& named);

  registry_client registry_;
  converter convert_;
  schema::memory_charge charge_;
  std::map<protocol::schema_id, known_schema> schemas_;
};

// errc::invalid_argument names the field that is not valid against the schema.
result<std::vector<std::byte>> encode_registered(const registered_schema& with, std::string_view json);

}  // namespace jackdaw::admin
