// InitProducerId: an id that nobody had before.
#include <set>

#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"

namespace jackdaw::testing {
namespace {

class init_producer_id : public broker_test {
 protected:
  static protocol::init_producer_id_request idempotent() {
    protocol::init_producer_id_request asked;
    asked.transactional_id.reset();
    return asked;
  }
  static std::int64_t next_id(test_broker& b, broker::connection_id connection, std::int16_t version = 5) {
    const auto a = b.send(connection, version, idempotent());
    const auto got = b.decode<protocol::init_producer_id_response>(a, version);
    EXPECT_EQ(got.error_code, error_code::none);
    EXPECT_EQ(got.producer_epoch, producer_epoch{0});
    return got.producer_id.value();
  }
};

TEST_F(init_producer_id, ids_are_unique_over_shards_versions_restarts_and_power_cuts) {
  test_broker b(3);
  std::set<std::int64_t> ids;
  std::size_t count = 0;
  for (int life = 0; life < 4; ++life) {
    for (std::uint32_t s = 0; s < 3; ++s) {
      const auto c = b.connect(s);
      for (std::int16_t v = 0; v <= 5; ++v) {
        ids.insert(next_id(b, c, v));
        ++count;
      }
    }
    life % 2 == 0 ? b.crash(crash_kind::worst) : b.stop();
    b.start();
  }
  EXPECT_EQ(ids.size(), count);
}

TEST_F(init_producer_id, a_shard_that_has_used_up_its_block_gets_another) {
  test_broker b(1);
  std::set<std::int64_t> ids;
  for (int i = 0; i < 1500; ++i) ids.insert(next_id(b, b.connection()));
  EXPECT_EQ(ids.size(), 1500U);
}

TEST_F(init_producer_id, requests_that_wait_for_a_block_are_all_answered) {
  test_broker b(2);
  const auto c = b.connect(1);
  b.hold();
  std::vector<std::shared_ptr<test_broker::answer>> answers;
  for (int i = 0; i < 20; ++i) answers.push_back(b.send(c, 5, idempotent()));
  b.release();
  std::set<std::int64_t> ids;
  for (const auto& a : answers) ids.insert(b.decode<protocol::init_producer_id_response>(a, 5).producer_id.value());
  EXPECT_EQ(ids.size(), 20U);
}

TEST_F(init_producer_id, an_abandoned_request_does_not_bump_the_epoch) {
  test_broker b(2);
  protocol::init_producer_id_request request;
  request.transactional_id = "tx";
  request.transaction_timeout_ms = 60'000;
  const auto abandoned = b.connect(1);
  b.hold();
  b.send(abandoned, 5, request);
  b.disconnect(abandoned);
  b.release();
  EXPECT_EQ(b.call<protocol::init_producer_id_response>(5, request).producer_epoch, producer_epoch{0});
}

TEST_F(init_producer_id, an_empty_transactional_id_is_refused) {
  test_broker b;
  auto asked = idempotent();
  asked.transactional_id = "";
  EXPECT_EQ(b.call<protocol::init_producer_id_response>(5, asked).error_code, error_code::invalid_request);
}

class producer_ids_without_quorum : public forwarding {
 protected:
  void start_producers(int count) {
    protocol::init_producer_id_request request;
    request.transactional_id.reset();
    for (int i = 0; i < count; ++i) {
      const auto response = ask<protocol::init_producer_id_response>(far, i % 2 == 0 ? 0 : 1, 4, request);
      ASSERT_EQ(response->body.error_code, error_code::none) << "producer " << i;
      ASSERT_TRUE(issued.insert(response->body.producer_id).second);
    }
  }
  void kill_other_nodes() {
    cluster.run_for(std::chrono::seconds(1));
    for (const auto id : cluster.ids()) {
      if (id != far) cluster.kill(id, crash_kind::process);
    }
  }

  std::set<producer_id> issued;
};

TEST_F(producer_ids_without_quorum, a_restarted_broker_has_a_block_for_all_shards) {
  ASSERT_NO_FATAL_FAILURE(start_producers(1));
  cluster.shut_down(far);
  client.forget(far);
  cluster.start(far);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(far); }));
  kill_other_nodes();
  start_producers(1000);
}

TEST_F(producer_ids_without_quorum, the_next_block_arrives_before_the_last_one_is_used_up) {
  ASSERT_NO_FATAL_FAILURE(start_producers(990));
  kill_other_nodes();
  start_producers(1000);
}

TEST_F(producer_ids_without_quorum, a_cluster_without_idempotent_producers_allocates_none) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_EQ(cluster.state(far).image->next_producer_id(), producer_id{0});
}

}  // namespace
}  // namespace jackdaw::testing
