// Keys and values whose records say which schema they have, as serializers write them that use a registry.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/admin/record_decoder.hpp"
#include "jackdaw/admin/registered_values.hpp"
#include "kit/record_format.hpp"
#include "schemas/registry_client.hpp"

namespace jackdaw::cli {

// The words of `produce --value` that say that values are registered.
bool is_registered_format(std::string_view word) noexcept;

// Turns what records hold into JSON for people. What can't be, stays as it is: a note says so once for each reason.
class registered_reader {
 public:
  // Reads keys and values in any format. `formats.registry` must be set.
  registered_reader(context& ctx, const record_formats& formats);

  registered_parts read(std::string_view topic, partition_id partition, const protocol::record_view& record);

 private:
  std::optional<registered_json> read_part(protocol::record_part part, bytes_view bytes, std::string_view topic,
                                           partition_id partition, const protocol::record_view& record);

  context& ctx_;
  record_decoder decoder_;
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
  result<std::vector<std::byte>> write(std::string_view json) const { return encode_registered(schema_, json); }
  std::int32_t schema_id() const noexcept { return schema_.id; }

 private:
  explicit registered_writer(registered_schema schema) : schema_(std::move(schema)) {}
  registered_schema schema_;
};

}  // namespace jackdaw::cli
