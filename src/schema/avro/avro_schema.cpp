#include <fmt/format.h>

#include <utility>

#include "avro/parser.hpp"
#include "avro/resolution.hpp"
#include "avro/value_reader.hpp"
#include "avro/value_template.hpp"
#include "avro/value_writer.hpp"
#include "avro/writer.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using avro::text_form;

class avro_schema final : public parsed_schema {
 public:
  avro_schema(avro::definitions known, const avro::type& root, std::vector<std::string> defined_elsewhere,
              std::string canonical)
      : known_(std::move(known)),
        root_(root),
        defined_elsewhere_(std::move(defined_elsewhere)),
        canonical_(std::move(canonical)) {}

  schema_type type() const noexcept override { return schema_type::avro; }
  std::string name() const override {
    return root_.kind == avro::type_kind::record_type ? root_.name.full() : std::string();
  }
  std::optional<error> fault_if_new() const override { return known_.fault_if_new; }
  const std::string& canonical() const noexcept override { return canonical_; }
  std::string normalized() const override {
    return avro::write_schema(root_, defined_elsewhere_, text_form::normalized).value();
  }
  result<std::string> formatted(std::string_view format) const override {
    return format == "resolved" ? avro::write_schema(root_, {}, text_form::canonical) : canonical_;
  }
  std::vector<difference> why_unreadable(const parsed_schema& writer, std::size_t count_max) const override {
    JD_ASSERT(writer.type() == type(), name_of(writer.type()));
    return avro::why_unreadable(root_, static_cast<const avro_schema&>(writer).root_, count_max);
  }

  result<void> check_value(bytes_view value) const override { return avro::check_value(root_, value); }
  result<std::string> to_json(bytes_view value) const override { return avro::read_value(root_, value); }
  result<std::string> to_json_within(bytes_view value, std::size_t memory_bytes) const override {
    return read_within(avro::read_value, value, memory_bytes);
  }
  result<std::vector<std::byte>> from_json(std::string_view json) const override {
    std::string field;
    return avro::encode_value(root_, json, json_style::raw, field);
  }
  result<std::string> to_readable_json(bytes_view value, std::size_t memory_bytes) const override {
    return read_within(avro::read_readable_value, value, memory_bytes);
  }
  result<std::vector<std::byte>> encode_json(std::string_view json, const json_input_options& options,
                                             std::string& field) const override {
    return avro::encode_value(root_, json, options.style, field);
  }
  result<std::string> json_template(std::string_view) const override { return avro::value_template(root_); }

 private:
  result<std::string> read_within(decltype(avro::read_value)& read, bytes_view value, std::size_t memory_bytes) const {
    // A growing string briefly takes three times its size, and one byte can become a six-character escape.
    if (value.size() > memory_bytes / 16) return fail(errc::too_large, "the value is too large");
    return read(root_, value, memory_bytes / 4);
  }

  avro::definitions known_;
  const avro::type& root_;  // in known_, or a primitive one
  std::vector<std::string> defined_elsewhere_;
  std::string canonical_;
};

}  // namespace

result<schema_ptr> parse_avro(std::string_view text, std::span<const dependency> dependencies,
                              const memory_charge& charge) {
  avro::definitions known;
  known.charge = charge;
  std::vector<std::string> defined_elsewhere;
  for (const dependency& needed : dependencies) {
    const auto root = avro::read_schema(needed.text, known);
    if (!root) return fail(root.error().code, fmt::format("schema {}: {}", needed.name, root.error().detail));
    if (avro::is_named((*root)->kind)) defined_elsewhere.push_back((*root)->name.full());
  }
  const auto root = avro::read_schema(text, known);
  if (!root) return root.error();
  auto canonical = avro::write_schema(**root, defined_elsewhere, text_form::canonical);
  if (!canonical) return canonical.error();
  known.by_name.clear();  // only texts name types
  known.charge = no_charge;
  return std::make_shared<const avro_schema>(std::move(known), **root, std::move(defined_elsewhere),
                                             std::move(*canonical));
}

}  // namespace jackdaw::schema
