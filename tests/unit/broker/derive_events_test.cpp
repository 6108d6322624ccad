#include <gmock/gmock.h>

#include "events/derive.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::derive_events_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::StartsWith;
using record_list = std::vector<metadata::record>;

constexpr broker_id b1{1};
constexpr broker_id b2{2};
constexpr broker_id b3{3};

std::vector<std::string> lines_of(const events::event_list& list) {
  std::vector<std::string> lines;
  for (const auto& e : list) lines.push_back(to_string(e));
  return lines;
}

metadata::partition_state led_by(broker_id leader, metadata::broker_list isr) {
  metadata::partition_state state;
  state.replicas = {b1, b2};
  state.leader = leader;
  state.isr = std::move(isr);
  return state;
}

class derive_events : public ::testing::Test {
 protected:
  derive_events() {
    metadata::broker_registered first;
    first.id = b1;
    first.incarnation = {9, 9};
    apply({metadata::cluster_created{"c"}, first});
    create_topic(0);
  }

  void create_topic(std::uint64_t number) {
    apply({metadata::topic_created{"t" + std::to_string(number), {1, number}}});
    for (int p = 0; p < 4; ++p)
      apply({metadata::partition_created{{1, number}, partition_id{p}, led_by(b1, {b1, b2})}});
  }
  std::vector<std::string> apply(const record_list& records, const events::origin& from = {}) {
    const auto derived = broker::derive_cluster_events({cluster.current(), settings, stopping}, records, from);
    for (const auto& r : records) EXPECT_TRUE(cluster.apply(r));
    return lines_of(derived);
  }
  std::vector<std::string> change(const metadata::partition_state& state) {
    return apply({metadata::partition_changed{{1, 0}, partition_id{0}, state}});
  }
  std::vector<std::string> commit(std::int64_t at, std::string_view client_id) {
    metadata::committed_offset committed;
    committed.topic = "t0";
    committed.partition = partition_id{0};
    committed.offset = offset{at};
    committed.committed_at = {++clock_ms};
    const record_list records{metadata::offsets_committed{"g", {committed}}};
    const auto derived = broker::derive_group_events(cluster.current(), groups, records, {.client_id = client_id});
    groups.replay(records[0]);
    return lines_of(derived);
  }

  metadata::image_builder cluster{metadata::image::empty()};
  coordinator::group_table groups;
  config_map settings;
  std::int64_t clock_ms = 0;
  broker::stopping_nodes stopping;
};

TEST_F(derive_events, hides_passwords_and_unknown_keys) {
  for (const std::string key : {"ssl.key.password", "listener.name.a.ssl.keystore.key",
                                "listener.name.a.plain.sasl.jaas.config", "plugin.secret"}) {
    apply({metadata::config_changed{metadata::config_resource::broker, "1", key, "first"}});
    EXPECT_THAT(apply({metadata::config_changed{metadata::config_resource::broker, "1", key, "second"}}),
                ElementsAre("Config changed (resource=broker:1 key=" + key + " old=[hidden] new=[hidden])"));
  }
}

TEST_F(derive_events, lists_the_keys_of_link_settings_but_not_their_values) {
  metadata::cluster_link link{{5, 5}, "source", {{"sasl.password", "first"}}};
  const auto store = [&] { return apply({metadata::link_changed{"dr", std::make_shared<decltype(link)>(link)}}); };
  EXPECT_THAT(store(), ElementsAre("Cluster link created (link=dr source_cluster_id=source)"));
  link.settings["sasl.password"] = "second";
  link.is_paused = true;
  EXPECT_THAT(store(), ElementsAre("Cluster link changed (link=dr keys=sasl.password state=paused)"));
  link.mirrored_acls.emplace_back();
  EXPECT_THAT(store(), IsEmpty());
  EXPECT_THAT(apply({metadata::link_changed{"dr", nullptr}}), ElementsAre("Cluster link deleted (link=dr)"));
}

