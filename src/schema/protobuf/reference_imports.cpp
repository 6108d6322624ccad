#include "protobuf/reference_imports.hpp"

#include <google/protobuf/descriptor.pb.h>

#include <set>
#include <string>

#include "protobuf/declarations.hpp"

namespace jackdaw::schema::proto {
namespace {

// Importing all references instead would take time that grows with the square of their count.
class used_references {
 public:
  explicit used_references(const pb::DescriptorPool& pool) : pool_(pool) {}

  // A scope is a full name with a dot behind it, or empty.
  void add_messages(const message_declarations& messages, const std::string& scope) {
    for (const pb::DescriptorProto& message : messages) {
      const std::string inner = scope + message.name() + '.';
      add_fields(message.field(), inner);
      add_fields(message.extension(), inner);
      add_messages(message.nested_type(), inner);
    }
  }

  void add_fields(const field_declarations& fields, const std::string& scope) {
    for (const pb::FieldDescriptorProto& field : fields) {
      add_type(field.type_name(), scope);
      add_type(field.extendee(), scope);
    }
  }

  // The library chooses among the scopes later.
  void add_type(const std::string& name, std::string_view scope) {
    if (name.empty()) return;
    if (name.starts_with('.')) return add_full_name(name.substr(1));
    add_full_name(name);
    for (auto dot = scope.find('.'); dot != std::string_view::npos; dot = scope.find('.', dot + 1)) {
      add_full_name(std::string(scope.substr(0, dot + 1)) + name);
    }
  }

  const std::set<std::string>& names() const noexcept { return names_; }

 private:
  void add_full_name(const std::string& name) {
    const pb::FileDescriptor* file = pool_.FindFileContainingSymbol(name);
    if (file != nullptr && file->pool() == &pool_) names_.insert(file->name());
  }

  const pb::DescriptorPool& pool_;
  std::set<std::string> names_;
};

}  // namespace

void import_used_references(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file) {
  used_references used(pool);
  const std::string scope = file.package().empty() ? "" : file.package() + '.';
  used.add_messages(file.message_type(), scope);
  used.add_fields(file.extension(), scope);
  for (const pb::ServiceDescriptorProto& service : file.service()) {
    for (const pb::MethodDescriptorProto& method : service.method()) {
      used.add_type(method.input_type(), scope);
      used.add_type(method.output_type(), scope);
    }
  }
  for (const std::string& name : used.names()) file.add_dependency(name);
}

}  // namespace jackdaw::schema::proto
