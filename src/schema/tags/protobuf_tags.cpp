// Tags in Protobuf's options, which have two spellings: `(confluent.field_meta) = {tags: ["PII"]}` and
// `(confluent.field_meta).tags = "PII"`.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/stubs/strutil.h>

#include <algorithm>

#include "protobuf/option_value.hpp"
#include "protobuf/printer.hpp"
#include "tags/tag_walk.hpp"

namespace jackdaw::schema {
namespace proto {
namespace {

using written_options = pb::RepeatedPtrField<pb::UninterpretedOption>;

constexpr const char* meta_file = "confluent/meta.proto";

bool is_meta_option(const pb::UninterpretedOption& option, const std::string& meta) {
  return option.name_size() > 0 && (option.name(0).name_part() == meta || option.name(0).name_part() == "." + meta);
}

bool is_single_tag(const pb::UninterpretedOption& option) {
  return option.name_size() == 2 && option.name(1).name_part() == "tags";
}

void collect_tags(const option_value& value, tag_walk::tag_list& tags) {
  for (const option_value& item : value.items) collect_tags(item, tags);
  if (value.text.starts_with('"')) pb::io::Tokenizer::ParseString(value.text, &tags.emplace_back());
}

tag_walk::tag_list tags_in_options(const written_options& options, const std::string& meta) {
  tag_walk::tag_list tags;
  for (const auto& option : options) {
    if (!is_meta_option(option, meta)) continue;
    if (is_single_tag(option)) tags.push_back(option.string_value());
    if (option.name_size() > 1) continue;
    const option_value value = parse_option_value(option.aggregate_value());
    for (std::size_t i = 0; i < value.names.size(); ++i) {
      if (value.names[i] == "tags") collect_tags(value.items[i], tags);
    }
  }
  return tags;
}

// The inverse of parse_option_value(): without the outermost braces.
std::string tokens_of_items(const option_value& value) {
  std::string tokens;
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    const option_value& item = value.items[i];
    if (i > 0) tokens += " , ";
    if (value.is == option_value::kind::message) tokens += value.names[i] + " : ";
    switch (item.is) {
      case option_value::kind::scalar: tokens += item.text; break;
      case option_value::kind::message: tokens += "{ " + tokens_of_items(item) + " }"; break;
      case option_value::kind::list: tokens += "[ " + tokens_of_items(item) + " ]"; break;
    }
  }
  return tokens;
}

std::string tokens_with_tags(const std::string& tokens, const tag_walk::tag_list& tags) {
  option_value before = parse_option_value(tokens), after, list;
  after.is = option_value::kind::message;
  for (std::size_t i = 0; i < before.names.size(); ++i) {
    if (before.names[i] == "tags") continue;
    after.names.push_back(before.names[i]);
    after.items.push_back(std::move(before.items[i]));
  }
  list.is = option_value::kind::list;
  for (const auto& tag : tags) list.items.emplace_back().text = '"' + pb::strings::Utf8SafeCEscape(tag) + '"';
  if (!tags.empty()) {
    after.names.emplace_back("tags");
    after.items.push_back(std::move(list));
  }
  return tokens_of_items(after);
}

void add_option_name(pb::UninterpretedOption& option, const std::string& name, bool is_extension) {
  auto& part = *option.add_name();
  part.set_name_part(name);
  part.set_is_extension(is_extension);
}

// Beside `(meta).doc = …` tags are spelled that way, too: protoc takes no mix of both spellings.
void set_tags_in_options(written_options& options, const std::string& meta, const tag_walk::tag_list& tags) {
  written_options kept;
  std::string tokens;
  bool has_single_members = false;
  for (auto& option : options) {
    const bool is_meta = is_meta_option(option, meta);
    if (is_meta && option.name_size() == 1) tokens += option.aggregate_value() + ' ';
    if (is_meta && (option.name_size() == 1 || is_single_tag(option))) continue;
    has_single_members = has_single_members || is_meta;
    *kept.Add() = std::move(option);
  }
  tokens = tokens_with_tags(tokens, has_single_members ? tag_walk::tag_list() : tags);
  if (!tokens.empty()) {
    auto& option = *kept.Add();
    add_option_name(option, meta, true);
    option.set_aggregate_value(tokens);
  }
  for (std::size_t i = 0; has_single_members && i < tags.size(); ++i) {
    auto& option = *kept.Add();
    add_option_name(option, meta, true);
    add_option_name(option, "tags", false);
    option.set_string_value(tags[i]);
  }
  options.Swap(&kept);
}

// Returns whether the tags of this message or field changed.
template <class Declaration>
bool visit_declaration_tags(tag_walk& walk, entity_type type, const std::string& path, Declaration& declared) {
  const std::string meta = type == entity_type::record ? "confluent.message_meta" : "confluent.field_meta";
  const auto tags = walk.visit(type, path, tags_in_options(declared.options().uninterpreted_option(), meta));
  if (tags) set_tags_in_options(*declared.mutable_options()->mutable_uninterpreted_option(), meta, *tags);
  return tags.has_value();
}

// Returns whether any tags in the message changed.
bool visit_message_tags(tag_walk& walk, const std::string& parent, pb::DescriptorProto& message) {
  if (message.options().map_entry()) return false;
  const std::string path = walk.path_below(parent, message.name());
  bool has_changed = visit_declaration_tags(walk, entity_type::record, path, message);
  for (auto& field : *message.mutable_field())
    has_changed |= visit_declaration_tags(walk, entity_type::field, walk.path_below(path, field.name()), field);
  for (auto& nested : *message.mutable_nested_type()) has_changed |= visit_message_tags(walk, path, nested);
  return has_changed;
}

}  // namespace
}  // namespace proto

result<std::string> visit_protobuf_tags(std::string_view text, tag_walk& walk) {
  const auto read = proto::read_source(text, "The Protobuf schema");
  if (!read) return read.error();
  auto& file = *(*read)->file;
  bool has_changed = false;
  for (auto& message : *file.mutable_message_type()) has_changed |= proto::visit_message_tags(walk, "", message);
  if (!has_changed) return std::string(text);
  const auto& imports = file.dependency();
  if (std::find(imports.begin(), imports.end(), proto::meta_file) == imports.end())
    file.add_dependency(proto::meta_file);
  return proto::print_as_written(file, (*read)->continued);
}

}  // namespace jackdaw::schema
