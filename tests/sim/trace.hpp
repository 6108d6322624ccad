// What happened, as a number that two equal runs share, and the last of it in words for whoever looks for a mistake.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::sim {

class trace {
 public:
  // `who` is a node's id, or 0 for clients and faults; `what` is a literal.
  void note(int who, duration at, const char* what, std::uint64_t a = 0, std::uint64_t b = 0);
  // The same in words of its own.
  void say(int who, duration at, std::string sentence);
  // Bytes that somebody was sent.
  void mix(bytes_view bytes);
  // From now on sentences are also printed, when they are said.
  void speak(const char* prefix = "") noexcept { aloud_prefix_ = prefix; }

  std::uint64_t hash() const noexcept { return hash_; }
  // Oldest first.
  std::vector<std::string> last_of(int who) const;

 private:
  struct line {
    duration at{};
    const char* what = nullptr;  // null: `words`
    std::uint64_t a = 0;
    std::uint64_t b = 0;
    std::string words;
  };
  static constexpr std::size_t kept = 60;
  struct ring {
    std::array<line, kept> lines;
    std::size_t count = 0;
    line& next() { return lines[count++ % kept]; }
  };

  void mix(std::uint64_t x) noexcept;
  ring& of(int who);

  std::uint64_t hash_ = 0x243f6a8885a308d3ULL;
  std::vector<ring> rings_;
  const char* aloud_prefix_ = nullptr;  // null: silent
};

// "12.345678"
std::string in_seconds(duration d);

}  // namespace jackdaw::sim
