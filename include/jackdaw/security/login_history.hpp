// What is remembered of passwords that come again and again, as with each request of HTTP. One thread each.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>

#include "jackdaw/base/time.hpp"

namespace jackdaw::security {

// Passwords that were found right, or those found wrong, so that the milliseconds that a check takes are spent once in
// five minutes, not at each request. Of a password it keeps only a digest that means nothing to who doesn't know this
// process's secret.
class checked_passwords {
 public:
  explicit checked_passwords(std::string secret) : secret_(std::move(secret)) {}

  // `stored` is what the password is compared with: once that has changed, nobody is known by the old one.
  std::string digest_of(std::string_view user, std::string_view password, std::string_view stored) const;
  bool has(const std::string& digest, time_point now) const;
  void add(std::string digest, time_point now);

 private:
  const std::string secret_;
  std::unordered_map<std::string, time_point> until_;
};

// Wrong ones, so that guessing takes long: who tries from one address to be one user may try ten different wrong
// passwords in a row, and then one a second.
class wrong_passwords {
 public:
  // Zero: the password may be checked, and counts as wrong until it was right. Else how long to wait.
  duration try_one(std::string_view address, std::string_view user, time_point now);
  void was_right(std::string_view address, std::string_view user);

  std::size_t size() const noexcept { return paid_until_.size(); }

 private:
  std::unordered_map<std::string, time_point> paid_until_;  // each wrong one moves it on by a second
  std::size_t sweep_at_ = 0;                                // when there are so many
};

}  // namespace jackdaw::security
