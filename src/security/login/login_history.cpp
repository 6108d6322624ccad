#include "jackdaw/security/login_history.hpp"

#include <algorithm>

#include "digests.hpp"

namespace jackdaw::security {
namespace {

constexpr duration remembered_for = std::chrono::minutes(5);
constexpr std::size_t remembered_max = 4096;

constexpr duration each_wrong_one_costs = std::chrono::seconds(1);
constexpr int wrong_in_a_row = 10;
constexpr std::size_t swept_from = 1024;

// Sizes before texts: no two different ones run together into the same.
void append(std::string& to, std::string_view text) { to.append(std::to_string(text.size())).append(":").append(text); }

std::string key_of(std::string_view address, std::string_view user) {
  std::string key;
  append(key, address);
  return key.append(user);
}

}  // namespace

std::string checked_passwords::digest_of(std::string_view user, std::string_view password,
                                         std::string_view stored) const {
  std::string all;
  for (const auto part : {user, password, stored}) append(all, part);
  return hmac_of(metadata::scram_mechanism::sha_256, secret_, all);
}

bool checked_passwords::has(const std::string& digest, time_point now) const {
  const auto found = until_.find(digest);
  return found != until_.end() && now < found->second;
}

void checked_passwords::add(std::string digest, time_point now) {
  if (until_.size() >= remembered_max) std::erase_if(until_, [now](const auto& one) { return one.second <= now; });
  if (until_.size() >= remembered_max) until_.clear();  // each is checked once more
  until_.insert_or_assign(std::move(digest), now + remembered_for);
}

duration wrong_passwords::try_one(std::string_view address, std::string_view user, time_point now) {
  if (paid_until_.size() >= std::max(sweep_at_, swept_from)) {
    std::erase_if(paid_until_, [now](const auto& one) { return one.second <= now; });
    sweep_at_ = paid_until_.size() * 2;
  }
  auto& paid_until = paid_until_.try_emplace(key_of(address, user), now).first->second;
  const auto wait = paid_until - now - (wrong_in_a_row - 1) * each_wrong_one_costs;
  if (wait > duration::zero()) return wait;
  paid_until = std::max(paid_until, now) + each_wrong_one_costs;
  return duration::zero();
}

void wrong_passwords::was_right(std::string_view address, std::string_view user) {
  const auto found = paid_until_.find(key_of(address, user));
  if (found != paid_until_.end()) found->second -= each_wrong_one_costs;
}

}  // namespace jackdaw::security
