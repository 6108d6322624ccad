// The original cluster keeps changing the bucket.
#include "consistent_point.hpp"
#include "pinned_checkpoints.hpp"

namespace jackdaw::restore {
namespace {

class trial_restore : public consistent_point {
 public:
  // The running cluster acts before the survey first lists `prefix`, and then deletes its earlier checkpoints.
  void during_survey(const std::string& prefix, const std::function<void()>& act) {
    store.fault = [=, this, is_done = false](testing::store_call, const std::string& key) mutable {
      if (!key.starts_with(prefix) || std::exchange(is_done, true)) return std::nullopt;
      const auto earlier = list_checkpoints(store, "root").value();
      act();
      for (const auto& stored : earlier) {
        store.objects.erase(stored.checkpoint.key);
        store.objects.erase(stored.snapshot.key);
      }
      return std::nullopt;
    };
  }
};

TEST_F(trial_restore, ignores_a_checkpoint_with_a_topic_that_was_created_during_the_survey) {
  segment(local, 0, 5, 5);
  checkpoint({sample(local, 5, 5)});
  during_survey(tier::backups_prefix("root"), [this] {
    const uuid created{3, 3};
    add(metadata::topic_created{"created", created});
    segment(local, 5, 9, 9);
    checkpoint({sample(local, 9, 9), sample(created, 4, 4)});
  });
  restore();
  EXPECT_EQ(point(local), "+0-5/5");
  EXPECT_TRUE(bucket.torn_partitions.empty());
}

TEST_F(trial_restore, uses_a_partial_checkpoint_that_was_replaced_during_the_survey) {
  segment(local, 0, 9, 9);
  checkpoint({tier::log_sample::missing(orders, p0), sample(local, 5, 5)});
  during_survey(tier::topics_prefix("root"), [this] { checkpoint({sample(local, 9, 9)}); });
  restore();
  EXPECT_EQ(point(local), "+0-5/5");
}

TEST_F(trial_restore, lists_the_backups_before_the_tiered_segments) {
  segment(local, 0, 10, 10);
  checkpoint({sample(local, 10, 10)});
  during_survey(tier::topics_prefix("root"), [this] {
    std::erase_if(store.objects, [](const auto& o) { return o.first.starts_with(tier::backups_prefix("root")); });
  });
  restore();
  EXPECT_EQ(point(local), "+0-10/10");
}

TEST_F(trial_restore, rejects_a_checkpoint_whose_backup_was_deleted_during_the_survey) {
  segment(orders, 0, 10, 10);
  segment(local, 0, 10, 10);
  checkpoint({sample(orders, 10, 10), sample(local, 10, 10)});
  during_survey(tier::backups_prefix("root"), [this] {
    std::erase_if(store.objects, [](const auto& o) { return o.first.starts_with(tier::backups_prefix("root")); });
    log_start = 10;
    segment(orders, 10, 20, 20);
    segment(local, 10, 20, 20);
    auto purged = sample(local, 20, 20);
    purged.start = offset{10};
    checkpoint({sample(orders, 20, 20), purged});
  });
  restore();
  EXPECT_FALSE(bucket.checkpoint);
  EXPECT_TRUE(bucket.torn_partitions.contains("local-0"));
  EXPECT_TRUE(bucket.are_checkpoints_outdated);

  restore();
  EXPECT_EQ(point(local), "+10-20/10");
  EXPECT_TRUE(bucket.torn_partitions.empty());
}

TEST_F(trial_restore, pins_the_oldest_checkpoints_within_the_limit) {
  for (const int end : {1, 2}) checkpoint({sample(orders, end, end)});
  const auto stored = list_checkpoints(store, "root").value();
  pinned_checkpoints pinned(store, "root");
  ASSERT_TRUE(pinned.pin(stored[1].checkpoint.size_bytes + stored[1].snapshot.size_bytes));
  store.objects.clear();
  EXPECT_EQ(tier::load_checkpoint(pinned, stored[1].checkpoint).value().logs.at(0).end.value(), 1);
  EXPECT_TRUE(load_snapshot(pinned, "root", stored[1].snapshot));
  EXPECT_EQ(tier::load_checkpoint(pinned, stored[0].checkpoint).error().code, errc::not_found);
}

// Each request to a failing store can take its whole timeout.
TEST_F(trial_restore, stops_pinning_at_the_first_store_error) {
  for (const int end : {1, 2}) checkpoint({sample(orders, end, end)});
  store.calls.clear();
  store.fault = [](testing::store_call call, const std::string&) -> std::optional<error> {
    if (call == testing::store_call::get) return fail(errc::timed_out, "injected");
    return std::nullopt;
  };
  EXPECT_TRUE(pinned_checkpoints(store, "root").pin());
  EXPECT_EQ(store.calls[testing::store_call::get], 1);
}

}  // namespace
}  // namespace jackdaw::restore
