#include "missing_rights.hpp"

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::cli {
namespace {

// The user name in ACLs. Only the broker knows the user of a certificate, a token or a Kerberos ticket.
std::string user_of(const net::client_security& login) {
  if (login.mechanism.empty()) return login.tls ? "USER" : "ANONYMOUS";
  const bool is_token = login.mechanism == security::oauth_mechanism || login.identity.is_delegated;
  return is_token || login.kerberos ? "USER" : word_for_shell(login.identity.user);
}

}  // namespace

failure with_way_to_rights(context& ctx, failure why) {
  constexpr std::string_view end_of_codes = "_AUTHORIZATION_FAILED";  // Kafka has one for each type of resource
  if (why.text.find(end_of_codes) == std::string::npos) return why;
  // The message quotes the source of a cluster link, whose ACLs this cluster cannot explain.
  if (why.text.find("failed at the source") != std::string::npos) return why;
  const auto client = attempt([&] { return &ctx.client(); });
  if (!client) return why;
  why.text += "; an administrator can find the missing ACLs with: jackdaw acl explain " +
              user_of((*client)->options().security) + ' ' + ctx.use;
  return why;
}

}  // namespace jackdaw::cli
