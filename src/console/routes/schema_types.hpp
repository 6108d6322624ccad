// The parameters, request bodies and responses of /subjects.
#pragma once

#include "jackdaw/admin/schemas.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "routes.hpp"

namespace jackdaw::console {

// The registry ignores an empty path segment, which would widen a request.
template <class T>
json_field subject_field() {
  return field("subject", &T::subject).required().range(1, default_string_bytes_max).example("orders-value");
}

template <class T>
json_field schema_version_field(std::string_view name, std::int32_t T::*member) {
  return field(name, member).required().range(1, INT32_MAX).example("1");
}

struct subject_filter {
  bool is_deleted = false;
};
inline json_type describe(tag<subject_filter>) {
  return object_type({}, {field("deleted", &subject_filter::is_deleted, "List the soft-deleted subjects instead")});
}

struct subject_path {
  std::string subject;
};
inline json_type describe(tag<subject_path>) { return object_type({}, {subject_field<subject_path>()}); }

struct version_path {
  std::string subject;
  std::string version;
};
inline json_type describe(tag<version_path>) {
  using T = version_path;
  return object_type({}, {subject_field<T>(),
                          field("version", &T::version, "A number, or latest").required().range(1, 10).example("1")});
}

inline constexpr std::string_view hard_delete_text = "Hard delete: records that use the schema become unreadable";

struct subject_deletion {
  std::string subject;
  bool is_permanent = false;
};
inline json_type describe(tag<subject_deletion>) {
  using T = subject_deletion;
  return object_type({}, {subject_field<T>(), field("permanent", &T::is_permanent, hard_delete_text)});
}

struct version_deletion {
  std::string subject;
  std::int32_t version = 0;
  bool is_permanent = false;
};
inline json_type describe(tag<version_deletion>) {
  using T = version_deletion;
  return object_type({}, {subject_field<T>(), schema_version_field("version", &T::version),
                          field("permanent", &T::is_permanent, hard_delete_text)});
}

inline json_type describe(tag<admin::subject_summary>) {
  using T = admin::subject_summary;
  return object_type("SubjectSummary", {field("subject", &T::subject).searchable(),
                                        field("version", &T::version, "In lists, the latest version"),
                                        field("id", &T::id), field("type", &T::type)});
}

struct subject_description {
  std::string subject;
  std::vector<std::int32_t> versions;
  std::vector<std::int32_t> deleted_versions;
  std::optional<std::string> level;
  std::optional<std::string> topic;
};
inline json_type describe(tag<subject_description>) {
  using T = subject_description;
  return object_type("Subject",
                     {field("subject", &T::subject), field("versions", &T::versions),
                      field("deleted_versions", &T::deleted_versions, "Soft-deleted versions"),
                      field("compatibility", &T::level, "The effective level; null without DESCRIBE_CONFIGS"),
                      field("topic", &T::topic, "The topic that the subject is named after, if it exists")});
}

inline json_type describe(tag<admin::schema_reference>) {
  using T = admin::schema_reference;
  return object_type("SchemaReference", {field("name", &T::name).required(), subject_field<T>(),
                                         schema_version_field("version", &T::version)});
}

inline json_type describe(tag<admin::subject_version>) {
  using T = admin::subject_version;
  return object_type(
      "SubjectVersion",
      {field("subject", &T::subject), field("version", &T::version), field("id", &T::id), field("type", &T::type),
       field("schema", &T::schema, "Indented, unless it exceeds 512 KiB"), field("references", &T::references)});
}

struct schema_diff_query {
  std::string subject;
  std::int32_t from = 0;
  std::int32_t to = 0;
};
inline json_type describe(tag<schema_diff_query>) {
  using T = schema_diff_query;
  return object_type({},
                     {subject_field<T>(), schema_version_field("from", &T::from), schema_version_field("to", &T::to)});
}

struct schema_diff {
  std::string text;
};
inline json_type describe(tag<schema_diff>) {
  return object_type("SchemaDiff", {field("diff", &schema_diff::text, "A unified diff; empty if the texts are equal")});
}

inline json_type describe(tag<schema::schema_type>) {
  using T = schema::schema_type;
  return enum_type<T>({{"AVRO", T::avro}, {"PROTOBUF", T::protobuf}, {"JSON", T::json}});
}

struct schema_body {
  std::optional<schema::schema_type> type;
  std::string schema;
  std::vector<admin::schema_reference> references;
  bool must_normalize = false;
};
inline json_type describe(tag<schema_body>) {
  using T = schema_body;
  return object_type("NewSchema", {field("schema", &T::schema).required().range(1, 1 << 20).example(R"("string")"),
                                   field("type", &T::type, "Default: detected from the schema"),
                                   field("references", &T::references).range(0, 1000),
                                   field("normalize", &T::must_normalize, "Cosmetic changes create no new version")});
}

inline json_type describe(tag<admin::schema_verdict>) {
  using T = admin::schema_verdict;
  const auto version = +[](const T& v) { return v.why.version == 0 ? std::nullopt : std::optional(v.why.version); };
  const auto level = +[](const T& v) { return v.why.level.empty() ? std::nullopt : std::optional(v.why.level); };
  const auto reasons = +[](const T& v) { return v.why.reasons; };
  return object_type("CompatibilityCheck",
                     {field("compatible", &T::is_compatible), computed("version", version, "The incompatible version"),
                      computed("compatibility", level, "The violated level"), computed("reasons", reasons)});
}

inline json_type describe(tag<schema::compatibility>) {
  using T = schema::compatibility;
  auto type = enum_type<T>({});
  for (int n = 0; n <= static_cast<int>(T::full_transitive); ++n)
    type.choices.emplace_back(name_of(static_cast<T>(n)), n);
  return type;
}

struct level_body {
  std::optional<schema::compatibility> level;
};
inline json_type describe(tag<level_body>) {
  return object_type(
      "NewCompatibility",
      {field("compatibility", &level_body::level, "Null removes the subject's own level").required().example("FULL")});
}

}  // namespace jackdaw::console
