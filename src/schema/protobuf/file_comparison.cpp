#include "protobuf/file_comparison.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <unordered_set>

#include "protobuf/field_kinds.hpp"
#include "protobuf/substitutes.hpp"

namespace jackdaw::schema::proto {
namespace {

// Adds a part to a path for as long as it lives.
class entered_path {
 public:
  entered_path(std::string& path, std::string_view part) : path_(path), length_(path.size()) {
    path_ += '/';
    path_ += part;
  }
  ~entered_path() { path_.resize(length_); }
  entered_path(const entered_path&) = delete;
  entered_path& operator=(const entered_path&) = delete;

 private:
  std::string& path_;
  std::size_t length_;
};

// "Order.Parcel" of ".shop.Order.Parcel": a package's name is compared once, for the files.
std::string_view name_in_package(const pb::Descriptor& message) {
  const std::size_t package = message.file()->package().size();
  return std::string_view(message.full_name()).substr(package == 0 ? 0 : package + 1);
}

// Messages that fields declare by themselves are compared with the fields.
std::unordered_set<const pb::Descriptor*> groups_in(const pb::Descriptor& message) {
  std::unordered_set<const pb::Descriptor*> found;
  for (int at = 0; at < message.field_count(); ++at) {
    const pb::FieldDescriptor& field = *message.field(at);
    if (field.type() == pb::FieldDescriptor::TYPE_GROUP) found.insert(field.message_type());
  }
  return found;
}

// The writer's oneofs that the reader hasn't at all, not even one of their fields: those may go.
std::vector<bool> find_gone_oneofs(const pb::Descriptor& reader, const pb::Descriptor& writer) {
  std::vector<bool> is_gone;
  for (int at = 0; at < writer.real_oneof_decl_count(); ++at) {
    const pb::OneofDescriptor& oneof = *writer.oneof_decl(at);
    const pb::OneofDescriptor* same = reader.FindOneofByName(oneof.name());
    bool remains = same != nullptr && !same->is_synthetic();
    for (int member = 0; member < oneof.field_count() && !remains; ++member) {
      remains = reader.FindFieldByNumber(oneof.field(member)->number()) != nullptr;
    }
    is_gone.push_back(!remains);
  }
  return is_gone;
}

constexpr std::string_view message_is_missing = "a message in the {writer} schema is missing from the {reader} schema";

// Messages by their names, all others by those of the language.
std::string_view type_text(const pb::FieldDescriptor& field) {
  if (field.is_map()) return "map";
  return field.message_type() == nullptr ? field.type_name() : std::string_view(field.message_type()->full_name());
}

std::string types_text(const pb::FieldDescriptor& reader, const pb::FieldDescriptor& writer) {
  return fmt::format("{} has type {} in the {{reader}} schema and type {} in the {{writer}} schema",
                     written_name(reader.name()), type_text(reader), type_text(writer));
}

std::string field_part(const pb::FieldDescriptor& field) {
  const pb::OneofDescriptor* oneof = field.real_containing_oneof();
  return oneof == nullptr ? fmt::format("{}", field.number()) : fmt::format("{}/{}", oneof->name(), field.number());
}

}  // namespace

std::vector<difference> file_comparison::run() {
  has_changed_.push_back(false);
  compare_files();
  while (unit_ < imported_.size() && !is_full()) {
    const auto [reader, writer] = imported_[unit_++];
    std::string name(name_in_package(*reader));
    std::replace(name.begin(), name.end(), '.', '/');
    const entered_path path(path_, name);
    compare_messages(*reader, *writer);
  }
  spread_changes();
  return found_.take();
}

void file_comparison::compare_files() {
  if (reader_.package() != writer_.package()) {
    add("PACKAGE_CHANGED",
        fmt::format("the package is \"{}\" in the {{reader}} schema and \"{}\" in the {{writer}} schema",
                    reader_.package(), writer_.package()));
  }
  for (int at = 0; at < writer_.message_type_count() && !is_full(); ++at) {
    const pb::Descriptor& writer = *writer_.message_type(at);
    const entered_path path(path_, writer.name());
    const pb::Descriptor* reader = reader_.FindMessageTypeByName(writer.name());
    if (reader != nullptr) {
      compare_messages(*reader, writer);
    } else {
      add("MESSAGE_REMOVED", message_is_missing);
    }
  }
}

void file_comparison::compare_messages(const pb::Descriptor& reader, const pb::Descriptor& writer) {
  find_new_oneofs(reader, writer);
  compare_fields(reader, writer);
  const auto groups = groups_in(writer);
  for (int at = 0; at < writer.nested_type_count() && !is_full(); ++at) {
    const pb::Descriptor& nested = *writer.nested_type(at);
    if (nested.options().map_entry() || groups.contains(&nested)) continue;
    const entered_path path(path_, nested.name());
    const pb::Descriptor* same = reader.FindNestedTypeByName(nested.name());
    if (same != nullptr && !same->options().map_entry()) {
      compare_messages(*same, nested);
    } else {
      add("MESSAGE_REMOVED", message_is_missing);
    }
  }
}

// Of several fields in a oneof only the last one is kept: a writer may have set those that were apart before.
void file_comparison::find_new_oneofs(const pb::Descriptor& reader, const pb::Descriptor& writer) {
  for (int at = 0; at < reader.real_oneof_decl_count() && !is_full(); ++at) {
    const pb::OneofDescriptor& oneof = *reader.oneof_decl(at);
    std::unordered_set<const void*> origins;  // the writer's oneofs, and fields outside any
    int outside = 0;
    for (int member = 0; member < oneof.field_count(); ++member) {
      const pb::FieldDescriptor* before = writer.FindFieldByNumber(oneof.field(member)->number());
      if (before == nullptr) continue;
      const pb::OneofDescriptor* together = before->real_containing_oneof();
      if (together == nullptr) ++outside;
      origins.insert(together == nullptr ? static_cast<const void*>(before) : together);
    }
    if (origins.size() < 2) continue;
    const entered_path path(path_, oneof.name());
    add(outside > 1 ? "MULTIPLE_FIELDS_MOVED_TO_ONEOF" : "FIELD_MOVED_TO_EXISTING_ONEOF",
        "a oneof in the {reader} schema contains fields that can be set together in the {writer} schema");
  }
}

void file_comparison::compare_fields(const pb::Descriptor& reader, const pb::Descriptor& writer) {
  const std::vector<bool> is_gone = find_gone_oneofs(reader, writer);
  for (int at = 0; at < writer.field_count() && !is_full(); ++at) {
    const pb::FieldDescriptor& before = *writer.field(at);
    const pb::FieldDescriptor* now = reader.FindFieldByNumber(before.number());
    const entered_path path(path_, field_part(now == nullptr ? before : *now));
    if (now == nullptr) {
      report_missing(before, is_gone);
    } else {
      compare_field(*now, before);
    }
  }
  for (int at = 0; at < reader.field_count() && !is_full(); ++at) {
    const pb::FieldDescriptor& now = *reader.field(at);
    if (!now.is_required() || writer.FindFieldByNumber(now.number()) != nullptr) continue;
    const entered_path path(path_, field_part(now));
    add("REQUIRED_FIELD_ADDED",
        fmt::format("the {{reader}} schema requires {}, which is missing from the {{writer}} schema",
                    written_name(now.name())));
  }
}

void file_comparison::report_missing(const pb::FieldDescriptor& field, const std::vector<bool>& is_gone) {
  if (field.is_required()) {
    add("REQUIRED_FIELD_REMOVED",
        fmt::format("the {{reader}} schema is missing {}, which the {{writer}} schema requires",
                    written_name(field.name())));
  }
  const pb::OneofDescriptor* oneof = field.real_containing_oneof();
  if (oneof == nullptr || is_gone[static_cast<std::size_t>(oneof->index())]) return;
  add("ONEOF_FIELD_REMOVED",
      fmt::format("the {{reader}} schema is missing {}, which is part of the oneof in the {{writer}} schema",
                  written_name(field.name())));
}

void file_comparison::compare_field(const pb::FieldDescriptor& reader, const pb::FieldDescriptor& writer) {
  const field_kind kind = kind_of(reader);
  if (kind != kind_of(writer)) {
    return add("FIELD_KIND_CHANGED", types_text(reader, writer));
  }
  switch (kind) {
    case field_kind::scalar: return compare_scalars(reader, writer);
    case field_kind::message: return compare_references(reader, writer);
    case field_kind::group: return compare_messages(*reader.message_type(), *writer.message_type());
    case field_kind::map:
      compare_field(*reader.message_type()->map_key(), *writer.message_type()->map_key());
      compare_field(*reader.message_type()->map_value(), *writer.message_type()->map_value());
  }
}

void file_comparison::compare_scalars(const pb::FieldDescriptor& reader, const pb::FieldDescriptor& writer) {
  if (group_of(reader) != group_of(writer)) {
    return add("FIELD_SCALAR_KIND_CHANGED", types_text(reader, writer));
  }
  const written_label now = label_of(reader), before = label_of(writer);
  if (now == before || now == written_label::none || before == written_label::none) return;
  if (group_of(reader) == scalar_group::text) return;
  add("FIELD_NUMERIC_LABEL_CHANGED",
      fmt::format("the numeric field {} has a different label in the {{reader}} schema than in the {{writer}} schema",
                  written_name(reader.name())));
}

void file_comparison::compare_references(const pb::FieldDescriptor& reader, const pb::FieldDescriptor& writer) {
  const pb::Descriptor& now = *reader.message_type();
  const pb::Descriptor& before = *writer.message_type();
  if (name_in_package(now) != name_in_package(before)) {
    return add("FIELD_NAMED_TYPE_CHANGED", types_text(reader, writer));
  }
  const bool are_declared_here = now.file() == &reader_ && before.file() == &writer_;
  const bool are_known = &now == &before;  // all pools share the known files
  if (are_declared_here || are_known) return;
  const auto [pair, is_new] = known_.emplace(message_pair(&now, &before), imported_.size() + 1);
  if (is_new) {
    imported_.emplace_back(&now, &before);
    has_changed_.push_back(false);
  }
  references_.push_back({path_, unit_, pair->second});
}

void file_comparison::spread_changes() {
  unit_ = 0;  // which no field refers to
  std::vector<std::vector<const reference*>> referring(has_changed_.size());
  for (const reference& one : references_) referring[one.to].push_back(&one);
  std::vector<std::size_t> changed;
  for (std::size_t unit = 1; unit < has_changed_.size(); ++unit) {
    if (has_changed_[unit]) changed.push_back(unit);
  }
  while (!changed.empty() && !is_full()) {
    const std::size_t unit = changed.back();
    changed.pop_back();
    for (const reference* field : referring[unit]) {
      if (is_full()) return;
      path_ = field->path;
      add("FIELD_NAMED_TYPE_CHANGED",
          "the {reader} schema imports a type that is incompatible with the {writer} schema");
      if (field->from == 0 || has_changed_[field->from]) continue;
      has_changed_[field->from] = true;
      changed.push_back(field->from);
    }
  }
}

void file_comparison::add(std::string_view kind, std::string_view description) {
  if (is_full()) return;
  std::string path = path_ == "#" ? "#/" : path_;
  std::string sentence = fmt::format("At '{}', {}", path, description);
  found_.add({std::string(kind), std::move(path), std::move(sentence)});
  has_changed_[unit_] = true;
}

}  // namespace jackdaw::schema::proto
