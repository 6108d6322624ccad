// Requests that visit other shards: nothing is lost, doubled or out of order.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "support.hpp"

namespace jackdaw::net {
namespace {

using testing::client;
using testing::fake_handler;
using testing::framed;
using testing::reply_of;
using testing::running_server;

// Asks another shard a question for each request, and answers when that has answered.
class asking_shards {
 public:
  explicit asking_shards(std::uint32_t shards) {
    std::vector<fake_handler*> all;
    for (std::uint32_t i = 0; i < shards; ++i) {
      handlers_.push_back(std::make_unique<fake_handler>([this, i](const std::string& body) {
        ask(i, body);
        return std::optional<broker::reply>();
      }));
      all.push_back(handlers_.back().get());
    }
    server_ = std::make_unique<running_server>(all, server_options{});
  }
  ~asking_shards() { server_->stop(); }

  std::uint16_t port() const { return server_->port(); }
  running_server& server() { return *server_; }
  fake_handler& handler(std::size_t shard) { return *handlers_[shard]; }

 private:
  // A request's last digit says which shard it is for; 9 is none.
  void ask(std::uint32_t home, const std::string& body) {
    if (body.back() == '9') return;
    const shard_id to{static_cast<std::uint32_t>(body.back() - '0')};
    env(home).post(to, [this, home, to, body](broker::shard&) { answer(home, to, body); });
  }
  void answer(std::uint32_t home, shard_id to, const std::string& body) {
    env(to.value()).post(shard_id{home}, [this, home, body](broker::shard&) {
      handlers_[home]->release(body, reply_of(body));
    });
  }
  broker::environment& env(std::uint32_t shard) { return (*server_)->environment(shard_id{shard}); }

  std::vector<std::unique_ptr<fake_handler>> handlers_;
  std::unique_ptr<running_server> server_;
};

TEST(turns, connections_are_answered_whoever_has_the_turn) {
  asking_shards shards(2);
  client at_0(shards.port());
  client at_1(shards.port());
  for (int i = 0; i < 100; ++i) {
    const std::string a = "from 0, " + std::to_string(i) + " for 1";
    const std::string b = "from 1, " + std::to_string(i) + " for 0";
    ASSERT_TRUE(at_0.send(framed(a)));
    ASSERT_TRUE(at_1.send(framed(b)));
    ASSERT_EQ(at_0.receive_frame(), a);
    ASSERT_EQ(at_1.receive_frame(), b);
  }
}

TEST(turns, a_connection_is_closed_from_elsewhere_while_its_shard_sleeps) {
  asking_shards shards(2);
  for (int i = 0; i < 50; ++i) {
    client at_0(shards.port());
    client at_1(shards.port());
    ASSERT_TRUE(at_1.send(framed("wait, for 9")));
    ASSERT_TRUE(shards.handler(1).saw.wait([&](const auto& s) { return s.requests == i + 1; }));
    shards.server().run(0, [&] {
      shards.server()->environment(shard_id{0}).post(shard_id{1}, [&](broker::shard&) {
        shards.handler(1).release("wait, for 9", broker::reply::close_connection("the test says so"));
      });
    });
    EXPECT_TRUE(at_1.at_end());
    ASSERT_TRUE(shards.handler(1).saw.wait([&](const auto& s) { return s.closed == i + 1; }));
    // The next pair begins at shard 0 again.
    at_0.close();
    ASSERT_TRUE(shards.handler(0).saw.wait([&](const auto& s) { return s.closed == i + 1; }));
    // The acceptor hears of a closed connection by a message, later than the handler.
    for (const std::uint32_t shard : {1, 0, 0}) shards.server().run(shard, [] {});
  }
}

TEST(turns, requests_keep_their_order_whoever_does_the_work) {
  constexpr int clients = 6;
  constexpr int requests = 300;
  constexpr int under_way = 5;
  asking_shards shards(3);
  std::vector<std::thread> all;
  for (int n = 0; n < clients; ++n) {
    all.emplace_back([&, n] {
      client c(shards.port());
      const auto body = [n](int i) {
        return "client " + std::to_string(n) + " request " + std::to_string(i) + " for " + std::to_string(i * 7 % 3);
      };
      for (int i = 0; i < requests + under_way; ++i) {
        if (i < requests) {
          ASSERT_TRUE(c.send(framed(body(i))));
        }
        if (i >= under_way) {
          ASSERT_EQ(c.receive_frame(), body(i - under_way));
        }
        // Now and then long enough for shards to fall asleep.
        if (i % 50 == n) std::this_thread::yield();
      }
    });
  }
  for (auto& t : all) t.join();
  int handled = 0;
  for (std::size_t i = 0; i < 3; ++i) handled += shards.handler(i).saw.get().requests;
  EXPECT_EQ(handled, clients * requests);
}

}  // namespace
}  // namespace jackdaw::net
