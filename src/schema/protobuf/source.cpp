#include "protobuf/source.hpp"

#include <fmt/format.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/schema/schema.hpp"
#include "protobuf/extent.hpp"
#include "protobuf/options.hpp"
#include "protobuf/printer.hpp"

namespace jackdaw::schema::proto {
namespace {

// The parser logs a warning about each file without one.
constexpr std::string_view syntax_line = "syntax = \"proto2\";\n";

class parser_errors final : public pb::io::ErrorCollector {
 public:
  parser_errors(mistakes& found, int lines_before) : found_(found), lines_before_(lines_before) {}
  void AddError(int line, pb::io::ColumnNumber column, const std::string& message) override {
    found_.add(line - lines_before_, column, message);
  }

 private:
  mistakes& found_;
  int lines_before_;
};

// The element that a path of the library's source locations leads to, if it is one that continues statements.
const void* element_at(const pb::Message& file, const pb::RepeatedField<std::int32_t>& path) {
  const pb::Message* parent = &file;
  for (int at = 0;; at += 2) {
    const pb::FieldDescriptor* field = parent->GetDescriptor()->FindFieldByNumber(path[at]);
    if (!field->is_repeated()) return nullptr;  // options, which have locations too
    const pb::Reflection& members = *parent->GetReflection();
    if (at + 2 < path.size()) {
      if (field->message_type() == nullptr) return nullptr;
      parent = &members.GetRepeatedMessage(*parent, field, path[at + 1]);
      continue;
    }
    if (field->name() == "reserved_name") {
      return &members.GetRepeatedStringReference(*parent, field, path[at + 1], nullptr);
    }
    const bool is_listed =
        field->name() == "reserved_range" || field->name() == "extension_range" || field->name() == "extension";
    return is_listed ? &members.GetRepeatedMessage(*parent, field, path[at + 1]) : nullptr;
  }
}

// A statement's location is followed at once by that of its first element; further ones continue it.
continuations find_continued(const pb::FileDescriptorProto& file) {
  continuations found;
  int length_before = 0;
  for (const auto& location : file.source_code_info().location()) {
    const int length = location.path_size(), length_of_statement = length - 1;
    if (length != 0 && length % 2 == 0 && length_before != length_of_statement) {
      if (const void* element = element_at(file, location.path())) found.insert(element);
    }
    length_before = length;
  }
  return found;
}

result<std::unique_ptr<source>> read_text(std::string_view text, std::string_view name, text_locations wanted) {
  const result<text_extent> extent = measure(text);
  if (!extent) return extent.error();
  auto read = std::make_unique<source>();
  std::string with_syntax;
  if (!extent->has_syntax) {
    with_syntax.append(syntax_line).append(text);
    text = with_syntax;
    read->lines_before = 1;
  }
  mistakes found;
  parser_errors errors(found, read->lines_before);
  pb::io::ArrayInputStream bytes(text.data(), static_cast<int>(text.size()));
  pb::io::Tokenizer tokens(&bytes, &errors);
  pb::compiler::Parser parser;
  parser.RecordErrorsTo(&errors);
  if (wanted == text_locations::noted) {
    read->locations = std::make_unique<pb::compiler::SourceLocationTable>();
    parser.RecordSourceLocationsTo(read->locations.get());
  }
  const bool is_parsed = parser.Parse(&tokens, read->file.get());
  if (!is_parsed || !found.none()) return found.as_error(name);
  if (!extent->has_syntax) read->file->clear_syntax();
  read->continued = find_continued(*read->file);
  read->file->clear_source_code_info();
  return read;
}

// Text has characters that base64 hasn't, unless it is empty.
bool is_base64(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '+' || c == '/' ||
           c == '=';
  });
}

// Extensions of one type that stand beside each other make one `extend` block.
void join_extensions(const pb::RepeatedPtrField<pb::FieldDescriptorProto>& extensions, continuations& continued) {
  for (int at = 1; at < extensions.size(); ++at) {
    if (extensions[at].extendee() == extensions[at - 1].extendee()) continued.insert(&extensions[at]);
  }
}

void join_extensions(const pb::DescriptorProto& type, continuations& continued) {
  join_extensions(type.extension(), continued);
  for (const auto& nested : type.nested_type()) join_extensions(nested, continued);
}

// What a compiler described is read as the text that says the same, for that text is stored, and read again later.
result<std::unique_ptr<source>> read_description(std::string_view base64, std::string_view name,
                                                 text_locations wanted) {
  pb::FileDescriptorProto file;
  const auto bytes = from_base64url(base64);
  if (!bytes || !file.ParsePartialFromString(*bytes) || !file.IsInitialized()) {
    return fail(errc::invalid_argument,
                fmt::format("{} is neither .proto source nor a base64-encoded FileDescriptorProto.", name));
  }
  // Editions are newer than the library. Confluent's registry takes their descriptions as proto2, too.
  if (file.syntax() == "editions") file.clear_syntax();
  write_options(file);
  continuations continued;
  join_extensions(file.extension(), continued);
  for (const auto& type : file.message_type()) join_extensions(type, continued);
  const result<std::string> text = print_as_written(file, continued);
  if (!text) return text.error();
  return read_text(*text, name, wanted);
}

}  // namespace

source::source() : file(std::make_unique<pb::FileDescriptorProto>()) {}
source::~source() = default;

result<std::unique_ptr<source>> read_source(std::string_view text, std::string_view name, text_locations wanted) {
  if (text.size() > file_bytes_max) {
    return fail(errc::too_large,
                fmt::format("{} has {} bytes, more than the limit of {}.", name, text.size(), file_bytes_max));
  }
  auto read = is_base64(text) ? read_description(text, name, wanted) : read_text(text, name, wanted);
  if (!read) return read;
  if (const result<void> checked = check_declarations(*(*read)->file); !checked) return checked.error();
  return read;
}

void mistakes::add(int line, int column, std::string_view message) {
  static constexpr int shown_max = 3;
  if (++count_ > shown_max) return;
  while (!message.empty() && message.back() == '.') message.remove_suffix(1);
  if (count_ > 1) text_ += "; ";
  if (line >= 0) text_ += fmt::format("line {}, column {}: ", line + 1, column + 1);
  text_ += message;
}

error mistakes::as_error(std::string_view name) const {
  return fail(errc::invalid_argument, fmt::format("{} is invalid: {}.", name, none() ? "it can't be parsed" : text_));
}

}  // namespace jackdaw::schema::proto
