// Web pages and a server that only this machine can reach.
#include "browser_guard.hpp"
#include "support.hpp"

namespace jackdaw::http {
namespace {

using namespace testing;

int status_for(std::uint16_t port, const std::string& host, const std::string& origin = "") {
  client c(port);
  EXPECT_TRUE(c.send("GET /x HTTP/1.1\r\nHost: " + host + "\r\nUser-Agent: Mozilla/5.0\r\n" +
                     (origin.empty() ? "" : "Origin: " + origin + "\r\n") + "\r\n"));
  return c.receive().value_or(reply{}).status;
}

request with_header(std::string name, std::string value) {
  request asked;
  asked.headers.emplace_back(std::move(name), std::move(value));
  return asked;
}

TEST(http_browsers, only_names_of_this_machine_reach_a_loopback_listener) {
  running_server server;
  for (const char* host : {"localhost", "LOCALHOST:8081", "127.0.0.1", "127.1.2.3:80", "[::1]:8081", "a.localhost"})
    EXPECT_EQ(status_for(server.port, host), 200) << host;
  for (const char* host : {"evil.example", "evil.example:8081", "localhost.evil.example", "127.0.0.1.evil.example",
                           "10.0.0.1", "notlocalhost", "", "[::1].evil.example", "[::2]"})
    EXPECT_EQ(status_for(server.port, host), 421) << host;
}

TEST(http_browsers, a_proxys_form_of_the_target_names_the_host_that_counts) {
  running_server server;
  EXPECT_EQ(client(server.port).ask("GET http://127.0.0.1:80/x").body, "GET /x ");
  EXPECT_EQ(client(server.port).ask("GET http://evil.example/x", "Accept-Language: en\r\n\r\n").status, 421);
}

TEST(http_browsers, other_listeners_have_any_name) {
  browser_rules rules;  // asked directly: such a listener would be open to the network while the test runs
  EXPECT_FALSE(refuse_origin(rules, "broker.example", with_header("referer", "")));
  rules.is_loopback = true;
  EXPECT_TRUE(refuse_origin(rules, "broker.example", with_header("referer", "")));
}

TEST(http_browsers, other_listeners_reject_only_browsers_with_unknown_public_names) {
  browser_rules rules{.own_hosts = {"proxy.example"}, .node_names = {"node.example"}};
  auto browser = with_header("user-agent", "Mozilla/5.0");
  EXPECT_FALSE(refuse_origin(rules, "other.example", browser)) << "PowerShell";
  EXPECT_FALSE(refuse_origin(rules, "other.example", with_header("accept-language", "*"))) << "Node.js";
  browser.headers.emplace_back("accept-language", "en");
  for (const char* host : {"proxy.example", "node.example:8081", "10.0.0.1", "kafka:8081", "a.b.svc.cluster.local"})
    EXPECT_FALSE(refuse_origin(rules, host, browser)) << host;
  EXPECT_TRUE(refuse_origin(rules, "other.example", browser));
  EXPECT_FALSE(refuse_origin({}, "other.example", browser)) << "a node without a console";
  EXPECT_TRUE(refuse_origin(rules, "other.example", with_header("origin", "http://other.example")));
  rules.has_tls = true;
  EXPECT_FALSE(refuse_origin(rules, "other.example", browser));
}

TEST(http_browsers, a_strict_listener_checks_every_client_on_any_address) {
  const browser_rules rules{.node_names = {"node.example"}, .requires_known_host = true};
  for (const char* host : {"localhost:9680", "node.example", "10.0.0.1", "[::2]:1"})
    EXPECT_FALSE(refuse_origin(rules, host, request{})) << host;
  for (const char* host : {"other.example", "other", "10.0.0.1.other.example"})
    EXPECT_TRUE(refuse_origin(rules, host, request{})) << host;
  EXPECT_TRUE(refuse_origin(rules, "node.example:9680", with_header("origin", "http://node.example")));
}

TEST(http_browsers, programs_behind_a_proxy_have_any_name_and_browsers_do_not) {
  const browser_rules rules{.is_loopback = true};
  EXPECT_FALSE(refuse_origin(rules, "schemas.example", with_header("user-agent", "Java/21")));
  for (const char* name : {"origin", "referer", "accept-language", "sec-fetch-site"})
    EXPECT_TRUE(refuse_origin(rules, "evil.example", with_header(name, "http://evil.example"))) << name;
}

TEST(http_browsers, listed_names_are_the_only_other_ones) {
  browser_rules rules{.is_loopback = true, .own_hosts = {"schemas.example"}};
  const request page = with_header("origin", "https://schemas.example");
  EXPECT_FALSE(refuse_origin(rules, "Schemas.example:443", page));
  EXPECT_FALSE(refuse_origin(rules, "localhost:8081", page));
  EXPECT_TRUE(refuse_origin(rules, "other.example", request{}));
  EXPECT_TRUE(refuse_origin(rules, "schemas.example", with_header("origin", "https://schemas.example:8443")));
  rules.has_tls = true;
  EXPECT_TRUE(refuse_origin(rules, "schemas.example", with_header("origin", "http://schemas.example")));
}

TEST(http_browsers, pages_from_elsewhere_are_refused_and_the_servers_own_are_not) {
  int asked = 0;
  running_server server([&](request, responder respond) {
    ++asked;
    respond({});
  });
  EXPECT_EQ(status_for(server.port, "localhost:8081", "http://localhost:8081"), 200);
  EXPECT_EQ(status_for(server.port, "localhost:8081", "https://localhost:8081"), 200);
  EXPECT_EQ(asked, 2);
  for (const char* origin : {"http://evil.example", "https://localhost", "http://localhost:8082", "null"})
    EXPECT_EQ(status_for(server.port, "localhost:8081", origin), 403) << origin;
  EXPECT_EQ(client(server.port)
                .ask("OPTIONS /x", "Origin: http://evil.example\r\nAccess-Control-Request-Method: PUT\r\n\r\n")
                .status,
            403);
  EXPECT_EQ(asked, 2);
}

}  // namespace
}  // namespace jackdaw::http
