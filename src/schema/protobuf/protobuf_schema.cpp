#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <optional>
#include <unordered_map>
#include <utility>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/schema/schema.hpp"
#include "protobuf/extent.hpp"
#include "protobuf/file_comparison.hpp"
#include "protobuf/message_lookup.hpp"
#include "protobuf/options.hpp"
#include "protobuf/printer.hpp"
#include "protobuf/readable_json.hpp"
#include "protobuf/record_value.hpp"
#include "protobuf/reference_imports.hpp"
#include "protobuf/substitutes.hpp"
#include "protobuf/type_pool.hpp"

namespace jackdaw::schema {
namespace proto {
namespace {

// What the library calls the schema's own file. References are called by paths.
constexpr const char* own_file = "\n";
// How messages of google.protobuf.Any name their types.
constexpr const char* type_url_prefix = "type.googleapis.com";

struct declared_types {
  std::unique_ptr<pb::DescriptorPool> pool = make_type_pool();
  const pb::FileDescriptor* file = nullptr;  // the schema's own
  required_fields required;
  std::optional<error> fault_if_new;  // of the schema's own file: new schemas may refer to old ones
  bool has_substitutes = false;       // in any file
  value_substitutes substitutes;
};

std::unique_ptr<pb::util::TypeResolver> make_resolver(const declared_types& types) {
  std::unique_ptr<pb::util::TypeResolver> resolver(
      pb::util::NewTypeResolverForDescriptorPool(type_url_prefix, types.pool.get()));
  return types.has_substitutes ? with_written_names(std::move(resolver)) : std::move(resolver);
}

result<std::vector<std::byte>> with_indexes(const named_message& message, const result<std::string>& encoded) {
  if (!encoded) return encoded.error();
  const bytes_view bytes = as_bytes(*encoded);
  std::vector<std::byte> value = message.prefix;
  value.insert(value.end(), bytes.begin(), bytes.end());
  return value;
}

class protobuf_schema final : public parsed_schema {
 public:
  // `written`: the file as it was given.
  protobuf_schema(pb::FileDescriptorProto&& written, std::string&& canonical, declared_types&& types)
      : written_(std::move(written)),
        canonical_(std::move(canonical)),
        types_(std::move(types)),
        messages_(index_messages(written_, *types_.file)),
        resolver_(make_resolver(types_)) {}

  schema_type type() const noexcept override { return schema_type::protobuf; }
  std::string name() const override;
  std::optional<error> fault_if_new() const override { return types_.fault_if_new; }
  const std::string& canonical() const noexcept override { return canonical_; }
  std::string normalized() const override { return print_normalized(written_, *types_.pool); }
  result<std::string> formatted(std::string_view format) const override;

  std::vector<difference> why_unreadable(const parsed_schema& writer, std::size_t count_max) const override;

  result<void> check_value(bytes_view value) const override;
  result<std::string> to_json(bytes_view value) const override;
  result<std::string> to_json_within(bytes_view value, std::size_t memory_bytes) const override {
    const result<record_value> read = read_indexes(value, messages_);
    if (read && !converts_within(*read, memory_bytes))
      return fail(errc::too_large, "the decoded value is too large or nested too deeply");
    return to_json(value);
  }
  result<std::vector<std::byte>> from_json(std::string_view json) const override {
    const auto message = find_message(messages_, {});
    if (!message) return message.error();
    return with_indexes(*message, encode_raw(*message->type, json));
  }

  result<std::string> to_readable_json(bytes_view value, std::size_t memory_bytes) const override {
    const result<record_value> read = read_indexes(value, messages_);
    if (!read) return read.error();
    return print_readable({*types_.pool, types_.required}, *read, memory_bytes);
  }
  result<std::vector<std::byte>> encode_json(std::string_view json, const json_input_options& options,
                                             std::string& field) const override;
  result<std::string> json_template(std::string_view name) const override {
    const auto message = find_message(messages_, name);
    if (!message) return message.error();
    return readable_template(*message->type);
  }

