#include "jackdaw/controller/acls.hpp"

#include "unit/controller/support.hpp"

namespace jackdaw::controller {
namespace {

using metadata::acl;
using metadata::acl_operation;
using metadata::acl_permission;
using metadata::pattern_type;
using metadata::resource_type;
using creation = protocol::create_acls_request::acl_creation;

creation reads_topic(std::string_view name = "orders", std::string_view principal = "User:ann") {
  creation c;
  c.resource_type = 2;
  c.resource_name = name;
  c.principal = principal;
  c.host = "*";
  c.operation = 3;
  c.permission_type = 3;
  return c;
}

decision<std::vector<created_acl>> create(const cluster& c, std::vector<creation> all) {
  protocol::create_acls_request asked;
  asked.creations = std::move(all);
  return create_acls(c.image(), asked);
}

std::string verdict_on(void (*change)(creation&)) {
  auto c = reads_topic();
  change(c);
  return text(create(cluster(), {c}).reply.at(0).outcome);
}

TEST(create_acls, only_entries_that_make_sense) {
  EXPECT_EQ(verdict_on([](creation&) {}), "0");
  EXPECT_EQ(verdict_on([](creation& c) { c.resource_type = 1; }), "42: Invalid resource type");
  EXPECT_EQ(verdict_on([](creation& c) { c.operation = 1; }), "42: Invalid operation type");
  EXPECT_EQ(verdict_on([](creation& c) { c.permission_type = 0; }), "42: Invalid permission type");
  EXPECT_EQ(verdict_on([](creation& c) { c.resource_name = ""; }), "42: Resource name should not be empty");
  EXPECT_NE(verdict_on([](creation& c) { c.resource_pattern_type = 2; }), "0");
  EXPECT_NE(verdict_on([](creation& c) { c.principal = "ann"; }), "0");
  EXPECT_NE(verdict_on([](creation& c) { c.resource_type = 4; }), "0") << "the cluster has one name";
}

TEST(create_acls, what_is_there_isnt_made_again) {
  cluster c;
  const auto first = create(c, {reads_topic(), reads_topic(), reads_topic("other")});
  EXPECT_EQ(first.records.size(), 2U);
  EXPECT_EQ(first.reply.size(), 3U);
  c.apply(first.records);
  EXPECT_TRUE(create(c, {reads_topic()}).records.empty());
  EXPECT_EQ(c.image().acls().size(), 2U);
}

std::size_t found(const cluster& c, const acl_filter& f) { return find_acls(c.image(), f).size(); }

TEST(acl_filters, names_by_their_patterns) {
  cluster c;
  auto prefix = reads_topic("ord");
  prefix.resource_pattern_type = 4;
  c.apply(create(c, {reads_topic("orders"), prefix, reads_topic("*", "User:bob"), reads_topic("other")}).records);
  EXPECT_EQ(found(c, {}), 4U);
  EXPECT_EQ(found(c, {.name = "orders"}), 1U);
  EXPECT_EQ(found(c, {.name = "orders", .pattern = pattern_type::match}), 3U);
  EXPECT_EQ(found(c, {.name = "ord", .pattern = pattern_type::literal}), 0U);
  EXPECT_EQ(found(c, {.name = "ord", .pattern = pattern_type::prefixed}), 1U);
  EXPECT_EQ(found(c, {.principal = "User:bob"}), 1U);
  EXPECT_EQ(found(c, {.type = resource_type::group}), 0U);
  EXPECT_EQ(found(c, {.operation = acl_operation::write}), 0U) << "a filter's operation is the entry's, not implied";
}

TEST(acl_filters, a_name_selects_all_resource_types_and_principals_unless_they_are_given) {
  cluster c;
  auto group = reads_topic();
  group.resource_type = 3;
  c.apply(create(c, {reads_topic(), group, reads_topic("orders", "User:bob"), reads_topic("orders2")}).records);
  EXPECT_EQ(found(c, {.name = "orders"}), 3U);
  EXPECT_EQ(found(c, {.name = "orders", .principal = "User:ann"}), 2U);
  EXPECT_EQ(found(c, {.name = "orders", .principal = "User:b"}), 0U);
  EXPECT_EQ(found(c, {.type = resource_type::group, .name = "orders"}), 1U);
}

TEST(delete_acls, each_filter_tells_what_it_found_and_an_entry_goes_once) {
  cluster c;
  c.apply(create(c, {reads_topic("a"), reads_topic("b")}).records);
  protocol::delete_acls_request asked;
  for (const auto name : {"a", "a", "none"}) {
    auto& f = asked.filters.emplace_back();
    f.resource_type_filter = 2;
    f.resource_name_filter = name;
    f.principal_filter.reset();
    f.host_filter.reset();
    f.operation = 1;
    f.permission_type = 1;
  }
  const auto deleted = delete_acls(c.image(), asked);
  ASSERT_EQ(deleted.reply.size(), 3U);
  EXPECT_EQ(deleted.reply[0].entries.size(), 1U);
  EXPECT_EQ(deleted.reply[1].entries.size(), 1U);
  EXPECT_TRUE(deleted.reply[2].entries.empty());
  EXPECT_EQ(deleted.records.size(), 1U);
  c.apply(deleted.records);
  ASSERT_EQ(c.image().acls().size(), 1U);
  EXPECT_EQ(c.image().acls().begin().key().name, "b");
}

}  // namespace
}  // namespace jackdaw::controller
