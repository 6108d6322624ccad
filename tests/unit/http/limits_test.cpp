// What a connection may cost: sizes, time, numbers; and how the server ends.
#include <thread>

#include "encoding.hpp"
#include "support.hpp"

namespace jackdaw::http {
namespace {

using namespace testing;

constexpr duration soon = std::chrono::milliseconds(100);

std::string post_of(std::size_t claimed, std::size_t sent) {
  return "POST /x HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + std::to_string(claimed) + "\r\n\r\n" +
         std::string(sent, 'b');
}

TEST(http_limits, a_head_may_not_grow_by_one_line_or_by_many) {
  running_server server;
  std::string many;
  for (int i = 0; i < 5000; ++i) many += "X-" + std::to_string(i) + ": 12345\r\n";
  for (const auto& lines : {"X-Long: " + std::string(66'000, 'x') + "\r\n", many}) {
    EXPECT_EQ(client(server.port).ask("GET /x", lines + "\r\n").status, 431);
    // The same in pieces, each a small one.
    client c(server.port);
    ASSERT_TRUE(c.send("GET /x HTTP/1.1\r\n"));
    for (std::size_t at = 0; at < lines.size() && c.send(std::string_view(lines).substr(at, 1000)); at += 1000) {
    }
    EXPECT_EQ(c.receive().value_or(reply{}).status, 431);
  }
  const auto fits = "X-Long: " + std::string(65'000, 'x') + "\r\n\r\n";
  EXPECT_EQ(client(server.port).ask("GET /x", fits).status, 200);
}

TEST(http_limits, the_largest_body_is_taken_and_a_larger_one_refused_however_it_is_sent) {
  running_server server;
  constexpr std::size_t most = 16 * 1024 * 1024;
  client c(server.port);
  ASSERT_TRUE(c.send(post_of(most, most)));
  const auto largest = c.receive();
  ASSERT_TRUE(largest);
  EXPECT_TRUE(largest->body == "POST /x " + std::string(most, 'b'));
  ASSERT_TRUE(c.send(post_of(most + 1, 0)));
  EXPECT_EQ(c.receive().value_or(reply{}).status, 413);
  // Who is still sending hears it, too, and not only that the connection is gone.
  client eager(server.port);
  ASSERT_TRUE(eager.send(post_of(most + 1, 3'000'000)));
  EXPECT_EQ(eager.receive().value_or(reply{}).status, 413);
  client in_chunks(server.port);
  ASSERT_TRUE(in_chunks.send("POST /x HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"));
  const std::string chunk = "100000\r\n" + std::string(0x100000, 'c') + "\r\n";
  for (int i = 0; i < 17; ++i) in_chunks.send(chunk);
  EXPECT_EQ(in_chunks.receive().value_or(reply{}).status, 413);
}

TEST(http_limits, bodies_share_one_budget_and_give_it_back) {
  running_server server(echo, {.bodies_bytes_max = 5000});
  client c(server.port);
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(c.send(post_of(4000, 4000)));
    EXPECT_EQ(c.receive().value_or(reply{}).status, 200);
    client large(server.port);
    ASSERT_TRUE(large.send(post_of(6000, 6000)));
    EXPECT_EQ(large.receive().value_or(reply{}).status, 503);
  }
}

// A handler has it as long, and others may keep theirs waiting.
TEST(http_limits, a_body_counts_until_its_request_is_answered) {
  kept_requests requests;
  running_server server(requests.keep(), {.bodies_bytes_max = 5000});
  for (int i = 0; i < 2; ++i) {
    client waiting(server.port);
    ASSERT_TRUE(waiting.send(post_of(4000, 4000)));
    auto kept = requests.take();
    client next(server.port);
    ASSERT_TRUE(next.send(post_of(4000, 4000)));
    EXPECT_EQ(next.receive().value_or(reply{}).status, 503);
    kept.second({.body = "late"});
    EXPECT_EQ(waiting.receive().value_or(reply{}).body, "late");
  }
}

TEST(http_limits, a_packed_body_counts_as_much_as_it_unpacks_to) {
  running_server server(echo, {.bodies_bytes_max = 5000});
  for (const std::size_t size : {4000, 6000}) {
    const auto packed = gzip().pack(std::string(size, 'b'));
    client c(server.port);
    ASSERT_TRUE(c.send("POST /x HTTP/1.1\r\nHost: localhost\r\nContent-Encoding: gzip\r\nContent-Length: " +
                       std::to_string(packed.size()) + "\r\n\r\n" + packed));
    EXPECT_EQ(c.receive().value_or(reply{}).status, size == 4000 ? 200 : 503);
  }
}

TEST(http_limits, who_begins_a_request_and_does_not_end_it_is_told_and_cut_off) {
  // Time enough for the other client, on a busy machine, too.
  constexpr duration patience = std::chrono::milliseconds(500);
  running_server server(echo,
                        {.header_time = patience, .body_time = patience, .farewell_time = std::chrono::seconds(60)});
  for (const auto& beginning : {std::string("GET /x HT"), post_of(100, 99)}) {
    client slow(server.port);
    ASSERT_TRUE(slow.send(beginning));
    EXPECT_EQ(client(server.port).ask("GET /y").body, "GET /y ");  // nobody else waits
    const auto got = slow.receive();
    ASSERT_TRUE(got) << beginning;
    EXPECT_EQ(got->status, 408);
    EXPECT_TRUE(slow.at_end());
  }
  EXPECT_TRUE(server.stops_soon());  // it saw that they went
}

TEST(http_limits, who_says_nothing_is_cut_off_without_a_word) {
  running_server server(echo, {.header_time = soon});
  EXPECT_TRUE(client(server.port).at_end());
  running_server patient(echo, {.idle_time = soon});
  client c(patient.port);
  EXPECT_EQ(c.ask("GET /x").status, 200);
  EXPECT_TRUE(c.at_end());
}

TEST(http_limits, who_does_not_take_an_answer_loses_it) {
  kept_requests requests;
  running_server server(requests.keep(), {.send_time = soon});
  client slow(server.port);
  ASSERT_TRUE(slow.send("GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  requests.take().second({.body = std::string(40'000'000, 'l')});  // more than sockets hold
  EXPECT_TRUE(server.stops_soon());  // that waits for the answer, so for as long as the client may take
  EXPECT_EQ(slow.receive(), std::nullopt);
}

TEST(http_limits, the_oldest_idle_connection_gives_way_and_none_that_waits_for_an_answer) {
  kept_requests requests;
  running_server server(
      [keep = requests.keep()](request asked, responder respond) {
        asked.path == "/kept" ? keep(std::move(asked), std::move(respond)) : echo(std::move(asked), std::move(respond));
      },
      {.connections_max = 3});
  client busy(server.port);
  ASSERT_TRUE(busy.send("GET /kept HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  auto kept = requests.take();
  client silent(server.port);
  client older(server.port);
  EXPECT_EQ(older.ask("GET /1").status, 200);
  client newer(server.port);
  EXPECT_EQ(newer.ask("GET /2").status, 200);
  EXPECT_TRUE(silent.at_end());
  EXPECT_EQ(older.ask("GET /3").status, 200);  // now `newer` is the older one
  EXPECT_EQ(client(server.port).ask("GET /4").status, 200);
  EXPECT_TRUE(newer.at_end());
  kept.second({.body = "late"});
  EXPECT_EQ(busy.receive().value_or(reply{}).body, "late");
}

TEST(http_limits, who_is_slow_to_send_a_request_gives_way_to_others) {
  running_server server(echo, {.connections_max = 2});
  const auto begin = [](client& c) {
    ASSERT_TRUE(c.send("POST /x HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n"));
    EXPECT_EQ(c.receive().value_or(reply{}).status, 100) << "so the server is reading it";
  };
  client first(server.port);
  begin(first);
  client second(server.port);
  begin(second);
  EXPECT_EQ(client(server.port).ask("GET /y").body, "GET /y ");
  EXPECT_TRUE(first.at_end());
  ASSERT_TRUE(second.send("ab"));
  EXPECT_EQ(second.receive().value_or(reply{}).body, "POST /x ab");
}

TEST(http_limits, who_is_slow_to_take_an_answer_gives_way_to_others) {
  kept_requests requests;
  running_server server(requests.keep(), {.connections_max = 1});
  client slow(server.port);
  ASSERT_TRUE(slow.send("GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  requests.take().second({.body = std::string(40'000'000, 'l')});  // more than sockets hold
  client next(server.port);
  ASSERT_TRUE(next.send("GET /y HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  requests.take().second({.body = "soon"});
  EXPECT_EQ(next.receive().value_or(reply{}).body, "soon");
}

TEST(http_limits, large_answers_that_nobody_takes_are_limited_together) {
  const std::string large(40'000'000, 'l');  // more than sockets hold
  for (const bool is_patient : {true, false}) {
    kept_requests requests;
    running_server server(requests.keep(), {.send_time_when_short = std::chrono::seconds(is_patient ? 100 : 0)});
    const auto ask = [&](client& c, const std::string& body) {
      EXPECT_TRUE(c.send("GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      requests.take().second({.body = body});
    };
    client slow(server.port);
    client next(server.port);
    ask(slow, large);
    ask(next, large);
    EXPECT_EQ(next.receive().value_or(reply{}).status, is_patient ? 503 : 200);
    EXPECT_EQ(slow.receive().value_or(reply{}).body.size() == large.size(), is_patient);
    ask(next, large);
    EXPECT_EQ(next.receive().value_or(reply{}).status, 200);
  }
}

TEST(http_limits, a_server_that_stops_lets_answers_finish) {
  kept_requests requests;
  running_server server(requests.keep());
  client waiting(server.port);
  client idle(server.port);
  ASSERT_TRUE(waiting.send("GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  auto kept = requests.take();
  std::thread stopping([&] { (*server).stop(); });
  EXPECT_TRUE(idle.at_end());
  EXPECT_FALSE(client(server.port).is_connected());
  kept.second({.body = "finished"});
  const auto got = waiting.receive();
  EXPECT_EQ(got.value_or(reply{}).body, "finished");
  EXPECT_EQ(got.value_or(reply{})["Connection"], "close");
  EXPECT_TRUE(waiting.at_end());
  waiting.close();
  stopping.join();
}

TEST(http_limits, a_server_that_stops_waits_for_answers_only_so_long) {
  kept_requests requests;
  auto made = std::make_unique<server>(server_options{
      .listeners = {{.name = "TEST", .host = "127.0.0.1", .answer = requests.keep()}}, .stop_time = soon});
  const auto ports = made->start();
  ASSERT_TRUE(ports.at(0));
  client waiting(*ports[0]);
  ASSERT_TRUE(waiting.send("GET /x HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  auto kept = requests.take();
  made->stop();
  EXPECT_TRUE(waiting.at_end());
  made.reset();
  kept.second({.body = "nobody hears it"});
}

}  // namespace
}  // namespace jackdaw::http
