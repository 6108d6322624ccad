#include "candidates.hpp"

#include <set>

#include "guids.hpp"

namespace jackdaw::registry {
namespace {

// Collects the texts behind references, what others refer to first. No recursion: chains may be as long as users like.
class dependency_walk {
 public:
  // `reader` needs permission to read every referenced subject. Null disables the check.
  dependency_walk(const registry_table& table, std::string_view type, schema_age age, const inquiry* reader)
      : table_(table), type_(type), age_(age), reader_(reader) {}

  // Gives references to the latest version its number.
  refusable<std::vector<schema::dependency>> collect(const subject_name& subject,
                                                     std::vector<metadata::schema_reference>& references) {
    for (auto& reference : references) {
      const auto version = resolve(subject, reference);
      if (!version) return version.error();
      reference.version = *version;
    }
    open_.push_back({subject, {}, nullptr, &references});
    while (!open_.empty()) {
      if (const auto done = step(); !done) return done.error();
    }
    return std::move(found_);
  }

 private:
  struct open_schema {
    subject_name subject;
    std::string name;  // that its referrer has for it
    const metadata::registered_schema* schema;
    const std::vector<metadata::schema_reference>* references;
    std::size_t next = 0;
  };

  refusable<void> step() {
    open_schema& top = open_.back();
    if (top.next == top.references->size()) {
      if (top.schema) found_.push_back({std::move(top.name), top.schema->text});
      open_.pop_back();
      return {};
    }
    const auto& reference = (*top.references)[top.next++];
    if (!seen_.insert(reference.name).second) return {};
    const auto version = resolve(top.subject, reference);
    if (!version) return version.error();
    const subject_name subject = named_from(top.subject, reference.subject);
    const auto* stored = table_.find_subject(subject.full())->versions.find(*version);
    const auto& schema = *table_.find_schema(subject.context, stored->schema_id)->schema;
    if (schema.type != type_)
      return invalid_schema("Invalid schema: its reference '" + reference.name + "' is of type " + schema.type);
    bytes_ += schema.text.size();
    if (bytes_ > schema::text_bytes_max) return invalid_schema("Invalid schema: the referenced schemas are too large");
    open_.push_back({subject, reference.name, &schema, &schema.references});
    return {};
  }

  refusable<std::int32_t> resolve(const subject_name& from, const metadata::schema_reference& reference) const {
    const std::string subject = named_from(from, reference.subject).full();
    // Checked first, so that the response does not reveal whether the subject or the version exists.
    if (reader_ && !reader_->is_allowed(needed_right::read, subject)) return denied(subject);
    const auto* entry = table_.find_subject(subject);
    const std::int32_t version = entry && reference.version == -1 ? entry->latest : reference.version;
    const auto* stored = entry ? entry->versions.find(version) : nullptr;
    if (stored && (!stored->is_deleted || age_ == schema_age::old)) return version;
    return invalid_schema("Invalid schema, details: No schema reference found for subject \"" + subject +
                          "\" and version " + std::to_string(reference.version));
  }

  const registry_table& table_;
  std::string_view type_;
  schema_age age_;
  const inquiry* reader_;
  std::vector<open_schema> open_;  // from the user's schema down
  std::set<std::string> seen_;
  std::vector<schema::dependency> found_;
  std::size_t bytes_ = 0;
};

refusal unparsable(schema::schema_type type, const error& why) {
  return invalid_schema("Invalid schema of type " + std::string(schema::name_of(type)) + ", details: " + why.detail);
}

}  // namespace

refusable<candidate> parse_candidate(const inquiry& q, const subject_name& subject, schema_request request,
                                     schema_age age, bool must_normalize) {
  if (request.is_blank()) return invalid_schema("Empty schema");
  auto dependencies =
      dependency_walk(q.table, schema::name_of(request.type), age, &q).collect(subject, request.references);
  if (!dependencies) return dependencies.error();
  auto parsed = q.parsed.parse(request.type, request.text, *dependencies);
  if (!parsed) return unparsable(request.type, parsed.error());
  const auto fault = age == schema_age::is_new ? (*parsed)->fault_if_new() : std::nullopt;
  if (fault) return unparsable(request.type, *fault);
  auto schema = std::make_shared<metadata::registered_schema>();
  schema->type = schema::name_of(request.type);
  schema->text = must_normalize ? (*parsed)->normalized() : (*parsed)->canonical();
  schema->references = std::move(request.references);
  schema->metadata = std::move(request.metadata);
  schema->rule_set = std::move(request.rule_set);
  schema->guid = guid_of(*schema);
  return candidate{std::move(*parsed), std::move(schema)};
}

refusable<schema::schema_ptr> parse_stored(const inquiry& q, const subject_name& subject,
                                           const metadata::registered_schema& schema, shown_references shown) {
  auto references = schema.references;
  const inquiry* reader = shown == shown_references::yes ? &q : nullptr;
  const auto dependencies = dependency_walk(q.table, schema.type, schema_age::old, reader).collect(subject, references);
  if (!dependencies) return dependencies.error();
  const auto type = schema::type_named(schema.type);
  auto parsed = q.parsed.parse(*type, schema.text, *dependencies);
  if (!parsed) return unparsable(*type, parsed.error());
  return std::move(*parsed);
}

}  // namespace jackdaw::registry
