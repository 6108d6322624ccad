#include "json/documents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <charconv>
#include <utility>

#include "json/uri.hpp"

namespace jackdaw::schema::json_schema {
namespace {

// A longer `$id` isn't known as an address: those within it would repeat it.
constexpr std::size_t uri_bytes_max = 4096;

constexpr std::pair<std::string_view, draft> draft_addresses[] = {
    {"json-schema.org/draft-04/schema", draft::draft_04},
    {"json-schema.org/draft-06/schema", draft::draft_06},
    {"json-schema.org/draft-07/schema", draft::draft_07},
    {"json-schema.org/draft/2019-09/schema", draft::draft_2019_09},
    {"json-schema.org/draft/2020-12/schema", draft::draft_2020_12},
};

std::string_view without_protocol(std::string_view uri) noexcept {
  for (const std::string_view protocol : {"http://", "https://"})
    if (uri.starts_with(protocol)) return uri.substr(protocol.size());
  return uri;
}

// The drafts' own schemas, which describe schemas. They aren't kept: where one is referred to, any schema will do.
bool is_meta_schema(std::string_view address) noexcept {
  return without_protocol(address).starts_with("json-schema.org/draft");
}

// Values under these keywords are data, which may look like schemas.
bool is_data(std::string_view keyword) noexcept {
  return keyword == "enum" || keyword == "const" || keyword == "default" || keyword == "examples";
}

const std::string_view* text_at(const json_object& schema, std::string_view keyword) noexcept {
  const json_value* value = schema.find(keyword);
  return value == nullptr ? nullptr : value->text();
}

// One step of a JSON pointer: "a~1b" is the member "a/b".
std::string pointer_step(std::string_view written) {
  std::string step = percent_decoded(written);
  boost::algorithm::replace_all(step, "~1", "/");
  boost::algorithm::replace_all(step, "~0", "~");
  return step;
}

const json_value* part_of(const json_value& value, const std::string& step) noexcept {
  if (const auto* object = value.object()) return object->find(step);
  const auto* items = value.array();
  std::size_t position = 0;
  const char* end = step.data() + step.size();
  if (items == nullptr || std::from_chars(step.data(), end, position).ptr != end || position >= items->size())
    return nullptr;
  return &(*items)[position];
}

const json_value& any_schema() {
  static const json_value schema{true};
  return schema;
}

}  // namespace

draft draft_of(const json_value& schema) noexcept {
  const json_object* object = schema.object();
  const std::string_view* uri = object == nullptr ? nullptr : text_at(*object, "$schema");
  if (uri != nullptr)
    for (const auto& [address, named] : draft_addresses)
      if (without_protocol(*uri).starts_with(address)) return named;
  return draft::draft_07;
}

const resource& documents::add(std::string name, document_ptr document) {
  const json_value& text = texts_.emplace_back(std::move(document))->root();
  resource& whole = resources_.emplace_back();
  whole = {name, &text, &text, draft_of(text), {}};
  by_uri_.try_emplace(std::move(name), &whole);
  by_schema_.try_emplace(&text, &whole);
  index(text, whole);
  return *by_schema_.at(&text);
}

void documents::index(const json_value& value, resource& within) {
  if (const json_array* items = value.array())
    for (const json_value& item : *items) index(item, within);
  const json_object* object = value.object();
  if (object == nullptr) return;
  resource* inner = index_identity(*object, value, within);
  for (const json_member& member : object->members())
    if (!is_data(member.name)) index(member.value, *inner);
}

// Notes the names that a schema gives itself, and returns the resource that it belongs to.
resource* documents::index_identity(const json_object& schema, const json_value& value, resource& within) {
  const std::string_view* id = text_at(schema, within.rules == draft::draft_04 ? "id" : "$id");
  // Beside a reference, older drafts ignore everything else.
  if (within.rules <= draft::draft_07 && schema.find("$ref") != nullptr) id = nullptr;
  const auto [address, fragment] = divide(id == nullptr ? std::string_view() : *id);
  resource* named = &within;
  std::string uri = address.empty() ? std::string() : resolve(within.uri, address);
  if (!uri.empty() && uri.size() <= uri_bytes_max) {
    if (within.schema != &value) {
      named = &resources_.emplace_back();
      *named = {{}, &value, within.document, within.rules, {}};
      by_schema_.insert_or_assign(&value, named);
    }
    named->uri = uri;
    by_uri_.try_emplace(std::move(uri), named);
  }
  if (!fragment.empty()) named->anchors.try_emplace(std::string(fragment), &value);
  for (const std::string_view keyword : {"$anchor", "$dynamicAnchor"})
    if (const std::string_view* anchor = text_at(schema, keyword))
      named->anchors.try_emplace(std::string(*anchor), &value);
  return named;
}

const resource* documents::find(const resource& from, std::string_view address) const {
  // The registry's references have the names that the texts use, whatever these would be relative to.
  const std::string_view name = address.starts_with("./") ? address.substr(2) : address;
  for (const std::string& uri : {resolve(from.uri, address), std::string(address), std::string(name)})
    if (const auto found = by_uri_.find(uri); found != by_uri_.end()) return found->second;
  return nullptr;
}

std::optional<location> documents::follow_pointer(const resource& from, const json_value& start,
                                                  std::string_view pointer) const {
  location reached = enter({nullptr, &from}, start);
  while (!pointer.empty()) {
    pointer.remove_prefix(1);  // the slash
    const std::size_t end = std::min(pointer.find('/'), pointer.size());
    const json_value* part = part_of(*reached.schema, pointer_step(pointer.substr(0, end)));
    if (part == nullptr) return std::nullopt;
    reached = enter(reached, *part);
    pointer.remove_prefix(end);
  }
  return reached;
}

result<location> documents::follow(const resource& from, std::string_view reference) const {
  const auto [address, fragment] = divide(reference);
  const resource* target = address.empty() ? &from : find(from, address);
  if (target == nullptr && is_meta_schema(address)) return location{&any_schema(), &from};
  if (target == nullptr)
    return fail(errc::invalid_argument,
                fmt::format("cannot resolve $ref \"{}\": add \"{}\" to the references", reference, address));
  if (fragment.empty()) return location{target->schema, target};
  if (const auto anchor = target->anchors.find(std::string(fragment)); anchor != target->anchors.end())
    return location{anchor->second, target};
  if (fragment.starts_with('/')) {
    // Many texts count from the outermost schema although an `$id` stands between.
    for (const json_value* start : {target->schema, target->document})
      if (const auto found = follow_pointer(*target, *start, fragment)) return *found;
  }
  return fail(errc::invalid_argument, fmt::format("cannot resolve $ref \"{}\": \"{}\" not found", reference, fragment));
}

location documents::enter(const location& parent, const json_value& schema) const {
  const auto own = by_schema_.find(&schema);
  return {&schema, own == by_schema_.end() ? parent.within : own->second};
}

}  // namespace jackdaw::schema::json_schema
