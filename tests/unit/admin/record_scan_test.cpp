#include <gtest/gtest.h>

#include "fake_topic.hpp"
#include "jackdaw/admin/record_writes.hpp"
#include "jackdaw/base/random.hpp"
#include "records/offset_reader.hpp"

namespace jackdaw::admin {
namespace {

using offsets_by_partition = std::map<std::int32_t, std::vector<std::int64_t>>;
constexpr std::array both_record_orders{record_order::oldest_first, record_order::newest_first};

struct scanned_topic : fake_topic {
  net::client client{{}, std::make_unique<fake_topic_transport>(*this)};
  scan_request request{.topic = "t", .limit = 10};
  std::size_t capacity = 48U << 20;
  offsets_by_partition found;
  std::vector<std::int64_t> timestamps;
  std::vector<skipped_records> skipped;

  explicit scanned_topic(std::size_t partitions, record_order order = record_order::oldest_first, int records = 0) {
    logs.resize(partitions);
    request.start.order = order;
    for (auto& log : logs) {
      for (int i = 0; i < records; ++i) log.append("record");
    }
  }
  scan_page step() {
    std::size_t reserved = 0;
    record_memory memory([&](std::size_t bytes) { reserved += bytes; }, capacity);
    omissions omitted;
    auto page = scan_records(client, request, memory, omitted);
    EXPECT_LE(reserved, capacity);
    EXPECT_LE(page.records.size(), request.limit);
    EXPECT_EQ(omitted.empty(), page.unavailable.empty());
    request.cursor = page.next_cursor.value_or("");
    for (const auto& record : page.records) {
      found[record.partition.value()].push_back(record.at.value());
      timestamps.push_back(record.timestamp);
    }
    skipped.insert(skipped.end(), page.skipped.begin(), page.skipped.end());
    return page;
  }
  // Leaves the offsets in ascending order if the pages had the requested order.
  void read_all() {
    for (int steps = 0; step().next_cursor; ++steps) ASSERT_LT(steps, 2000);
    if (request.start.order == record_order::oldest_first) return;
    for (auto& [partition, offsets] : found) std::reverse(offsets.begin(), offsets.end());
  }
};

// Returns the offsets of the visible records that contain "hit".
std::vector<std::int64_t> fill_random_log(fake_log& log, random_source& random, bool all_hit) {
  std::vector<std::int64_t> hits;
  for (auto batches = random.below(25); batches > 0; --batches) {
    protocol::batch_options options;
    options.base_offset = log.end + static_cast<std::int64_t>(random.one_in(6) ? random.below(1U << 30) : 0);
    if (random.one_in(4)) options.compression.type = static_cast<protocol::codec>(random.below(5));
    options.producer_id = producer_id{options.base_offset.value()};
    options.is_transactional = random.one_in(3);
    options.is_control = options.is_transactional && random.one_in(3);
    const bool is_aborted = options.is_transactional && random.one_in(2);
    if (is_aborted) log.aborted.push_back({options.producer_id, options.base_offset, {}});
    protocol::batch_builder builder(options);
    const auto deltas = static_cast<std::int32_t>(1 + random.below(20));
    for (std::int32_t delta = 0; delta < deltas; delta += random.one_in(4) ? 3 : 1) {
      const bool is_hit = all_hit || random.one_in(4);
      const auto value = std::string(random.below(random.one_in(40) ? 100'000 : 200), 'x') + (is_hit ? "hit" : "");
      builder.add_at(delta, {{static_cast<std::int64_t>(random.below(50))}, std::nullopt, as_bytes(value), {}});
      if (is_hit && !is_aborted && !options.is_control) hits.push_back(options.base_offset.value() + delta);
    }
    log.append(builder);
    log.batches.back().ends_segment = random.one_in(5);
  }
  if (!hits.empty() && random.one_in(2)) log.start = offset{hits[hits.size() / 3]};
  std::erase_if(hits, [&](std::int64_t at) { return at < log.start.value(); });
  return hits;
}

TEST(record_scan, returns_each_record_once_despite_gaps_transactions_and_leader_changes) {
  for (std::uint64_t seed = 0; seed < 120; ++seed) {
    random_source random(seed);
    scanned_topic topic(1 + random.below(5), both_record_orders.at(seed % 2));
    if (random.one_in(2)) topic.request.filter.text = "hit";
    topic.request.limit = 1 + random.below(40);
    offsets_by_partition expected;
    for (std::size_t p = 0; p < topic.logs.size(); ++p) {
      const auto hits = fill_random_log(topic.logs[p], random, !topic.request.filter.text);
      if (!hits.empty()) expected[static_cast<std::int32_t>(p)] = hits;
    }
    topic.before_request = [&] {
      const broker_id leader{static_cast<std::int32_t>(random.below(4)) - 1};
      if (random.one_in(8)) topic.logs[random.below(topic.logs.size())].leader = leader;
    };
    topic.read_all();
    ASSERT_EQ(topic.found, expected) << "seed " << seed;
    ASSERT_TRUE(topic.skipped.empty()) << "seed " << seed;
  }
}

TEST(record_scan, merges_thousands_of_partitions_by_timestamp_in_few_fetches) {
  scanned_topic topic(2000, record_order::newest_first, 2);
  topic.logs[1500].append("newest");
  ASSERT_TRUE(topic.step().is_ordered);
  EXPECT_EQ(topic.timestamps, (std::vector<std::int64_t>{2, 1, 1, 1, 1, 1, 1, 1, 1, 1}));
  EXPECT_LE(topic.fetches, 3);
}

TEST(record_scan, later_pages_fetch_few_partitions_and_stay_in_timestamp_order) {
  constexpr int partitions = 2000;
  scanned_topic topic(partitions, record_order::newest_first);
  offsets_by_partition expected;
  for (int p = 0; p < partitions; ++p) {
    auto& log = topic.logs[static_cast<std::size_t>(p)];
    for (int i = 0; i < 3; ++i) {
      protocol::batch_options options;
      options.base_offset = log.end;
      protocol::batch_builder builder(options);
      builder.add({{i * 1000 + p * 7 % partitions}, std::nullopt, as_bytes("record"), {}});
      log.append(builder);
      expected[p].push_back(i);
    }
  }
  topic.step();
  topic.fetched_partitions = 0;
  topic.step();
  EXPECT_LT(topic.fetched_partitions, 500U);
  topic.request.limit = 1000;  // a page then needs several rounds
  topic.read_all();
  EXPECT_EQ(topic.found, expected);
  EXPECT_TRUE(std::ranges::is_sorted(topic.timestamps, std::greater()));
}

TEST(record_scan, crosses_a_gap_backward_in_a_logarithmic_number_of_fetches) {
  scanned_topic topic(1, record_order::newest_first, 1);
  topic.logs[0].batches.back().ends_segment = true;
  topic.logs[0].end = offset{1 << 30};
  topic.logs[0].append("after the gap");
  topic.read_all();
  EXPECT_EQ(topic.found[0], (std::vector<std::int64_t>{0, 1 << 30}));
  EXPECT_LE(topic.fetches, 40);
}

TEST(record_scan, reports_records_that_retention_deleted_ahead_of_the_cursor) {
  for (const auto order : both_record_orders) {
    scanned_topic topic(1, order, 50);
    topic.step();
    topic.logs[0].start = offset{25};
    topic.read_all();
    const bool is_forward = order == record_order::oldest_first;
    ASSERT_EQ(topic.skipped.size(), 1U);
    EXPECT_EQ(topic.skipped[0].first.value(), is_forward ? 10 : 0);
    EXPECT_EQ(topic.skipped[0].last.value(), 24);
    EXPECT_EQ(topic.found[0].size(), is_forward ? 35U : 25U);
  }
}

TEST(record_scan, reads_past_oversized_and_corrupt_batches) {
  for (const auto order : both_record_orders) {
    scanned_topic topic(1, order, 1);
    topic.capacity = 12U << 20;
    auto& log = topic.logs[0];
    log.append(std::string(6U << 20, 'x'));
    log.append(std::string(3U << 20, 'x'));
    log.append(std::string(10U << 20, 'x'), protocol::codec::zstd);
    log.append("small", protocol::codec::zstd);
    log.append("corrupt");
    log.batches.back().bytes.back() ^= std::byte{1};
    log.append("last");
    topic.read_all();
    EXPECT_EQ(topic.found[0], (std::vector<std::int64_t>{0, 2, 4, 6}));
    EXPECT_EQ(topic.skipped.size(), 3U);
  }
}

TEST(record_scan, keeps_an_offline_partition_in_the_cursor) {
  scanned_topic topic(2, record_order::oldest_first, 1);
  topic.logs[1].leader = broker_id{};
  const auto page = topic.step();
  EXPECT_FALSE(page.has_more);
  EXPECT_EQ(page.unavailable, std::vector{partition_id{1}});
  topic.logs[1].leader = broker_id{2};
  topic.read_all();
  EXPECT_EQ(topic.found, (offsets_by_partition{{0, {0}}, {1, {0}}}));
}

TEST(record_scan, a_page_waits_only_once_for_an_unresponsive_leader) {
  scanned_topic topic(1000, record_order::oldest_first, 2);
  topic.step();
  topic.unresponsive_broker = broker_id{1};
  EXPECT_EQ(topic.step().unavailable.size(), 1000U);
  EXPECT_EQ(topic.timeouts, 1);
  topic.unresponsive_broker = broker_id{2};
  topic.request.limit = 1000;
  topic.read_all();
  for (int p = 0; p < 1000; ++p) ASSERT_EQ(topic.found[p], (std::vector<std::int64_t>{0, 1}));
}

TEST(record_scan, tail_follows_new_records_and_partitions) {
  scanned_topic topic(1, record_order::newest_first, 1);
  topic.request.cursor = topic.step().tail_cursor.value_or("");
  EXPECT_TRUE(topic.step().records.empty());
  topic.logs[0].append("new");
  topic.logs.emplace_back().append("new");
  topic.step();
  EXPECT_TRUE(topic.step().next_cursor);
  EXPECT_EQ(topic.found, (offsets_by_partition{{0, {0, 1}}, {1, {0}}}));
}

TEST(record_scan, rejects_truncated_cursors_and_recreated_topics) {
  scanned_topic topic(2, record_order::newest_first, 20);
  const auto cursor = topic.step().next_cursor.value_or("");
  for (std::size_t size = 1; size < cursor.size(); ++size) {
    topic.request.cursor = cursor.substr(0, size);
    EXPECT_EQ(attempt([&] { topic.step(); }).error().status, failure_kind::usage);
  }
  topic.request.cursor = cursor;
  topic.id = {2, 2};
  EXPECT_EQ(attempt([&] { topic.step(); }).error().status, failure_kind::already_exists);
}

TEST(offset_reader, reads_from_the_new_leader_if_the_cached_metadata_is_stale) {
  scanned_topic topic(1, record_order::oldest_first, 3);
  topic.step();
  topic.logs[0].leader = broker_id{2};
  record_memory memory([](std::size_t) {}, topic.capacity);
  const std::vector wanted{offset{0}, offset{2}};
  std::vector<offset> found;
  const auto visit = [&](const protocol::record_view& record, const record_origin&) {
    found.push_back(record.offset);
    return true;
  };
  read_offsets(topic.client, {"t", topic.id, partition_id{0}, wanted}, memory, {visit, [](offset, const auto&) {}});
  EXPECT_EQ(found, wanted);
}

TEST(offset_reader, does_not_report_records_as_missing_while_the_high_watermark_is_stale) {
  scanned_topic topic(1, record_order::oldest_first, 3);
  topic.step();
  record_memory memory([](std::size_t) {}, topic.capacity);
  const std::vector wanted{offset{3}};
  std::vector<offset> missing;
  const offset_visitor visitor{{}, [&](offset at, const auto&) { missing.push_back(at); }};
  const auto read = [&] { read_offsets(topic.client, {"t", topic.id, partition_id{0}, wanted}, memory, visitor); };
  topic.logs[0].has_stale_high_watermark = true;
  EXPECT_THROW(read(), failure);
  EXPECT_TRUE(missing.empty());
  topic.logs[0].has_stale_high_watermark = false;
  read();
  EXPECT_EQ(missing, wanted);
}

TEST(record_lookup, does_not_report_a_record_as_missing_while_the_high_watermark_is_stale) {
  scanned_topic topic(1, record_order::oldest_first, 3);
  record_memory memory([](std::size_t) {}, topic.capacity);
  const auto failure_at = [&](offset at) {
    return attempt([&] { with_record(topic.client, {"t", partition_id{0}, at}, memory, {}); }).error().status;
  };
  EXPECT_EQ(failure_at(offset{3}), failure_kind::not_found);
  topic.logs[0].has_stale_high_watermark = true;
  EXPECT_EQ(failure_at(offset{2}), failure_kind::unreachable);
}

TEST(record_writes, reports_an_unknown_outcome_without_retrying) {
  scanned_topic topic(1);
  record_memory memory([](std::size_t) {}, topic.capacity);
  const produce_input input{"t", {}, {}, {}, {"value"}};
  topic.produce_error = protocol::error_code::request_timed_out;
  EXPECT_EQ(produce_record(topic.client, input, memory).unknown_because, "REQUEST_TIMED_OUT");
  topic.produce_error = protocol::error_code::not_enough_replicas;
  EXPECT_THROW(produce_record(topic.client, input, memory), failure);
  EXPECT_EQ(topic.produces, 2);
  topic.produce_failure = errc::timed_out;
  EXPECT_TRUE(produce_record(topic.client, input, memory).unknown_because);
  topic.produce_failure = errc::closed;
  EXPECT_THROW(produce_record(topic.client, input, memory), failure);
}

bool value_has_field(const std::string& json, const char* path, std::optional<std::string> value) {
  scanned_topic topic(1);
  topic.logs[0].append(json);
  topic.request.filter = {.field = path, .field_value = std::move(value)};
  return !topic.step().records.empty();
}

std::vector<std::int64_t> offsets_meeting(const std::vector<std::string>& conditions,
                                          condition_match match = condition_match::all) {
  scanned_topic topic(1);
  for (const auto* value :
       {R"({"n": 100.00, "tags": ["a", "b"]})", R"({"n": "100.01", "tags": []})", R"({"n": null})", "plain"})
    topic.logs[0].append(value);
  for (const auto& text : conditions) topic.request.filter.conditions.push_back(need(parse_record_condition(text)));
  topic.request.filter.match = match;
  topic.request.limit = 1;
  topic.read_all();
  return topic.found[0];
}

TEST(record_filter, combines_and_negates_conditions) {
  using list = std::vector<std::int64_t>;
  EXPECT_EQ(offsets_meeting({"value.n >= 100", "offset > 0"}), list{1});
  EXPECT_EQ(offsets_meeting({"value.n > 100", "offset = 3"}, condition_match::any), (list{1, 3}));
  EXPECT_EQ(offsets_meeting({"partition = 1"}, condition_match::any), list{});
  EXPECT_EQ(offsets_meeting({"value.tags != a"}), (list{1, 2, 3}));
  EXPECT_EQ(offsets_meeting({"value.n missing", "key missing", "header.h missing"}), (list{2, 3}));
  EXPECT_EQ(offsets_meeting({"value = plain"}), list{3});
  EXPECT_THROW(offsets_meeting(std::vector<std::string>(record_conditions_max + 1, "key exists")), failure);
}

TEST(record_filter, finds_fields_by_path) {
  const std::string json = R"({"s": "a\"\\", "id": 9007199254740993, "l": [{"k": 1}, {"k": "\u00e9"}], "a.b": null})";
  EXPECT_TRUE(value_has_field(json, "s", "a\"\\"));
  EXPECT_TRUE(value_has_field(json, "id", "9007199254740993"));
  EXPECT_FALSE(value_has_field(json, "id", "9007199254740992"));
  EXPECT_TRUE(value_has_field(json, "l.k", "\xc3\xa9"));
  EXPECT_TRUE(value_has_field(json, "l.0.k", "1"));
  EXPECT_FALSE(value_has_field(json, "l.1.k", "1"));
  EXPECT_TRUE(value_has_field(json, "a.b", "null"));
  EXPECT_TRUE(value_has_field(json, "l", {}));
  EXPECT_FALSE(value_has_field(json, "k", {}));
  for (std::size_t size = 0; size < json.size(); ++size) EXPECT_FALSE(value_has_field(json.substr(0, size), "x", {}));
  const auto deep = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_TRUE(value_has_field(R"({"deep":)" + deep + R"(,"after":1})", "after", "1"));
}

}  // namespace
}  // namespace jackdaw::admin