  std::vector<std::string> message_names() const override { return list_message_names(messages_); }
  std::optional<std::string> message_of(bytes_view value) const override {
    const result<record_value> read = read_indexes(value, messages_);
    return read ? std::optional(read->type->full_name()) : std::nullopt;
  }
  result<std::vector<std::byte>> message_prefix(std::string_view name) const override {
    const auto message = find_message(messages_, name);
    if (!message) return message.error();
    return message->prefix;
  }

 private:
  result<std::string> encode_raw(const pb::Descriptor& type, std::string_view json) const;

  pb::FileDescriptorProto written_;
  std::string canonical_;
  declared_types types_;
  std::vector<indexed_message> messages_;
  std::unique_ptr<pb::util::TypeResolver> resolver_;  // has no state of its own
};

std::string type_url(const pb::Descriptor& type) { return fmt::format("{}/{}", type_url_prefix, type.full_name()); }

std::string protobuf_schema::name() const {
  if (!messages_.empty()) return messages_.front().type->full_name();
  return types_.file->enum_type_count() == 0 ? "" : types_.file->enum_type(0)->full_name();
}

result<std::string> protobuf_schema::formatted(std::string_view format) const {
  if (format == "serialized") {
    pb::FileDescriptorProto description;
    types_.file->CopyTo(&description);
    if (types_.has_substitutes) restore_written_names(description);
    description.set_name("default");
    return to_base64(description.SerializeAsString());
  }
  if (format != "ignore_extensions") return canonical_;
  const auto read = read_source(canonical_, "The Protobuf schema");
  if (!read) return read.error();
  leave_out_extensions(*(*read)->file);
  return print_as_written(*(*read)->file, (*read)->continued);
}

std::vector<difference> protobuf_schema::why_unreadable(const parsed_schema& writer, std::size_t count_max) const {
  const auto& other = static_cast<const protobuf_schema&>(writer);  // of the same type, as the interface demands
  return file_comparison(*types_.file, *other.types_.file, count_max).run();
}

result<void> protobuf_schema::check_value(bytes_view value) const {
  const result<record_value> read = read_indexes(value, messages_);
  if (!read) return read.error();
  return check_message(*read, types_.required);
}

result<std::string> protobuf_schema::to_json(bytes_view value) const {
  const result<record_value> read = read_indexes(value, messages_);
  if (!read) return read.error();
  if (const result<void> checked = check_message(*read, types_.required); !checked) return checked.error();
  pb::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;  // who looks at a record sees a 0 that was written
  std::string json;
  const auto status = pb::util::BinaryToJsonString(resolver_.get(), type_url(*read->type),
                                                   std::string(as_text(read->message)), &json, options);
  if (!status.ok()) {
    return fail(errc::corrupt, fmt::format("Cannot convert the Protobuf message {} to JSON: {}.",
                                           read->type->full_name(), std::string(status.message())));
  }
  return json;
}

result<std::vector<std::byte>> protobuf_schema::encode_json(std::string_view json, const json_input_options& options,
                                                            std::string& field) const {
  const auto message = find_message(messages_, options.message);
  if (!message) return message.error();
  const message_types types{*types_.pool, types_.required};
  if (options.style == json_style::readable)
    return with_indexes(*message, encode_readable(types, *message->type, json, field));
  const auto encoded = encode_raw(*message->type, json);
  // The readable style includes the raw style, and only its encoder reports the path of an invalid field.
  if (!encoded) static_cast<void>(encode_readable(types, *message->type, json, field));
  return with_indexes(*message, encoded);
}

result<std::string> protobuf_schema::encode_raw(const pb::Descriptor& type, std::string_view json) const {
  std::string message;
  const auto status = pb::util::JsonToBinaryString(resolver_.get(), type_url(type),
                                                   pb::StringPiece(json.data(), json.size()), &message, {});
  if (!status.ok()) {
    return fail(errc::invalid_argument, fmt::format("The JSON is not valid for the Protobuf message {}: {}.",
                                                    type.full_name(), std::string(status.message())));
  }
  const bytes_view bytes = as_bytes(message);
  if (const auto checked = check_message({&type, bytes}, types_.required); !checked) {
    return fail(errc::invalid_argument, checked.error().detail);
  }
  return message;
}

struct built_file {
  const pb::FileDescriptor* file = nullptr;
  std::optional<error> fault_if_new{};
};

// For a file that can't be built as it is written. Notes where the mistakes are.
result<built_file> build_leniently(declared_types& types, std::string_view text, const std::string& name,
                                   std::string_view shown_name) {
  const auto located = read_source(text, shown_name, text_locations::noted);
  if (!located) return located.error();
  pb::FileDescriptorProto& file = *(*located)->file;
  if (has_missing_import(*types.pool, file)) import_used_references(*types.pool, file);
  const auto as_new = build_file(*types.pool, **located, name, shown_name);
  if (as_new) return built_file{*as_new};
  import_used_references(*types.pool, file);
  add_substitutes(*types.pool, file, types.substitutes);
  const auto as_old = build_file(*types.pool, **located, name, shown_name);
  if (!as_old) return as_new.error();  // which has the written names
  types.has_substitutes = true;
  return built_file{*as_old, as_new.error()};
}

// `read` is made of `text`.
result<built_file> add_file(declared_types& types, std::string_view text, source& read, const std::string& name,
                            std::string_view shown_name, const memory_charge& charge) {
  if (const auto charged = charge(2 * full_name_bytes(*read.file)); !charged) return charged.error();
  const auto as_written = build_file(*types.pool, read, name, shown_name);
  auto built = as_written ? built_file{*as_written} : build_leniently(types, text, name, shown_name);
  if (built) add_required(*built->file, types.required);
  return built;
}

// Two schemas may have different names for one reference, whose types can be defined only once.
bool add_second_name(pb::DescriptorPool& pool, const std::string& name, const std::string& first_name) {
  source read;
  read.file->add_dependency(first_name);
  read.file->add_public_dependency(0);
  return build_file(pool, read, name, name).has_value();
}

result<void> add_dependencies(declared_types& types, std::span<const dependency> dependencies,
                              const memory_charge& charge) {
  std::unordered_map<std::string_view, const std::string*> names_by_text;
  for (const dependency& given : dependencies) {
    const pb::FileDescriptor* same_name = types.pool->FindFileByName(given.name);
    if (is_fixed_file(given.name) || (same_name != nullptr && same_name->pool() == types.pool.get())) continue;
    const auto [first, is_new] = names_by_text.emplace(given.text, &given.name);
    if (!is_new && add_second_name(*types.pool, given.name, *first->second)) continue;
    const std::string shown_name = fmt::format("The referenced Protobuf schema \"{}\"", given.name);
    const auto read = read_source(given.text, shown_name);
    if (!read) return read.error();
    if (const auto built = add_file(types, given.text, **read, given.name, shown_name, charge); !built)
      return built.error();
  }
  return {};
}

}  // namespace
}  // namespace proto

result<schema_ptr> parse_protobuf(std::string_view text, std::span<const dependency> dependencies,
                                  const memory_charge& charge) {
  static constexpr std::string_view shown_name = "The Protobuf schema";
  proto::declared_types types;
  if (const result<void> added = proto::add_dependencies(types, dependencies, charge); !added) return added.error();
  const auto read = proto::read_source(text, shown_name);
  if (!read) return read.error();
  result<std::string> canonical = proto::print_as_written(*(*read)->file, (*read)->continued);
  if (!canonical) return canonical.error();
  proto::pb::FileDescriptorProto written = *(*read)->file;
  const auto built = proto::add_file(types, text, **read, proto::own_file, shown_name, charge);
  if (!built) return built.error();
  types.file = built->file;
  types.fault_if_new = built->fault_if_new;
  return schema_ptr(
      std::make_shared<proto::protobuf_schema>(std::move(written), std::move(*canonical), std::move(types)));
}

}  // namespace jackdaw::schema
