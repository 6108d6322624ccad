#include <fmt/format.h>

#include "api/json_writer.hpp"
#include "browser_policy.hpp"
#include "routes/routes.hpp"
#include "session_routes.hpp"

namespace jackdaw::console {

struct oidc_start_body {
  std::string return_to;
};

struct oidc_start_response {
  std::string authorization_url;
};

inline json_type describe(tag<oidc_start_body>) {
  return object_type("OidcSignIn", {field("return_to", &oidc_start_body::return_to,
                                          "The view to open afterwards, such as `#/topics`. Other URLs are ignored.")
                                        .range(0, 1024)});
}

inline json_type describe(tag<oidc_start_response>) {
  return object_type("OidcRedirect", {field("authorization_url", &oidc_start_response::authorization_url)});
}

inline json_type describe(tag<oidc_response>) {
  using T = oidc_response;
  return object_type({}, {field("code", &T::code), field("state", &T::state), field("error", &T::error),
                          field("error_description", &T::error_description), field("iss", &T::issuer)});
}

namespace {

bool has_https(const public_url& url) noexcept { return url.text.starts_with("https:"); }

// The return from the provider is a cross-site navigation, which carries no SameSite=Strict cookies.
std::string state_cookie_header(const session_cookie& cookie, const public_url& url) {
  return set_cookie_header(cookie, has_https(url), "Lax");
}

void serve_oidc_start(oidc_flow& flow, const http::request& request, http::responder& respond) {
  // The body is parsed before authentication, outside the memory budget.
  if (request.body.size() > 8192) throw api_error(413, "A single sign-on request must not exceed 8 KiB");
  oidc_start_body body;
  read_json(request.body, type_of<oidc_start_body>(), &body);
  const auto& url = flow.console_url();
  // The browser would store the state cookie for this host, and not send it to the callback.
  if (const auto* origin = request.header("origin"); origin != nullptr && *origin != url.origin)
    throw api_error(409, fmt::format("Single sign-on works only at {} (jackdaw.console.public.url)", url.text));
  flow.start(std::move(body.return_to), request.peer_address,
             [&url, send = std::move(respond)](result<oidc_redirect> redirect) mutable {
               if (!redirect)
                 return send(to_response({503, "The identity provider is unavailable. The server log has the cause"}));
               http::response response{.body = to_json(oidc_start_response{redirect->authorization_url})};
               response.headers.emplace_back("Set-Cookie", state_cookie_header(redirect->state, url));
               send(std::move(response));
             });
}

// The session cookie stays SameSite=Strict: the page is public, and its own API requests are same-site.
http::response redirect_to_console(const public_url& url, const oidc_result& outcome) {
  http::response response{.status = 303, .body = "{}"};
  const auto query = outcome.error.empty() ? std::string() : fmt::format("?sign_in_error={}", outcome.error);
  response.headers.emplace_back("Location", url.text + query + outcome.return_to);
  if (outcome.session) response.headers.emplace_back("Set-Cookie", set_cookie_header(*outcome.session, has_https(url)));
  if (outcome.used_state) response.headers.emplace_back("Set-Cookie", state_cookie_header(*outcome.used_state, url));
  return response;
}

void serve_oidc_callback(oidc_flow& flow, const http::request& request, http::responder& respond) {
  oidc_response response;
  // Providers add parameters of their own, which read_parameters would reject.
  for (const auto& [name, value] : request.query) {
    if (name == "code") response.code = value;
    if (name == "state") response.state = value;
    if (name == "error") response.error = value;
    if (name == "error_description") response.error_description = value;
    if (name == "iss") response.issuer = value;
  }
  flow.finish(std::move(response), http::cookies_of(request), request.peer_address,
              [&flow, send = std::move(respond)](oidc_result outcome) mutable {
                send(redirect_to_console(flow.console_url(), outcome));
              });
}

}  // namespace

void serve_oidc(oidc_flow* flow, const http::request& request, http::responder& respond) {
  if (flow == nullptr) throw api_error(404, "Single sign-on is disabled: jackdaw.console.oidc.issuer.url is not set");
  if (request.method == "POST") return serve_oidc_start(*flow, request, respond);
  serve_oidc_callback(*flow, request, respond);
}

void add_oidc_routes(route_table& routes) {
  const route_doc start{"startOidcSignIn", "Start a single sign-on",
                        "Sets a state cookie and returns the identity provider's URL, which the browser must open."};
  routes
      .add({"POST", oidc_start_path, route_effect::read, start, &type_of<nothing>(), &type_of<oidc_start_body>(),
            &type_of<oidc_start_response>()})
      .is_public = true;
  const route_doc finish{"finishOidcSignIn", "Complete a single sign-on",
                         "The OpenID Connect redirect URI. Redirects to the console, with a session cookie or with "
                         "the query parameter `sign_in_error`."};
  auto& callback = routes.add(
      {"GET", oidc_callback_path, route_effect::read, finish, &type_of<oidc_response>(), nullptr, &type_of<nothing>()});
  callback.status = 303;
  callback.is_public = true;
}

}  // namespace jackdaw::console
