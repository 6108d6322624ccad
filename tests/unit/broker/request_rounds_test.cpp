#include "entry/request_rounds.hpp"

#include "entry/shard_state.hpp"
#include "test_broker.hpp"

namespace jackdaw::broker {
namespace {

class rounds_of_requests : public ::testing::Test {
 protected:
  using next_round = request_rounds::next_round;

  task<next_round> ask() {
    ++asked;
    co_return co_await wait_for<next_round>([&](resumer<next_round> done) { answer = std::move(done); });
  }
  int asked_after_batch() {
    rounds.end_of_batch();
    return asked;
  }

  testing::test_broker b;
  int asked = 0;
  unique_function<void(next_round)> answer;
  request_rounds rounds{b.state(0), [this] { return ask(); }};
};

TEST_F(rounds_of_requests, news_wait_for_the_answer_to_the_last_request) {
  EXPECT_EQ(asked_after_batch(), 0);
  rounds.note_news();
  ASSERT_EQ(asked_after_batch(), 1);
  rounds.note_news();
  rounds.end_pause();
  EXPECT_EQ(asked_after_batch(), 1);
  answer(std::nullopt);
  ASSERT_EQ(asked_after_batch(), 2);
  answer(std::nullopt);
  EXPECT_EQ(asked_after_batch(), 2);
}

TEST_F(rounds_of_requests, what_is_open_is_asked_again_after_the_pause) {
  rounds.note_news();
  ASSERT_EQ(asked_after_batch(), 1);
  answer(std::chrono::milliseconds(50));
  b.advance(49);
  EXPECT_EQ(asked_after_batch(), 1);
  b.advance(1);
  ASSERT_EQ(asked_after_batch(), 2);
  answer(std::chrono::milliseconds(50));
  rounds.end_pause();
  EXPECT_EQ(asked_after_batch(), 3);
}

}  // namespace
}  // namespace jackdaw::broker
