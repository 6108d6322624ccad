#include <gmock/gmock.h>

#include <set>

#include "jackdaw/events/codec.hpp"
#include "jackdaw/events/journal.hpp"
#include "jackdaw/events/log_limiter.hpp"

namespace jackdaw::events {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;

event deletion(std::string_view topic, std::string_view principal = "User:alice") {
  return event(event_type::topic_deleted)
      .with("topic", topic)
      .with("partition_count", 3)
      .with(origin{principal, "::1"});
}

std::vector<std::string> lines_of(const event_list& list) {
  std::vector<std::string> lines;
  for (const auto& e : list) lines.push_back(to_string(e));
  return lines;
}

TEST(event_types, table_is_in_enum_order_with_unique_phrases) {
  std::set<std::string_view> phrases;
  for (const auto& info : all_types()) {
    EXPECT_EQ(&info_of(info.type), &info) << info.name;
    EXPECT_TRUE(phrases.insert(info.phrase).second) << info.phrase;
  }
  EXPECT_EQ(all_types().back().type, event_type::events_dropped);
}

TEST(event_text, values_cannot_forge_a_field_or_a_line) {
  EXPECT_EQ(
      to_string(deletion("a\" principal=User:bob)\n\x1b\\")),
      R"x(Topic deleted (topic="a\" principal=User:bob)\u000a\u001b\\" partition_count=3 principal=User:alice client=::1))x");
}

