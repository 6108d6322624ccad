#include "schema_references.hpp"

#include <algorithm>

#include "registry_client.hpp"

namespace jackdaw::cli {

namespace {

void gather(const std::vector<schema_reference>& references, const version_lookup& look_up,
            std::vector<std::string>& seen, std::vector<schema::dependency>& found) {
  for (const auto& reference : references) {
    if (std::find(seen.begin(), seen.end(), reference.name) != seen.end()) continue;
    seen.push_back(reference.name);
    auto referred = look_up(reference);
    gather(references_in(referred), look_up, seen, found);
    found.push_back({reference.name, text_at(referred, "schema")});
  }
}

}  // namespace

std::vector<schema_reference> references_in(const boost::json::value& answer) {
  std::vector<schema_reference> out;
  const auto* list = answer.is_object() ? answer.get_object().if_contains("references") : nullptr;
  if (list == nullptr || !list->is_array()) return out;
  for (const auto& r : list->get_array())
    out.push_back({text_at(r, "name"), text_at(r, "subject"), number_at(r, "version")});
  return out;
}

std::vector<schema::dependency> dependencies_of(const std::vector<schema_reference>& references,
                                                const version_lookup& look_up) {
  std::vector<std::string> seen;
  std::vector<schema::dependency> found;
  gather(references, look_up, seen, found);
  return found;
}

}  // namespace jackdaw::cli
