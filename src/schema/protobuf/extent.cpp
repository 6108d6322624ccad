#include "protobuf/extent.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::proto {
namespace {

namespace pb = google::protobuf;

// The parser reports the same mistakes, and where they are.
struct unheard_errors final : pb::io::ErrorCollector {
  void AddError(int, pb::io::ColumnNumber, const std::string&) override {}
};

// An option's name, too, is looked for in the scope that it stands in.
template <class Declaration>
std::size_t sum_name(const Declaration& declared, std::size_t scope) {
  const auto options = static_cast<std::size_t>(declared.options().uninterpreted_option_size());
  return scope * (1 + options) + declared.name().size();
}

template <class Declarations>
std::size_t sum_each(const Declarations& declared, std::size_t scope) {
  std::size_t sum = 0;
  for (const auto& one : declared) sum += sum_name(one, scope);
  return sum;
}

std::size_t sum_names(const pb::EnumDescriptorProto& type, std::size_t scope) {
  return sum_name(type, scope) + sum_each(type.value(), scope);
}

// `scope`: bytes of the enclosing full name, `depth`: its parts.
std::size_t sum_names(const pb::DescriptorProto& type, std::size_t scope, std::size_t depth) {
  const std::size_t own = scope + type.name().size() + 1;
  std::size_t sum = own * (1 + static_cast<std::size_t>(type.options().uninterpreted_option_size()));
  sum += sum_each(type.field(), own) + sum_each(type.extension(), own) + sum_each(type.oneof_decl(), own);
  for (const auto& nested : type.enum_type()) sum += sum_names(nested, own);
  sum *= depth;
  for (const auto& nested : type.nested_type()) sum += sum_names(nested, own, depth + 1);
  return sum;
}

std::size_t sum_names(const pb::FileDescriptorProto& file, std::size_t depth) {
  const std::size_t scope = file.package().size() + 1;
  std::size_t sum = sum_each(file.extension(), scope);
  for (const auto& type : file.enum_type()) sum += sum_names(type, scope);
  for (const auto& service : file.service()) sum += sum_each(service.method(), scope + service.name().size() + 1);
  sum *= depth;
  for (const auto& type : file.message_type()) sum += sum_names(type, scope, depth + 1);
  return sum;
}

int most_extension_ranges(const pb::DescriptorProto& message) {
  int most = message.extension_range_size();
  for (const pb::DescriptorProto& nested : message.nested_type()) most = std::max(most, most_extension_ranges(nested));
  return most;
}

}  // namespace

result<text_extent> measure(std::string_view text) {
  pb::io::ArrayInputStream bytes(text.data(), static_cast<int>(text.size()));
  unheard_errors errors;
  pb::io::Tokenizer tokens(&bytes, &errors);
  text_extent found;
  int depth = 0;
  std::size_t size = 0;
  for (bool is_first = true; tokens.Next(); is_first = false) {
    const pb::io::Tokenizer::Token& token = tokens.current();
    if (is_first) found.has_syntax = token.text == "syntax";
    size += token.text.size();
    if (token.type != pb::io::Tokenizer::TYPE_SYMBOL) continue;
    const char symbol = token.text.front();
    if (std::string_view("{[(<").find(symbol) != std::string_view::npos) ++depth;
    if (std::string_view("}])>").find(symbol) != std::string_view::npos) depth = std::max(depth - 1, 0);
    if (std::string_view("{};,").find(symbol) != std::string_view::npos) size += 2 * static_cast<std::size_t>(depth);
    if (depth > nesting_max) {
      return fail(
          errc::too_large,
          fmt::format(
              "Line {} of the Protobuf schema is nested deeper than {} levels: move nested types to the top level.",
              token.line + 1, nesting_max));
    }
  }
  if (size > file_bytes_max) {
    return fail(errc::too_large, fmt::format("The Protobuf schema has {} bytes after indentation, more than the limit "
                                             "of {}: split it into imported files.",
                                             size, file_bytes_max));
  }
  return found;
}

std::size_t full_name_bytes(const pb::FileDescriptorProto& file) { return sum_names(file, 1); }

result<void> check_declarations(const pb::FileDescriptorProto& file) {
  const std::string& package = file.package();
  const auto parts = 1 + std::count(package.begin(), package.end(), '.');
  if (parts > package_parts_max) {
    return fail(errc::too_large, fmt::format("The Protobuf package name has {} components, more than the limit of {}.",
                                             parts, package_parts_max));
  }
  const std::size_t sum = sum_names(file, static_cast<std::size_t>(parts));
  if (sum > name_bytes_max) {
    return fail(errc::too_large, fmt::format("The fully qualified names in the Protobuf schema total {} bytes, more "
                                             "than the limit of {}: shorten the enclosing names.",
                                             sum, name_bytes_max));
  }
  for (const pb::DescriptorProto& message : file.message_type()) {
    if (most_extension_ranges(message) <= extension_ranges_max) continue;
    return fail(errc::too_large, fmt::format("The Protobuf message {} has more than {} extension ranges: merge them.",
                                             message.name(), extension_ranges_max));
  }
  return {};
}

}  // namespace jackdaw::schema::proto
