#include "session_routes.hpp"

#include "api/json_writer.hpp"
#include "browser_policy.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/security/access.hpp"
#include "routes/routes.hpp"

namespace jackdaw::console {

struct sign_in_body {
  std::string username;
  std::string password;
  std::string token;
};

struct session_status {
  bool authentication_required = false;
  std::vector<authentication_method> methods;
  bool signed_in = false;
  std::optional<std::string> principal;
  std::optional<std::vector<std::string>> groups;
  std::optional<authentication_method> authenticated_by;
  std::optional<std::int64_t> expires_at_ms;
  std::optional<bool> read_only;
  std::optional<bool> authorizer_enabled;
  std::optional<std::int32_t> node_id;
  std::optional<std::string> cluster_id;
  std::optional<std::string> version;
  std::optional<bool> revocation_pending;
};

inline json_type describe(tag<authentication_method>) {
  using T = authentication_method;
  return enum_type<T>(
      {{"password", T::password}, {"token", T::token}, {"certificate", T::certificate}, {"oidc", T::oidc}});
}

inline json_type describe(tag<sign_in_body>) {
  using T = sign_in_body;
  // The name is part of the cookie, which browsers limit to 4 KiB.
  return object_type(
      "SignIn",
      {field("username", &T::username, "A user name, or the ID of a delegation token").range(0, 2048).example("alice"),
       field("password", &T::password).example("secret"),
       field("token", &T::token, "A bearer token, instead of a user name and password")});
}

inline json_type describe(tag<session_status>) {
  using T = session_status;
  return object_type(
      "Session", {field("authentication_required", &T::authentication_required), field("signed_in", &T::signed_in),
                  field("methods", &T::methods, "The accepted credentials"), field("principal", &T::principal),
                  field("groups", &T::groups, "With a session cookie, only the groups that have ACLs"),
                  field("authenticated_by", &T::authenticated_by),
                  field("expires_at_ms", &T::expires_at_ms, "Null unless a session cookie authenticates the caller"),
                  field("read_only", &T::read_only), field("node_id", &T::node_id), field("cluster_id", &T::cluster_id),
                  field("version", &T::version),
                  field("authorizer_enabled", &T::authorizer_enabled, "Whether this node enforces ACLs"),
                  field("revocation_pending", &T::revocation_pending,
                        "True after a sign-out if other brokers may still accept the cookie; otherwise null")});
}

namespace {

// `user` is null if the caller must sign in first.
http::response session_response(const broker::server_info& server, const authenticator& users, const identity* user,
                                bool is_revocation_pending = false) {
  session_status status;
  if (is_revocation_pending) status.revocation_pending = true;
  status.methods = users.methods();
  status.authentication_required = users.is_required();
  if (user != nullptr) {
    status.signed_in = user->method.has_value();
    status.principal = caller_principal(user->caller);
    status.groups = user->caller.groups;
    std::erase(*status.groups, security::unknown_groups);
    status.authenticated_by = user->method;
    if (user->session_expires) status.expires_at_ms = user->session_expires->value;
    status.read_only = server.config.is_console_read_only;
    status.authorizer_enabled = security::access_policy_of(server.config).is_enforced;
    status.node_id = server.config.node_id.value();
    status.cluster_id = server.cluster_id;
    status.version = server.version;
  }
  return {.body = to_json(status)};
}

security::http_credentials sign_in_credentials(const authenticator& users, std::string_view text) {
  constexpr std::size_t body_bytes_max = 64 * 1024;  // parsed before authentication, outside the memory budget
  if (text.size() > body_bytes_max) throw api_error(413, "A sign-in request must not exceed 64 KiB");
  sign_in_body body;
  read_json(text, type_of<sign_in_body>(), &body);
  if (!users.is_required()) throw api_error(409, "Cannot sign in: this cluster does not authenticate its clients");
  using scheme = security::http_credentials::scheme;
  if (!body.token.empty() && body.username.empty() && body.password.empty()) return {scheme::token, {}, body.token};
  if (!body.token.empty() || body.username.empty() || body.password.empty())
    throw api_error(400, "Expected either a username and a password, or a token");
  // SASL PLAIN separates its fields with NUL.
  if ((body.username + body.password).find('\0') != std::string::npos)
    throw api_error(400, "The username and password must not contain NUL characters");
  return {scheme::password, body.username, body.password};
}

}  // namespace

void serve_session(const broker::server_info& server, authenticator& users, const http::request& request,
                   http::responder& respond, std::shared_ptr<audit::record> audited) {
  std::optional<security::http_credentials> credentials;
  if (request.method == "POST") credentials = sign_in_credentials(users, request.body);
  // A browser must reach the sign-in form even if it sends the credentials of a proxy.
  const bool has_credentials =
      credentials || (request.header("authorization") != nullptr && !is_browser_request(request));
  const bool is_sign_out = request.method == "DELETE";
  // The authenticator records sign-ins and sign-outs.
  if (credentials || is_sign_out) audited = nullptr;
  auto done = [&server, &users, has_credentials, is_sign_out, is_secure = is_secure_request(request),
               audited = std::move(audited), send = std::move(respond)](authenticator::outcome outcome) mutable {
    if (auto* rejection = std::get_if<http::response>(&outcome))
      return send(has_credentials ? std::move(*rejection) : session_response(server, users, nullptr));
    const auto& [user, cookie, is_revocation_pending] = std::get<authenticated>(outcome);
    if (audited && user.method)
      audited->who = broker::audit_actor_of(user.caller, audited->who.path, audited->who.listener);
    auto response = session_response(server, users, is_sign_out ? nullptr : &user, is_revocation_pending);
    if (cookie) response.headers.emplace_back("Set-Cookie", set_cookie_header(*cookie, is_secure));
    send(std::move(response));
  };
  if (credentials) {
    users.sign_in(std::move(*credentials), request.peer_address, std::move(done));
  } else if (is_sign_out) {
    users.sign_out(request, std::move(done));
  } else {
    users.authenticate(request, std::move(done));
  }
}

void add_session_routes(route_table& routes) {
  const auto add = [&routes](std::string_view method, route_doc doc, const json_type* body) {
    routes.add({method, "/session", route_effect::read, doc, &type_of<nothing>(), body, &type_of<session_status>()})
        .is_public = true;
  };
  add("GET",
      {"getSession", "Describe the caller's session",
       "If the caller must sign in first, the fields after `methods` are null."},
      nullptr);
  add("POST", {"signIn", "Sign in", "Sets a session cookie that every broker accepts."}, &type_of<sign_in_body>());
  add("DELETE", {"signOut", "Sign out", "Deletes the session cookie and revokes it on all brokers."}, nullptr);
}

}  // namespace jackdaw::console
