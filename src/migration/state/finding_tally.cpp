#include "finding_tally.hpp"

#include <fmt/format.h>

namespace jackdaw::migration {
namespace {

constexpr std::size_t tally_names_max = 3;

}  // namespace

void finding_tally::add(std::string_view name, const findings& found) {
  for (const auto& f : found) {
    auto& e = by_code_.try_emplace(f.code, entry{f}).first->second;
    if (f.level > e.first.level) e.first = f;
    if (e.count != 0 && e.last_name == name) continue;
    e.last_name = name;
    if (++e.count <= tally_names_max) e.names += fmt::format("{}{:?}", e.count == 1 ? "" : ", ", name.substr(0, 255));
  }
}

findings finding_tally::summary() const {
  findings all;
  for (const auto& [code, e] : by_code_) {
    auto& message = all.emplace_back(e.first).message;
    if (message.ends_with('.')) message.pop_back();
    message += ". Affected: " + e.names;
    message += e.count > tally_names_max ? fmt::format(" and {} more.", e.count - tally_names_max) : ".";
  }
  return all;
}

}  // namespace jackdaw::migration
