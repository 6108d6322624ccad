// Whether the records of a batch have the schemas that their topic asks for. Pure: decides by the schemas that are
// known, and says when they aren't enough.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/log/append.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "jackdaw/protocol/schema_id.hpp"
#include "jackdaw/registry/registry_table.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::broker {

struct read_schema {
  uuid guid;                  // of the text that was parsed: an import may give the id to another schema
  schema::schema_ptr parsed;  // null: the text can't be parsed
  std::string fault;
  std::size_t bytes = 0;  // of memory, about
};
using read_schemas = std::map<std::int32_t, std::shared_ptr<const read_schema>>;

// Any thread may read it; never changed once it is shared.
struct known_schemas {
  std::shared_ptr<const registry::registry_table> table;
  std::shared_ptr<const read_schemas> read;
  bool has_authorizer = false;  // so a producer may lack permission to read some of the schemas
};

// How much may be done on a thread that other work waits for.
struct judging_limits {
  bool may_parse = true;
  std::uint64_t payload_bytes_max = UINT64_MAX;  // of Avro and Protobuf; JSON counts many times
  std::size_t refused_max = 1000;
};
judging_limits limits_on_shard() noexcept;

class schema_validator {
 public:
  // `rules`, `topic` and `known` outlive it.
  schema_validator(const record_validation_config& rules, std::string_view topic, const known_schemas& known,
                   const judging_limits& limits)
      : rules_(rules), topic_(topic), known_(known), limits_(limits), left_(limits.payload_bytes_max) {}

  // `index`: the record's place in the batch, rising.
  void look_at(std::int32_t index, const std::optional<bytes_view>& key, const std::optional<bytes_view>& value,
               const protocol::record_headers& headers = {}) {
    if (rules_.values.is_on && value) look_at_part(index, part::value, *value, headers);
    if (rules_.keys.is_on && key) look_at_part(index, part::key, *key, headers);
  }

  // One for each record that doesn't fit.
  const std::vector<log::record_error>& refused() const noexcept { return refused_; }
  // A record names a schema that isn't known, or not under its subject: a newer table may have it.
  bool is_unsure() const noexcept { return is_unsure_; }
  // The batch needs a thread that may parse schemas, or take its time; what was found here doesn't count.
  bool needs_worker() const noexcept { return needs_worker_; }
  bool has_refused_too_many() const noexcept { return refused_.size() > limits_.refused_max; }
  // No further record changes anything.
  bool is_over() const noexcept { return needs_worker_ || has_refused_too_many(); }
  // The schemas that this judge parsed.
  read_schemas& newly_read() noexcept { return newly_read_; }

 private:
  using part = protocol::record_part;
  // What a schema id means in keys, or in values.
  struct meaning {
    std::int32_t id = 0;
    std::string why_refused;
    std::string subject;
    bool is_confidential = false;                   // errors must not describe the schema
    const schema::parsed_schema* schema = nullptr;  // only if payloads are read
    std::uint64_t cost = 1;                         // of a byte of payload
  };
  struct latest {
    protocol::schema_id schema;
    const meaning* means = nullptr;
  };

  void look_at_part(std::int32_t index, part which, bytes_view bytes, const protocol::record_headers& headers);
  const meaning* meaning_of(part which, const protocol::schema_id& schema);
  meaning find_meaning(part which, const uuid& guid);
  meaning find_meaning(part which, std::int32_t id);
  const read_schema* read(std::int32_t id, const metadata::registered_schema& stored);
  std::string subject_of(part which, const schema::parsed_schema* schema) const;
  void refuse(std::int32_t index, std::string why);

  const record_validation_config& rules_;
  std::string_view topic_;
  const known_schemas& known_;
  const judging_limits limits_;
  std::uint64_t left_;
  latest latest_[2];
  std::map<protocol::schema_id, meaning> meanings_[2];
  std::vector<std::byte> room_;  // for a payload that is put together
  read_schemas newly_read_;
  std::vector<log::record_error> refused_;
  bool is_unsure_ = false;
  bool needs_worker_ = false;
};

// All records of a batch that was found valid. `plain`: its records uncompressed. errc as record_reader.
void judge_plain(schema_validator& judge, const protocol::batch_view& batch, bytes_view plain);
result<void> judge_batch(schema_validator& judge, const protocol::batch_view& batch, protocol::record_reader& reader);

// "2 records refused: record 0: ...; record 7: ...", of the first few.
std::string describe_refused(const std::vector<log::record_error>& refused);

}  // namespace jackdaw::broker
