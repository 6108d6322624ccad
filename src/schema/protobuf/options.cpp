#include "protobuf/options.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <array>
#include <vector>

#include "protobuf/option_value.hpp"

namespace jackdaw::schema::proto {
namespace {

using written_options = pb::RepeatedPtrField<pb::UninterpretedOption>;

// Calls `change` with the options of each declaration in `message`, which may be the whole file.
template <class Change>
void for_each_options(pb::Message& message, const Change& change) {
  const pb::Reflection& members = *message.GetReflection();
  std::vector<const pb::FieldDescriptor*> present;
  members.ListFields(message, &present);
  for (const pb::FieldDescriptor* field : present) {
    if (field->cpp_type() != pb::FieldDescriptor::CPPTYPE_MESSAGE) continue;
    if (field->name() == "options") {
      change(*members.MutableMessage(&message, field));
    } else if (field->is_repeated()) {
      const int count = members.FieldSize(message, field);
      for (int at = 0; at < count; ++at) {
        for_each_options(*members.MutableRepeatedMessage(&message, field, at), change);
      }
    }
  }
}

written_options written_in(const pb::Message& options) {
  const pb::FieldDescriptor* field = options.GetDescriptor()->FindFieldByName("uninterpreted_option");
  const pb::Reflection& members = *options.GetReflection();
  written_options found;
  for (int at = 0; at < members.FieldSize(options, field); ++at) {
    found.Add()->CopyFrom(members.GetRepeatedMessage(options, field, at));
  }
  return found;
}

void replace_written(pb::Message& options, const written_options& written) {
  const pb::FieldDescriptor* field = options.GetDescriptor()->FindFieldByName("uninterpreted_option");
  const pb::Reflection& members = *options.GetReflection();
  members.ClearField(&options, field);
  for (const pb::UninterpretedOption& option : written) members.AddMessage(&options, field)->CopyFrom(option);
}

// Confluent's registry writes those of a file in this order; all others in that of their numbers.
int rank_of(const pb::FieldDescriptor* option) {
  static constexpr std::array file_options{"java_package",
                                           "java_outer_classname",
                                           "java_multiple_files",
                                           "java_generate_equals_and_hash",
                                           "java_string_check_utf8",
                                           "optimize_for",
                                           "go_package",
                                           "cc_generic_services",
                                           "java_generic_services",
                                           "py_generic_services",
                                           "php_generic_services",
                                           "deprecated",
                                           "cc_enable_arenas",
                                           "objc_class_prefix",
                                           "csharp_namespace",
                                           "swift_prefix",
                                           "php_class_prefix",
                                           "php_namespace",
                                           "php_metadata_namespace",
                                           "ruby_package"};
  if (option->containing_type()->name() != "FileOptions") return option->number();
  return static_cast<int>(std::find(file_options.begin(), file_options.end(), option->name()) - file_options.begin());
}

pb::UninterpretedOption as_written(const pb::Message& options, const pb::FieldDescriptor* field) {
  const pb::Reflection& members = *options.GetReflection();
  switch (field->cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return word_option(field->name(), members.GetBool(options, field) ? "true" : "false");
    case pb::FieldDescriptor::CPPTYPE_ENUM: return word_option(field->name(), members.GetEnum(options, field)->name());
    default: return text_option(field->name(), members.GetString(options, field));  // no option has another type
  }
}

void write_present(pb::Message& options) {
  std::vector<const pb::FieldDescriptor*> present;
  options.GetReflection()->ListFields(options, &present);
  std::erase_if(present,
                [](const pb::FieldDescriptor* field) { return field->is_repeated() || field->is_extension(); });
  std::stable_sort(present.begin(), present.end(),
                   [](const auto* a, const auto* b) { return rank_of(a) < rank_of(b); });
  written_options written;
  for (const pb::FieldDescriptor* field : present) *written.Add() = as_written(options, field);
  written.MergeFrom(written_in(options));
  options.Clear();
  replace_written(options, written);
}

bool changes_data(const pb::UninterpretedOption& option) {
  static constexpr std::array names{"allow_alias", "packed", "message_set_wire_format"};
  return option.name_size() == 1 && !option.name(0).is_extension() &&
         std::find(names.begin(), names.end(), option.name(0).name_part()) != names.end();
}

void clear_extensions(pb::DescriptorProto& message) {
  message.clear_extension();
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) clear_extensions(nested);
}

bool is_map_entry(const pb::UninterpretedOption& option) {
  return name_of(option) == "map_entry" && option.identifier_value() == "true";
}

}  // namespace

void write_options(pb::FileDescriptorProto& file) { for_each_options(file, write_present); }

void keep_meaningful_options(pb::FileDescriptorProto& file) {
  for_each_options(file, [](pb::Message& options) {
    written_options kept;
    for (const pb::UninterpretedOption& option : written_in(options)) {
      if (changes_data(option)) *kept.Add() = option;
      auto* message = pb::DynamicCastToGenerated<pb::MessageOptions>(&options);
      if (message != nullptr && is_map_entry(option)) message->set_map_entry(true);
    }
    replace_written(options, kept);
  });
}

void leave_out_extensions(pb::FileDescriptorProto& file) {
  for_each_options(file, [](pb::Message& options) {
    written_options kept;
    for (const pb::UninterpretedOption& option : written_in(options))
      if (!option.name(0).is_extension()) *kept.Add() = option;
    replace_written(options, kept);
  });
  file.clear_extension();
  for (pb::DescriptorProto& message : *file.mutable_message_type()) clear_extensions(message);
}

pb::UninterpretedOption word_option(std::string_view name, std::string_view word) {
  pb::UninterpretedOption option;
  option.add_name()->set_name_part(std::string(name));
  option.mutable_name(0)->set_is_extension(false);
  option.set_identifier_value(std::string(word));
  return option;
}

pb::UninterpretedOption text_option(std::string_view name, std::string_view text) {
  pb::UninterpretedOption option = word_option(name, "");
  option.clear_identifier_value();
  option.set_string_value(std::string(text));
  return option;
}

std::string name_of(const pb::UninterpretedOption& option) {
  std::string name;
  for (const auto& part : option.name()) {
    if (!name.empty()) name += '.';
    name += part.is_extension() ? fmt::format("({})", part.name_part()) : part.name_part();
  }
  return name;
}

void print_value(layout& out, const pb::UninterpretedOption& option, bool sorted) {
  if (option.has_identifier_value()) return out.add(option.identifier_value());
  if (option.has_string_value()) return out.add(string_literal(option.string_value()));
  if (option.has_positive_int_value()) return out.add(fmt::format("{}", option.positive_int_value()));
  if (option.has_negative_int_value()) return out.add(fmt::format("{}", option.negative_int_value()));
  if (option.has_aggregate_value()) return print(out, parse_option_value(option.aggregate_value()), sorted);
  // A whole number had a point, too, or it would be an integer.
  const std::string number = fmt::format("{}", option.double_value());
  out.add(number);
  if (number.find_first_not_of("-0123456789") == std::string::npos) out.add(".0");
}

}  // namespace jackdaw::schema::proto
