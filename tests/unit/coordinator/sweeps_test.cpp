// Work on all groups or transactions proceeds in bounded steps, even inside one large group.
#include "transaction_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

class sweeps : public transactions {
 protected:
  static constexpr std::int32_t partition_count = 20'000;

  // A group with committed and, optionally, pending offsets in each topic.
  void store_offsets(const std::string& group, const std::vector<std::string>& topics, bool has_pending) {
    std::vector<metadata::committed_offset> offsets;
    for (const auto& topic : topics) {
      for (std::int32_t p = 0; p < partition_count; ++p) {
        auto& o = offsets.emplace_back();
        o.topic = topic;
        o.partition = partition_id{p};
        o.committed_at = now.wall;
        o.expires_at = timestamp_ms{-1};
      }
    }
    table.replay(metadata::offsets_committed{group, offsets});
    if (has_pending) table.replay(metadata::offsets_pending{group, producer_id{1}, offsets});
    lead();
  }
  template <class Step>
  void run_sweep(const Step& step) {
    for (sweep_progress position = sweep_position{}; position;) {
      coordinator_effects out;
      position = step(*position, out);
      for (const auto& p : out.proposals) ASSERT_LE(metadata::encode(*p.records).size(), sweep_budget::step_bytes);
      take(out);
      store();
    }
  }
  void store_transactions(int count, transaction_state state) {
    for (int i = 0; i < count; ++i) {
      stored_transaction t;
      t.transactional_id = "tx" + std::to_string(i);
      t.producer_id = producer_id{i};
      t.producer_epoch = producer_epoch{0};
      t.timeout_ms = 1'000;
      t.started_at = now.wall;
      t.state = state;
      t.partitions = {t0};
      table.replay(t);
    }
    lead();
  }

  const std::string long_topic = std::string(249, 'x');
};

TEST_F(sweeps, remove_a_deleted_topic_from_a_large_group) {
  store_offsets("g", {"a", long_topic, "z"}, true);
  store_offsets("h", {long_topic}, false);
  const auto is_gone = [&](const offset_key& key, const stored_offset&) { return key.topic == long_topic; };
  run_sweep([&](const auto& from, auto& out) { return core->offsets.forget_if(is_gone, from, ++last, out); });
  EXPECT_EQ(table.find("g")->offsets().size(), 2U * partition_count);
  EXPECT_EQ(table.find("g")->pending().size(), 2U * partition_count);
  EXPECT_TRUE(table.find("h")->offsets().empty());
}

TEST_F(sweeps, expire_a_large_group) {
  store_offsets("g", {long_topic}, false);
  now.wall.value += settings.offsets_retention_ms;
  store_offsets("h", {"t"}, false);
  run_sweep([&](const auto& from, auto& out) { return core->offsets.expire(from, ++last, now, out); });
  EXPECT_EQ(table.find("g"), nullptr);
  EXPECT_EQ(table.find("h")->offsets().size(), std::size_t{partition_count});
}

TEST_F(sweeps, resend_markers_after_a_takeover) {
  constexpr std::size_t count = 3'000;
  store_transactions(count, transaction_state::prepare_abort);
  coordinator_effects out;
  core->transactions.resume(now, out);
  take(out);
  EXPECT_LT(markers.size(), count / 2);
  while (core->next_deadline() <= now.steady) advance(0);
  EXPECT_EQ(markers.size(), count);
}

TEST_F(sweeps, abort_transactions_that_time_out_together) {
  constexpr std::size_t count = 3'000;
  store_transactions(count, transaction_state::ongoing);
  advance(1'000);
  EXPECT_LT(in_flight.size(), count / 2);
  while (core->next_deadline() <= now.steady) advance(0);
  store();
  EXPECT_EQ(markers.size(), count);
}

}  // namespace
}  // namespace jackdaw::coordinator
