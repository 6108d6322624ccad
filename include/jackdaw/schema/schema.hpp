// A schema of the registry, parsed once: what its text means, whether data of another schema can be read with it, and
// records' values as JSON. Pure functions of texts and bytes; everything here may be used on any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema {

// Larger or deeper texts are refused with errc::too_large before anything is made of them.
inline constexpr std::size_t text_bytes_max = 8 << 20;
inline constexpr int nesting_max = 256;

enum class schema_type : std::uint8_t { avro, json, protobuf };
// "AVRO", "JSON", "PROTOBUF", as the registry's interface has them.
std::string_view name_of(schema_type type) noexcept;
std::optional<schema_type> type_named(std::string_view name) noexcept;

// A schema that others refer to, by the name that their texts have for it.
struct dependency {
  std::string name;
  std::string text;
};

// One reason why data of a writer's schema can't be read with a reader's.
struct difference {
  std::string kind;  // Confluent's word: "READER_FIELD_MISSING_DEFAULT_VALUE"
  std::string path;  // where: "/fields/1"
  // A sentence for people, with {reader} and {writer} for the schemas: check() puts "new" and "old" there.
  std::string description;
  std::string detail{};  // Confluent's `additionalInfo`, which Avro's differences have; else empty
};

// Registries have schemas that were taken before today's rules, which new ones must keep.
enum class schema_age : bool { old, is_new };

// How JSON text represents a value.
enum class json_style : std::uint8_t {
  raw,       // the schema language's own JSON encoding
  readable,  // decimals, dates and other logical or well-known types as people write them
};

struct json_input_options {
  // Nothing: raw, but a value that would have another meaning in the readable style is rejected.
  std::optional<json_style> style{};
  std::string_view message{};  // Protobuf only: a full or unambiguous short name. Default: the file's first message.
};

// Immutable.
class parsed_schema {
 public:
  virtual ~parsed_schema() = default;

  virtual schema_type type() const noexcept = 0;
  // The full name of the record or message that the schema is of; empty if it has none.
  virtual std::string name() const = 0;
  // What is wrong with it as a new schema, though old ones are taken: in Avro's, defaults that are no values of their
  // fields, and namespaces with characters that names can't have.
  virtual std::optional<error> fault_if_new() const { return std::nullopt; }
  // What the registry stores, gives back, and compares: texts that differ only in layout have the same.
  virtual const std::string& canonical() const noexcept = 0;
  // The same where the order and spelling that mean nothing don't count either (`normalize=true`).
  virtual std::string normalized() const = 0;
  // For clients that want another text than the canonical one, by Confluent's words: "resolved" has Avro types in place
  // of references, "serialized" is the base64 of a Protobuf FileDescriptorProto, and "ignore_extensions" leaves out
  // what extends Protobuf. Words that mean nothing to the type give the canonical text.
  virtual result<std::string> formatted(std::string_view) const { return canonical(); }

  // Why this schema can't read what `writer`, of the same type, wrote; empty if it can. At most `count_max` reasons.
  virtual std::vector<difference> why_unreadable(const parsed_schema& writer, std::size_t count_max) const = 0;

  // Of records' keys and values, without what read_registered() takes off.

  // Whether they fit; errc::corrupt says which field doesn't, and why: "field order.price: the value ends here". For
  // each record that is produced: it makes nothing of the value, and takes time that grows with its bytes alone.
  virtual result<void> check_value(bytes_view value) const = 0;
  // errc::corrupt as above.
  virtual result<std::string> to_json(bytes_view value) const = 0;
  // For untrusted values inside a node, where a few bytes can expand to gigabytes: errc::too_large if the conversion
  // needs more than about `memory_bytes`. The default suits a value that is JSON already: it is copied unchecked.
  virtual result<std::string> to_json_within(bytes_view value, std::size_t memory_bytes) const;
  // errc::invalid_argument names the field that doesn't fit.
  virtual result<std::vector<std::byte>> from_json(std::string_view json) const = 0;

  // Like to_json_within. encode_json converts the result back to an equal value.
  virtual result<std::string> to_readable_json(bytes_view value, std::size_t memory_bytes) const {
    return to_json_within(value, memory_bytes);
  }
  // Like from_json. On an error about one field, sets `field` to its path: "items.0.price".
  virtual result<std::vector<std::byte>> encode_json(std::string_view json, const json_input_options&,
                                                     std::string& /*field*/) const {
    return from_json(json);
  }
  // An example value of bounded size in the readable style, for a person to edit.
  virtual result<std::string> json_template(std::string_view /*message*/) const { return std::string("{}"); }

  // Protobuf only: the full names of the file's messages, the name of a value's message, and the message indexes that
  // precede a message's bytes in a value.
  virtual std::vector<std::string> message_names() const { return {}; }
  virtual std::optional<std::string> message_of(bytes_view) const { return std::nullopt; }
  virtual result<std::vector<std::byte>> message_prefix(std::string_view) const { return std::vector<std::byte>{}; }
};
using schema_ptr = std::shared_ptr<const parsed_schema>;

// Called with an estimate before parsing allocates more memory. An error stops the parse. Names and patterns expand,
// so the size of the text alone does not bound the memory.
using memory_charge = std::function<result<void>(std::size_t bytes)>;
inline result<void> no_charge(std::size_t) { return {}; }

// `dependencies`: everything that `text` refers to, directly or not; what others refer to comes first.
// errc::invalid_argument says what is wrong, and where.
result<schema_ptr> parse(schema_type type, std::string_view text, std::span<const dependency> dependencies = {},
                         schema_age age = schema_age::is_new, const memory_charge& charge = no_charge);

// Each is implemented in a folder of its own, and takes old ones.
result<schema_ptr> parse_avro(std::string_view text, std::span<const dependency> dependencies,
                              const memory_charge& charge = no_charge);
result<schema_ptr> parse_json(std::string_view text, std::span<const dependency> dependencies,
                              const memory_charge& charge = no_charge);
result<schema_ptr> parse_protobuf(std::string_view text, std::span<const dependency> dependencies,
                                  const memory_charge& charge = no_charge);

// A key or value as Confluent's serializers write it: a 0, the schema's id, and what the schema is about.
struct registered_value {
  std::int32_t schema_id = 0;
  bytes_view value;
};
// Nothing if it doesn't begin so.
std::optional<registered_value> read_registered(bytes_view bytes) noexcept;

}  // namespace jackdaw::schema
