#include "jackdaw/admin/schema_references.hpp"

#include <set>

#include "jackdaw/admin/registry_client.hpp"

namespace jackdaw::admin {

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
  struct open_schema {
    schema::dependency dependency;
    std::vector<schema_reference> references;
    std::size_t next = 0;
  };
  // No recursion, because users choose the length of a chain.
  std::vector<open_schema> path{{{}, references}};
  std::set<std::string> seen;
  std::vector<schema::dependency> found;
  while (!path.empty()) {
    auto& top = path.back();
    if (top.next == top.references.size()) {
      if (path.size() > 1) found.push_back(std::move(top.dependency));
      path.pop_back();
    } else if (const auto& reference = top.references[top.next++]; seen.insert(reference.name).second) {
      const auto referred = look_up(reference);
      path.push_back({{reference.name, text_at(referred, "schema")}, references_in(referred)});
    }
  }
  return found;
}

}  // namespace jackdaw::admin
