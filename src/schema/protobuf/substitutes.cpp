#include "protobuf/substitutes.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/type.pb.h>

#include <algorithm>
#include <unordered_set>
#include <utility>
#include <vector>

#include "protobuf/declarations.hpp"

namespace jackdaw::schema::proto {
namespace {

// Stands between the written name and a number. The library allows only the characters of identifiers.
constexpr std::string_view substitute_mark = "_0jackdaw0_";

using name_set = std::unordered_set<std::string>;
using enum_declarations = pb::RepeatedPtrField<pb::EnumDescriptorProto>;

std::string substitute_for(std::string_view name, std::size_t number) {
  return fmt::format("{}{}{}", name, substitute_mark, number);
}

// In proto3 the library compares names without their case and underscores.
std::string folded_name(std::string_view name) {
  std::string folded;
  for (const char c : name) {
    if (c != '_') folded += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return folded;
}

template <class Declarations>
void add_declared_names(const Declarations& declared, name_set& names) {
  for (const auto& one : declared) names.insert(one.name());
}

// Two fields of the very same name stay a mistake.
void substitute_fields(pb::DescriptorProto& message) {
  std::map<std::string, std::vector<pb::FieldDescriptorProto*>> alike;
  name_set names;
  for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
    if (!names.insert(field.name()).second) return;
    alike[folded_name(field.name())].push_back(&field);
  }
  name_set entries;
  for (const pb::DescriptorProto& nested : message.nested_type()) {
    if (nested.options().map_entry()) entries.insert(nested.name());
  }
  for (auto& [folded, fields] : alike) {
    if (fields.size() == 1) continue;
    // The first field keeps its name, and a map must: its entry's type is named after it.
    std::stable_partition(fields.begin(), fields.end(), [&](const pb::FieldDescriptorProto* field) {
      return entries.contains(std::string(last_part(field->type_name())));
    });
    std::map<std::string, int> json_names;
    for (const pb::FieldDescriptorProto* field : fields) ++json_names[field->json_name()];
    for (pb::FieldDescriptorProto* field : fields) {
      // JSON would have one key twice.
      if (!field->has_json_name() || json_names[field->json_name()] > 1) field->set_json_name(field->name());
      if (field == fields.front()) continue;
      field->set_name(substitute_for(field->name(), static_cast<std::size_t>(field->number())));
    }
  }
}

void settle_enum_numbers(pb::EnumDescriptorProto& type, bool is_proto3) {
  std::unordered_set<int> numbers;
  for (const pb::EnumValueDescriptorProto& value : type.value()) numbers.insert(value.number());
  if (std::cmp_less(numbers.size(), type.value_size())) {
    type.clear_options();
    type.mutable_options()->set_allow_alias(true);
  }
  if (!is_proto3 || numbers.contains(0)) return;
  auto& values = *type.mutable_value();
  pb::EnumValueDescriptorProto& zero = *values.Add();
  zero.set_name(std::string(substitute_mark) + type.name());  // unique in its scope, as the enum's name is
  zero.set_number(0);
  std::rotate(values.pointer_begin(), values.pointer_end() - 1, values.pointer_end());
}

class file_substitution {
 public:
  file_substitution(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file, value_substitutes& values)
      : pool_(pool), file_(file), values_(values), is_proto3_(file.syntax() == "proto3") {}

  void run() {
    name_set taken;
    add_declared_names(file_.message_type(), taken);
    add_declared_names(file_.extension(), taken);
    add_declared_names(file_.service(), taken);
    const std::string package = file_.package().empty() ? "" : file_.package() + '.';
    for (const pb::EnumDescriptorProto& type : file_.enum_type()) {
      for (const pb::EnumValueDescriptorProto& value : type.value()) {
        if (pool_.FindFileContainingSymbol(package + value.name()) != nullptr) taken.insert(value.name());
      }
    }
    substitute_values(*file_.mutable_enum_type(), taken);
    for (pb::DescriptorProto& message : *file_.mutable_message_type()) substitute_members(message);
    substitute_defaults(*file_.mutable_extension());
    for (pb::DescriptorProto& message : *file_.mutable_message_type()) substitute_defaults(message);
  }

 private:
  void substitute_members(pb::DescriptorProto& message) {
    if (is_proto3_) substitute_fields(message);
    name_set taken;
    add_declared_names(message.field(), taken);
    add_declared_names(message.extension(), taken);
    add_declared_names(message.oneof_decl(), taken);
    add_declared_names(message.nested_type(), taken);
    substitute_values(*message.mutable_enum_type(), taken);
    for (pb::DescriptorProto& nested : *message.mutable_nested_type()) substitute_members(nested);
  }

