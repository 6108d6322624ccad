// What clients may rely on: order, methods, encodings, tags, and who gives an answer when.
#include "jackdaw/http/server.hpp"

#include <thread>

#include "encoding.hpp"
#include "support.hpp"

namespace jackdaw::http {
namespace {

using namespace testing;

TEST(http_server, one_connection_takes_many_requests) {
  running_server server;
  client c(server.port);
  for (int i = 0; i < 100; ++i) {
    const auto body = std::to_string(i);
    const auto got = c.ask("POST /a%20b", "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    EXPECT_EQ(got.status, 200);
    EXPECT_EQ(got.body, "POST /a b " + body);
    EXPECT_EQ(got["Content-Type"], "text/plain");
    EXPECT_EQ(got["Connection"], "");
  }
}

TEST(http_server, handlers_see_all_parts_of_a_request) {
  kept_requests requests;
  running_server server(requests.keep());
  client c(server.port);
  ASSERT_TRUE(
      c.send("PUT /subjects/a%2Fb/?normalize=true&x=%26+1 HTTP/1.1\r\nHOST: localhost\r\nX-Some: Thing \r\n"
             "Transfer-Encoding: chunked\r\n\r\n5;a=b\r\nhello\r\n6\r\n world\r\n0\r\nX-Late: 1\r\n\r\n"));
  auto [asked, respond] = requests.take();
  EXPECT_EQ(asked.method, "PUT");
  EXPECT_EQ(asked.path, "/subjects/a/b/");
  EXPECT_EQ(asked.segments, (std::vector<std::string>{"subjects", "a/b"}));
  EXPECT_EQ(asked.query, (header_list{{"normalize", "true"}, {"x", "& 1"}}));
  ASSERT_NE(asked.header("x-some"), nullptr);
  EXPECT_EQ(*asked.header("x-some"), "Thing");
  EXPECT_EQ(asked.header("x-late"), nullptr);
  EXPECT_EQ(asked.body, "hello world");
  EXPECT_EQ(asked.listener, "TEST");
  EXPECT_TRUE(asked.peer_address.starts_with("127.0.0.1:")) << asked.peer_address;
  respond({.status = 201, .headers = {{"X-Two", "lines\r\nX-Forged: 1"}}});
  const auto got = c.receive();
  ASSERT_TRUE(got);
  EXPECT_EQ(got->status, 201);
  EXPECT_EQ((*got)["X-Two"], "lines  X-Forged: 1");
}

TEST(http_server, requests_sent_ahead_are_answered_in_their_order) {
  running_server server;
  client c(server.port);
  std::string all;
  for (int i = 0; i < 500; ++i) {
    const std::string body(static_cast<std::size_t>(i), 'b');
    all += "POST /" + std::to_string(i) + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + std::to_string(i) +
           "\r\n\r\n" + body;
  }
  ASSERT_TRUE(c.send(all));
  for (int i = 0; i < 500; ++i) {
    const auto got = c.receive();
    ASSERT_TRUE(got) << i;
    EXPECT_EQ(got->body, "POST /" + std::to_string(i) + " " + std::string(static_cast<std::size_t>(i), 'b'));
  }
}

TEST(http_server, a_request_may_come_byte_by_byte) {
  running_server server;
  client c(server.port);
  for (const char byte : std::string("POST /x HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                                     "3\r\nabc\r\n0\r\n\r\nGET /y HTTP/1.1\r\nHost: localhost\r\n\r\n"))
    ASSERT_TRUE(c.send({&byte, 1}));
  EXPECT_EQ(c.receive().value_or(reply{}).body, "POST /x abc");
  EXPECT_EQ(c.receive().value_or(reply{}).body, "GET /y ");
}

TEST(http_server, answers_come_from_any_thread_and_one_client_waits_for_no_other) {
  kept_requests requests;
  running_server server(requests.keep());
  client slow(server.port);
  client quick(server.port);
  ASSERT_TRUE(slow.send("GET /slow HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  auto waiting = requests.take();
  ASSERT_TRUE(quick.send("GET /quick HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  auto second = requests.take();
  std::thread([&] { second.second({.body = "first"}); }).join();
  EXPECT_EQ(quick.receive().value_or(reply{}).body, "first");
  waiting.second({.body = "last"});
  EXPECT_EQ(slow.receive().value_or(reply{}).body, "last");
}

TEST(http_server, a_handler_that_drops_its_responder_or_throws_leads_to_500) {
  running_server server([](const request& asked, const responder&) {
    if (asked.path == "/throws") throw std::runtime_error("unforeseen");
  });
  client c(server.port);
  for (const char* path : {"GET /drops", "GET /throws", "GET /drops"}) {
    const auto got = c.ask(path);
    EXPECT_EQ(got.status, 500) << path;
    EXPECT_TRUE(got.body.starts_with(R"({"error_code":500,"message":")")) << got.body;
  }
}

TEST(http_server, head_is_get_without_the_body) {
  running_server server;
  client c(server.port);
  const auto head = c.ask("HEAD /x");
  EXPECT_EQ(head.status, 200);
  EXPECT_EQ(head["Content-Length"], "7");
  EXPECT_EQ(c.ask("GET /x").body, "GET /x ");  // nothing of a body came before it
}

TEST(http_server, a_body_is_invited_only_when_it_is_wanted) {
  running_server server(echo, {.body_bytes_max = 100});
  client c(server.port);
  ASSERT_TRUE(c.send("POST /x HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n"));
  EXPECT_EQ(c.receive().value_or(reply{}).status, 100);
  ASSERT_TRUE(c.send("abc"));
  EXPECT_EQ(c.receive().value_or(reply{}).body, "POST /x abc");
  EXPECT_EQ(c.ask("POST /x", "Expect: 100-continue\r\nContent-Length: 101\r\n\r\n").status, 413);
  EXPECT_TRUE(c.at_end());
  EXPECT_EQ(client(server.port).ask("GET /x", "Expect: wonders\r\n\r\n").status, 417);
}

TEST(http_server, who_has_a_body_already_is_not_sent_it_again) {
  std::string text = "one";
  running_server server([&](request, responder respond) { respond({.body = text, .has_etag = true}); });
  client c(server.port);
  const auto first = c.ask("GET /x");
  const auto tag = first["ETag"];
  EXPECT_TRUE(tag.starts_with("W/\"")) << tag;
  for (const auto& known : {tag, tag.substr(2), "\"a\", " + tag, std::string("*")}) {
    const auto again = c.ask("GET /x", "If-None-Match: " + known + "\r\n\r\n");
    EXPECT_EQ(again.status, 304) << known;
    EXPECT_EQ(again["ETag"], tag);
    EXPECT_EQ(again.body, "");
  }
  EXPECT_EQ(c.ask("POST /x", "If-None-Match: *\r\n\r\n").status, 200);
  text = "two";
  const auto changed = c.ask("GET /x", "If-None-Match: " + tag + "\r\n\r\n");
  EXPECT_EQ(changed.body, "two");
  EXPECT_NE(changed["ETag"], tag);
}

TEST(http_server, long_answers_are_packed_for_who_takes_that) {
  running_server server([](const request& asked, responder respond) {
    respond({.body = std::string(std::stoul(asked.segments.at(0)), 'm')});
  });
  client c(server.port);
  gzip packer;
  const auto packed = c.ask("GET /100000", "Accept-Encoding: deflate, gzip;q=0.5\r\n\r\n");
  EXPECT_EQ(packed["Content-Encoding"], "gzip");
  EXPECT_EQ(packed["Vary"], "Accept-Encoding");
  EXPECT_LT(packed.body.size(), 1000u);
  const auto unpacked = packer.unpack(packed.body, 100'000);
  ASSERT_TRUE(unpacked) << unpacked.error().detail;
  EXPECT_TRUE(*unpacked == std::string(100'000, 'm'));
  EXPECT_EQ(c.ask("GET /100000").body.size(), 100'000u);
  EXPECT_EQ(c.ask("GET /1024", "Accept-Encoding: gzip\r\n\r\n").body.size(), 1024u);
  EXPECT_EQ(c.ask("GET /2000", "Accept-Encoding: gzip;q=0, *\r\n\r\n").body.size(), 2000u);
}

TEST(http_server, packed_bodies_are_unpacked_up_to_the_same_limit) {
  running_server server(echo, {.body_bytes_max = 10'000});
  client c(server.port);
  gzip packer;
  const auto post = [&](const std::string& body) {
    return c.ask("POST /x",
                 "Content-Encoding: gzip\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
  };
  EXPECT_TRUE(post(packer.pack(std::string(10'000, 'z'))).body == "POST /x " + std::string(10'000, 'z'));
  EXPECT_EQ(post(packer.pack(std::string(10'001, 'z'))).status, 413);
  EXPECT_EQ(post("no gzip").status, 400);
  EXPECT_EQ(post("").body, "POST /x ");
  EXPECT_EQ(c.ask("POST /x", "Content-Encoding: br\r\nContent-Length: 0\r\n\r\n").status, 415);
}

TEST(http_server, what_is_no_request_is_told_so_and_cut_off) {
  running_server server;
  const std::string host = "Host: localhost\r\n";
  const std::pair<std::string, int> cases[] = {
      {"\x16\x03\x01 hello\r\n\r\n", 400},
      {"GET /x HTTP/2.0\r\n" + host + "\r\n", 505},
      {"GET x HTTP/1.1\r\n" + host + "\r\n", 400},
      {"GET /%4 HTTP/1.1\r\n" + host + "\r\n", 400},
      {"GET /x HTTP/1.1\r\n\r\n", 400},
      {"GET /x HTTP/1.1\r\n" + host + host + "\r\n", 400},
      {"POST /x HTTP/1.1\r\n" + host + "Transfer-Encoding: gzip, chunked\r\n\r\n", 501},
      {"POST /x HTTP/1.1\r\n" + host + "Transfer-Encoding: gzip\r\n\r\n", 501},
      {"POST /x HTTP/1.1\r\n" + host + "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n", 400},
      {"POST /x HTTP/1.1\r\n" + host + "Content-Length: 3\r\nContent-Length: 4\r\n\r\n", 400},
      {"POST /x HTTP/1.1\r\n" + host + "Transfer-Encoding: chunked\r\n\r\nxyz\r\n\r\n", 400}};
  for (const auto& [text, status] : cases) {
    client c(server.port);
    ASSERT_TRUE(c.send(text));
    const auto got = c.receive();
    ASSERT_TRUE(got) << text;
    EXPECT_EQ(got->status, status) << text << got->body;
    EXPECT_EQ((*got)["Connection"], "close") << text;
    EXPECT_TRUE(c.at_end()) << text;
  }
}

TEST(http_server, an_answer_that_is_held_leaves_no_sooner_and_keeps_no_other_waiting) {
  static constexpr duration held = std::chrono::milliseconds(300);
  running_server server([](request asked, responder respond) {
    response answer{.status = 401, .body = asked.path};
    if (asked.path == "/held") answer.held_for = held;
    respond(std::move(answer));
  });
  client waits(server.port);
  const auto began = std::chrono::steady_clock::now();
  ASSERT_TRUE(waits.send("GET /held HTTP/1.1\r\nHost: localhost\r\n\r\nGET /next HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  EXPECT_EQ(client(server.port).ask("GET /x").body, "/x");
  EXPECT_EQ(waits.receive().value_or(reply{}).body, "/held");
  EXPECT_GE(std::chrono::steady_clock::now() - began, held);
  EXPECT_EQ(waits.receive().value_or(reply{}).body, "/next");
}

TEST(http_server, older_clients_say_when_they_stay) {
  running_server server;
  client c(server.port);
  ASSERT_TRUE(c.send("GET /x HTTP/1.0\r\nHost: localhost\r\nConnection: keep-alive\r\n\r\n"));
  EXPECT_EQ(c.receive().value_or(reply{})["Connection"], "keep-alive");
  ASSERT_TRUE(c.send("GET /x HTTP/1.0\r\n\r\n"));
  const auto last = c.receive().value_or(reply{});
  EXPECT_EQ(last.status, 200) << "without a host, as health checks ask";
  EXPECT_EQ(last["Connection"], "close");
  EXPECT_TRUE(c.at_end());
}

TEST(http_server, a_port_that_is_taken_is_an_error_of_its_listener_alone) {
  running_server first;
  server second({.listeners = {{.name = "METRICS", .host = "127.0.0.1", .port = first.port, .answer = echo},
                               {.name = "REGISTRY", .host = "localhost", .answer = echo}}});
  const auto ports = second.start();
  ASSERT_EQ(ports.size(), 2u);
  ASSERT_FALSE(ports[0]);
  EXPECT_EQ(ports[0].error().code, errc::busy);
  EXPECT_NE(ports[0].error().detail.find("METRICS to 127.0.0.1:" + std::to_string(first.port)), std::string::npos)
      << ports[0].error().detail;
  ASSERT_TRUE(ports[1]) << ports[1].error().detail;
  EXPECT_EQ(client(*ports[1]).ask("GET /x").body, "GET /x ");
}

}  // namespace
}  // namespace jackdaw::http
