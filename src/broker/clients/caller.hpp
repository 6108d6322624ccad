// A caller: the client or node that sends requests, and what is known of it. A connection has one, made anew by each
// login, and hands it to its requests, which keep the one that they began with.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jackdaw::security {
struct access_policy;
}

namespace jackdaw::broker {

// As Kafka names users in ACLs and quotas: "User:alice".
struct principal {
  std::string type = "User";
  std::string name = "ANONYMOUS";

  bool operator==(const principal&) const = default;
};

inline std::string to_string(const principal& identity) { return identity.type + ':' + identity.name; }

// The type of nodes of the cluster when they ask by themselves, not for a client. Of all logins only that by
// security::node_mechanism gives it.
inline constexpr std::string_view node_principal_type = "Node";

// The proof of a client that logged in by a delegation token (KIP-48): it doesn't prove that the client is the token's
// owner.
inline constexpr std::string_view token_proof = "a delegation token";

// The proof of an HTTP client that sent an OAuth bearer token.
inline constexpr std::string_view bearer_proof = "a token";
// The proof of a console user who signed in through the identity provider.
inline constexpr std::string_view oidc_proof = "OpenID Connect";

// The result of authentication. It travels whole with a request, because a group's DENY ACL must apply on every node.
struct authenticated_identity {
  authenticated_identity(principal who, std::vector<std::string> member_of, std::string token = {})
      : user(std::move(who)), groups(std::move(member_of)), token_id(std::move(token)) {}

  principal user;
  std::vector<std::string> groups;
  std::string token_id;
  bool is_scram_user = false;
};

struct caller {
  principal identity;
  std::string name = to_string(identity);  // as ACLs have it
  std::string host = {};                   // the address, without a port
  std::string proof = {};  // how the caller proved its name: "a certificate", a SASL mechanism; empty: not at all
  // No ACL is asked: ACLs are off, or this is a super user, or a node that asks for itself.
  bool may_do_everything = false;
  // What the settings say of rights at the broker that knows the caller; outlives it. Null: as on this node.
  const security::access_policy* policy = nullptr;
  std::vector<std::string> groups = {};  // sorted and distinct, without the prefix "Group:"
  std::string token_id = {};             // of the delegation token that the caller authenticated with
  bool is_scram_user = false;            // authenticated with a SCRAM credential in the metadata log
};
using caller_ptr = std::shared_ptr<const caller>;

inline authenticated_identity identity_of_caller(const caller& c) { return {c.identity, c.groups, c.token_id}; }

// "127.0.0.1:4711" and "[::1]:4711" without the port, and the brackets.
inline std::string_view host_of(std::string_view endpoint) noexcept {
  const auto colon = endpoint.rfind(':');
  auto host = endpoint.substr(0, colon);
  if (host.size() > 1 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  return host;
}

}  // namespace jackdaw::broker
