#include "jackdaw/registry/registry_table.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "guids.hpp"

namespace jackdaw::registry {
namespace {

std::shared_ptr<const metadata::registered_schema> schema_with(
    std::string text, std::vector<metadata::schema_reference> references = {}) {
  metadata::registered_schema schema;
  schema.type = "AVRO";
  schema.text = std::move(text);
  schema.references = std::move(references);
  schema.guid = guid_of(schema);
  return std::make_shared<const metadata::registered_schema>(std::move(schema));
}

metadata::registry_change stored_change(std::string subject, std::int32_t version, std::int32_t id,
                                        std::shared_ptr<const metadata::registered_schema> schema) {
  return {metadata::subject_version_stored{std::move(subject), version, id, std::move(schema), {7}, false}};
}

metadata::registry_change deleted_change(std::string subject, std::vector<std::int32_t> versions, bool is_permanent) {
  return {metadata::subject_versions_deleted{std::move(subject), std::move(versions), is_permanent}};
}

registry_table restored(const registry_table& table) {
  registry_table other;
  table.for_each_record([&](const metadata::registry_change& change) { other.replay(change); });
  EXPECT_TRUE(other.take_invalid_records().empty());
  return other;
}

TEST(registry_table, keeps_a_schema_as_long_as_some_version_has_it) {
  registry_table table;
  table.replay(stored_change("orders", 1, 1, schema_with("\"string\"")));
  table.replay(stored_change("copies", 1, 1, nullptr));
  table.replay(deleted_change("orders", {1}, false));
  table.replay(deleted_change("orders", {1}, true));
  table.check();
  EXPECT_FALSE(table.find_subject("orders"));
  ASSERT_TRUE(table.find_schema(".", 1));
  table.replay(deleted_change("copies", {1}, true));
  table.check();
  EXPECT_FALSE(table.find_schema(".", 1));
  EXPECT_EQ(table.find_context(".")->last_schema_id, 1);
  EXPECT_TRUE(table.take_invalid_records().empty());
  EXPECT_EQ(restored(table), table);
}

TEST(registry_table, knows_who_refers_to_a_version) {
  registry_table table;
  table.replay(stored_change(":.a:money", 1, 1, schema_with("\"int\"")));
  table.replay(stored_change(":.a:orders", 1, 2, schema_with("\"long\"", {{"Money", "money", 1}})));
  EXPECT_EQ(table.referrers_of({":.a:money", 1}), (std::vector<subject_version>{{":.a:orders", 1}}));
  EXPECT_TRUE(table.referrers_of({"money", 1}).empty());
  EXPECT_EQ(restored(table), table);
  table.replay(deleted_change(":.a:orders", {1}, false));
  EXPECT_TRUE(table.referrers_of({":.a:money", 1}).empty());
  table.check();
  EXPECT_EQ(restored(table), table);
}

TEST(registry_table, sets_aside_the_subject_of_a_change_that_does_not_fit) {
  registry_table table;
  table.replay(stored_change("orders", 1, 1, schema_with("\"string\"")));
  table.replay(stored_change("items", 1, 2, schema_with("\"int\"")));
  const metadata::registry_change unfit[] = {
      stored_change("orders", 2, 9, nullptr),                  // no such schema
      stored_change("orders", 2, 2, schema_with("\"long\"")),  // the id has another one
      stored_change("orders", 0, 3, schema_with("\"long\"")),
      deleted_change("orders", {1, 5}, true),
  };
  for (const auto& change : unfit) {
    registry_table other = table.share();
    other.replay(change);
    other.check();
    const auto misfits = other.take_invalid_records();
    ASSERT_EQ(misfits.size(), 1U);
    EXPECT_EQ(misfits[0].name, "orders");
    EXPECT_EQ(other.find_subject("orders")->why_set_aside, misfits[0].why);
    EXPECT_EQ(other.find_subject("orders")->versions.size(), 1U);
    EXPECT_TRUE(other.find_subject("items")->why_set_aside.empty());
    EXPECT_EQ(restored(other), other);
  }
}

TEST(registry_table, tells_of_settings_that_make_no_sense_and_keeps_the_old_ones) {
  registry_table table;
  table.replay({metadata::registry_mode_stored{"orders", "READONLY"}});
  table.replay({metadata::registry_mode_stored{"orders", "SIDEWAYS"}});
  metadata::registry_settings settings;
  settings.compatibility_level = "SOME";
  table.replay({metadata::registry_settings_stored{"", settings}});
  EXPECT_EQ(table.take_invalid_records().size(), 2U);
  EXPECT_EQ(*table.find_mode("orders"), "READONLY");
  EXPECT_FALSE(table.find_settings(""));
}

TEST(registry_table, a_copy_stays_as_it_is) {
  registry_table table;
  table.replay(stored_change("orders", 1, 1, schema_with("\"string\"")));
  registry_table copy = table.share();
  table.replay(stored_change("orders", 2, 2, schema_with("\"int\"")));
  copy.replay(stored_change("items", 1, 2, schema_with("\"long\"")));
  table.check();
  copy.check();
  EXPECT_EQ(copy.find_subject("orders")->latest, 1);
  EXPECT_FALSE(table.find_subject("items"));
  EXPECT_EQ(table.find_schema(".", 2)->schema->text, "\"int\"");
}

TEST(registry_table, a_removed_context_keeps_its_count) {
  registry_table table;
  table.replay(stored_change(":.a:orders", 1, 41, schema_with("\"string\"")));
  table.replay({metadata::registry_context_stored{".a", 41, true}});
  EXPECT_EQ(table.take_invalid_records().size(), 1U);  // there are schemas in it
  table.replay(deleted_change(":.a:orders", {1}, true));
  table.replay({metadata::registry_context_stored{".a", 41, true}});
  table.check();
  EXPECT_TRUE(table.find_context(".a")->is_removed);
  EXPECT_EQ(restored(table).find_context(".a")->last_schema_id, 41);
}

}  // namespace
}  // namespace jackdaw::registry
