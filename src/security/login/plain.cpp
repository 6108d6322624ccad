// PLAIN (RFC 4616): [whom to act as] NUL who NUL password.
#include "digests.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::security {
namespace {

sasl_outcome fail_plain(std::string reason, std::string_view user = {}) {
  sasl_outcome out;
  out.user = std::string(user);
  out.reason = std::move(reason);
  return out;
}

struct plain_message {
  std::string_view acts_as;
  std::string_view name;
  std::string_view password;
};

std::optional<plain_message> parts_of_plain(std::string_view token) {
  const auto first = token.find('\0');
  const auto second = first == std::string_view::npos ? first : token.find('\0', first + 1);
  if (second == std::string_view::npos || token.find('\0', second + 1) != std::string_view::npos) return std::nullopt;
  return plain_message{token.substr(0, first), token.substr(first + 1, second - first - 1), token.substr(second + 1)};
}

class plain_exchange final : public sasl_exchange {
 public:
  plain_exchange(const password_map& users, check_password is_stored)
      : users_(users), is_stored_(std::move(is_stored)) {}

  std::optional<sasl_question> question_in(std::string_view token) const override {
    const auto said = parts_of_plain(token);
    if (!is_stored_ || !said || is_listed(*said)) return std::nullopt;
    return sasl_question{std::string(said->name), std::string(said->password)};
  }

  sasl_outcome step(std::string_view token) override {
    const auto said = parts_of_plain(token);
    if (!said) return fail_plain("malformed PLAIN message: expected three NUL-separated fields");
    const auto& [acts_as, name, password] = *said;
    if (name.empty()) return fail_plain("the user name is empty");
    if (password.empty()) return fail_plain("the password is empty", name);
    if (!acts_as.empty() && acts_as != name) return fail_plain("the authorization ID differs from the user name", name);
    if (!is_listed(*said) && !(is_stored_ && is_stored_(std::string(name), password)))
      return fail_plain("unknown user or wrong password", name);
    sasl_outcome out;
    out.what = sasl_outcome::state::done;
    out.user = std::string(name);
    return out;
  }

 private:
  bool is_listed(const plain_message& said) const {
    const auto known = users_.find(said.name);
    // An unknown user's password is compared, too.
    return are_same_secrets(known == users_.end() ? std::string_view() : known->second, said.password) &&
           known != users_.end();
  }

  const password_map& users_;
  check_password is_stored_;
};

}  // namespace

std::unique_ptr<sasl_exchange> make_plain_exchange(const password_map& users, check_password is_stored) {
  return std::make_unique<plain_exchange>(users, std::move(is_stored));
}

}  // namespace jackdaw::security
