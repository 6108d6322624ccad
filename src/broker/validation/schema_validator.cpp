#include "schema_validator.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/guid.hpp"
#include "jackdaw/registry/schemas_by_id.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::uint64_t json_cost = 16;  // of a byte, compared with Avro and Protobuf
constexpr std::size_t refused_named = 3;

// Reads fields of records that were found valid before.
class plain_fields {
 public:
  explicit plain_fields(bytes_view bytes) noexcept : at_(bytes.data()), end_(at_ + bytes.size()) {}

  std::int64_t number() noexcept {
    std::uint64_t raw = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      JD_ASSERT(at_ < end_, shift);
      const auto byte = std::to_integer<std::uint64_t>(*at_++);
      raw |= (byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    return static_cast<std::int64_t>(raw >> 1) ^ -static_cast<std::int64_t>(raw & 1);
  }
  bytes_view take(std::int64_t size) noexcept {
    JD_ASSERT(size >= 0 && size <= end_ - at_, size, end_ - at_);
    const std::byte* from = at_;
    at_ += size;
    return {from, at_};
  }
  [[gnu::always_inline]] std::optional<bytes_view> nullable() noexcept {
    const std::int64_t size = number();
    return size < 0 ? std::nullopt : std::optional(take(size));
  }
  protocol::record_headers headers() noexcept {
    const auto count = static_cast<std::int32_t>(number());
    return {bytes_view(at_, end_), count};
  }

 private:
  const std::byte* at_;
  const std::byte* end_;
};

bool has_alias(const registry::registry_table& table, std::string_view subject) {
  const auto* settings = table.find_settings(subject);
  return settings != nullptr && settings->alias && !settings->alias->empty();
}

}  // namespace

judging_limits limits_on_shard() noexcept { return {false, 1 << 20, 1000}; }

void schema_validator::look_at_part(std::int32_t index, part which, bytes_view bytes,
                                    const protocol::record_headers& headers) {
  if (is_over()) return;
  const auto use = protocol::find_schema(which, bytes, headers);
  if (!use) {
    return refuse(
        index,
        fmt::format("{} has no schema ID: expected magic byte 0 followed by a 4-byte schema ID, or an ID in header {}",
                    name_of(which), schema_header_of(which)));
  }
  auto& last = latest_[static_cast<std::size_t>(which)];
  if (last.means == nullptr || last.schema != use->schema) last = {use->schema, meaning_of(which, use->schema)};
  if (last.means == nullptr) return;  // a worker judges the batch
  const meaning& m = *last.means;
  if (!m.why_refused.empty()) return refuse(index, m.why_refused);
  if (m.schema == nullptr) return;
  const auto cost = (use->indexes.size() + use->payload.size()) * m.cost;
  if (cost > left_) {
    needs_worker_ = true;
    return;
  }
  left_ -= cost;
  if (const auto fits = m.schema->check_value(use->described(room_)); !fits) {
    if (m.is_confidential) {
      return refuse(index,
                    fmt::format("{} is not valid against schema {}: the details are omitted because the topic's ACLs "
                                "do not cover the whole schema",
                                name_of(which), m.id));
    }
    refuse(index, fmt::format("{} is not valid against schema {} of subject {}: {}", name_of(which), m.id, m.subject,
                              fits.error().detail));
  }
}

void schema_validator::refuse(std::int32_t index, std::string why) {
  if (!refused_.empty() && refused_.back().batch_index == index) {
    refused_.back().message += "; " + why;
    return;
  }
  refused_.push_back({index, std::move(why)});
}

// Null: a schema has to be parsed, which only a worker may do.
const schema_validator::meaning* schema_validator::meaning_of(part which, const protocol::schema_id& schema) {
  auto& known = meanings_[static_cast<std::size_t>(which)];
  if (const auto found = known.find(schema); found != known.end()) return &found->second;
  auto m = schema.guid.is_zero() ? find_meaning(which, schema.number) : find_meaning(which, schema.guid);
  if (needs_worker_) return nullptr;
  return &known.emplace(schema, std::move(m)).first->second;
}

// Where an import gave the schema several ids, one that is allowed here is enough.
schema_validator::meaning schema_validator::find_meaning(part which, const uuid& guid) {
  meaning m;
  for (const auto id : registry::ids_of(*known_.table, guid)) {
    m = find_meaning(which, id);
    if (m.why_refused.empty()) return m;
  }
  if (!m.why_refused.empty()) return m;
  is_unsure_ = true;
  m.why_refused = fmt::format("{} has schema {}, which is not registered", name_of(which), guid_text(guid));
  return m;
}

