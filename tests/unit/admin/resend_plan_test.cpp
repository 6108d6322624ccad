#include "records/resend_plan.hpp"

#include <gmock/gmock.h>

#include "records/write_plan.hpp"

namespace jackdaw::admin {
namespace {

using ::testing::ElementsAre;

class planned_writes : public ::testing::Test {
 protected:
  using code = protocol::error_code;

  planned_writes() {
    for (std::uint64_t i = 0; i < 8; ++i) records.push_back({.position = i});
  }

  write_result respond(const std::vector<write_response>& responses) {
    const auto batches = plan_writes(state, records);
    EXPECT_EQ(batches.size(), responses.size());
    auto outcome = apply_write_responses(state, batches, responses, 2000);
    state = decode_write_state(encode_write_state(outcome.next));
    return outcome;
  }

  write_state state{producer_id{7}, producer_epoch{0}, 1000, 5000, {{"a.b", uuid{}, 2}}};
  std::vector<step_record> records;
};

TEST_F(planned_writes, a_complete_step_advances_the_sequence_numbers) {
  EXPECT_THAT(plan_writes(state, records)[1].records, ElementsAre(1, 3, 5, 7));
  const auto outcome = respond({{code::none}, {code::none}});
  EXPECT_TRUE(outcome.is_complete);
  EXPECT_EQ(outcome.written, 8U);
  const auto next = plan_writes(state, records)[0];
  EXPECT_EQ(next.from.next_sequence, 4);
  EXPECT_THAT(next.records, ElementsAre(0, 2, 4, 6));
}

TEST_F(planned_writes, a_step_with_an_unknown_outcome_in_one_partition_must_be_repeated) {
  for (const auto error : {code::network_exception, code::not_leader_or_follower, code::request_timed_out}) {
    const auto outcome = attempt([&] { return respond({{code::none}, {error}}); });
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().status, failure_kind::unreachable);
  }
}

TEST_F(planned_writes, a_batch_that_is_too_large_is_halved) {
  EXPECT_FALSE(respond({{code::none}, {code::message_too_large}}).is_complete);
  EXPECT_THAT(plan_writes(state, records)[0].records, ElementsAre(1, 3));
  EXPECT_FALSE(respond({{code::none}}).is_complete);
  EXPECT_THAT(plan_writes(state, records)[0].records, ElementsAre(5, 7));
  EXPECT_EQ(plan_writes(state, records)[0].from.next_sequence, 2);
  EXPECT_TRUE(respond({{code::none}}).is_complete);
}

TEST_F(planned_writes, no_record_reuses_the_sequence_number_of_a_rejected_record) {
  EXPECT_TRUE(respond({{code::none}, {code::invalid_record, "", {{1, "no key"}}}}).rejected.empty());
  EXPECT_THAT(plan_writes(state, records)[0].records, ElementsAre(1));
  respond({{code::none}});
  const auto outcome = respond({{code::invalid_record, "no key"}});
  ASSERT_EQ(outcome.rejected.size(), 1U);
  EXPECT_EQ(outcome.rejected[0].index, 3U);
  const auto rest = plan_writes(state, records)[0];
  EXPECT_THAT(rest.records, ElementsAre(5, 7));
  EXPECT_EQ(rest.from.epoch, 1);
  EXPECT_EQ(rest.from.next_sequence, 0);
}

TEST_F(planned_writes, an_old_state_is_uncertain) {
  const auto batches = plan_writes(state, records);
  EXPECT_FALSE(write_risk(state, batches, 6000));
  EXPECT_TRUE(write_risk(state, batches, 6001));
  const auto before = encode_write_state(state);
  EXPECT_TRUE(respond({{code::none}, {code::out_of_order_sequence_number}}).uncertain);
  EXPECT_EQ(encode_write_state(state), before);
}

TEST_F(planned_writes, a_resend_token_round_trips_and_cannot_be_truncated) {
  resend_state resend{uuid{}, 99, 50, {{partition_id{3}, offset{10}, offset{40}}}};
  resend.batch.add({partition_id{3}, offset{0}}, 10, 200);
  resend.batch.add({partition_id{3}, offset{9}}, 10, 200);
  resend.started_ms = 1234;
  resend.writes = state;
  const auto token = encode_resend_state(resend);
  EXPECT_EQ(encode_resend_state(decode_resend_state(token)), token);
  EXPECT_EQ(decode_resend_state(token).remaining_offsets(), 32);
  for (std::size_t size = 0; size < token.size(); ++size)
    EXPECT_THROW(decode_resend_state(token.substr(0, size)), failure) << size;
}

TEST(resend_plan, the_fingerprint_covers_everything_that_selects_records) {
  resend_request request;
  auto& filter = request.search.filter;
  auto& formats = request.search.formats;
  filter.conditions.emplace_back();
  auto previous = resend_fingerprint(request);
  const auto has_changed = [&] {
    return std::exchange(previous, resend_fingerprint(request)) != resend_fingerprint(request);
  };
  for (auto* text : {&filter.conditions[0].value, &formats.proto_file, &formats.key_message, &formats.value_message}) {
    *text = "x";
    EXPECT_TRUE(has_changed());
  }
  for (auto* time : {&filter.from_time, &filter.to_time}) {
    *time = "-1h";
    EXPECT_TRUE(has_changed());
  }
  formats.key_window = window_layout::time;
  EXPECT_TRUE(has_changed());
  formats.window_size_ms = 5;
  EXPECT_TRUE(has_changed());
}

TEST(resend_plan, a_step_closes_at_its_limits_and_at_the_end_of_a_partition) {
  const partition_id p{0};
  resend_batch large;
  EXPECT_TRUE(large.add({p, offset{0}}, 2 * resend_step_bytes_max, 200));
  EXPECT_FALSE(large.add({p, offset{1}}, 1, 200));
  resend_batch counted;
  EXPECT_TRUE(counted.add({p, offset{0}}, 1, 1));
  EXPECT_TRUE(counted.is_closed);
  resend_state state{uuid{}, 0, 10, {{p, offset{0}, offset{10}}}};
  state.batch.add({p, offset{2}}, 1, 200);
  state.advance(offset{5});
  EXPECT_FALSE(state.batch.is_closed);
  state.advance(offset{10});
  EXPECT_TRUE(state.batch.is_closed);
}

}  // namespace
}  // namespace jackdaw::admin
