// What is decided about single records, given what is known of the registry.
#include "validation/schema_validator.hpp"

#include <gmock/gmock.h>

#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/registry/rest_interface.hpp"
#include "jackdaw/registry/schemas_by_id.hpp"
#include "schema_fixture.hpp"

namespace jackdaw::testing {
namespace {

using broker::schema_validator;
using ::testing::HasSubstr;

class judging : public ::testing::Test {
 protected:
  void add(std::string_view subject, std::string_view body) {
    apply({"POST", {"subjects", std::string(subject), "versions"}, {}, std::string(body)});
  }
  void apply(const registry::rest_call& call) {
    auto decided = registry_.answer(table_, call, timestamp_ms{1}, {});
    ASSERT_EQ(decided.answer.status, 200) << decided.answer.body;
    for (const auto& change : decided.changes) table_.replay(change);
    known_.table = std::make_shared<const registry::registry_table>(table_.share());
  }
  schema_validator judge(const broker::judging_limits& limits = {}) { return {rules_, "orders", known_, limits}; }
  // Empty: it fits.
  std::string why_refused(const std::optional<std::string>& key, const std::optional<std::string>& value) {
    auto j = judge();
    j.look_at(4, view(key), view(value));
    if (j.refused().empty()) return {};
    EXPECT_EQ(j.refused()[0].batch_index, 4);
    return j.refused()[0].message;
  }
  // By the guid of the schema that has this id; there is another one that no schema has.
  std::string why_refused_with_header(std::int32_t id, const std::string& value) {
    const auto* schema = registry::find_by_id(*known_.table, id);
    const auto guid = schema == nullptr ? uuid{1, 0} : schema->guid;
    std::string named(17, '\1');
    store_be(reinterpret_cast<std::byte*>(named.data()) + 1, guid.high);
    store_be(reinterpret_cast<std::byte*>(named.data()) + 9, guid.low);
    const protocol::record_header header{"__value_schema_id", as_bytes(named)};
    protocol::batch_builder builder;
    builder.add({timestamp_ms{1}, {}, as_bytes(value), {&header, 1}});
    const auto batch = builder.finish();
    auto by_shard = judge();
    judge_plain(by_shard, *batch, batch->payload());
    protocol::record_reader reader;
    auto by_worker = judge();
    EXPECT_TRUE(judge_batch(by_worker, *batch, reader));
    EXPECT_EQ(by_shard.refused().size(), by_worker.refused().size());
    return by_worker.refused().empty() ? "" : by_worker.refused()[0].message;
  }
  static std::optional<bytes_view> view(const std::optional<std::string>& text) {
    return text ? std::optional(as_bytes(*text)) : std::nullopt;
  }

  record_validation_config rules_{
      .keys = {}, .values = {.is_on = true}, .reads_payload = false, .dead_letter_topic = {}};
  broker::known_schemas known_;