schema_validator::meaning schema_validator::find_meaning(part which, std::int32_t id) {
  const std::string_view name = name_of(which);
  const auto& rule = which == part::key ? rules_.keys : rules_.values;
  const auto* stored = registry::find_by_id(*known_.table, id);
  meaning m;
  m.id = id;
  const bool uses_record_name = rule.strategy != subject_strategy::topic_name;
  const bool must_read = rules_.reads_payload || uses_record_name;
  const schema::parsed_schema* schema = nullptr;
  if (stored != nullptr && must_read) {
    const auto* has_read = read(id, *stored);
    if (has_read == nullptr) return m;
    schema = has_read->parsed.get();
    if (schema == nullptr) {
      m.why_refused = fmt::format("{} has schema {}, which cannot be parsed", name, id);
      if (!known_.has_authorizer) m.why_refused += ": " + has_read->fault;
      return m;
    }
  }
  m.subject = subject_of(which, schema);
  if (stored == nullptr || !registry::is_registered(*known_.table, m.subject, id)) {
    is_unsure_ = true;
    m.why_refused = fmt::format("{} has schema {}, which is not registered", name, id);
    if (known_.has_authorizer && uses_record_name) {
      m.why_refused += " under the subject for its record name";
    } else if (!m.subject.empty()) {
      m.why_refused += " under subject " + m.subject;
    }
    return m;
  }
  if (!rules_.reads_payload) return m;
  m.schema = schema;
  // Permission to write to the topic implies permission to read the topic's own subjects, but no other subjects.
  m.is_confidential =
      known_.has_authorizer && (uses_record_name || !stored->references.empty() || has_alias(*known_.table, m.subject));
  if (schema->type() == schema::schema_type::json) m.cost = json_cost;
  return m;
}

// Null: a schema has to be parsed, which only a worker may do.
const read_schema* schema_validator::read(std::int32_t id, const metadata::registered_schema& stored) {
  if (const auto found = newly_read_.find(id); found != newly_read_.end()) return found->second.get();
  if (known_.read) {
    const auto found = known_.read->find(id);
    if (found != known_.read->end() && found->second->guid == stored.guid) return found->second.get();
  }
  if (!limits_.may_parse) {
    needs_worker_ = true;
    return nullptr;
  }
  read_schema made{stored.guid, nullptr, {}, stored.text.size()};
  auto parsed = registry::parse_by_id(*known_.table, id);
  if (parsed) {
    made.parsed = std::move(parsed->schema);
    made.bytes = parsed->bytes;
  } else {
    made.fault = std::move(parsed.error().detail);
  }
  return newly_read_.emplace(id, std::make_shared<const read_schema>(std::move(made))).first->second.get();
}

// Empty: the subject depends on a schema that isn't known.
std::string schema_validator::subject_of(part which, const schema::parsed_schema* schema) const {
  const auto& rule = which == part::key ? rules_.keys : rules_.values;
  if (rule.strategy == subject_strategy::topic_name)
    return std::string(topic_) + (which == part::key ? "-key" : "-value");
  if (schema == nullptr) return {};
  return rule.strategy == subject_strategy::record_name ? schema->name() : std::string(topic_) + "-" + schema->name();
}

void judge_plain(schema_validator& judge, const protocol::batch_view& batch, bytes_view plain) {
  plain_fields all(plain);
  for (std::int32_t i = 0; i < batch.record_count() && !judge.is_over(); ++i) {
    plain_fields record(all.take(all.number()));
    static_cast<void>(record.take(1));  // attributes
    static_cast<void>(record.number());
    static_cast<void>(record.number());
    const auto key = record.nullable();
    const auto value = record.nullable();
    judge.look_at(i, key, value, record.headers());
  }
}

result<void> judge_batch(schema_validator& judge, const protocol::batch_view& batch, protocol::record_reader& reader) {
  if (auto opened = reader.open(batch); !opened) return opened;
  protocol::record_view record;
  for (std::int32_t i = 0; !judge.is_over(); ++i) {
    const auto more = reader.next(record);
    if (!more) return more.error();
    if (!*more) break;
    judge.look_at(i, record.key, record.value, record.headers);
  }
  reader.close();
  return {};
}

std::string describe_refused(const std::vector<log::record_error>& refused) {
  std::string text = counted(refused.size(), "record") + " rejected";
  for (std::size_t i = 0; i < std::min(refused.size(), refused_named); ++i) {
    text += fmt::format("{} record {}: {}", i == 0 ? ":" : ";", refused[i].batch_index, refused[i].message);
  }
  return text;
}

}  // namespace jackdaw::broker
