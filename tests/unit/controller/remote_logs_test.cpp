#include "jackdaw/metadata/difference.hpp"
#include "tiered_support.hpp"

namespace jackdaw::controller {
namespace {

class remote_logs : public tiered_cluster_test {
 protected:
  using status = metadata::update_status;

  remote_logs() {
    propose("root");
    enable();
  }

  // Segments have 10 offsets and 10 bytes.
  static metadata::remote_range range(int base, int end, int level = 0, int id = 1) {
    return {.base = offset{base},
            .end = offset{end},
            .level = level,
            .id = metadata::upload_id{id},
            .size_bytes = end - base,
            .segment_count = (end - base) / 10};
  }
  static metadata::append_range append(int base) { return {range(base, base + 10)}; }
  metadata::remote_update update(const metadata::remote_change& change) const {
    return {c_.id_of("t"), partition_id{0}, metadata::remote_generation{0}, leader_epoch{0}, change};
  }
  // Returns what the sender then reads from its image.
  status submit(const metadata::remote_change& change, int broker = 1) {
    protocol::alter_remote_logs_request request;
    request.updates = {to_request_entry(update(change))};
    send(request, broker);
    return metadata::evaluate(c_.image(), update(change)).status;
  }
  void fill(int end) {
    protocol::alter_remote_logs_request request;
    for (int base = 0; base < end; base += 10) request.updates.push_back(to_request_entry(update(append(base))));
    send(request);
  }
  const metadata::remote_log& log() const { return *c_.image().find_remote_log(c_.id_of("t"), partition_id{0}); }
  metadata::image_ptr snapshot() const {
    std::vector<metadata::record> all;
    c_.image().for_each_record([&all](metadata::record r) { all.push_back(std::move(r)); });
    return metadata::image_from_snapshot({}, metadata::decode(metadata::encode(all)).value()).value();
  }
};

TEST_F(remote_logs, appends_are_idempotent_and_never_overlap) {
  fill(20);
  EXPECT_EQ(submit(append(10)), status::applied);
  EXPECT_TRUE(records_.empty());
  EXPECT_EQ(submit(metadata::append_range{range(10, 20, 0, 2)}), status::rejected);
  EXPECT_EQ(submit(append(15)), status::rejected);
  EXPECT_EQ(submit(append(30)), status::blocked);
  EXPECT_EQ(log().ranges, (std::vector{range(0, 10), range(10, 20)}));
}

TEST_F(remote_logs, only_advancing_the_start_skips_offsets) {
  EXPECT_EQ(submit(append(10)), status::blocked);
  submit(metadata::advance_start{offset{10}});
  EXPECT_EQ(submit(append(10)), status::applied);
  EXPECT_EQ(log().start, offset{10});
}

TEST_F(remote_logs, search_mark_survives_commits_and_snapshots) {
  EXPECT_EQ(submit(metadata::mark_searched{2}), status::applied);
  EXPECT_EQ(submit(metadata::mark_searched{1}), status::applied);
  fill(10);
  EXPECT_EQ(snapshot()->find_remote_log(c_.id_of("t"), partition_id{0})->searched_generation, 2);
}

TEST_F(remote_logs, upload_in_flight_during_a_move_is_repeated_in_the_new_root) {
  fill(10);
  c_.apply({metadata::remote_root_added{"next", 0}});
  EXPECT_EQ(submit(append(0)), status::applied);
  auto upload = append(10);
  upload.range.upload_epoch = leader_epoch{0};
  EXPECT_EQ(submit(upload), status::rejected);
  upload.range.root = metadata::root_index{1};
  EXPECT_EQ(submit(upload), status::applied);
}

TEST_F(remote_logs, other_brokers_and_stale_epochs_are_fenced) {
  fill(10);
  EXPECT_EQ(submit(append(10), 2), status::applicable);
  protocol::alter_remote_logs_request stale;
  stale.broker_epoch = broker_epoch{1};
  EXPECT_EQ(send(stale).code, protocol::error_code::stale_broker_epoch);
  auto state = c_.state("t");
  state.leader_epoch = leader_epoch{1};
  c_.change("t", state);
  EXPECT_EQ(submit(append(10)), status::rejected);
  EXPECT_EQ(submit(append(0)), status::applied);  // the old leader must not delete these objects
}

TEST_F(remote_logs, full_log_accepts_appends_after_a_spill) {
  constexpr int full = 10 * metadata::remote_ranges_max;
  fill(full);
  EXPECT_EQ(submit(append(full)), status::blocked);
  EXPECT_EQ(submit(metadata::spill_ranges{range(5, 165, 1)}), status::rejected);
  EXPECT_EQ(submit(metadata::spill_ranges{range(0, 160, 1)}), status::applied);
  EXPECT_EQ(submit(metadata::spill_ranges{range(0, 160, 1, 2)}), status::rejected);
  EXPECT_EQ(submit(append(10)), status::hidden);
  EXPECT_EQ(submit(append(full)), status::applied);
  EXPECT_EQ(log().size_bytes(), full + 10);
}

TEST_F(remote_logs, expired_counts_belong_to_the_first_manifest) {
  fill(200);
  submit(metadata::spill_ranges{range(0, 160, 1, 7)});
  submit(metadata::advance_start{offset{25}, metadata::upload_id{8}, 20, 2});
  EXPECT_EQ(log().size_bytes(), 200);
  submit(metadata::advance_start{offset{25}, metadata::upload_id{7}, 20, 2});
  EXPECT_EQ(log().size_bytes(), 180);
  EXPECT_EQ(submit(metadata::mark_deleted{offset{26}}), status::blocked);
  EXPECT_EQ(submit(metadata::mark_deleted{offset{25}}), status::applied);
  submit(metadata::advance_start{offset{170}});
  EXPECT_EQ(log().segment_count(), 3);
  submit(metadata::advance_start{offset{300}});
  EXPECT_EQ(log(), (metadata::remote_log{offset{300}, offset{300}, offset{25}}));
}

TEST_F(remote_logs, commit_changes_no_partition_state_and_no_earlier_image) {
  fill(10);
  metadata::image_builder builder(snapshot());
  submit(append(10));
  ASSERT_TRUE(builder.apply(records_.at(0)));
  const auto change = builder.finish({});
  EXPECT_TRUE(change.partitions.empty() && change.configs.empty() && !change.empty());
  EXPECT_EQ(metadata::difference(change.before, change.after).remote_logs, change.remote_logs);
  EXPECT_EQ(change.before->find_remote_log(c_.id_of("t"), partition_id{0})->end, offset{10});
}

TEST_F(remote_logs, new_generation_is_empty_and_visible_in_a_coalesced_delta) {
  alter({{"remote.log.delete.on.disable", "true"}});
  fill(10);
  const auto before = snapshot();
  disable();
  enable();
  EXPECT_EQ(submit(append(0)), status::rejected);
  EXPECT_EQ(c_.image().find_remote_log(c_.id_of("t"), partition_id{0}), nullptr);
  const auto change = metadata::difference(before, snapshot());
  EXPECT_TRUE(change.remote_topics.size() == 1 && change.configs.size() == 1 && change.remote_deletions);
}

TEST_F(remote_logs, random_requests_keep_the_log_valid_and_rejections_final) {
  fill(10);
  random_source random(65);
  const auto below = [&random](std::uint64_t n) { return static_cast<int>(random.below(n)); };
  std::vector<metadata::remote_change> rejected;
  for (int i = 0; i < 1000; ++i) {
    const int base = static_cast<int>(log().end.value()) + 10 * (below(6) - 4);
    const auto r = range(base, base + 10 * (below(5) - 1), below(4) - 1, i);
    const metadata::remote_change choices[] = {metadata::append_range{r}, metadata::spill_ranges{r}, append(base),
                                               metadata::mark_deleted{r.end},
                                               metadata::advance_start{r.base - below(200)}};
    const auto& change = choices[below(5)];
    if (submit(change) == status::rejected) rejected.push_back(change);
    ASSERT_TRUE(*snapshot() == c_.image());
    if (rejected.empty()) continue;
    submit(rejected[random.below(rejected.size())]);
    ASSERT_TRUE(records_.empty());
  }
  EXPECT_GT(log().end, offset{200});
}

}  // namespace
}  // namespace jackdaw::controller