  // Values are siblings of their enums. `taken`: the other names in that scope.
  void substitute_values(enum_declarations& enums, name_set& taken) {
    add_declared_names(enums, taken);
    for (pb::EnumDescriptorProto& type : enums) {
      const std::string prefix = folded_name(type.name());
      auto& substitutes = values_.by_enum[type.name()];
      name_set written, folded;
      for (pb::EnumValueDescriptorProto& value : *type.mutable_value()) {
        if (!written.insert(value.name()).second) return;  // twice in one enum stays a mistake
        std::string key = folded_name(value.name());
        if (key.starts_with(prefix) && key != prefix) key.erase(0, prefix.size());  // as the library compares them
        const bool is_alike = !folded.insert(std::move(key)).second && is_proto3_;
        if (taken.insert(value.name()).second && !is_alike) continue;
        const std::string substitute = substitute_for(value.name(), values_.count++);
        value.set_name(substitutes.try_emplace(value.name(), substitute).first->second);
      }
      settle_enum_numbers(type, is_proto3_);
    }
  }

  void substitute_defaults(field_declarations& fields) const {
    for (pb::FieldDescriptorProto& field : fields) {
      const auto type = values_.by_enum.find(last_part(field.type_name()));
      if (type == values_.by_enum.end()) continue;
      const auto found = type->second.find(field.default_value());
      if (found != type->second.end()) field.set_default_value(found->second);
    }
  }

  void substitute_defaults(pb::DescriptorProto& message) const {
    substitute_defaults(*message.mutable_field());
    substitute_defaults(*message.mutable_extension());
    for (pb::DescriptorProto& nested : *message.mutable_nested_type()) substitute_defaults(nested);
  }

  const pb::DescriptorPool& pool_;
  pb::FileDescriptorProto& file_;
  value_substitutes& values_;
  bool is_proto3_;
};

// `Values` and `Fields`: of a description, or of a resolver's types.
template <class Values>
void restore_values(Values& values) {
  for (auto& value : values) value.set_name(std::string(written_name(value.name())));
  if (!values.empty() && values.begin()->name().empty()) values.erase(values.begin());
}

bool has_enum_default(const pb::FieldDescriptorProto& field) {
  return field.type() == pb::FieldDescriptorProto::TYPE_ENUM && field.has_default_value();
}

bool has_enum_default(const pb::Field& field) { return field.kind() == pb::Field::TYPE_ENUM; }

template <class Fields>
void restore_fields(Fields& fields) {
  for (auto& field : fields) {
    field.set_name(std::string(written_name(field.name())));
    if (has_enum_default(field)) field.set_default_value(std::string(written_name(field.default_value())));
  }
}

void restore_message(pb::DescriptorProto& message) {
  restore_fields(*message.mutable_field());
  restore_fields(*message.mutable_extension());
  for (pb::EnumDescriptorProto& type : *message.mutable_enum_type()) restore_values(*type.mutable_value());
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) restore_message(nested);
}

class written_names_resolver final : public pb::util::TypeResolver {
 public:
  explicit written_names_resolver(std::unique_ptr<pb::util::TypeResolver> inner) : inner_(std::move(inner)) {}

  pb::util::Status ResolveMessageType(const std::string& url, pb::Type* type) override {
    pb::util::Status status = inner_->ResolveMessageType(url, type);
    restore_fields(*type->mutable_fields());
    return status;
  }

  pb::util::Status ResolveEnumType(const std::string& url, pb::Enum* type) override {
    pb::util::Status status = inner_->ResolveEnumType(url, type);
    restore_values(*type->mutable_enumvalue());
    return status;
  }

 private:
  std::unique_ptr<pb::util::TypeResolver> inner_;
};

}  // namespace

void add_substitutes(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file, value_substitutes& values) {
  file_substitution(pool, file, values).run();
}

std::string_view written_name(std::string_view name) noexcept { return name.substr(0, name.find(substitute_mark)); }

void restore_written_names(pb::FileDescriptorProto& file) {
  restore_fields(*file.mutable_extension());
  for (pb::EnumDescriptorProto& type : *file.mutable_enum_type()) restore_values(*type.mutable_value());
  for (pb::DescriptorProto& message : *file.mutable_message_type()) restore_message(message);
}

std::unique_ptr<pb::util::TypeResolver> with_written_names(std::unique_ptr<pb::util::TypeResolver> resolver) {
  return std::make_unique<written_names_resolver>(std::move(resolver));
}

}  // namespace jackdaw::schema::proto
