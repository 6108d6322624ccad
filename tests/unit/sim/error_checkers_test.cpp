// Which errors end an application's work is what Kafka's own clients make of them.
#include <gtest/gtest.h>

#include "checkers_fixture.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

class error_checkers : public checkers {
 protected:
  only judged(client_kind who, error_code code) {
    rules.clear();
    facts.add(error_told{who, code});
    return rules;
  }
  const only ended{"no error ends a client"};
};

TEST_F(error_checkers, accept_what_a_client_tries_again) {
  EXPECT_EQ(judged(client_kind::plain_producer, error_code::not_leader_or_follower), only{});
  EXPECT_EQ(judged(client_kind::idempotent_producer, error_code::unknown_producer_id), only{});
  EXPECT_EQ(judged(client_kind::consumer, error_code::kafka_storage_error), only{});
  EXPECT_EQ(judged(client_kind::committer, error_code::not_coordinator), only{});
}

TEST_F(error_checkers, find_what_is_thrown_to_the_application) {
  EXPECT_EQ(judged(client_kind::idempotent_producer, error_code::invalid_timestamp), ended);
  EXPECT_EQ(judged(client_kind::plain_producer, error_code::unknown_producer_id), ended);
  EXPECT_EQ(judged(client_kind::consumer, error_code::corrupt_message), ended);
  EXPECT_EQ(judged(client_kind::committer, error_code::kafka_storage_error), ended);
}

TEST_F(error_checkers, accept_a_sequence_error_only_if_the_previous_batch_is_gone) {
  const auto rejects = [this](const sequence_rejected& f) {
    rules.clear();
    facts.add(f);
    return rules == only{"a sequence error means that a batch is missing"};
  };
  facts.add(records_deleted{0, offset{10}});
  facts.add(records_gone{1, offset{5}});
  EXPECT_FALSE(rejects({0, offset{9}, true}));
  EXPECT_TRUE(rejects({0, offset{9}, false})) << "without a marker, the leader does not know the producer";
  EXPECT_TRUE(rejects({0, offset{10}, true}));
  EXPECT_TRUE(rejects({0, no_offset, true}));
  EXPECT_FALSE(rejects({1, offset{5}, false}));
  EXPECT_TRUE(rejects({1, offset{4}, true}));
}

}  // namespace
}  // namespace jackdaw::sim
