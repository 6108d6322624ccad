// Connections that stop in the middle of a request, and the healthy ones that share the memory with them.
#include <array>
#include <atomic>

#include "support.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

std::atomic<std::int64_t> upload_clock_ms{1'000'000};

class stalled_uploads : public ::testing::Test {
 protected:
  static constexpr std::size_t shard_count = 8;

  static server_options options() {
    server_options o;
    o.connections.pool_bytes = 8'000'000;
    return o;
  }
  static now_t clock() {
    const auto ms = upload_clock_ms.load();
    return {time_point(std::chrono::milliseconds(ms)), timestamp_ms{ms}};
  }
  std::vector<fake_handler*> all_handlers() {
    std::vector<fake_handler*> all;
    for (auto& h : handlers) all.push_back(&h);
    return all;
  }
  int total(int fake_handler::seen::*counter) {
    int sum = 0;
    for (auto& h : handlers) sum += h.saw.get().*counter;
    return sum;
  }
  void run_shards() {
    for (int round = 0; round < 4; ++round) {
      for (std::uint32_t i = 0; i < shard_count; ++i) server.run(i, [] {});
    }
  }
  void pass_ms(int ms) {
    upload_clock_ms += ms;
    run_shards();
  }
  client connect() {
    const int before = total(&fake_handler::seen::opened);
    client c(server.port());
    while (c.connected() && total(&fake_handler::seen::opened) == before) std::this_thread::yield();
    return c;
  }
  void stall(int count, std::size_t request_bytes, std::size_t sent_bytes) {
    const auto begun = framed(std::string(request_bytes, 'x')).substr(0, sent_bytes);
    for (int i = 0; i < count; ++i) stalled.emplace_back(connect()).send_until_blocked(begun);
    run_shards();
  }
  // Sends a request, at most `step_bytes` per half second. Returns the seconds until it is handled, at most 60.
  int upload(std::size_t bytes, std::size_t step_bytes = SIZE_MAX) {
    const std::string body(bytes, 'h');
    const auto request = framed(body);
    const int before = total(&fake_handler::seen::requests);
    auto c = connect();
    std::string_view left = request;
    for (int ms = 0; ms < 60'000; ms += 500) {
      auto part = left.substr(0, step_bytes);
      for (std::size_t sent = 1; sent != 0; run_shards()) {
        sent = c.send_until_blocked(part);
        part.remove_prefix(sent);
        left.remove_prefix(sent);
      }
      if (total(&fake_handler::seen::requests) != before) {
        EXPECT_TRUE(c.receive_frame() == body);
        return ms / 1000;
      }
      pass_ms(500);
    }
    return 60;
  }

  std::array<fake_handler, shard_count> handlers;
  running_server server{all_handlers(), options(), clock};
  std::vector<client> stalled;
};

TEST_F(stalled_uploads, delay_a_new_request_by_one_stall_timeout) {
  stall(300, 900'000, 70'000);
  pass_ms(1000);
  EXPECT_LE(upload(100'000), 15);
  EXPECT_LE(upload(3'000'000), 15);
  for (int i = 0; i < 21; ++i) pass_ms(1000);
  ASSERT_LT(total(&fake_handler::seen::closed), 250) << "the test needs a backlog";
  EXPECT_LE(upload(900'000), 3);
}

TEST_F(stalled_uploads, of_very_large_requests_do_not_block_another_one) {
  stall(100, 3'500'000, 70'000);
  pass_ms(1000);
  EXPECT_LE(upload(3'000'000), 15);
}

TEST_F(stalled_uploads, do_not_get_a_slow_client_closed) {
  stall(300, 900'000, 70'000);
  pass_ms(1000);
  EXPECT_LE(upload(400'000, 5'000), 50);
}

TEST_F(stalled_uploads, are_closed_until_no_connection_waits) {
  stall(150, 900'000, 70'000);
  for (int i = 0; i < 60; ++i) pass_ms(1000);
  EXPECT_GE(total(&fake_handler::seen::closed), 130);
  EXPECT_LE(upload(900'000), 3);
}

}  // namespace
}  // namespace jackdaw::net
