#include "jackdaw/admin/event_sentences.hpp"

#include <gtest/gtest.h>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/cluster_events.hpp"

namespace jackdaw::admin {
namespace {

std::string sentence_for(std::string type, std::vector<events::field> fields) {
  return describe_event({std::move(type), {}, {}, std::move(fields)}).sentence;
}

// An event with every field that the pattern of its type mentions.
events::named_event event_for_pattern(std::string_view type) {
  events::named_event e{std::string(type), {}, {}, {}};
  const auto pattern = sentence_pattern(type);
  for (auto at = pattern.find('{'); at != std::string_view::npos; at = pattern.find('{', at + 1)) {
    const std::string key(pattern.substr(at + 1, pattern.find_first_of(":}", at) - at - 1));
    if (key == "@") e.fields.push_back({"topic", "orders"});
    e.fields.push_back({key == "@" ? "partitions" : key, std::int64_t{2}});
  }
  return e;
}

TEST(event_sentences, every_type_has_a_sentence) {
  for (const auto& type : events::all_types()) {
    SCOPED_TRACE(type.name);
    ASSERT_FALSE(sentence_pattern(type.name).empty());
    const auto described = describe_event(event_for_pattern(type.name));
    EXPECT_TRUE(described.details.empty());
    EXPECT_TRUE(described.sentence.ends_with('.'));
    EXPECT_EQ(described.sentence.find_first_of("{}[]@="), std::string::npos) << described.sentence;
    const auto without_fields = sentence_for(std::string(type.name), {});
    EXPECT_GT(without_fields.size(), 5U);
    EXPECT_EQ(without_fields.find_first_of("{}[]@="), std::string::npos) << without_fields;
  }
}

TEST(event_sentences, partitions_are_listed_or_counted) {
  EXPECT_EQ(sentence_for("leader_changed", {{"topic", "t"},
                                            {"partitions", "4"},
                                            {"partition_count", 1},
                                            {"new_leader", "2"},
                                            {"reason", "broker fenced"}}),
            "The leader of partition 4 of topic t changed to broker 2: broker fenced.");
  EXPECT_EQ(sentence_for("partition_offline", {{"topic_count", 30}, {"partition_count", 90}}),
            "The cluster has no leader for 90 partitions in 30 topics.");
}

TEST(event_sentences, values_stay_text_on_one_line) {
  EXPECT_EQ(sentence_for("group_deleted", {{"group", "a {reason}"}}), "Group \"a {reason}\" was deleted.");
  EXPECT_EQ(sentence_for("group_deleted", {{"group", "a\nb"}, {"reason", "c\nd"}}).find('\n'), std::string::npos);
}

TEST(event_sentences, a_type_of_a_later_release_is_shown_with_its_fields) {
  protocol::cluster_events message;
  auto& entry = message.events.emplace_back();
  entry.type = "disk_replaced";
  entry.attributes.emplace_back().key = "broker";
  const auto bytes = protocol::encode_message(message, 0);
  const auto decoded = events::decode_named_events(bytes);
  ASSERT_TRUE(decoded);
  ASSERT_EQ(decoded->size(), 1U);
  const auto described = describe_event(decoded->front());
  EXPECT_EQ(described.sentence, "Disk replaced.");
  EXPECT_EQ(described.details.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::admin
