#include "protobuf/file_printer.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <unordered_map>

#include "protobuf/options.hpp"
#include "protobuf/ranges.hpp"

namespace jackdaw::schema::proto {
namespace {

constexpr auto by_number = [](const auto* a, const auto* b) { return a->number() < b->number(); };

// What of `all` is printed as a group, or as a field.
std::vector<const pb::FieldDescriptorProto*> select(const std::vector<const pb::FieldDescriptorProto*>& all,
                                                    bool is_group) {
  std::vector<const pb::FieldDescriptorProto*> found;
  for (const auto* field : all) {
    if ((field->type() == pb::FieldDescriptorProto::TYPE_GROUP) == is_group) found.push_back(field);
  }
  return found;
}

// Enters a message or service for as long as it lives.
class entered_scope {
 public:
  entered_scope(std::string& scope, const std::string& name) : scope_(scope), length_(scope.size()) {
    if (!scope_.empty()) scope_ += '.';
    scope_ += name;
  }
  ~entered_scope() { scope_.resize(length_); }
  entered_scope(const entered_scope&) = delete;
  entered_scope& operator=(const entered_scope&) = delete;

 private:
  std::string& scope_;
  std::size_t length_;
};

}  // namespace

void file_printer::print(const pb::FileDescriptorProto& file) {
  is_proto3_ = file.syntax() == "proto3";
  scope_ = file.package();
  in_fields_ = find_inline(file.message_type(), {}, file.extension());
  if (is_proto3_ || (!file.syntax().empty() && !names_.is_normalized())) {
    out_.add(fmt::format("syntax = {};\n", string_literal(file.syntax())));
  }
  if (!file.package().empty()) out_.add(fmt::format("package {};\n", file.package()));
  print_imports(file);
  if (file.options().uninterpreted_option_size() != 0) {
    out_.add("\n");
    print_options(file.options().uninterpreted_option());
  }
  if (file.message_type_size() + file.enum_type_size() != 0) {
    out_.add("\n");
    print_types(file.message_type(), file.enum_type());
  }
  if (file.extension_size() != 0) {
    out_.add("\n");
    print_extensions(file.extension());
  }
  if (file.service_size() != 0) out_.add("\n");
  for (const auto& service : file.service()) print_service(service);
}

void file_printer::print_imports(const pb::FileDescriptorProto& file) {
  std::vector<std::string_view> imports(file.dependency().begin(), file.dependency().end()), public_ones;
  for (const int index : file.public_dependency()) {
    if (index >= 0 && index < file.dependency_size()) {
      public_ones.push_back(file.dependency(index));
      imports[static_cast<std::size_t>(index)] = {};
    }
  }
  std::erase(imports, std::string_view());
  if (!imports.empty() || !public_ones.empty()) out_.add("\n");
  for (auto* files : {&imports, &public_ones}) {
    if (names_.is_normalized()) {
      std::sort(files->begin(), files->end());
      files->erase(std::unique(files->begin(), files->end()), files->end());
    }
    for (const std::string_view name : *files) {
      out_.add(fmt::format("import {}{};\n", files == &imports ? "" : "public ", string_literal(name)));
    }
  }
}

void file_printer::print_options(const options& written) {
  const auto before = [this](const auto* a, const auto* b) {
    return names_.name_of(*a, scope_) < names_.name_of(*b, scope_);
  };
  for (const pb::UninterpretedOption* option : names_.ordered(written, before)) {
    out_.begin_line();
    out_.add("option ");
    print_option(*option);
    out_.add(";\n");
  }
}

void file_printer::print_option(const pb::UninterpretedOption& option) {
  out_.add(names_.name_of(option, scope_));
  out_.add(" = ");
  print_value(out_, option, names_.is_normalized());
}

void file_printer::print_types(const message_declarations& types,
                               const pb::RepeatedPtrField<pb::EnumDescriptorProto>& enums) {
  for (const pb::DescriptorProto& message : types) {
    if (!in_fields_.contains(message.name()) && !names_.is_needless(message, scope_)) print_message(message);
  }
  for (const pb::EnumDescriptorProto& type : enums) print_enum(type);
}

void file_printer::print_message(const pb::DescriptorProto& message) {
  out_.begin_line();
  out_.add("message ");
  out_.add(message.name());
  block body(out_);
  print_members(message, body);
}

void file_printer::print_members(const pb::DescriptorProto& message, block& body) {
  const entered_scope scope(scope_, message.name());
  inline_messages in_fields = find_inline(message.nested_type(), message.field(), message.extension());
  std::swap(in_fields, in_fields_);
  if (const listed_elements reserved = reserved_in(message, names_); !reserved.empty()) {
    body.begin_part();
    print_statements(out_, "reserved", reserved);
  }
  if (message.options().uninterpreted_option_size() != 0) {
    body.begin_part();
    print_options(message.options().uninterpreted_option());
  }
  field_list fields = names_.ordered(message.field(), by_number);
  std::erase_if(fields, [](const auto* field) { return is_in_oneof(*field); });
  print_fields(fields, body);
  print_oneofs(message, body);
  print_groups(fields, body);
  if (const listed_elements extensions = extensions_in(message, names_); !extensions.empty()) {
    body.begin_part();
    print_statements(out_, "extensions", extensions);
  }
  if (message.extension_size() != 0) {
    body.begin_part();
    print_extensions(message.extension());
  }
  const bool has_nested = std::any_of(message.nested_type().begin(), message.nested_type().end(), [&](const auto& one) {
    return !in_fields_.contains(one.name()) && !names_.is_needless(one, scope_);
  });
  if (has_nested || message.enum_type_size() != 0) body.begin_part();
  print_types(message.nested_type(), message.enum_type());
  std::swap(in_fields, in_fields_);
}

void file_printer::print_oneofs(const pb::DescriptorProto& message, block& body) {
  std::vector<std::pair<const pb::OneofDescriptorProto*, field_list>> oneofs;
  for (const auto& declared : message.oneof_decl()) oneofs.push_back({&declared, {}});
  for (const pb::FieldDescriptorProto* field : names_.ordered(message.field(), by_number)) {
    const auto index = static_cast<std::size_t>(field->oneof_index());
    if (is_in_oneof(*field) && index < oneofs.size()) oneofs[index].second.push_back(field);
  }
  std::erase_if(oneofs, [](const auto& oneof) { return oneof.second.empty(); });
  if (oneofs.empty()) return;
  if (names_.is_normalized()) {
    std::sort(oneofs.begin(), oneofs.end(),
              [](const auto& a, const auto& b) { return by_number(a.second.front(), b.second.front()); });
  }
  body.begin_part();
  for (const auto& [declared, fields] : oneofs) {
    out_.begin_line();
    out_.add("oneof ");
    out_.add(declared->name());
    block members(out_);
    if (declared->options().uninterpreted_option_size() != 0) {
      members.begin_part();
      print_options(declared->options().uninterpreted_option());
    }
    print_fields(fields, members);
    print_groups(fields, members);
  }
}

void file_printer::print_fields(const field_list& fields, block& body) {
  const field_list selected = select(fields, false);
  if (!selected.empty()) body.begin_part();
  for (const pb::FieldDescriptorProto* field : selected) print_field(*field);
}

void file_printer::print_groups(const field_list& fields, block& body) {
  const field_list selected = select(fields, true);
  if (!selected.empty()) body.begin_part();
  for (const pb::FieldDescriptorProto* field : selected) print_group(*field);
}

void file_printer::print_field(const pb::FieldDescriptorProto& field) {
  out_.begin_line();
  out_.add(names_.type_of(field, scope_, in_fields_, is_proto3_));
  out_.add(fmt::format(" {} = {}", field.name(), field.number()));
  print_field_options(field);
  out_.add(";\n");
}

void file_printer::print_group(const pb::FieldDescriptorProto& field) {
  const auto group = in_fields_.find(last_part(field.type_name()));
  if (group == in_fields_.end()) return;
  const pb::DescriptorProto& message = *group->second;
  out_.begin_line();
  out_.add(fmt::format("{}group {} = {}", label_of(field, is_proto3_), message.name(), field.number()));
  block body(out_);
  print_members(message, body);
}

void file_printer::print_field_options(const pb::FieldDescriptorProto& field) {
  options written = field.options().uninterpreted_option();
  if (field.has_default_value() && !is_proto3_) {
    const bool is_text = field.type() == pb::FieldDescriptorProto::TYPE_STRING;
    const bool is_escaped = field.type() == pb::FieldDescriptorProto::TYPE_BYTES;  // by the library
    const std::string& value = field.default_value();
    *written.Add() = is_text ? text_option("default", value)
                             : word_option("default", is_escaped ? fmt::format("\"{}\"", value) : value);
  }
  if (field.has_json_name()) *written.Add() = text_option("json_name", field.json_name());
  print_option_list(written);
}

void file_printer::print_option_list(const options& written) {
  if (written.empty()) return;
  const auto before = [this](const auto* a, const auto* b) {
    return names_.name_of(*a, scope_) < names_.name_of(*b, scope_);
  };
  const auto ordered = names_.ordered(written, before);
  out_.add(" [");
  if (ordered.size() == 1) {
    print_option(*ordered.front());
  } else {
    print_lines(out_, ordered, [this](const pb::UninterpretedOption* option) { print_option(*option); });
  }
  out_.add("]");
}

void file_printer::print_extensions(const field_declarations& extensions) {
  std::vector<std::pair<std::string, field_list>> extended;
  std::unordered_map<std::string, std::size_t> known;  // normalized, each type is extended once
  for (const pb::FieldDescriptorProto* field : names_.ordered(extensions, by_number)) {
    std::string extendee = names_.extendee_of(*field, scope_);
    const auto [same, is_new] = known.emplace(extendee, extended.size());
    if (names_.is_normalized() && !is_new) {
      extended[same->second].second.push_back(field);
    } else if (names_.continues(field) && !extended.empty()) {
      extended.back().second.push_back(field);
    } else {
      extended.push_back({std::move(extendee), {field}});
    }
  }
  for (const auto& [extendee, fields] : extended) {
    out_.begin_line();
    out_.add("extend ");
    out_.add(extendee);
    block body(out_);
    print_fields(fields, body);
    print_groups(fields, body);
  }
}

}  // namespace jackdaw::schema::proto
