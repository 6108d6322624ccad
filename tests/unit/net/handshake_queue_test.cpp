// In which order a shard gives the steps of TLS handshakes to workers.
#include "handshake_queue.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <string>

namespace jackdaw::net {
namespace {

// Notes its letter when a worker greets for it.
class noting_stream final : public byte_stream {
 public:
  noting_stream(std::string& greeted, char letter) : greeted_(greeted), letter_(letter) {}
  io_result greet() override {
    greeted_ += letter_;
    return {};
  }
  bool is_handshake_abandoned() const noexcept override { return letter_ == '-' || letter_ == '_'; }
  io_result read(mutable_bytes) override { return {}; }
  io_result write(std::span<const iovec>, bool) override { return {}; }
  bool sends_files() const noexcept override { return false; }
  io_result write_file(int, std::uint64_t, std::size_t) override { return {}; }
  void wait(readiness, stream_watcher&) override {}

 private:
  std::string& greeted_;
  char letter_;
};

class handshake_order : public ::testing::Test {
 protected:
  using place = handshake_queue::place;

  void add(std::string_view letters, place where) {
    for (const char letter : letters) {
      streams[letter] = std::make_shared<noting_stream>(greeted, letter);
      queue.add(streams[letter], where, [this, letter](const io_result& outcome) {
        if (outcome.what == io_result::state::failed) given_up += letter;
        if (outcome.what == io_result::state::end) closed_by_peer += letter;
      });
    }
  }
  void let_workers_end() {
    for (; !on_workers.empty(); on_workers.pop_front()) {
      on_workers.front().first();
      on_workers.front().second();
    }
  }

  std::string greeted;
  std::string given_up;
  std::string closed_by_peer;
  std::map<char, std::shared_ptr<byte_stream>> streams;
  std::deque<std::pair<unique_function<void()>, unique_function<void()>>> on_workers;
  handshake_queue queue{[this](auto work, auto done) { on_workers.emplace_back(std::move(work), std::move(done)); }};
};

TEST_F(handshake_order, begun_ones_go_first_then_brokers_then_clients) {
  add("abcd", place::last);
  add("XY", place::of_broker);
  add("1", place::begun);
  EXPECT_EQ(on_workers.size(), 2u) << "logins share the workers, and must not wait behind the whole crowd";
  let_workers_end();
  EXPECT_EQ(greeted, "ab1XYcd");
}

TEST_F(handshake_order, a_connection_that_closed_while_it_waited_costs_no_worker) {
  add("abcd", place::last);
  streams.erase('a');
  streams.erase('c');
  let_workers_end();
  EXPECT_EQ(greeted, "abd") << "a worker had the first stream already, and keeps it alive";
  EXPECT_EQ(given_up, "c");
}

TEST_F(handshake_order, a_backlog_delays_neither_the_newest_nor_the_oldest_client) {
  add("abcdefgh", place::last);
  streams.erase('c');
  let_workers_end();
  EXPECT_EQ(greeted, "abdhegf");
}

TEST_F(handshake_order, abandoned_handshakes_are_closed_without_a_worker) {
  add("ab-c", place::last);
  add("_X", place::of_broker);
  let_workers_end();
  EXPECT_EQ(greeted, "abXc");
  EXPECT_EQ(closed_by_peer, "_-");
  EXPECT_EQ(given_up, "");
}

TEST_F(handshake_order, a_backlog_on_the_inter_broker_listener_blocks_no_listener) {
  add("ABCDEFG", place::of_broker);
  add("a", place::last);
  let_workers_end();
  EXPECT_EQ(greeted, "ABCGDaFE");
}

}  // namespace
}  // namespace jackdaw::net
