#include "jackdaw/admin/seeded_random.hpp"

#include <random>
#include <string_view>

namespace jackdaw::admin {

random_source seeded_random() {
  std::random_device device;
  return random_source((static_cast<std::uint64_t>(device()) << 32) | device());
}

std::string new_password() {
  constexpr std::string_view letters = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnpqrstuvwxyz23456789";
  constexpr std::size_t size = 24;
  std::random_device source;
  std::uniform_int_distribution<std::size_t> any(0, letters.size() - 1);
  std::string text;
  while (text.size() < size) text += letters[any(source)];
  return text;
}

}  // namespace jackdaw::admin
