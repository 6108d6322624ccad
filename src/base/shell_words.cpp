#include "jackdaw/base/shell_words.hpp"

#include <algorithm>
#include <cctype>

namespace jackdaw {

std::string word_for_shell(std::string_view name) {
  const bool is_plain = std::all_of(name.begin(), name.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("._-:/=,@+").find(static_cast<char>(c)) != std::string_view::npos;
  });
  if (is_plain && !name.empty()) return std::string(name);
  std::string out = "'";
  for (const char c : name) {
    if (c == '\'') {
      out += R"('\'')";
    } else {
      out += std::iscntrl(static_cast<unsigned char>(c)) != 0 ? '?' : c;
    }
  }
  return out + '\'';
}

}  // namespace jackdaw
