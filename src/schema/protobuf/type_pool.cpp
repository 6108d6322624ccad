#include "protobuf/type_pool.hpp"

#include <fmt/format.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/source_context.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <array>
#include <memory>
#include <unordered_set>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "protobuf/embedded_files.hpp"
#include "protobuf/options.hpp"

namespace jackdaw::schema::proto {
namespace {

// The library has these files compiled in. Each comes after the files that it imports. They are found by a type, not by
// name: the linker leaves out a file of the static library that nothing refers to.
std::array<const pb::FileDescriptor*, 11> library_files() {
  return {pb::Any::descriptor()->file(),
          pb::SourceContext::descriptor()->file(),
          pb::Type::descriptor()->file(),
          pb::Api::descriptor()->file(),
          pb::DescriptorProto::descriptor()->file(),
          pb::Duration::descriptor()->file(),
          pb::Empty::descriptor()->file(),
          pb::FieldMask::descriptor()->file(),
          pb::Struct::descriptor()->file(),
          pb::Timestamp::descriptor()->file(),
          pb::BoolValue::descriptor()->file()};
}

bool is_library_file(std::string_view name) noexcept {
  static const auto all = library_files();
  return std::ranges::any_of(all, [name](const pb::FileDescriptor* file) { return file->name() == name; });
}

bool is_known_file(std::string_view name) noexcept {
  return is_library_file(name) ||
         std::ranges::any_of(embedded_files(), [&](const embedded_file& file) { return file.name == name; });
}

class pool_errors final : public pb::DescriptorPool::ErrorCollector {
 public:
  explicit pool_errors(const source& read) : read_(read) {}

  void AddError(const std::string&, const std::string& element, const pb::Message* declaration, ErrorLocation location,
                const std::string& text) override {
    const std::string message = without_file(text);
    int line = 0, column = 0;
    if (read_.locations != nullptr && read_.locations->Find(declaration, location, &line, &column)) {
      found.add(line - read_.lines_before, column, message);
    } else {
      found.add(-1, 0, fmt::format("{}: {}", element, message));
    }
  }

  mistakes found;

 private:
  // The library says "which is not imported by "x"", and users don't know this name of their schema.
  std::string without_file(std::string message) const {
    const std::string by = fmt::format(" by \"{}\"", read_.file->name());
    if (const auto at = message.find(by); at != std::string::npos) message.erase(at, by.size());
    return message;
  }

  const source& read_;
};

// Leaves out what the library compares each with each, and needs not to read data. It wants the 0 of a proto3 enum
// first, where normalized texts have smaller numbers.
void prepare(pb::EnumDescriptorProto& type, bool is_proto3) {
  type.clear_reserved_range();
  type.clear_reserved_name();
  const auto zero =
      std::find_if(type.value().begin(), type.value().end(), [](const auto& one) { return one.number() == 0; });
  if (!is_proto3 || zero == type.value().end()) return;
  type.mutable_value()->SwapElements(0, static_cast<int>(zero - type.value().begin()));
}

void prepare(pb::DescriptorProto& message, bool is_proto3) {
  message.clear_reserved_range();
  message.clear_reserved_name();
  for (pb::EnumDescriptorProto& type : *message.mutable_enum_type()) prepare(type, is_proto3);
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) prepare(nested, is_proto3);
}

void prepare(pb::FileDescriptorProto& file) {
  const bool is_proto3 = file.syntax() == "proto3";
  keep_meaningful_options(file);
  for (pb::EnumDescriptorProto& type : *file.mutable_enum_type()) prepare(type, is_proto3);
  for (pb::DescriptorProto& message : *file.mutable_message_type()) prepare(message, is_proto3);
}

// Whether the file is in the pool, and its types are found by their names. Another file may define types of the same
// names: users have copies of known files, with file names of their own.
bool has_file(const pb::DescriptorPool& pool, const std::string& name) {
  const pb::FileDescriptor* file = pool.FindFileByName(name);
  if (file == nullptr) return false;
  for (int at = 0; at < file->message_type_count(); ++at) {
    const pb::Descriptor* type = file->message_type(at);
    if (pool.FindMessageTypeByName(type->full_name()) != type) return false;
  }
  for (int at = 0; at < file->enum_type_count(); ++at) {
    const pb::EnumDescriptor* type = file->enum_type(at);
    if (pool.FindEnumTypeByName(type->full_name()) != type) return false;
  }
  return true;
}

// Leaves the imports of `file` that `pool` has, once each; the others are returned.
std::vector<std::string> settle_imports(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file) {
  const std::vector<std::string> imports(file.dependency().begin(), file.dependency().end());
  const std::unordered_set<int> public_ones(file.public_dependency().begin(), file.public_dependency().end());
  file.clear_dependency();
  file.clear_public_dependency();
  file.clear_weak_dependency();
  std::vector<std::string> missing;
  std::unordered_set<std::string_view> seen;
  for (int at = 0; at < static_cast<int>(imports.size()); ++at) {
    const std::string& name = imports[static_cast<std::size_t>(at)];
    if (!seen.insert(name).second) continue;
    if (!has_file(pool, name)) {
      missing.push_back(name);
      continue;
    }
    if (public_ones.contains(at)) file.add_public_dependency(file.dependency_size());
    file.add_dependency(name);
  }
  return missing;
}

std::unique_ptr<pb::DescriptorPool> build_known_files() {
  auto pool = std::make_unique<pb::DescriptorPool>();
  for (const pb::FileDescriptor* compiled : library_files()) {
    pb::FileDescriptorProto file;
    compiled->CopyTo(&file);
    const bool is_built = pool->BuildFile(file) != nullptr;
    JD_ASSERT(is_built, compiled->name());
  }
  for (const embedded_file& known : embedded_files()) {
    const auto read = read_source(known.text, known.name);
    const bool is_built = read && build_file(*pool, **read, std::string(known.name), known.name);
    JD_ASSERT(is_built, known.name);
  }
  return pool;
}

}  // namespace

bool is_fixed_file(std::string_view name) noexcept {
  return is_library_file(name) || name == "confluent/meta.proto" || name == "confluent/type/decimal.proto";
}

bool has_missing_import(const pb::DescriptorPool& pool, const pb::FileDescriptorProto& file) {
  return std::any_of(file.dependency().begin(), file.dependency().end(),
                     [&](const std::string& name) { return !has_file(pool, name); });
}

std::unique_ptr<pb::DescriptorPool> make_type_pool() {
  static const std::unique_ptr<const pb::DescriptorPool> known_files = build_known_files();
  return std::make_unique<pb::DescriptorPool>(known_files.get());
}

result<const pb::FileDescriptor*> build_file(pb::DescriptorPool& pool, source& read, const std::string& name,
                                             std::string_view shown_name) {
  read.file->set_name(name);
  prepare(*read.file);
  const std::vector<std::string> missing = settle_imports(pool, *read.file);
  pool_errors errors(read);
  for (const std::string& import : missing) {
    errors.found.add(
        -1, 0,
        fmt::format("\"{}\" is imported, but {}", import,
                    is_known_file(import) ? "a reference defines some of its types" : "isn't among the references"));
  }
  const pb::FileDescriptor* built = pool.BuildFileCollectingErrors(*read.file, &errors);
  if (built == nullptr) return errors.found.as_error(shown_name);
  return built;
}

}  // namespace jackdaw::schema::proto
