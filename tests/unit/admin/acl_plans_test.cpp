#include "jackdaw/admin/acl_plans.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

constexpr security::asker acl_editor{"User:alice", "127.0.0.1", {}};

std::vector<metadata::acl> cluster_acls(const std::string& user, const std::string& operation) {
  return acls_of({user, {operation}, {{metadata::resource_type::cluster, "kafka-cluster"}}});
}

TEST(acl_plans, first_acl_closes_an_open_resource_and_last_one_opens_it) {
  access_rules rules{{true, {}, true}};
  const auto entries = cluster_acls("bob", "describe");
  auto warnings = acl_change_warnings(rules, acl_editor, entries, false);
  ASSERT_EQ(warnings.size(), 3U);
  EXPECT_TRUE(warnings.front().starts_with("You will lock yourself out"));
  EXPECT_TRUE(warnings.back().ends_with("clients without an ACL will be denied."));
  rules.acls = entries;
  warnings = acl_change_warnings(rules, acl_editor, entries, true);
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_TRUE(warnings.back().ends_with("all clients will be allowed."));
}

TEST(acl_plans, removing_the_acl_of_the_callers_group_is_a_lockout) {
  const access_rules rules{{true, {}, false}, true, cluster_acls("Group:ops", "alter")};
  const auto groups = groups_named({"ops", "Group:dev", "", "Group:ops"});
  EXPECT_EQ(groups, (std::vector<std::string>{"dev", "ops"}));
  const auto warnings = acl_change_warnings(rules, {"User:alice", "127.0.0.1", groups}, rules.acls, true);
  ASSERT_FALSE(warnings.empty());
  EXPECT_TRUE(warnings.front().starts_with("You will lock yourself out"));
  EXPECT_TRUE(acl_change_warnings(rules, acl_editor, rules.acls, true).empty());
}

TEST(acl_plans, redundant_changes_have_no_warnings) {
  const auto own = cluster_acls("alice", "alter");
  access_rules rules{{true, {}, false}, true, cluster_acls("*", "all")};
  EXPECT_TRUE(acl_change_warnings(rules, acl_editor, own, true).empty());
  rules.acls.push_back(own.front());
  EXPECT_TRUE(acl_change_warnings(rules, acl_editor, own, false).empty());
  EXPECT_TRUE(acl_change_warnings(rules, acl_editor, own, true).empty());
}

}  // namespace
}  // namespace jackdaw::admin
