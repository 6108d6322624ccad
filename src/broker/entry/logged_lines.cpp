#include "logged_lines.hpp"

#include <utility>

namespace jackdaw::broker {
namespace {

constexpr std::size_t named_max = 100;
constexpr std::size_t name_bytes_max = 249;  // as long as a topic's

}  // namespace

bool logged_lines::add(std::string_view whom, std::string_view line) {
  auto known = by_client_.find(whom);
  if (known == by_client_.end())
    known = by_client_.try_emplace(std::string(by_client_.size() < named_max ? whom : "")).first;
  auto& about = known->second;
  if (about.lines.should_say(line)) return true;
  ++about.left_out;
  about.last_left_out = line;
  return false;
}

std::vector<logged_lines::rest> logged_lines::take_rest() {
  std::vector<rest> out;
  for (auto& [whom, about] : by_client_) {
    if (about.left_out != 0)
      out.push_back({whom, std::exchange(about.left_out, 0), std::exchange(about.last_left_out, {})});
  }
  return out;
}

std::string_view shown_name(std::string_view name) noexcept { return name.substr(0, name_bytes_max); }

}  // namespace jackdaw::broker
