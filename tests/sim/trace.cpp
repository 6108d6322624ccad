#include "trace.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <cstring>

namespace jackdaw::sim {

void trace::mix(std::uint64_t x) noexcept {
  hash_ ^= x;
  hash_ *= 0x9e3779b97f4a7c15ULL;
  hash_ ^= hash_ >> 32;
}

void trace::mix(bytes_view bytes) {
  std::size_t at = 0;
  for (; at + 8 <= bytes.size(); at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data() + at, 8);
    mix(word);
  }
  std::uint64_t rest = bytes.size();
  std::memcpy(&rest, bytes.data() + at, std::min<std::size_t>(bytes.size() - at, 7));
  mix(rest);
}

trace::ring& trace::of(int who) {
  const auto at = static_cast<std::size_t>(who);
  if (rings_.size() <= at) rings_.resize(at + 1);
  return rings_[at];
}

void trace::note(int who, duration at, const char* what, std::uint64_t a, std::uint64_t b) {
  mix(static_cast<std::uint64_t>(at.count()) ^ (static_cast<std::uint64_t>(who) << 56));
  mix(a ^ static_cast<std::uint64_t>(what[0]) << 48);
  mix(b);
  auto& l = of(who).next();
  l.at = at;
  l.what = what;
  l.a = a;
  l.b = b;
}

void trace::say(int who, duration at, std::string sentence) {
  mix(static_cast<std::uint64_t>(at.count()));
  mix(as_bytes(sentence));
  if (aloud_prefix_ != nullptr) {
    fmt::print("{} {}{}: {}\n", in_seconds(at), aloud_prefix_, who == 0 ? "-" : std::to_string(who), sentence);
    std::fflush(stdout);  // the process may end any time
  }
  auto& l = of(who).next();
  l.at = at;
  l.what = nullptr;
  l.words = std::move(sentence);
}

std::vector<std::string> trace::last_of(int who) const {
  std::vector<std::string> out;
  if (static_cast<std::size_t>(who) >= rings_.size()) return out;
  const auto& r = rings_[static_cast<std::size_t>(who)];
  for (std::size_t i = r.count > kept ? r.count - kept : 0; i < r.count; ++i) {
    const auto& l = r.lines[i % kept];
    out.push_back(in_seconds(l.at) + ' ' + (l.what == nullptr ? l.words : fmt::format("{} {} {}", l.what, l.a, l.b)));
  }
  return out;
}

std::string in_seconds(duration d) {
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(d).count();
  return fmt::format("{}.{:06}", us / 1'000'000, us % 1'000'000);
}

}  // namespace jackdaw::sim