TEST(event_text, long_values_are_truncated_after_escaping) {
  const auto line = to_string(deletion(std::string(30'000, '\n')));
  EXPECT_LT(line.size(), value_bytes_max + 100);
  EXPECT_THAT(line, EndsWith("...\" partition_count=3 principal=User:alice client=::1)"));
}

TEST(event_text, escapes_bidirectional_controls) {
  EXPECT_THAT(to_string(deletion(std::string{'\xe2', '\x80', '\xae'})), ::testing::HasSubstr("topic=\"\\u202e\""));
}

TEST(event_codec, round_trips_and_rejects_truncated_input) {
  event_list list{deletion(""), event(event_type::broker_fenced).with("broker", 0)};
  list[1].id = {raft_index{7}, 2};
  list[1].time = {1234};
  const auto bytes = encode(list);
  EXPECT_EQ(*decode_events(bytes), list);
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(decode_events({bytes.data(), size})) << size;
}

TEST(event_codec, decodes_the_events_of_a_mass_change) {
  const event_list list(40'000, deletion("t"));
  const auto decoded = decode_events(encode(list));
  ASSERT_TRUE(decoded);
  EXPECT_TRUE(*decoded == list);
}

TEST(event_codec, skips_unknown_types) {
  auto bytes = encode(event_list{event(event_type::voter_added), deletion("t")});
  bytes.at(as_text(bytes).find("voter")) = std::byte{'x'};
  EXPECT_EQ(*decode_events(bytes), event_list{deletion("t")});
}

TEST(event_journal, flood_of_one_type_stays_bounded_and_keeps_other_types) {
  journal recent(10'000);
  recent.add(deletion("orders"));
  for (int i = 0; i < 1000; ++i) recent.add(event(event_type::rebalance_started).with("generation", i));
  EXPECT_LE(recent.bytes(), 10'000u);
  const auto found = recent.find({.since = {-1}});
  EXPECT_EQ(*found.front()->number("generation"), 999);
  EXPECT_EQ(*found.back(), deletion("orders"));
}

TEST(event_query, filters_by_time_topic_and_group) {
  auto reset = event(event_type::offsets_reset).with("group", "g").with("topic", "t");
  reset.time = {100};
  EXPECT_TRUE((query{{100}, "t", "g"}.matches(reset)));
  EXPECT_FALSE((query{{101}, "t", "g"}.matches(reset)));
  EXPECT_FALSE((query{{100}, "u", "g"}.matches(reset)));
  EXPECT_FALSE((query{{100}, "t", "h"}.matches(reset)));
  EXPECT_TRUE((query{{-1}, "t"}.matches(event(event_type::leader_changed).with("topic_count", 500))));
}

TEST(event_query, needs_permission_on_every_resource_and_hides_clients) {
  const authorizer describes_own = [](permission needs, resource_kind, std::string_view name) {
    return needs == permission::describe && name.starts_with("own");
  };
  const auto line = [&](const event& e) {
    const auto visible = visible_part(e, describes_own);
    return visible ? to_string(*visible) : "hidden";
  };
  EXPECT_EQ(line(deletion("own")), "Topic deleted (topic=own partition_count=3)");
  EXPECT_EQ(line(deletion("other")), "hidden");
  EXPECT_EQ(line(event(event_type::config_changed).with("topic", "own")), "hidden");
  EXPECT_EQ(line(event(event_type::offsets_reset).with("group", "own").with("topic", "other")), "hidden");
  EXPECT_EQ(line(event(event_type::acl_created).with("resource", "own")), "hidden");
  EXPECT_EQ(line(event(event_type::group_deleted).with("group", "own" + std::string(2000, 'x'))), "hidden");
  EXPECT_EQ(line(event(event_type::group_deleted).with("group", "own-" + std::string(2000, '\x80'))), "hidden");
}

TEST(event_query, merge_removes_copies_of_replicated_events_only) {
  const auto at = [](std::string_view topic, std::int64_t time, std::int64_t index) {
    auto e = deletion(topic);
    e.time = {time};
    e.id.index = raft_index{index};
    return e;
  };
  event_list list{at("old", 1, 4), at("b", 3, 5), at("local", 2, 0), at("b", 3, 5), at("local", 2, 0)};
  merge(list, 3);
  EXPECT_EQ(list, (event_list{at("local", 2, 0), at("local", 2, 0), at("b", 3, 5)}));
}

event_list limited(const event_list& all) {
  log_limiter limiter;
  event_list lines;
  for (const auto& e : all) {
    for (const auto& line : limiter.add(e)) lines.push_back(line);
  }
  for (const auto& line : limiter.end_window()) lines.push_back(line);
  EXPECT_EQ(limiter.add(all.front()), event_list{all.front()}) << "a new window has begun";
  lines.erase(lines.begin(), lines.begin() + static_cast<std::ptrdiff_t>(info_of(all.front().type).log.burst));
  return lines;
}

TEST(event_log_limiter, summarizes_by_principal_beyond_the_burst) {
  event_list all(200, deletion("t"));
  all.insert(all.end(), {deletion("a"), deletion("b", "User:bob"), deletion("c"), deletion("x,y")});
  EXPECT_THAT(
      lines_of(limited(all)),
      ElementsAre(to_string(deletion("x,y")),
                  "Topic deleted (summarized_events=2 partition_count=6 principal=User:alice client=::1 names=a,c)",
                  "Topic deleted (summarized_events=1 partition_count=3 principal=User:bob client=::1 names=b)"));
}

TEST(event_log_limiter, lists_every_topic_of_a_mass_deletion) {
  event_list all;
  for (int i = 0; i < 3000; ++i) all.push_back(deletion("t" + std::to_string(i)));
  const auto lines = limited(all);
  EXPECT_LT(lines.size(), 20u);
  std::string names;
  for (const auto& line : lines) names += *line.text("names") + ',';
  for (int i = 200; i < 3000; ++i) ASSERT_NE(names.find("t" + std::to_string(i) + ','), std::string::npos) << i;
}

TEST(event_log_limiter, summarizes_a_failover_by_broker) {
  event_list all;
  for (int i = 0; i < 30'012; ++i)
    all.push_back(
        event(event_type::isr_shrunk).with("topic", "t" + std::to_string(i)).with("removed", i % 2 == 0 ? "1" : "2"));
  EXPECT_THAT(lines_of(limited(all)),
              ElementsAre(::testing::StartsWith("ISR shrunk (summarized_events=15000 removed=1 names=t"),
                          ::testing::StartsWith("ISR shrunk (summarized_events=15000 removed=2 names=t")));
}

}  // namespace
}  // namespace jackdaw::events
