// The partition list in commit markers has a limited size, and so has a request that searches for them.
#include "partitions/requests/marker_ranges.hpp"

#include <algorithm>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"
#include "partitions/requests/transaction_outcome.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

using broker::marker_evidence;

class marker_lists_of_many_topics : public transactions {
 protected:
  static constexpr std::uint64_t topics = 1'100;

  static broker::partition_key key(std::uint64_t topic) { return {{1, topic}, partition_id{0}}; }
  static std::vector<std::byte> whole_list() {
    std::vector<std::byte> list;
    for (std::uint64_t topic = 0; topic < topics; ++topic) broker::add_marker_partition(list, key(topic));
    return list;
  }
  static broker::undecided_transaction open_in(std::uint64_t topic) {
    log::logged_marker previous{producer_epoch{5}, timestamp_ms{100}, true};
    broker::add_marker_partition(previous.partitions, key(topic));
    return {key(topic), producer_epoch{5}, {previous}};
  }
  // A range of topics has open transactions, and the topics below `written` have the marker of a later commit.
  static std::set<marker_evidence> evidence(std::uint64_t first, std::uint64_t last, std::uint64_t written) {
    broker::marker_ranges ranges(whole_list());
    std::vector<log::logged_marker> markers(written, {producer_epoch{5}, timestamp_ms{200}, true});
    std::vector<const log::logged_marker*> found;
    for (auto& m : markers) {
      const auto range = ranges.of(key(found.size()));
      m.partitions.assign(range.begin(), range.end());
      found.push_back(&m);
    }
    std::set<marker_evidence> seen;
    for (auto topic = first; topic < last; ++topic) seen.insert(broker::evidence_of_all(open_in(topic), found));
    return seen;
  }
  std::vector<error_code> survey(std::int64_t first_unfenced, std::size_t queries, std::size_t repeats) {
    std::vector<std::byte> field(8 + 18 * queries);
    store_be(field.data(), first_unfenced);
    protocol::describe_producers_request request;
    request.topics.emplace_back().name = "t";
    request.topics.back().partition_indexes.assign(repeats, partition_id{0});
    request.unknown_tags.add({10'000, field});
    const auto response = b.call<protocol::describe_producers_response>(0, request);
    std::vector<error_code> codes;
    for (const auto& p : response.topics.at(0).partitions) codes.push_back(p.error_code);
    return codes;
  }
};

TEST_F(marker_lists_of_many_topics, commit_some_partition_of_a_partly_written_commit_and_abort_none) {
  for (const std::uint64_t written : {std::uint64_t{1}, topics / 2, topics - 1}) {
    auto seen = evidence(written, topics, written);
    seen.erase(marker_evidence::ambiguous);
    EXPECT_EQ(seen, std::set{marker_evidence::committed}) << written;
  }
}

TEST_F(marker_lists_of_many_topics, show_that_other_partitions_were_not_in_a_completed_commit) {
  EXPECT_EQ(evidence(topics, 2 * topics, topics), std::set{marker_evidence::unrelated});
}

TEST_F(marker_lists_of_many_topics, are_irrelevant_after_a_later_commit) {
  broker::marker_ranges ranges(whole_list());
  const auto range = ranges.of(key(0));
  const log::logged_marker earlier{producer_epoch{5}, timestamp_ms{200}, true, {range.begin(), range.end()}};
  log::logged_marker later{producer_epoch{5}, timestamp_ms{300}, true};
  broker::add_marker_partition(later.partitions, key(1));
  const std::vector<const log::logged_marker*> found{&earlier, &later};
  for (auto topic = topics; topic < 2 * topics; ++topic)
    EXPECT_EQ(broker::evidence_of_all(open_in(topic), found), marker_evidence::unrelated);
}

TEST_F(marker_lists_of_many_topics, are_stored_in_part) {
  const auto list = whole_list();
  protocol::write_txn_markers_request request;
  auto& m = request.markers.emplace_back();
  m.producer_id = producer_id{7};
  m.producer_epoch = producer_epoch{0};
  m.transaction_result = true;
  m.topics.emplace_back().name = "t";
  m.topics.back().partition_indexes = {partition_id{0}, partition_id{0}};
  m.unknown_tags.add({10'001, list});
  b.call<protocol::write_txn_markers_response>(2, request);
  const auto stored_bytes = [this](std::int64_t at) {
    const auto response = b.call<protocol::fetch_response>(fetch_version, fetch_request("t", 0, at));
    const protocol::batch_view batch(response.responses.at(0).partitions.at(0).records->bytes());
    return log::read_marker(batch).value().value().partitions.size();
  };
  EXPECT_EQ(stored_bytes(0), 8193U);
  EXPECT_EQ(stored_bytes(1), 257U);
}

// Later releases must read these bytes in the same way.
TEST_F(marker_lists_of_many_topics, keep_their_stored_format) {
  const std::vector<std::uint8_t> recorded{
      0, 0,  0, 0, 0,   0, 0, 0, 0, 0, 0,  78, 0,   0, 0, 0, 2, 6, 252, 252, 95, 0,  48, 0,   0,   0,   0,   0, 0, 0,
      0, 0,  0, 3, 232, 0, 0, 0, 0, 0, 0,  3,  232, 0, 0, 0, 0, 0, 0,   0,   7,  0,  0,  255, 255, 255, 255, 0, 0, 0,
      1, 56, 0, 0, 0,   8, 0, 0, 0, 1, 12, 0,  0,   0, 0, 0, 0, 2, 2,   112, 18, 14, 94, 50,  0,   0,   0,   0, 2, 0};
  const auto marker = log::read_marker(protocol::batch_view(std::as_bytes(std::span(recorded)))).value().value();
  EXPECT_EQ(marker.commits, true);
  EXPECT_EQ(marker.timestamp, timestamp_ms{1000});
  EXPECT_TRUE(broker::marker_lists(marker.partitions, {{1, 2}, partition_id{33}}));
  EXPECT_FALSE(broker::marker_lists(marker.partitions, {{1, 2}, partition_id{32}}));
  EXPECT_TRUE(broker::marker_covers(marker.partitions, {{1, 2}, partition_id{32}}));
  EXPECT_FALSE(broker::marker_covers(marker.partitions, {{1, 2}, partition_id{1}}));
}

TEST_F(marker_lists_of_many_topics, cannot_be_searched_without_limit) {
  using enum error_code;
  EXPECT_EQ(survey(0, 1, 1), std::vector{invalid_request}) << "no recovery";
  EXPECT_EQ(survey(1, 251, 1), std::vector{invalid_request});
  EXPECT_EQ(survey(1, 250, 2), (std::vector{leader_not_available, invalid_request}));
}

}  // namespace
}  // namespace jackdaw::testing
