#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "avro/types.hpp"
#include "jackdaw/base/result.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {

// Why a value isn't one of its type, and in which field. Fields are added on the way out of them, so that a value that
// fits pays nothing for its place. What notes a fault returns false, for the function that found it to return.
class value_fault {
 public:
  bool note(std::string reason) {
    reason_ = std::move(reason);
    around_.clear();
    return false;
  }
  bool within(const field& around) { return within(around.name); }
  // `key` must outlive this object.
  bool within(std::string_view key) {
    around_.push_back({key, std::nullopt});
    return false;
  }
  bool within_element(std::size_t index) {
    around_.push_back({{}, index});
    return false;
  }

  // "items.0.price"
  std::string path(std::size_t bytes_max) const {
    std::string text;
    for (auto at = around_.rbegin(); at != around_.rend() && text.size() <= bytes_max; ++at) {
      if (at != around_.rbegin()) text += '.';
      text += at->index ? std::to_string(*at->index) : std::string(at->name);
    }
    return shortened(std::move(text), bytes_max);
  }

  // "field order.price: 2.5 is not a valid int"
  error as_error(errc code) const {
    constexpr std::size_t path_bytes_max = 200;
    return fail(code, fmt::format("{}: {}", around_.empty() ? "the value" : "field " + path(path_bytes_max), reason_));
  }

 private:
  struct step {
    std::string_view name;
    std::optional<std::size_t> index;
  };

  std::string reason_;
  std::vector<step> around_;  // the innermost one first
};

}  // namespace jackdaw::schema::avro
