#include <fmt/format.h>

#include <array>
#include <deque>
#include <memory>
#include <memory_resource>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/schema/schema.hpp"
#include "json/comparison.hpp"
#include "json/lenient.hpp"
#include "json/loader.hpp"
#include "json/validator.hpp"
#include "json/value_template.hpp"

namespace jackdaw::schema {
namespace json_schema {
namespace {

// The registry keeps members of its own in records, whose names begin so.
constexpr std::string_view reserved_name_prefix = "$$";

// What the parts of most records' values take.
constexpr std::size_t usual_value_bytes = 4096;

class parsed_json_schema final : public parsed_schema {
 public:
  parsed_json_schema(const json_value& text, std::string title)
      : title_(std::move(title)), canonical_(write_json_text(text, member_order::as_written)) {}

  result<void> load(const documents& texts, const resource& outermost, const memory_charge& charge) {
    loader nodes(texts, nodes_, charge);
    const auto loaded = nodes.load({outermost.schema, &outermost});
    if (!loaded) return loaded.error();
    root_ = *loaded;
    fingerprints_ = nodes.compares_values() ? fingerprints::made : fingerprints::left_out;
    return {};
  }

  schema_type type() const noexcept override { return schema_type::json; }
  std::string name() const override { return title_; }
  const std::string& canonical() const noexcept override { return canonical_; }

  std::string normalized() const override {
    const auto text = read_json_document(canonical_);
    JD_ASSERT(text.has_value(), canonical_);
    return write_json_text((*text)->root(), member_order::by_name);
  }

  std::vector<difference> why_unreadable(const parsed_schema& writer, std::size_t count_max) const override {
    return compared_with(writer, count_max, compatibility_policy::strict);
  }
  std::vector<difference> compared_with(const parsed_schema& writer, std::size_t count_max,
                                        compatibility_policy policy) const {
    JD_ASSERT(writer.type() == schema_type::json);
    return comparison(count_max, policy).run(*static_cast<const parsed_json_schema&>(writer).root_, *root_);
  }

  result<void> check_value(bytes_view value) const override { return check(as_text(value), nullptr); }
  result<std::string> to_json(bytes_view value) const override {
    std::string json;
    if (const auto checked = check(as_text(value), &json); !checked) return checked.error();
    return json;
  }
  result<std::vector<std::byte>> from_json(std::string_view json) const override {
    std::string field;
    return encode_json(json, {}, field);
  }
  // Both styles are the same for JSON Schema.
  result<std::vector<std::byte>> encode_json(std::string_view json, const json_input_options&,
                                             std::string& field) const override {
    std::string text;
    if (const auto checked = check(json, &text, &field); !checked)
      return fail(errc::invalid_argument, checked.error().detail);
    const bytes_view bytes = as_bytes(text);
    return std::vector<std::byte>(bytes.begin(), bytes.end());
  }
  result<std::string> json_template(std::string_view) const override { return value_template(*root_); }

 private:
  // Also writes the value without spaces to `compact`, and the path of an invalid member to `field`, if not null.
  result<void> check(std::string_view text, std::string* compact, std::string* field = nullptr) const {
    std::array<std::byte, usual_value_bytes> first_bytes;
    std::pmr::monotonic_buffer_resource arena(first_bytes.data(), first_bytes.size());
    const auto value = parse_json_text(text, arena, fingerprints_);
    if (!value) return fail(errc::corrupt, value.error().detail);
    if (compact != nullptr) *compact = write_json_text(*value, member_order::as_written);
    validator rules(text.size());
    auto checked = rules.check(*root_, *value);
    if (!checked && field != nullptr) *field = rules.failed_field();
    return checked;
  }

  std::string title_;
  std::string canonical_;
  std::deque<schema_node> nodes_;
  node_ptr root_ = nullptr;
  fingerprints fingerprints_ = fingerprints::made;  // of the values that are checked
};

result<void> check_names(const json_value& schema) {
  const json_object* object = schema.object();
  const json_value* properties = object == nullptr ? nullptr : object->find("properties");
  if (properties == nullptr || properties->object() == nullptr) return {};
  for (const json_member& member : properties->object()->members())
    if (member.name.starts_with(reserved_name_prefix))
      return fail(errc::invalid_argument, fmt::format("#/properties/{}: the prefix {} is reserved; rename the property",
                                                      member.name, reserved_name_prefix));
  return {};
}

std::string title_of(const json_value& schema) {
  const json_value* title = schema.object() == nullptr ? nullptr : schema.object()->find("title");
  return title == nullptr || title->text() == nullptr ? std::string() : std::string(*title->text());
}

}  // namespace

std::vector<difference> why_unreadable_leniently(const parsed_schema& reader, const parsed_schema& writer,
                                                 std::size_t count_max) {
  JD_ASSERT(reader.type() == schema_type::json);
  return static_cast<const parsed_json_schema&>(reader).compared_with(writer, count_max, compatibility_policy::lenient);
}

}  // namespace json_schema

result<schema_ptr> parse_json(std::string_view text, std::span<const dependency> dependencies,
                              const memory_charge& charge) {
  auto document = json_schema::read_json_document(text);
  if (!document) return document.error();
  const json_schema::json_value& schema = (*document)->root();
  if (const auto checked = json_schema::check_names(schema); !checked) return checked.error();
  auto parsed = std::make_shared<json_schema::parsed_json_schema>(schema, json_schema::title_of(schema));
  json_schema::documents texts;
  const json_schema::resource& outermost = texts.add("", std::move(*document));
  for (const dependency& needed : dependencies) {
    auto other = json_schema::read_json_document(needed.text);
    if (!other) return fail(other.error().code, fmt::format("reference {}: {}", needed.name, other.error().detail));
    texts.add(needed.name, std::move(*other));
  }
  if (const auto loaded = parsed->load(texts, outermost, charge); !loaded) return loaded.error();
  return schema_ptr(std::move(parsed));
}

}  // namespace jackdaw::schema
