// The text of a state that a client keeps: base-36 numbers and length-prefixed strings, each followed by a dot.
// Scan cursors use this encoding, and cursors of earlier releases must remain valid.
#pragma once

#include <array>
#include <charconv>
#include <cstdint>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

inline constexpr int state_token_radix = 36;

class state_token_writer {
 public:
  void numbers(std::initializer_list<std::int64_t> values) {
    for (const auto value : values) {
      std::array<char, 16> digits{};
      out_.append(digits.begin(), std::to_chars(digits.begin(), digits.end(), value, state_token_radix).ptr) += '.';
    }
  }
  void text(std::string_view value) {
    numbers({std::ssize(value)});
    out_.append(value) += '.';
  }
  std::string finish() { return std::move(out_); }

 private:
  std::string out_;
};

// Throws a usage failure for any text that is truncated or out of range.
class state_token_reader {
 public:
  explicit state_token_reader(std::string_view text, failure (*rejection)() = invalid)
      : rest_(text), rejection_(rejection) {}

  static failure invalid() { return usage("Invalid token: expected a token from an earlier response"); }

  template <class T = std::int64_t>
  T number(std::int64_t min, std::int64_t max) {
    std::int64_t value = 0;
    const auto [end, problem] = std::from_chars(rest_.begin(), rest_.end(), value, state_token_radix);
    if (problem != std::errc() || value < min || value > max) throw rejection_();
    take(static_cast<std::size_t>(end - rest_.begin()));
    return static_cast<T>(value);
  }
  std::string_view text(std::size_t size_max) {
    return take(number<std::size_t>(0, static_cast<std::int64_t>(size_max)));
  }
  uuid topic_id() {
    const auto id = parse_uuid(text(36));
    if (!id) throw rejection_();
    return *id;
  }
  bool is_at_end() const { return rest_.empty(); }
  void finish() const {
    if (!is_at_end()) throw rejection_();
  }

 private:
  std::string_view take(std::size_t size) {
    if (size >= rest_.size() || rest_[size] != '.') throw rejection_();
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size + 1);
    return taken;
  }

  std::string_view rest_;
  failure (*rejection_)();
};

}  // namespace jackdaw::admin
