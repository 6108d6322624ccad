// __consumer_offsets and its like: topics that tell clients what the replicated state says.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "group_fixture.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"
#include "jackdaw/protocol/messages/delete_groups.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "jackdaw/protocol/messages/describe_topic_partitions.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "state_topic_words.hpp"
#include "views/views_feature.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::string_view offsets_topic = "__consumer_offsets";

class internal_topics_test : public group_test {
 protected:
  internal_topics_test() { EXPECT_EQ(create_topic(b, "t", 2), error_code::none); }

  std::vector<std::string> listed() {
    protocol::metadata_request all;
    all.topics.reset();
    std::vector<std::string> names;
    for (const auto& t : b.call<protocol::metadata_response>(12, all).topics) {
      names.push_back(std::string(t.name.value_or("")) + ' ' + std::to_string(t.partitions.size()) +
                      (t.is_internal ? " internal" : ""));
    }
    return names;
  }
  bool is_there(std::string_view name) { return b.state(0).image->find_topic(name) != nullptr; }

  error_code commit_alone(std::string_view group, std::int32_t partition, std::int64_t at) {
    return commit(b, group, member{}, "t", partition, at);
  }
  static std::int32_t partition_for(std::string_view group) {
    return protocol::coordinator_partition(group, 50).value();
  }
  protocol::list_offsets_response::list_offsets_partition_response ask_offset(std::string_view topic,
                                                                              std::int32_t partition,
                                                                              std::int64_t timestamp) {
    protocol::list_offsets_request asked;
    asked.replica_id = broker_id{-1};
    auto& t = asked.topics.emplace_back();
    t.name = topic;
    auto& p = t.partitions.emplace_back();
    p.partition_index = partition_id{partition};
    p.timestamp = timestamp;
    return b.call<protocol::list_offsets_response>(7, asked).topics.at(0).partitions.at(0);
  }
  std::int64_t end_of(std::string_view topic, std::int32_t partition) {
    const auto row = ask_offset(topic, partition, -1);
    EXPECT_EQ(row.error_code, error_code::none);
    return row.offset.value();
  }
  std::vector<std::string> read(std::string_view topic, std::int32_t partition, std::int64_t from = 0) {
    const auto answer = b.call<protocol::fetch_response>(fetch_version, fetch_request(topic, partition, from));
    const auto& p = answer.responses.at(0).partitions.at(0);
    EXPECT_EQ(p.error_code, error_code::none);
    return p.records ? in_words(p.records->bytes()) : std::vector<std::string>{};
  }
  // Without a look at it.
  std::int64_t log_end(std::string_view topic, std::int32_t partition) {
    const auto id = b.state(0).image->find_topic(topic)->id();
    const auto owner = b.state(0).owner_of(id, partition_id{partition}).value();
    const auto* p = b.state(owner).partitions.find_open({id, partition_id{partition}});
    return p == nullptr ? 0 : p->log().log_end_offset().value();
  }
  std::size_t followed() {
    return b.state(0).features.get<broker::views_feature>().writer.size() +
           b.state(1).features.get<broker::views_feature>().writer.size();
  }

  test_broker b;
};

TEST_F(internal_topics_test, nothing_is_there_until_somebody_looks) {
  EXPECT_THAT(listed(), ElementsAre("t 2"));
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  EXPECT_FALSE(is_there(offsets_topic));
  EXPECT_THAT(listed(), ElementsAre("__consumer_offsets 50 internal", "t 2"));
  protocol::init_producer_id_request asked;
  asked.transactional_id = "tx";
  asked.transaction_timeout_ms = 60'000;
  EXPECT_EQ(b.call<protocol::init_producer_id_response>(4, asked).error_code, error_code::none);
  EXPECT_THAT(listed(), ElementsAre("__consumer_offsets 50 internal", "__transaction_state 50 internal", "t 2"));
  EXPECT_EQ(followed(), 0U) << "looked at, not read";
}

TEST_F(internal_topics_test, administrators_find_them_by_name) {
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  protocol::describe_configs_request configs;
  auto& resource = configs.resources.emplace_back();
  resource.resource_type = topic_type;
  resource.resource_name = offsets_topic;
  resource.configuration_keys.emplace() = {"cleanup.policy", "segment.bytes", "compression.type"};
  std::map<std::string, std::string> found;
  const auto told = b.call<protocol::describe_configs_response>(4, configs);
  for (const auto& c : told.results.at(0).configs) found.emplace(c.name, c.value.value_or(""));
  EXPECT_EQ(found,
            (std::map<std::string, std::string>{
                {"cleanup.policy", "compact"}, {"segment.bytes", "104857600"}, {"compression.type", "producer"}}));
  protocol::describe_topic_partitions_request asked;
  asked.response_partition_limit = 2000;
  EXPECT_EQ(b.call<protocol::describe_topic_partitions_response>(0, asked).topics.at(0).partitions.size(), 50U);
}

