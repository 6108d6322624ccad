// What is told of those who wait: answers for earlier ones and for their clients, new connections for old ones.
#include <atomic>
#include <chrono>

#include "support.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

// Time that only the test moves.
std::atomic<std::int64_t> waiting_ms{1'000'000};
now_t waiting_now() {
  return {time_point(std::chrono::milliseconds(waiting_ms.load())), timestamp_ms{waiting_ms.load()}};
}

class late_handler final : public fake_handler {
 public:
  late_handler() : fake_handler([](const std::string&) { return std::optional<broker::reply>(); }) {}
  void left_late(const broker::late_answer& answer) override { late.push_back(answer); }
  std::vector<broker::late_answer> late;  // on the shard's thread
};

broker::reply marked(std::string_view body, std::uint16_t row) {
  auto r = reply_of(body);
  r.about = {time_point{}, row};
  return r;
}

TEST(waiting, an_answer_behind_others_is_told_once_it_has_left) {
  late_handler handler;
  running_server server({&handler}, {}, waiting_now);
  client c(server.port());
  ASSERT_TRUE(c.send(framed("1") + framed("2") + framed("3")));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 3; }));
  const auto waiting = [&server] { return server->environment(shard_id{0}).network().waiting_answers; };
  server.run(0, [&] {
    handler.release("2", marked("b", 2));
    handler.release("3", marked("c", broker::answer_mark::untold));
  });
  server.run(0, [&] { EXPECT_EQ(waiting(), 2u); });
  waiting_ms += 5;
  server.run(0, [&] { handler.release("1", marked("a", 1)); });
  EXPECT_EQ(c.receive_frame(), "a");
  EXPECT_EQ(c.receive_frame(), "b");
  server.run(0, [&] {
    EXPECT_EQ(waiting(), 0u);
    ASSERT_EQ(handler.late.size(), 1u) << "the first left at once, and the third is nobody's";
    const auto& late = handler.late[0];
    EXPECT_EQ(late.about.row, 2);
    EXPECT_GE(late.next - late.ready, std::chrono::milliseconds(5));
    EXPECT_EQ(late.left, late.next) << "its client took it at once";
  });
}

TEST(waiting, a_client_that_does_not_read_makes_its_answer_late) {
  late_handler handler;
  running_server server({&handler}, {}, waiting_now);
  client c(server.port(), 256 * 1024);
  ASSERT_TRUE(c.send(framed("1")));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  const std::string large(20'000'000, 'x');
  server.run(0, [&] { handler.release("1", marked(large, 7)); });
  waiting_ms += 5;
  EXPECT_EQ(c.receive_frame()->size(), large.size());
  server.run(0, [&] {
    ASSERT_EQ(handler.late.size(), 1u);
    EXPECT_EQ(handler.late[0].about.row, 7);
    EXPECT_EQ(handler.late[0].next, handler.late[0].ready) << "nobody was before it";
    EXPECT_GE(handler.late[0].left - handler.late[0].next, std::chrono::milliseconds(5));
  });
}

TEST(waiting, new_connections_that_a_limit_keeps_out_are_told_by_their_listener) {
  fake_handler handler;
  server_options options;
  options.admission.max_connections = 1;
  running_server server({&handler}, options, waiting_now);
  duration waited{};
  const auto look = [&] {
    const auto doors = server->environment(shard_id{0}).network().accept_blocked;
    ASSERT_EQ(doors.size(), 1u);
    EXPECT_EQ(doors[0].first, "PLAINTEXT");
    waited = doors[0].second;
  };
  client a(server.port());
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.opened == 1; }));
  waiting_ms += 5;
  server.run(0, look);
  EXPECT_EQ(waited, duration{}) << "it is full, but nobody waits";
  client b(server.port());
  ASSERT_TRUE(b.send(framed("in line")));
  while (waited == duration{}) {  // until its knock is heard
    waiting_ms += 5;
    server.run(0, look);
  }
  a.close();
  EXPECT_EQ(b.receive_frame(), "in line");
  server.run(0, look);
  const auto told = waited;
  waiting_ms += 5;
  server.run(0, look);
  EXPECT_EQ(waited, told) << "nobody waits any more";
}

}  // namespace
}  // namespace jackdaw::net
