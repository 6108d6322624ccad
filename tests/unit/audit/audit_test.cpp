#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "jackdaw/audit/aggregator.hpp"
#include "jackdaw/audit/record_queue.hpp"
#include "jackdaw/audit/report.hpp"

namespace jackdaw::audit {
namespace {

struct collecting_sink final : sink {
  void submit(record entry) override { records.push_back(std::move(entry)); }
  std::vector<record> records;
};

offset_range range_of(int partition, std::int64_t first, std::int64_t last) {
  return {partition_id{partition}, offset{first}, offset{last}};
}

record request_of(std::string principal, outcome result, std::string topic = "orders") {
  return {.kind = record_kind::data_access,
          .time = {1000},
          .who = {.principal = std::move(principal), .host = "10.0.0.1"},
          .operation = "Fetch",
          .resources = {resource{"topic", std::move(topic)}},
          .result = result};
}

record written_and_parsed(const record& entry) {
  std::string line;
  append_line(line, entry, {"cluster", broker_id{1}, "activity"}, 1);
  return parse_line(line).value().entry;
}

TEST(audit_ranges, are_joined_and_widened_only_at_the_limit) {
  std::vector<offset_range> ranges;
  for (const auto& one : {range_of(1, 0, 4), range_of(0, 20, 29), range_of(0, 0, 9), range_of(0, 5, 4)})
    merge_range(ranges, one, 2);
  EXPECT_EQ(format_ranges(ranges), "0:0-9,20-29 1:0-4");
  merge_range(ranges, range_of(0, 17, 17), 2);
  merge_range(ranges, range_of(0, 40, 41), 2);
  EXPECT_EQ(format_ranges(ranges), "0:0-9,17-41 1:0-4");
  merge_range(ranges, range_of(0, 10, 16), 2);
  EXPECT_EQ(format_ranges(ranges), "0:0-41 1:0-4");
}

TEST(audit_aggregator, submits_the_first_access_and_then_counts) {
  collecting_sink out;
  aggregator counts(out);
  const access key{.principal = "User:alice", .operation = "Fetch", .resource_type = "topic", .resource_name = "a"};
  for (std::int64_t i = 0; i < 100; ++i) counts.add(key, {i}, std::vector{range_of(0, i, i)});
  ASSERT_EQ(out.records.size(), 1U);
  counts.flush();
  counts.flush();
  EXPECT_TRUE(counts.empty());
  ASSERT_EQ(out.records.size(), 2U);
  EXPECT_EQ(format_ranges(out.records[0].ranges), "0:0-0");
  EXPECT_EQ(format_ranges(out.records[1].ranges), "0:1-99");
  EXPECT_EQ(out.records[1].count, 99U);
  EXPECT_EQ(out.records[1].time.value, 1);
  EXPECT_EQ(out.records[1].last_time.value, 99);
}

TEST(audit_aggregator, keeps_the_ranges_of_reads_exact) {
  collecting_sink out;
  aggregator counts(out);
  std::vector<offset_range> sent;
  for (std::int64_t i = 0; i < 200; ++i) {
    sent.push_back(range_of(0, 10 * i, 10 * i + 1));
    counts.add({.action = activity::read, .resource_type = "topic", .resource_name = "a"}, {i}, {&sent.back(), 1});
  }
  counts.flush();
  std::vector<offset_range> audited;
  for (const auto& one : out.records) {
    EXPECT_LE(one.ranges.size(), aggregator::max_read_ranges);
    audited.insert(audited.end(), one.ranges.begin(), one.ranges.end());
  }
  EXPECT_EQ(format_ranges(audited), format_ranges(sent));
  EXPECT_LT(out.records.size(), 10U);
}

TEST(audit_aggregator, marks_the_widened_ranges_of_writes) {
  collecting_sink out;
  aggregator counts(out);
  const access key{.action = activity::create, .resource_type = "topic", .resource_name = "a"};
  for (std::int64_t i = 0; i < 20; ++i) counts.add(key, {i}, std::vector{range_of(0, 2 * i, 2 * i)});
  counts.flush();
  counts.add(key, {20}, std::vector{range_of(0, 40, 40)});
  counts.flush();
  ASSERT_EQ(out.records.size(), 3U);
  EXPECT_TRUE(written_and_parsed(out.records[1]).has_widened_ranges);
  EXPECT_FALSE(written_and_parsed(out.records[2]).has_widened_ranges);
}

TEST(audit_aggregator, clients_without_permissions_leave_memory_for_allowed_access) {
  collecting_sink out;
  aggregator counts(out, 16 << 10);
  for (int i = 0; i < 1000; ++i)
    counts.add({.resource_type = "topic", .resource_name = std::to_string(i), .result = outcome::denied}, {1});
  for (int i = 0; i < 1000; ++i) counts.add({.client_id = std::to_string(i), .operation = "ApiVersions"}, {1});
  for (int i = 0; i < 10; ++i) counts.add({.resource_type = "topic", .resource_name = "a"}, {1});
  EXPECT_EQ(out.records.size(), 2001U);
}

TEST(audit_ocsf, escapes_and_truncates_client_text) {
  auto entry = request_of("a\"\\\n\xff", outcome::denied, std::string(5000, 'x'));
  entry.who.groups = {"{", "["};
  entry.ranges = {range_of(2, 3, 4)};
  std::string line;
  append_line(line, entry, {"cluster", broker_id{7}, "attempts"}, 12);
  EXPECT_EQ(line.find('\n'), line.size() - 1);
  const auto stored = parse_line(line);
  ASSERT_TRUE(stored) << line;
  EXPECT_EQ(stored->sequence, 12);
  EXPECT_EQ(stored->source.node.value(), 7);
  EXPECT_EQ(stored->entry.who.principal, "a\"\\\n\xef\xbf\xbd");
  EXPECT_EQ(stored->entry.who.groups, entry.who.groups);
  EXPECT_EQ(stored->entry.resources.at(0).name, std::string(max_text_bytes, 'x') + "...");
  EXPECT_TRUE(stored->entry.result == outcome::denied && stored->entry.ranges == entry.ranges);
  EXPECT_FALSE(parse_line(line.substr(0, line.size() - 2)));
  EXPECT_FALSE(parse_line("[1]"));
}

TEST(audit_queue, counts_a_flood_and_keeps_the_records_of_other_clients) {
  record_queue queue(16 << 20);
  for (int i = 0; i < 3000; ++i) {
    queue.push(request_of("User:mallory", outcome::denied, std::to_string(i)));
    queue.push({.kind = record_kind::authentication,
                .who = {.principal = std::to_string(i), .host = "10.0.0.2"},
                .result = outcome::denied});
  }
  queue.push(request_of("User:bob", outcome::denied));
  queue.push(request_of("User:mallory", outcome::success));
  queue.report_suppressed();
  EXPECT_EQ(queue.take(series::activity).size(), 1U);
  const auto attempts = queue.take(series::attempts);
  EXPECT_EQ(attempts.size(), 2 * record_queue::max_attempts_per_client + 3);
  std::uint64_t total = 0;
  for (const auto& one : attempts) total += one.count;
  EXPECT_EQ(total, 6001U);
}

TEST(audit_queue, limits_successes_that_need_no_permission) {
  record_queue queue(16 << 20);
  for (int i = 0; i < 3000; ++i) {
    for (const auto kind : {record_kind::authentication, record_kind::data_access})
      queue.push({.kind = kind, .who = {.principal = "User:guest", .client_id = std::to_string(i)}});
  }
  queue.report_suppressed();
  EXPECT_EQ(queue.take(series::activity).size(), record_queue::max_unprivileged_per_principal);
  const auto attempts = queue.take(series::attempts);
  EXPECT_EQ(attempts.size(), 2 * record_queue::max_attempts_per_client + 2);
  for (const auto& one : attempts) EXPECT_EQ(one.who.principal, "User:guest");
  queue.push(request_of("User:guest", outcome::success));
  queue.push({.who = {.principal = "User:guest"}, .operation = "CreateDelegationToken"});
  queue.push({.kind = record_kind::authentication, .who = {.principal = "User:alice"}});
  EXPECT_EQ(queue.take(series::activity).size(), 2U);
  EXPECT_EQ(queue.take(series::changes).size(), 1U);
}

TEST(audit_queue, reads_do_not_displace_changes_or_sign_ons) {
  record_queue queue(16 << 10);
  record deletion{.who = {.principal = "User:ann"}, .operation = "DeleteTopics", .resources = {resource{"topic", "a"}}};
  for (int i = 0; i < 1000; ++i) queue.push(request_of("User:bob", outcome::success));
  queue.push({.kind = record_kind::authentication, .who = {.principal = "User:ann", .identity = {"Ann"}}});
  queue.push(deletion);
  deletion.is_validation = true;
  queue.push(deletion);
  const auto changes = queue.take(series::changes);
  ASSERT_EQ(changes.size(), 2U);
  EXPECT_EQ(changes[0].who.identity.full_name, "Ann");
  EXPECT_EQ(changes[1].operation, "DeleteTopics");
}

TEST(audit_queue, purges_by_kafka_streams_are_not_changes) {
  record_queue queue(16 << 10);
  for (const char* operation : {"DeleteRecords", "records_deleted", "DeleteTopics"}) {
    record entry{.who = {.principal = "User:app"}, .operation = operation};
    for (const char* topic :
         {operation[0] == 'r' ? "app-join-subscription-response-topic" : "app-join-repartition", "orders"}) {
      entry.resources.push_back({"topic", topic});
      queue.push(entry);
    }
  }
  const auto activity = queue.take(series::activity);
  ASSERT_EQ(activity.size(), 2U);
  for (const auto& one : activity) EXPECT_EQ(one.resources.size(), 1U);
  EXPECT_EQ(activity[1].operation, "records_deleted");
  EXPECT_EQ(queue.take(series::changes).size(), 4U);
}

TEST(audit_queue, splits_a_long_list_of_resources_and_keeps_the_result) {
  record_queue queue(16 << 20);
  auto entry = request_of("User:alice", outcome::denied);
  entry.resources.resize(250, resource{"topic", "a"});
  entry.resources[7].error = "TOPIC_AUTHORIZATION_FAILED";
  queue.push(entry);
  EXPECT_TRUE(queue.take(series::activity).empty());
  const auto attempts = queue.take(series::attempts);
  ASSERT_EQ(attempts.size(), 3U);
  EXPECT_EQ(attempts.back().resources.size(), 50U);
}

TEST(audit_queue, records_the_number_of_dropped_records) {
  record_queue queue(1);
  for (int i = 0; i < 5; ++i) queue.push(request_of("User:alice", outcome::success));
  const auto taken = queue.take(series::activity);
  ASSERT_EQ(taken.size(), 2U);
  EXPECT_EQ(taken[1].operation, dropped_operation);
  EXPECT_EQ(taken[1].count, 4U);
  EXPECT_EQ(queue.statistics().dropped, 4U);
  EXPECT_TRUE(queue.empty());
}

TEST(audit_report, filters_records) {
  const auto entry = request_of("User:alice", outcome::success);
  EXPECT_TRUE(
      (filter{.topic = "orders", .principal = "alice", .operations = {"fetch"}, .since = {1000}}.matches(entry)));
  EXPECT_FALSE(filter{.group = "orders"}.matches(entry));
  EXPECT_FALSE(filter{.result = "denied"}.matches(entry));
  EXPECT_FALSE(filter{.until = {1000}}.matches(entry));
}

TEST(audit_report, finds_the_acls_that_apply_to_a_topic) {
  const auto is_found = [](const char* name, std::string_view pattern) {
    const auto entry = written_and_parsed({.resources = {resource{"topic", name, "", std::string(pattern)}}});
    const filter wanted{.topic = "payroll"};
    summary found;
    found.add(entry, wanted);
    EXPECT_EQ(found.totals().size(), wanted.matches(entry) ? 1U : 0U);
    return wanted.matches(entry);
  };
  EXPECT_TRUE(is_found("pay", prefixed_pattern));
  EXPECT_TRUE(is_found("*", wildcard_pattern));
  EXPECT_FALSE(is_found("pay", ""));
  EXPECT_FALSE(is_found("payroll2", prefixed_pattern));
}

TEST(audit_report, names_the_people_behind_the_matching_principals) {
  annotations notes;
  for (const char* principal : {"User:x1", "User:x1", "User:x2"}) {
    const actor who{.principal = principal, .identity = {"Ann", "ann@corp.test", "ann@corp.test", "42"}};
    notes.add(written_and_parsed({.kind = record_kind::authentication, .who = who}), false);
  }
  notes.add(request_of("User:x1", outcome::success), true);
  EXPECT_EQ(notes.lines(), std::vector<std::string>{"User:x1 signed in as Ann, ann@corp.test, 42"});
}

TEST(audit_report, reports_the_period_and_sequence_gaps) {
  coverage covered({}, [](std::int64_t ms) { return std::to_string(ms); });
  for (const std::int64_t sequence : {3, 4, 8})
    covered.add({{"cluster", broker_id{1}, "activity"}, sequence, {.time = {sequence}, .last_time = {sequence}}});
  EXPECT_EQ(covered.lines(),
            (std::vector<std::string>{
                "Node 1 activity: The files cover the period from 3 to 8; older records are not in these files",
                "Node 1 activity: Sequence gap: records 5 to 7 are missing"}));
}

}  // namespace
}  // namespace jackdaw::audit
