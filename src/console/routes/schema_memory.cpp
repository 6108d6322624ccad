#include "schema_memory.hpp"

#include <algorithm>
#include <exception>
#include <map>

namespace jackdaw::console {
namespace {

// The peak memory of a parse, without the expansion of names and patterns. The factors are measured.
std::size_t schema_parse_bytes(schema::schema_type type, std::string_view text) {
  constexpr std::size_t per_protobuf_byte = 90;
  constexpr std::size_t per_comment_byte = 8;
  if (type != schema::schema_type::protobuf) return 2 * parsed_size(text);
  std::size_t bytes = 0;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    const std::string_view code = line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
    const bool is_comment = code.starts_with("// ") && code.find("*/") == std::string_view::npos;
    bytes += line.size() * (is_comment ? per_comment_byte : per_protobuf_byte);
    text.remove_prefix(line.size());
  }
  return bytes;
}

// A reference without a context is in the context of the subject that has the reference.
std::string referenced_subject(const std::string& from, const std::string& subject) {
  return from.starts_with(":.") && !subject.starts_with(":.") ? from.substr(0, from.find(':', 1) + 1) + subject
                                                              : subject;
}

// The versions that the registry compares a candidate with, where -1 is the latest. An unknown level could be
// transitive.
std::vector<std::int32_t> compared_versions(admin::registry_client& registry, const std::string& subject) {
  admin::registry_question request{.path = {"config", subject}};
  request.query.emplace_back("defaultToGlobal", "true");
  const auto config = registry.ask(request);
  if (!config.is_refusal() && !admin::text_at(config.body, "compatibilityLevel").ends_with("_TRANSITIVE")) return {-1};
  const auto versions = registry.ask({.path = {"subjects", subject, "versions"}});
  if (versions.status >= 500) throw admin::refused(versions);
  std::vector<std::int32_t> numbers;
  if (!versions.is_refusal())
    for (const auto& number : versions.body.as_array()) numbers.push_back(number.to_number<std::int32_t>());
  return numbers;
}

class parse_reservation {
 public:
  parse_reservation(api_call& call, admin::registry_client& registry) : call_(call), registry_(registry) {}

  // A null result means that the version does not exist or that the caller may not read it.
  boost::json::value fetch(const std::string& subject, std::int32_t version) {
    admin::registry_question request{
        .path = {"subjects", subject, "versions", version == -1 ? "latest" : std::to_string(version)}};
    if (version != -1) request.query.emplace_back("deleted", "true");
    auto response = registry_.ask(request);
    if (response.status >= 500) throw admin::refused(response);
    return response.is_refusal() ? boost::json::value() : std::move(response.body);
  }

  void cover(const std::string& subject, schema::schema_type type, std::string_view text,
             std::vector<admin::schema_reference> references) {
    for (auto& reference : references) reference.subject = referenced_subject(subject, reference.subject);
    needed_ = 0;
    add(schema_parse_bytes(type, text));
    const auto dependencies = admin::dependencies_of(references, [&](const admin::schema_reference& wanted) {
      auto found = fetch_reference(wanted);
      add(schema_parse_bytes(type, admin::text_at(found, "schema")));
      if (admin::references_in(found).empty()) return found;
      for (auto& reference : found.at("references").as_array())
        reference.at("subject") = referenced_subject(wanted.subject, admin::text_at(reference, "subject"));
      return found;
    });
    // Only a parse finds out how far names and patterns expand, so this trial runs within the reservation.
    std::exception_ptr shortage;
    const schema::memory_charge charge = [&](std::size_t bytes) -> result<void> {
      try {
        add(bytes);
        return {};
      } catch (const api_error&) {
        shortage = std::current_exception();
        return fail(errc::too_large, "the schema exceeds the console's memory budget");
      }
    };
    const auto parse = type == schema::schema_type::avro   ? schema::parse_avro
                       : type == schema::schema_type::json ? schema::parse_json
                                                           : schema::parse_protobuf;
    [[maybe_unused]] const auto parsed = parse(text, dependencies, charge);
    if (shortage) std::rethrow_exception(shortage);
  }

 private:
  // The versions of a subject share most references, and the budget is charged for every response.
  const boost::json::value& fetch_reference(const admin::schema_reference& wanted) {
    const auto [entry, is_new] = referenced_.try_emplace({wanted.subject, wanted.version});
    if (is_new) entry->second = fetch(wanted.subject, wanted.version);
    return entry->second;
  }

  void add(std::size_t bytes) {
    needed_ += bytes;
    if (needed_ > call_.memory_limit)
      throw api_error(413,
                      "Schema too large for the console: parsing it or an earlier version of the subject needs more "
                      "memory than jackdaw.memory.console.bytes allows. Increase that setting, or use: jackdaw schema");
    if (needed_ <= reserved_) return;
    call_.reserve(needed_ - reserved_);
    reserved_ = needed_;
  }

  api_call& call_;
  admin::registry_client& registry_;
  std::map<std::pair<std::string, std::int32_t>, boost::json::value> referenced_;
  std::size_t needed_ = 0;
  std::size_t reserved_ = 0;
};

}  // namespace

void reserve_schema_parsing(api_call& call, admin::registry_client& registry, const std::string& subject,
                            const admin::schema_candidate& candidate) {
  parse_reservation reservation(call, registry);
  reservation.cover(subject, candidate.type, candidate.schema, candidate.references);
  for (const std::int32_t version : compared_versions(registry, subject)) {
    const auto stored = admin::read_subject_version(reservation.fetch(subject, version));
    const auto type = schema::type_named(stored.type);
    if (type && !stored.schema.empty()) reservation.cover(subject, *type, stored.schema, stored.references);
  }
}

}  // namespace jackdaw::console
