// The life cycle of a mirror topic, and the admin changes that it rejects.
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "link_support.hpp"

namespace jackdaw::controller::mirror_topics_test {
namespace {

using link::mirror_change;
using metadata::mirror_state;
using epoch_list = std::vector<std::int32_t>;

class mirror_topics : public linked_cluster_test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(send(link::action::create).ok());
    ASSERT_EQ(text(update({with_config(mirror_change::create, "retention.ms", "5000")})), "0");
  }

  mirror_update with_config(mirror_change change, std::string_view key, std::string_view value) const {
    auto changed = update_of(change);
    changed.configs.emplace().push_back({key, value, {}});
    return changed;
  }
  mirror_update failback_of_t() const {
    auto attach = update_of(mirror_change::attach, "t");
    attach.source_epoch = attach.fork_epoch = leader_epoch{11'000};
    attach.forks.push_back({leader_epoch{0}, offset{40}, 0, {}});
    return attach;
  }
  epoch_list epochs(const std::string& name = "orders") const {
    epoch_list all;
    for (int p = 0; p < c_.image().find_topic(name)->partition_count(); ++p)
      all.push_back(c_.state(name, p).leader_epoch.value());
    return all;
  }
  config_map configs() const { return c_.image().configs(metadata::config_resource::topic, "orders"); }

  // AlterConfigs replaces all configs of the topic, and IncrementalAlterConfigs only this one.
  template <class Request>
  static Request config_request(std::string_view key, std::string_view value) {
    Request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(metadata::config_resource::topic);
    resource.resource_name = "orders";
    auto& entry = resource.configs.emplace_back();
    entry.name = key;
    entry.value = value;
    return request;
  }
  verdict set_config(std::string_view key, std::string_view value) {
    const auto request = config_request<protocol::incremental_alter_configs_request>(key, value);
    return commit(incremental_alter_configs(c_.image(), request, config_)).at(0).outcome;
  }
  verdict grow_to(std::int32_t count) {
    protocol::create_partitions_request request;
    auto& topic = request.topics.emplace_back();
    topic.name = "orders";
    topic.count = count;
    topic.assignments.reset();
    return commit(create_partitions(c_.image(), request, random_)).at(0).outcome;
  }
};

TEST_F(mirror_topics, are_created_like_their_source_with_a_higher_epoch) {
  EXPECT_EQ(epochs(), (epoch_list{1007, 1007}));
  EXPECT_EQ(c_.state("orders").replicas.size(), 3U);
  EXPECT_EQ(configs(), (config_map{{"retention.ms", "5000"}}));
  EXPECT_EQ(mirror().source_topic_id, (uuid{8, 8}));
  EXPECT_TRUE(mirror().is_read_only());
}

TEST_F(mirror_topics, are_created_with_all_replicas_while_a_broker_is_offline) {
  auto offline = *c_.image().find_broker(broker_id{3});
  offline.fenced = true;
  c_.apply({offline});
  ASSERT_EQ(text(update(mirror_change::create, "new")), "0");
  EXPECT_EQ(c_.state("new").replicas.size(), 3U);
  expect_rejected(update({update_of(mirror_change::discard)}, link::action::recopy), error_code::invalid_request,
                  "Broker 3 is offline");
}

TEST_F(mirror_topics, only_the_confirmation_of_the_latest_discard_ends_a_recopy) {
  ASSERT_TRUE(update({update_of(mirror_change::discard)}, link::action::recopy).ok());
  auto restart = update_of(mirror_change::restart);
  restart.fork_epoch = mirror().fork_epoch;
  ASSERT_TRUE(update({update_of(mirror_change::discard)}, link::action::recopy).ok());
  EXPECT_FALSE(update({restart}, link::action::recopy).ok());
  EXPECT_FALSE(update(mirror_change::restart).ok());
  EXPECT_FALSE(update(mirror_change::promote).ok());
  ASSERT_TRUE(send(link::action::resume).ok());
  EXPECT_EQ(mirror().state, mirror_state::recopying);
  restart.fork_epoch = mirror().fork_epoch;
  ASSERT_TRUE(update({restart}, link::action::recopy).ok());
  EXPECT_EQ(mirror().state, mirror_state::mirroring);
  EXPECT_TRUE(mirror().forks.empty());
  EXPECT_EQ(epochs(), (epoch_list{1010, 1010}));
}

TEST_F(mirror_topics, keep_their_lowest_divergences_until_a_recopy_finishes) {
  const auto discard = [this](std::int32_t partition, std::int64_t end) {
    auto step = update_of(mirror_change::discard);
    step.divergences.push_back({partition_id{partition}, offset{end}, {}});
    return update({step}, link::action::recopy).ok();
  };
  EXPECT_FALSE(discard(2, 5));
  ASSERT_TRUE(discard(1, 5) && discard(1, 9) && discard(0, 7));
  ASSERT_TRUE(update({update_of(mirror_change::discard)}, link::action::recopy).ok());
  const std::vector<metadata::mirror_divergence> lowest{{partition_id{0}, offset{7}}, {partition_id{1}, offset{5}}};
  EXPECT_TRUE(mirror().divergences == lowest);
  auto restart = update_of(mirror_change::restart);
  restart.fork_epoch = mirror().fork_epoch;
  ASSERT_TRUE(update({restart}, link::action::recopy).ok());
  EXPECT_TRUE(mirror().divergences.empty());
}

TEST_F(mirror_topics, keep_their_failback_through_a_recopy) {
  ASSERT_TRUE(update({failback_of_t()}).ok());
  const auto before = mirror("t");
  for (const auto change : {mirror_change::discard, mirror_change::discard, mirror_change::restart}) {
    auto step = update_of(change, "t");
    step.fork_epoch = mirror("t").fork_epoch;
    ASSERT_TRUE(update({step}, link::action::recopy).ok());
    EXPECT_FALSE(is_stopped(mirror("t").state));
    EXPECT_TRUE(mirror("t").failback_forks() == before.forks);
    EXPECT_TRUE(mirror("t").failback_time() == before.since);
  }
}

TEST_F(mirror_topics, never_replace_a_local_or_internal_topic) {
  expect_rejected(update(mirror_change::create, "t"), error_code::topic_already_exists, "'t'");
  expect_rejected(update(mirror_change::follow, "t"), error_code::invalid_request, "not a mirror");
  expect_rejected(update(mirror_change::create, "__consumer_offsets"), error_code::invalid_topic_exception, "Internal");
}

TEST_F(mirror_topics, reject_invalid_values_from_the_source) {
  auto create = update_of(mirror_change::create, "new");
  create.partition_count = 0;
  expect_rejected(update({create}), error_code::invalid_partitions, "count 0");
  create.partition_count = INT32_MAX;
  expect_rejected(update({create}), error_code::policy_violation, "Too many");
  create.source_epoch = leader_epoch{INT32_MAX};
  expect_rejected(update({create}), error_code::invalid_request, "too high");
  expect_rejected(update(mirror_change::create, "../a"), error_code::invalid_topic_exception, "");
  expect_rejected(update({with_config(mirror_change::follow, "retention.ms", "x")}), error_code::invalid_config,
                  "retention.ms=x");
  auto follow = update_of(mirror_change::follow);
  follow.source_topic_id = {8, 9};
  expect_rejected(update({follow}), error_code::inconsistent_topic_id, "re-created");
}

TEST_F(mirror_topics, have_a_partition_limit_that_promoted_topics_do_not_count_toward) {
  const auto create = [this](const std::string& name, std::int32_t partitions) {
    auto wide = update_of(mirror_change::create, name);
    wide.partition_count = partitions;
    return update({wide});
  };
  for (int i = 0; i < 9; ++i) ASSERT_TRUE(create("wide-" + std::to_string(i), 10'000).ok());
  expect_rejected(create("last", 9'999), error_code::policy_violation, "the limit for link dr is 100000");
  ASSERT_TRUE(create("last", 9'998).ok());
  auto follow = update_of(mirror_change::follow);
  follow.partition_count = 3;
  expect_rejected(update({follow}), error_code::policy_violation, "Too many mirror partitions");
  ASSERT_TRUE(update(mirror_change::promote).ok());
  EXPECT_TRUE(create("more", 2).ok());
}

TEST_F(mirror_topics, follow_epochs_partitions_and_configs_but_keep_local_configs) {
  ASSERT_TRUE(set_config("min.insync.replicas", "2").ok());
  EXPECT_TRUE(update(mirror_change::follow).ok() && records_.empty());
  auto follow = with_config(mirror_change::follow, "cleanup.policy", "compact");
  follow.configs->push_back({"min.insync.replicas", "3", {}});
  follow.source_epoch = leader_epoch{600};
  follow.partition_count = 3;
  EXPECT_EQ(text(update({follow})), "0");
  EXPECT_EQ(epochs(), (epoch_list{1600, 1600, 1600}));
  EXPECT_EQ(configs(), (config_map{{"cleanup.policy", "compact"}, {"min.insync.replicas", "2"}}));
}

TEST_F(mirror_topics, reject_admin_changes_of_what_they_follow_until_promoted) {
  expect_rejected(grow_to(3), error_code::invalid_request, "Cannot add partitions to mirror topic orders");
  expect_rejected(set_config("retention.ms", "1"), error_code::invalid_config, "Cannot change retention.ms");
  const auto replacement = config_request<protocol::alter_configs_request>("min.insync.replicas", "2");
  expect_rejected(commit(alter_configs(c_.image(), replacement, config_)).at(0).outcome, error_code::invalid_config,
                  "Cannot change retention.ms");
  ASSERT_TRUE(update(mirror_change::promote).ok());
  EXPECT_TRUE(set_config("retention.ms", "1").ok());
  EXPECT_TRUE(grow_to(3).ok());
  EXPECT_EQ(mirror().promoted_epoch.value(), 11'007);
  EXPECT_EQ(epochs(), (epoch_list{11'007, 11'007, 11'007}));
}

TEST_F(mirror_topics, can_be_deleted_and_mirrored_again) {
  const auto stale = update_of(mirror_change::promote);
  protocol::delete_topics_request request;
  request.topic_names.emplace_back("orders");
  ASSERT_TRUE(commit(delete_topics(c_.image(), request, config_)).at(0).outcome.ok());
  EXPECT_TRUE(c_.image().mirrors().empty());
  ASSERT_TRUE(update(mirror_change::create).ok());
  expect_rejected(update({stale}), error_code::unknown_topic_id, "re-created");
}

TEST_F(mirror_topics, a_promotion_applies_to_all_topics_or_none) {
  ASSERT_TRUE(update(mirror_change::create, "stopped").ok() && stop("stopped").ok());
  const std::vector both{update_of(mirror_change::promote), update_of(mirror_change::promote, "stopped")};
  expect_rejected(update(both), error_code::operation_not_attempted, "");
  expect_rejected(results_.at(1), error_code::invalid_request, "source_deleted");
  EXPECT_TRUE(update(both, link::action::failover).ok());
  EXPECT_EQ(mirror().state, mirror_state::promoted);
  EXPECT_EQ(mirror("stopped").state, mirror_state::promoted);
  EXPECT_TRUE(c_.image().find_link("dr")->is_paused);
}

TEST_F(mirror_topics, a_late_update_does_not_change_a_promoted_topic) {
  ASSERT_TRUE(update(mirror_change::promote).ok());
  EXPECT_TRUE(update(mirror_change::promote).ok() && records_.empty());
  expect_rejected(update(mirror_change::follow), error_code::invalid_request, "promoted");
  expect_rejected(stop(), error_code::invalid_request, "promoted");
  expect_rejected(update(mirror_change::restart), error_code::invalid_request, "promoted");
}

TEST_F(mirror_topics, a_failback_stores_the_fork_points) {
  ASSERT_EQ(text(update({failback_of_t()})), "0");
  EXPECT_EQ(epochs("t"), (epoch_list{12'000, 12'000}));
  EXPECT_EQ(mirror("t").fork_epoch.value(), 11'000);
  EXPECT_TRUE(mirror("t").forks == (std::vector<metadata::fork_point>{{leader_epoch{0}, offset{40}}}));
  expect_rejected(update({failback_of_t()}), error_code::invalid_request, "already a mirror");
}

TEST_F(mirror_topics, a_failback_that_allocates_below_min_isr_keeps_the_inactive_replicas_eligible) {
  config_.lazy_partitions_threshold = 0;
  protocol::create_topics_request request;
  auto& topic = request.topics.emplace_back();
  topic.name = "lazy";
  topic.num_partitions = 1;
  topic.replication_factor = 3;
  topic.configs.push_back({"min.insync.replicas", "2", {}});
  commit(create_topics(c_.image(), request, config_, random_));
  auto state = c_.state("lazy");
  ASSERT_TRUE(state.is_unallocated);
  state.isr = {state.leader};
  c_.change("lazy", state);
  auto attach = failback_of_t();
  attach.name = "lazy";
  attach.topic_id = c_.id_of("lazy");
  attach.partition_count = 1;
  ASSERT_EQ(text(update({attach})), "0");
  EXPECT_FALSE(c_.state("lazy").is_unallocated);
  EXPECT_EQ(c_.state("lazy").elr.size(), 2U);
}

TEST_F(mirror_topics, remember_the_lowest_earlier_delete_retention) {
  auto checkpoint = update_of(mirror_change::checkpoint);
  checkpoint.checkpoints.push_back({partition_id{0}, offset{7}, 1, 60'000, true, {}});
  ASSERT_EQ(text(update({checkpoint})), "0");
  for (const char* ms : {"2000", "1000", "3000", "4000"}) {
    auto follow = with_config(mirror_change::follow, "cleanup.policy", "compact");
    follow.configs->push_back({"delete.retention.ms", ms, {}});
    ASSERT_EQ(text(update({follow})), "0");
  }
  EXPECT_EQ(mirror().earlier_delete_retention_ms, 1000);
  EXPECT_EQ(mirror().checkpoint_of(partition_id{0}).delete_retention_ms, 1000);
}

TEST_F(mirror_topics, keep_a_checkpoint_for_each_partition_until_the_promotion) {
  auto first = update_of(mirror_change::checkpoint);
  auto second = first;
  first.checkpoints.push_back({partition_id{1}, offset{7}, 1000, 60'000, true, {}});
  second.checkpoints.push_back({partition_id{0}, offset{3}, 2000, 0, false, {}});
  ASSERT_EQ(text(update({first})), "0");
  EXPECT_EQ(mirror().checkpoint_of(partition_id{0}), metadata::mirror_checkpoint{});
  ASSERT_EQ(text(update({second})), "0");
  EXPECT_EQ(mirror().checkpoint_of(partition_id{0}).end, offset{3});
  EXPECT_EQ(mirror().checkpoint_of(partition_id{1}),
            (metadata::mirror_checkpoint{offset{7}, timestamp_ms{1000}, 60'000, true}));
  second.checkpoints[0].partition = partition_id{100};
  expect_rejected(update({second}), error_code::invalid_request, "has no partition 100");
  ASSERT_EQ(text(update({update_of(mirror_change::promote)})), "0");
  EXPECT_TRUE(mirror().checkpoints.empty());
}

TEST_F(mirror_topics, a_failback_rejects_histories_that_epochs_cannot_distinguish) {
  auto attach = failback_of_t();
  attach.forks[0].epoch = attach.fork_epoch;
  expect_rejected(update({attach}), error_code::invalid_request, "invalid fork point");
  attach.forks.clear();
  expect_rejected(update({attach}), error_code::invalid_request, "Expected 1 fork points");
  auto state = c_.state("t");
  state.leader_epoch = leader_epoch{11'000};
  c_.change("t", state);
  expect_rejected(update({failback_of_t()}), error_code::invalid_request, "is not below epoch 11000");
}

}  // namespace
}  // namespace jackdaw::controller::mirror_topics_test
