// The project's HTTP client against its server.
#include "jackdaw/net/http_client.hpp"

#include <atomic>

#include "jackdaw/net/http_get.hpp"
#include "jackdaw/net/url_text.hpp"
#include "support.hpp"

namespace jackdaw::http::testing {
namespace {

net::http_client client_of(const running_server& server, net::http_client_options options = {}) {
  return {{.host = "127.0.0.1", .port = std::to_string(server.port)}, std::move(options)};
}

TEST(http_client, takes_urls_apart) {
  const auto whole = net::parse_web_address("https://alice:p%40ss%3a@[::1]:8443/registry?a=b");
  ASSERT_TRUE(whole);
  EXPECT_TRUE(whole->is_secure);
  EXPECT_EQ(whole->host, "::1");
  EXPECT_EQ(whole->port, "8443");
  EXPECT_EQ(whole->path, "/registry?a=b");
  EXPECT_EQ(whole->login, "alice:p@ss:");
  const auto bare = net::parse_web_address("http://host");
  ASSERT_TRUE(bare);
  EXPECT_EQ(bare->port, "80");
  EXPECT_EQ(bare->path, "/");
  EXPECT_EQ(net::parse_web_address("https://host?x=1")->path, "/?x=1");
  EXPECT_EQ(net::parse_web_address("https://host")->port, "443");
  for (const char* wrong : {"host:80", "ftp://host", "http://", "http://:80", "http://a%zz@host", "http://a%4@host"})
    EXPECT_FALSE(net::parse_web_address(wrong)) << wrong;
}

TEST(http_client, asks_again_on_the_same_connection) {
  std::vector<std::string> peers;
  running_server server([&](const request& asked, responder respond) {
    peers.push_back(asked.peer_address);
    respond({.status = asked.method == "PUT" ? 201 : 404, .body = asked.method + asked.path + asked.body});
  });
  auto client = client_of(server);
  const auto first = client.ask({.method = "PUT", .target = "/a%20b", .body = "text"});
  ASSERT_TRUE(first) << first.error().detail;
  EXPECT_EQ(first->status, 201);
  EXPECT_EQ(first->body, "PUT/a btext");
  const auto second = client.ask({.method = "DELETE", .target = "/c"});
  ASSERT_TRUE(second) << second.error().detail;
  EXPECT_EQ(second->status, 404);
  EXPECT_EQ(second->body, "DELETE/c");
  ASSERT_EQ(peers.size(), 2u);
  EXPECT_EQ(peers[0], peers[1]);
}

// The server closes what is idle when others come, and the next question must not be lost for that.
TEST(http_client, connects_again_where_the_server_closed) {
  running_server server(echo, {.connections_max = 1});
  auto first = client_of(server);
  auto second = client_of(server);
  for (int i = 0; i < 3; ++i) {
    for (auto* client : {&first, &second}) {
      const auto answer = client->ask({});
      EXPECT_TRUE(answer) << answer.error().detail;
    }
  }
}

TEST(http_client, sends_the_login_and_other_headers) {
  running_server server([](const request& asked, responder respond) {
    respond({.body = *asked.header("authorization") + ' ' + *asked.header("x-one")});
  });
  net::http_client client({.host = "127.0.0.1", .port = std::to_string(server.port), .login = "Aladdin:open sesame"},
                          {});
  const auto answer = client.ask({.headers = {{"X-One", "1"}}});
  ASSERT_TRUE(answer) << answer.error().detail;
  EXPECT_EQ(answer->body, "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ== 1");  // RFC 7617 has this one
}

TEST(http_client, neither_waits_nor_reads_for_ever) {
  running_server server([](const request&, responder respond) { respond({.body = std::string(2000, 'x')}); });
  const auto large = client_of(server, {.body_bytes_max = 1000}).ask({});
  ASSERT_FALSE(large);
  EXPECT_EQ(large.error().code, errc::too_large);

  kept_requests kept;
  running_server silent(kept.keep());
  const auto late = client_of(silent, {.patience = std::chrono::milliseconds(50)}).ask({});
  ASSERT_FALSE(late);
  EXPECT_EQ(late.error().code, errc::unreachable);
  EXPECT_NE(late.error().detail.find("timed out"), std::string::npos) << late.error().detail;
  kept.take();  // the server's end would wait for its answer

  const auto nobody = net::http_client({.host = "127.0.0.1", .port = "1"}, {}).ask({});
  ASSERT_FALSE(nobody);
  EXPECT_EQ(nobody.error().detail, "127.0.0.1:1: Connection refused");
}

TEST(http_client, a_file_by_url_is_what_the_server_has_there) {
  running_server server([](const request& asked, responder respond) {
    respond({.status = asked.path == "/keys" ? 200 : 404, .body = "{}"});
  });
  const std::string url = "http://127.0.0.1:" + std::to_string(server.port);
  const auto found = net::http_get(url + "/keys");
  ASSERT_TRUE(found) << found.error().detail;
  EXPECT_EQ(*found, "{}");
  const auto missing = net::http_get(url + "/other");
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().code, errc::not_found);
  EXPECT_FALSE(net::http_get("ftp://host/file"));
}

TEST(http_client, resolves_every_form_of_relative_redirect) {
  running_server server([&](const request& asked, responder respond) {
    if (asked.query.empty() || asked.query[0].first != "to") return respond({.status = 200, .body = asked.path});
    response away{.status = 302};
    away.headers.emplace_back("Location", asked.query[0].second);
    respond(std::move(away));
  });
  const std::string host = "//127.0.0.1:" + std::to_string(server.port);
  const std::map<std::string, std::string> paths{{"?page=2", "/a/b/keys"},
                                                 {"../c", "/a/c"},
                                                 {"c%23fragment", "/a/b/c"},
                                                 {"/c?from=https://idp", "/c"},
                                                 {host + "/d%20e%23fragment", "/d e"}};
  const std::string url = "http:" + host + "/a/b/keys?to=";
  for (const auto& [location, path] : paths) {
    const auto found = net::http_get(url + location);
    ASSERT_TRUE(found) << location << ": " << found.error().detail;
    EXPECT_EQ(*found, path) << location;
  }
}

TEST(http_client, relative_redirects_keep_their_escapes) {
  EXPECT_EQ(net::resolve_relative("/a%2Fb/keys", "c%2Fd?e=%26"), "/a%2Fb/c%2Fd?e=%26");
  EXPECT_EQ(net::resolve_relative("/a/keys", "/100%"), "/100%");
  EXPECT_EQ(net::resolve_relative("/a/keys", "b:c"), "/a/b:c");
}

TEST(http_client, a_file_that_has_moved_is_followed_but_not_in_circles) {
  const std::map<std::string, std::string> moved{{"/old/keys", "newer"}, {"/old/newer", "/keys"}, {"/loop", "/loop"}};
  std::atomic<int> questions = 0;
  running_server server([&](const request& asked, responder respond) {
    ++questions;
    const auto to = moved.find(asked.path);
    if (to == moved.end()) return respond({.status = 200, .body = asked.path});
    response away{.status = 302};
    away.headers.emplace_back("Location", to->second);
    respond(std::move(away));
  });
  const std::string url = "http://127.0.0.1:" + std::to_string(server.port);
  const auto found = net::http_get(url + "/old/keys");
  ASSERT_TRUE(found) << found.error().detail;
  EXPECT_EQ(*found, "/keys");
  const auto never = net::http_get(url + "/loop");
  ASSERT_FALSE(never);
  EXPECT_EQ(never.error().detail, "127.0.0.1 returned HTTP status 302");
  EXPECT_EQ(questions, 3 + 6);
}

}  // namespace
}  // namespace jackdaw::http::testing
