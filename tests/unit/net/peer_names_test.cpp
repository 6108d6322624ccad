#include "peer_names.hpp"

#include <gmock/gmock.h>

namespace jackdaw::net {
namespace {

class peer_name_cache : public ::testing::Test {
 protected:
  using outcomes = std::vector<int>;  // the last byte of the address, or -1 for an error

  // The name was resolved to address 1, and that result has expired.
  peer_name_cache() {
    find();
    complete_lookup(address(1));
    advance(60'000);
    found.clear();
  }

  static peer_names::found address(std::uint8_t last_byte) {
    ip_address ip;
    ip.bytes.back() = last_byte;
    return std::vector{ip};
  }
  void find() {
    names.find("node.test", now,
               [this](const peer_names::found& f) { found.push_back(f ? f->front().bytes.back() : -1); });
  }
  void complete_lookup(peer_names::found outcome) {
    dns_response = std::move(outcome);
    ASSERT_EQ(steps.size(), 2u) << "exactly one lookup is running";
    for (auto& run : std::exchange(steps, {})) run();
  }
  void advance(std::int64_t ms) { timers.run_due(now += duration_of_ms(ms)); }

  static inline peer_names::found dns_response;
  time_point now{std::chrono::seconds(1)};
  timer_queue timers;
  std::vector<unique_function<void()>> steps;
  outcomes found;
  peer_names names{timers,
                   [this](auto work, auto done) {
                     steps.push_back(std::move(work));
                     steps.push_back(std::move(done));
                   },
                   [](const std::string&) { return dns_response; }};
};

TEST_F(peer_name_cache, prefers_a_fresh_address) {
  find();
  complete_lookup(address(2));
  EXPECT_EQ(found, outcomes{2});
}

TEST_F(peer_name_cache, keeps_the_last_address_while_dns_fails) {
  find();
  complete_lookup(fail(errc::unreachable, "SERVFAIL"));
  EXPECT_EQ(found, outcomes{1});
}

TEST_F(peer_name_cache, uses_the_last_address_until_a_slow_lookup_returns) {
  find();
  advance(500);
  find();
  complete_lookup(address(2));
  find();
  EXPECT_EQ(found, (outcomes{1, 1, 2}));
}

TEST_F(peer_name_cache, shares_the_last_address_between_shards) {
  const auto last = std::make_shared<last_addresses>();
  for (const auto& response : {address(7), peer_names::found(fail(errc::unreachable, "SERVFAIL"))}) {
    dns_response = response;
    const auto run = [](unique_function<void()> work, unique_function<void()> done) {
      work();
      done();
    };
    peer_names of_shard(
        timers, run, [](const std::string&) { return dns_response; }, last);
    of_shard.find("node.test", now, [this](const auto& f) { found.push_back(f ? f->front().bytes.back() : -1); });
  }
  EXPECT_EQ(found, (outcomes{7, 7}));
}

TEST_F(peer_name_cache, forgets_the_address_of_a_deleted_name) {
  for (const auto code : {errc::not_found, errc::unreachable}) {
    find();
    complete_lookup(fail(code, "failed"));
  }
  EXPECT_EQ(found, (outcomes{-1, -1}));
}

}  // namespace
}  // namespace jackdaw::net