 private:
  registry::registry_table table_;
  registry::rest_interface registry_{registry::interface_options{.cluster_id = "test"}};
};

TEST_F(judging, takes_what_is_registered_under_the_subject_of_the_topic) {
  add("orders-value", order_schema);
  EXPECT_EQ(why_refused({}, with_id(1, "anything")), "");
  EXPECT_EQ(why_refused("no schema", with_id(1, "")), "") << "keys aren't asked for one";
  EXPECT_EQ(why_refused({}, std::nullopt), "") << "a tombstone has none";
  EXPECT_THAT(why_refused({}, "plain text"), HasSubstr("value has no schema ID"));
  EXPECT_THAT(why_refused({}, std::string("\0\0\0\1", 4)), HasSubstr("value has no schema ID"));
  EXPECT_THAT(why_refused({}, ""), HasSubstr("value has no schema ID"));
  EXPECT_EQ(why_refused({}, with_id(2, "")), "value has schema 2, which is not registered under subject orders-value");
}

TEST_F(judging, doesnt_take_a_schema_of_another_subject) {
  add("payments-value", order_schema);
  add("orders-key", text_schema);
  EXPECT_THAT(why_refused({}, with_id(1, "")), HasSubstr("is not registered under subject orders-value"));
  rules_.keys.is_on = true;
  rules_.values.is_on = false;
  EXPECT_EQ(why_refused(with_id(2, ""), "no schema"), "");
  EXPECT_EQ(why_refused(with_id(1, ""), {}), "key has schema 1, which is not registered under subject orders-key");
}

TEST_F(judging, names_subjects_by_the_schemas_own_name) {
  add("shop.order", order_schema);
  rules_.values.strategy = subject_strategy::record_name;
  EXPECT_EQ(why_refused({}, with_id(1, "")), "");
  rules_.values.strategy = subject_strategy::topic_record_name;
  EXPECT_THAT(why_refused({}, with_id(1, "")), HasSubstr("is not registered under subject orders-shop.order"));
  add("orders-shop.order", order_schema);
  EXPECT_EQ(why_refused({}, with_id(1, "")), "");
}

TEST_F(judging, reads_payloads_where_the_topic_asks_for_it) {
  add("orders-value", order_schema);
  EXPECT_EQ(why_refused({}, with_id(1, "\2")), "");
  rules_.reads_payload = true;
  EXPECT_EQ(why_refused({}, with_id(1, order(1, "tea"))), "");
  const auto why = why_refused({}, with_id(1, "\2"));
  EXPECT_THAT(why, HasSubstr("value is not valid against schema 1 of subject orders-value"));
  EXPECT_THAT(why, HasSubstr("item")) << "the field that is missing";
  EXPECT_NE(why_refused({}, with_id(1, order(1, "tea") + "more")), "");
}

TEST_F(judging, with_an_authorizer_errors_describe_only_the_topics_own_schemas) {
  add("shop.order", order_schema);
  add("orders-value", R"({"schema": "[\"null\", \"shop.order\"]", )"
                      R"("references": [{"name": "shop.order", "subject": "shop.order", "version": 1}]})");
  add("orders-key", order_schema);
  rules_.reads_payload = true;
  rules_.keys.is_on = true;
  const auto truncated = with_id(1, "\2");
  const auto omitted = ::testing::AllOf(HasSubstr("the details are omitted"), ::testing::Not(HasSubstr("item")));
  EXPECT_THAT(why_refused({}, with_id(2, "\2\2")), HasSubstr("item"));
  known_.has_authorizer = true;
  EXPECT_THAT(why_refused({}, with_id(2, "\2\2")), omitted) << "a reference";
  EXPECT_THAT(why_refused(truncated, {}), HasSubstr("item"));
  apply({"PUT", {"config", "orders-key"}, {}, R"({"alias": "shop.order"})"});
  EXPECT_THAT(why_refused(truncated, {}), omitted) << "an alias";
  rules_.values.strategy = subject_strategy::record_name;
  EXPECT_THAT(why_refused({}, truncated), omitted) << "a record name";
  EXPECT_EQ(why_refused({}, with_id(1, order(1, "tea"))), "");
  rules_.values.strategy = subject_strategy::topic_record_name;
  EXPECT_EQ(why_refused({}, truncated),
            "value has schema 1, which is not registered under the subject for its record name");
}

TEST_F(judging, finds_schemas_by_the_guid_in_a_header) {
  add("payments-value", text_schema);
  add("orders-value", order_schema);
  rules_.reads_payload = true;
  EXPECT_EQ(why_refused_with_header(2, order(0, "tea")), "") << "its first byte is a 0, too";
  EXPECT_THAT(why_refused_with_header(2, "\2"),
              HasSubstr("value is not valid against schema 2 of subject orders-value"));
  EXPECT_EQ(why_refused_with_header(1, "\2a"),
            "value has schema 1, which is not registered under subject orders-value");
  EXPECT_EQ(why_refused_with_header(3, ""),
            "value has schema 00000000-0000-0001-0000-000000000000, which is not registered");
}

TEST_F(judging, is_unsure_only_about_what_a_newer_registry_may_know) {
  add("orders-value", order_schema);
  auto refuses = judge();
  refuses.look_at(0, {}, as_bytes("plain text"));
  EXPECT_FALSE(refuses.is_unsure());
  const auto unknown = with_id(7, "");
  refuses.look_at(1, {}, as_bytes(unknown));
  EXPECT_TRUE(refuses.is_unsure());
  EXPECT_EQ(refuses.refused().size(), 2u);
}

TEST_F(judging, leaves_to_a_worker_what_takes_long) {
  add("orders-value", order_schema);
  rules_.reads_payload = true;
  const auto value = with_id(1, order(1, "tea"));
  auto quick = judge({.may_parse = false});
  quick.look_at(0, {}, as_bytes(value));
  EXPECT_TRUE(quick.needs_worker());
  auto worker = judge();
  worker.look_at(0, {}, as_bytes(value));
  ASSERT_EQ(worker.newly_read().size(), 1u);
  known_.read = std::make_shared<const broker::read_schemas>(worker.newly_read());
  auto next = judge({.may_parse = false, .payload_bytes_max = 12});
  next.look_at(0, {}, as_bytes(value));
  next.look_at(1, {}, as_bytes(value));
  EXPECT_FALSE(next.needs_worker());
  next.look_at(2, {}, as_bytes(value));
  EXPECT_TRUE(next.needs_worker()) << "three payloads of five bytes";
}

TEST_F(judging, stops_at_so_many_refused_records) {
  known_.table = std::make_shared<const registry::registry_table>();
  auto j = judge({.refused_max = 2});
  for (int i = 0; i < 10; ++i) j.look_at(i, {}, as_bytes("plain text"));
  EXPECT_TRUE(j.has_refused_too_many());
  EXPECT_EQ(j.refused().size(), 3u);
  EXPECT_THAT(broker::describe_refused(j.refused()), HasSubstr("3 records rejected: record 0: value has no schema ID"));
}

}  // namespace
}  // namespace jackdaw::testing
