// What an Avro schema is made of, as the specification of Avro 1.12 has it.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "avro/name_index.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::avro {

enum class type_kind : std::uint8_t {
  null_type,
  boolean_type,
  int_type,
  long_type,
  float_type,
  double_type,
  bytes_type,
  string_type,
  array_type,
  map_type,
  union_type,
  record_type,
  enum_type,
  fixed_type,
};
inline constexpr std::size_t primitive_count = 8;   // the first ones
std::string_view name_of(type_kind kind) noexcept;  // "string"
std::string upper_name_of(type_kind kind);          // "STRING", as messages have it
std::optional<type_kind> kind_named(std::string_view name) noexcept;
inline bool is_primitive(type_kind kind) noexcept { return static_cast<std::size_t>(kind) < primitive_count; }
inline bool is_named(type_kind kind) noexcept { return kind >= type_kind::record_type; }

// The name of a record, enum or fixed type: "shop.Order" is Order in the namespace shop.
class type_name {
 public:
  type_name() = default;
  // `space` counts only for a name without a dot. An empty one is none.
  type_name(std::string_view name, std::string_view space);

  const std::string& full() const noexcept { return full_; }
  std::string_view simple() const noexcept { return std::string_view(full_).substr(full_.rfind('.') + 1); }
  std::string_view space() const noexcept;
  // How texts call it where `enclosing` is the namespace.
  std::string_view within(std::string_view enclosing) const noexcept;

  friend bool operator==(const type_name&, const type_name&) = default;

 private:
  std::string full_;
};

// A name that Avro allows: letters and digits of any script and underscores, no digit first.
bool is_valid_name(std::string_view name);

struct type;

enum class sort_order : std::uint8_t { ascending, descending, ignore };

struct field {
  std::string name;
  const type* of = nullptr;  // set when the whole text was read
  std::optional<std::string> doc;
  std::optional<boost::json::value> default_value;
  sort_order order = sort_order::ascending;
  std::vector<std::string> aliases;
  boost::json::object attributes;  // those that Avro doesn't know, as the text orders them
};

struct type {
  type_kind kind = type_kind::null_type;
  boost::json::object attributes;  // as a field's; `logicalType` is among them
  // Of records, enums and fixed types.
  type_name name;
  std::optional<std::string> doc;
  std::vector<type_name> aliases;

  std::vector<field> fields;  // of a record
  bool is_error = false;      // a record that a protocol throws
  std::vector<std::string> symbols;
  std::optional<std::string> default_symbol;
  std::int32_t size = 0;              // of a fixed type, in bytes
  const type* element = nullptr;      // an array's items, a map's values
  std::vector<const type*> branches;  // of a union
  name_index positions;               // of fields, of symbols, or of branches by branch_name()
  // Of a union's records, enums and fixed types by all names that a writer may have for them, without namespace, too.
  name_index positions_by_any_name;

  // How a union's values name a branch in JSON: "shop.Order", "string", "array".
  std::string_view branch_name() const noexcept { return is_named(kind) ? name.full() : name_of(kind); }
};

// The types that a schema's text and those that it refers to define. They point at each other, so they stay in place.
struct definitions {
  std::deque<type> types;
  std::unordered_map<std::string, const type*> by_name;
  std::size_t name_bytes = 0;         // of all names that were read, in full
  memory_charge charge = no_charge;   // only while parsing
  std::optional<error> fault_if_new;  // the first one

  void note_fault(error fault) {
    if (!fault_if_new) fault_if_new = std::move(fault);
  }
};

const type& primitive(type_kind kind) noexcept;  // one without attributes

}  // namespace jackdaw::schema::avro
