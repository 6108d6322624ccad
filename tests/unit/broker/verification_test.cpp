// Batches of a transaction that is new to its partition, as the shard that owns the partition gets them.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;

class verification : public transactions {
 protected:
  // One batch on its way: `back` is set once the partition is done with it, or wants the coordinator to be asked.
  struct sent {
    std::vector<std::byte> records;
    broker::append_job_ptr back;

    const broker::append_item& item() const { return back->items.at(0); }
    bool is_question() const { return back != nullptr && item().must_be_verified; }
    bool is_stored() const { return back != nullptr && !item().must_be_verified && item().error == error_code::none; }
    error_code refusal() const { return back == nullptr ? error_code::none : item().error; }
  };
  using sent_ptr = std::shared_ptr<sent>;

  sent_ptr send(std::int32_t sequence, bool has_epoch_per_transaction = false, std::int16_t epoch = 0) {
    auto s = std::make_shared<sent>();
    s->records = make_batch(1, std::to_string(sequence), 1000, from_producer(id, epoch, sequence, true));
    auto job = std::make_unique<broker::append_job>();
    job->has_epoch_per_transaction = has_epoch_per_transaction;
    if (!has_epoch_per_transaction) job->sequences = broker::sequence_policy::ordered;
    auto& item = job->items.emplace_back();
    item.topic_id = topic_id_of(b, "t");
    item.partition = partition_id{0};
    item.records = s->records;
    item.transaction = broker::transaction_part::unverified;
    return append(s, std::move(job));
  }
  // The coordinator has answered.
  sent_ptr tell(const sent_ptr& s, error_code verdict) {
    auto job = std::exchange(s->back, nullptr);
    job->items.at(0).verdict = verdict;
    return append(s, std::move(job));
  }

  std::int64_t id = 7;

 private:
  sent_ptr append(const sent_ptr& s, broker::append_job_ptr job) {
    job->done = [s](broker::append_job_ptr done) { s->back = std::move(done); };
    const auto& item = job->items.at(0);
    b.state(b.state(0).owner_of(item.topic_id, item.partition).value()).partitions.append(std::move(job));
    b.run();
    return s;
  }
};

TEST_F(verification, is_waited_for_by_what_follows_the_first_batch) {
  const auto first = send(0);
  ASSERT_TRUE(first->is_question());
  const auto second = send(1);
  const auto third = send(2);
  EXPECT_EQ(second->back, nullptr);
  tell(first, error_code::none);
  const auto fourth = send(3);
  for (const auto& s : {first, second, third, fourth}) EXPECT_TRUE(s->is_stored());
  EXPECT_THAT(read_all(b, "t", 0), ElementsAre("0:00", "1:10", "2:20", "3:30"));
}

TEST_F(verification, that_fails_refuses_what_follows_until_the_first_batch_comes_again) {
  const auto first = send(0);
  const auto second = send(1);
  tell(first, error_code::not_enough_replicas);
  EXPECT_EQ(first->refusal(), error_code::not_enough_replicas);
  EXPECT_EQ(second->refusal(), error_code::not_enough_replicas);
  EXPECT_EQ(send(2)->refusal(), error_code::not_enough_replicas) << "it was on its way";
  EXPECT_TRUE(tell(send(0), error_code::none)->is_stored());
  EXPECT_TRUE(send(1)->is_stored());
  EXPECT_TRUE(send(2)->is_stored());
}

// The producer has reused sequence 0 after an abort. If sequence 1 succeeded, librdkafka would report both as
// delivered.
TEST_F(verification, that_fails_refuses_the_next_batch_even_if_the_log_expects_it) {
  const auto p = init();
  id = p.id.value();
  ASSERT_EQ(add(p, 0), error_code::none);
  ASSERT_EQ(write(p, 0, "aborted", old_produce), error_code::none);
  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);
  EXPECT_EQ(tell(send(0), error_code::not_enough_replicas)->refusal(), error_code::not_enough_replicas);
  EXPECT_EQ(send(1)->refusal(), error_code::not_enough_replicas);
  EXPECT_EQ(tell(send(0), error_code::none)->refusal(), error_code::unknown_producer_id);
}

TEST_F(verification, gives_no_sequence_error_to_a_producer_whose_state_has_expired) {
  EXPECT_EQ(send(5)->refusal(), error_code::not_enough_replicas);
  EXPECT_EQ(send(6)->refusal(), error_code::not_enough_replicas);
  EXPECT_TRUE(tell(send(5), error_code::none)->is_stored());
  EXPECT_TRUE(send(6)->is_stored());
  EXPECT_THAT(read_all(b, "t", 0), ElementsAre("0:50", "1:60"));
}

TEST_F(verification, isnt_asked_for_where_an_epochs_first_batch_is_missing) {
  constexpr bool has_epoch_per_transaction = true;
  EXPECT_EQ(send(1, has_epoch_per_transaction)->refusal(), error_code::out_of_order_sequence_number);
  EXPECT_TRUE(send(0, has_epoch_per_transaction)->is_question());
}

TEST_F(verification, refuses_no_batch_for_a_later_one_that_overtook_it) {
  ASSERT_TRUE(tell(send(0, true), error_code::none)->is_stored());
  const auto later = send(1, true, 1);
  const auto earlier = send(0, true, 1);
  ASSERT_TRUE(later->is_question());
  ASSERT_EQ(earlier->back, nullptr);
  tell(later, error_code::none);
  EXPECT_EQ(later->refusal(), error_code::out_of_order_sequence_number);
  ASSERT_TRUE(earlier->is_question());
  EXPECT_TRUE(tell(earlier, error_code::none)->is_stored());
}

}  // namespace
}  // namespace jackdaw::testing
