#include "jackdaw/admin/user_rotation.hpp"

#include <gtest/gtest.h>

#include "jackdaw/admin/acl_plans.hpp"

namespace jackdaw::admin {
namespace {

user_profile scram_user_with(const std::string& operation, const resource_pattern& resource) {
  return {"svc", {scram_credential_info{}}, acls_of({"svc", {operation}, {resource}})};
}

std::string purge_warnings_text(const user_profile& user, bool may_be_caller, bool allows_everyone = false) {
  access_rules rules;
  rules.policy.is_enforced = true;
  rules.policy.is_open_without_acls = allows_everyone;
  rules.acls = user.acls;
  std::string text;
  for (const auto& warning : purge_warnings(user, rules, may_be_caller)) text += warning;
  return text;
}

TEST(purge_warnings, reports_a_topic_that_becomes_open_to_everyone) {
  const auto user = scram_user_with("read", {metadata::resource_type::topic, "orders"});
  EXPECT_EQ(purge_warnings_text(user, true), "");
  EXPECT_TRUE(purge_warnings_text(user, false, true).contains("topic orders: all clients will be allowed"));
}

TEST(purge_warnings, reports_a_lockout_if_the_callers_principal_is_unknown) {
  const auto user = scram_user_with("alter", {metadata::resource_type::cluster, "kafka-cluster"});
  EXPECT_EQ(purge_warnings_text(user, false), "");
  EXPECT_TRUE(purge_warnings_text(user, true).contains("lock yourself out"));
}

TEST(purge_warnings, reports_a_brokers_principal) {
  const auto user = scram_user_with("all", {metadata::resource_type::cluster, "kafka-cluster"});
  EXPECT_TRUE(purge_warnings_text(user, false).contains("CLUSTER_ACTION"));
}

}  // namespace
}  // namespace jackdaw::admin