TEST_F(internal_topics_test, a_reader_gets_what_groups_have_committed_and_what_they_commit_next) {
  const auto m = join_alone(b, "g");
  EXPECT_EQ(commit(b, "g", m, "t", 0, 5), error_code::none);
  EXPECT_EQ(commit(b, "g", m, "t", 0, 6), error_code::none);
  listed();
  const auto p = partition_for("g");
  EXPECT_THAT(read(offsets_topic, p), ElementsAre("2 g", "g t-0=6"));
  EXPECT_THAT(read(offsets_topic, (p + 1) % 50), IsEmpty());
  const auto waiting = b.send(b.connection(), fetch_version, fetch_request(offsets_topic, p, 2, 10'000));
  EXPECT_EQ(commit(b, "g", m, "t", 1, 7), error_code::none);
  EXPECT_FALSE(waiting->arrived);
  b.advance(100);
  const auto news = b.decode<protocol::fetch_response>(waiting, fetch_version);
  EXPECT_THAT(in_words(news.responses.at(0).partitions.at(0).records->bytes()), ElementsAre("g t-1=7"));
}

TEST_F(internal_topics_test, where_it_ends_is_behind_all_that_is_committed) {
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  listed();
  const auto p = partition_for("g");
  EXPECT_EQ(end_of(offsets_topic, p), 1);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(commit_alone("g", i % 2, 10 + i), error_code::none);
  EXPECT_EQ(end_of(offsets_topic, p), 3) << "of two commits for a partition only the last is told";
  EXPECT_THAT(read(offsets_topic, p), ElementsAre("g t-0=5", "g t-0=12", "g t-1=11"));
  EXPECT_EQ(ask_offset(offsets_topic, p, -2).offset, offset{0});
}

TEST_F(internal_topics_test, nothing_is_written_while_nobody_reads) {
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  listed();
  const auto p = partition_for("g");
  EXPECT_EQ(log_end(offsets_topic, p), 0);
  EXPECT_EQ(end_of(offsets_topic, p), 1);
  EXPECT_EQ(followed(), 1U);
  b.advance(11 * 60'000);
  b.advance(100);
  EXPECT_EQ(followed(), 0U);
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(commit_alone("g", 0, 20 + i), error_code::none);
    b.advance(1000);
  }
  EXPECT_EQ(log_end(offsets_topic, p), 1);
  EXPECT_THAT(read(offsets_topic, p, 1), ElementsAre("g t-0=24"));
}

TEST_F(internal_topics_test, offsets_go_on_after_a_restart_and_what_went_away_has_tombstones) {
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  EXPECT_EQ(commit_alone("g", 1, 6), error_code::none);
  listed();
  const auto p = partition_for("g");
  EXPECT_THAT(read(offsets_topic, p), ElementsAre("g t-0=5", "g t-1=6"));
  b.stop();
  b.start();
  EXPECT_EQ(end_of(offsets_topic, p), 2);
  protocol::delete_groups_request asked;
  asked.groups_names = {"g"};
  EXPECT_EQ(b.call<protocol::delete_groups_response>(2, asked).results.at(0).error_code, error_code::none);
  b.crash(crash_kind::process);
  b.start();
  EXPECT_EQ(end_of(offsets_topic, p), 4);
  EXPECT_THAT(read(offsets_topic, p, 2), ElementsAre("g t-0 gone", "g t-1 gone"));
}

TEST_F(internal_topics_test, many_groups_are_told_in_many_batches) {
  ASSERT_EQ(create_topic(b, "many", 100), error_code::none);
  for (int i = 0; i < 30; ++i) {
    protocol::offset_commit_request asked;
    const std::string group = "group-" + std::to_string(i);
    asked.group_id = group;
    asked.generation_id_or_member_epoch = -1;
    auto& t = asked.topics.emplace_back();
    t.name = "many";
    for (int p = 0; p < 100; ++p) {
      auto& row = t.partitions.emplace_back();
      row.partition_index = partition_id{p};
      row.committed_offset = offset{p};
    }
    b.call<protocol::offset_commit_response>(8, asked);
  }
  EXPECT_EQ(create_topic(b, offsets_topic, 1), error_code::none)
      << "as with Kafka, who wants other partitions makes it";
  EXPECT_EQ(end_of(offsets_topic, 0), 3000);
}

TEST_F(internal_topics_test, a_topic_that_is_made_anew_begins_at_the_beginning) {
  EXPECT_EQ(commit_alone("g", 0, 5), error_code::none);
  listed();
  const auto p = partition_for("g");
  EXPECT_EQ(end_of(offsets_topic, p), 1);
  EXPECT_EQ(delete_topic(b, offsets_topic), error_code::none);
  listed();
  EXPECT_THAT(read(offsets_topic, p), ElementsAre("g t-0=5"));
}

}  // namespace
}  // namespace jackdaw::testing