TEST_F(derive_events, reports_each_change_of_a_mirror_state) {
  metadata::mirror_topic mirror{"dr", {5, 5}, "source", {}};
  const auto enter = [&](metadata::mirror_state state) {
    mirror.state = state;
    return apply({metadata::mirror_changed{{1, 0}, std::make_shared<metadata::mirror_topic>(mirror)}});
  };
  using enum metadata::mirror_state;
  EXPECT_THAT(enter(mirroring), ElementsAre("Mirror started (topic=t0 link=dr cause=failback)"));
  EXPECT_THAT(enter(mirroring), IsEmpty());
  EXPECT_THAT(enter(source_deleted), ElementsAre("Mirror stopped (topic=t0 link=dr state=source_deleted)"));
  EXPECT_THAT(enter(mirroring), ElementsAre("Mirror started (topic=t0 link=dr cause=restart)"));
  mirror.promoted_epoch = leader_epoch{11'000};
  EXPECT_THAT(enter(promoted), ElementsAre("Mirror promoted (topic=t0 link=dr leader_epoch=11000)"));
}

TEST_F(derive_events, distinguishes_controlled_shutdown_from_an_unreachable_broker) {
  stopping[b1] = {8, 8};  // an earlier process
  EXPECT_THAT(apply({metadata::broker_changed{b1, {}, false, true}}), ElementsAre("Broker unreachable (broker=1)"));
  EXPECT_THAT(apply({metadata::broker_changed{b1, {}, false, false}}),
              ElementsAre("Broker reachable again (broker=1)"));
  stopping[b1] = {9, 9};
  EXPECT_THAT(apply({metadata::broker_changed{b1, {}, false, true}}),
              ElementsAre("Broker controlled shutdown started (broker=1)"));
  EXPECT_THAT(apply({metadata::broker_changed{b1, {}, true, true}}, {.reason = "connection refused"}),
              ElementsAre("Broker controlled shutdown completed (broker=1)"));
}

TEST_F(derive_events, groups_the_partitions_of_a_topic) {
  settings["min.insync.replicas"] = "2";
  apply({metadata::broker_changed{b1, {}, true, false}});
  record_list records;
  for (const int p : {0, 1, 3})
    records.emplace_back(metadata::partition_changed{{1, 0}, partition_id{p}, led_by(b2, {b2})});
  const std::string which = " (topic=t0 partitions=0-1,3 partition_count=3 ";
  EXPECT_THAT(apply(records),
              ElementsAre("Partition leader changed" + which + "old_leader=1 new_leader=2 reason=\"broker fenced\")",
                          "ISR shrunk" + which + "removed=1 reason=\"broker fenced\")",
                          "Partition under min ISR" + which + "min_isr=2 isr_size=1)"));
}

TEST_F(derive_events, summarizes_many_topics) {
  record_list records;
  for (std::uint64_t t = 1; t <= 100; ++t) {
    create_topic(t);
    records.emplace_back(metadata::partition_changed{{1, t}, partition_id{0}, led_by(b2, {b1, b2})});
  }
  EXPECT_THAT(apply(records),
              ElementsAre("Partition leader changed (topic_count=100 partition_count=100 old_leader=1 new_leader=2)"));
}

TEST_F(derive_events, reports_offline_partition_and_unclean_election) {
  EXPECT_THAT(change(led_by({}, {})), Contains(StartsWith("Partition offline")));
  auto unclean = led_by(b2, {b2});
  unclean.leader_recovering = true;
  EXPECT_THAT(change(unclean), ElementsAre(StartsWith("Unclean leader election"), StartsWith("ISR expanded"),
                                           StartsWith("Partition online")));
}

TEST_F(derive_events, follows_a_reassignment) {
  auto moving = led_by(b1, {b1, b2});
  moving.replicas = {b1, b3, b2};
  moving.adding_replicas = {b3};
  moving.removing_replicas = {b2};
  const std::string fields = " (topic=t0 partitions=0 partition_count=1 old_replicas=1,2 new_replicas=1,3)";
  EXPECT_THAT(change(moving), ElementsAre("Partition reassignment started" + fields));
  EXPECT_THAT(change(led_by(b1, {b1, b2})), ElementsAre(StartsWith("Partition reassignment cancelled")));
  change(moving);
  auto moved = led_by(b1, {b1, b3});
  moved.replicas = moved.isr;
  EXPECT_THAT(change(moved), Contains("Partition reassignment completed" + fields));
}

TEST_F(derive_events, progress_of_a_standalone_consumer_is_not_a_reset) {
  EXPECT_THAT(commit(10, "app"), IsEmpty());
  EXPECT_THAT(commit(20, "app"), IsEmpty());
  const std::string reset = "Group offsets reset (group=g topic=t0 partition_count=1 ";
  EXPECT_THAT(commit(5, "app"), ElementsAre(reset + "old_offsets=0:20 new_offsets=0:5 client_id=app)"));
  EXPECT_THAT(commit(50, "adminclient-1"), ElementsAre(StartsWith(reset + "old_offsets=0:5 new_offsets=0:50")));
}

TEST_F(derive_events, only_the_first_commit_after_the_members_left_is_a_reset) {
  commit(10, "app");
  metadata::group_stored emptied;
  emptied.group = "g";
  emptied.state_since = {++clock_ms};
  groups.replay(emptied);
  EXPECT_THAT(commit(20, "app"), ElementsAre(StartsWith("Group offsets reset")));
  EXPECT_THAT(commit(30, "app"), IsEmpty());
}

TEST(payload_events, leave_the_records_readable) {
  const record_list records{metadata::cluster_created{"c"}};
  auto payload = metadata::encode(records);
  EXPECT_THAT(metadata::events_in(payload), IsEmpty());
  const std::string attached(300, 'e');
  metadata::attach_events(payload, as_bytes(attached));
  EXPECT_EQ(as_text(metadata::events_in(payload)), attached);
  EXPECT_TRUE(*metadata::decode(payload) == records);
  EXPECT_THAT(metadata::events_in({payload.data(), 100}), IsEmpty());
}

}  // namespace
}  // namespace jackdaw::derive_events_test
