// The ACLs that a link copies must never grant more than they do at the source.
#include <gtest/gtest.h>

#include <algorithm>

#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::link::source_acls_test {
namespace {

using namespace metadata;

acl allow(const char* principal, acl_operation operation, const char* name,
          pattern_type pattern = pattern_type::literal) {
  return {resource_type::topic, pattern, name, principal, acl_permission::allow, operation, "*"};
}

bool copies_deny(const char* principal, acl_operation operation, const acl& granted) {
  auto deny = allow(principal, operation, "_schemas");
  deny.permission = acl_permission::deny;
  return std::ranges::count(acls_to_copy(*image::empty(), "source", {granted, deny}), deny) == 1;
}

TEST(link_acls, keep_a_deny_on_an_internal_topic_if_it_restricts_a_copied_allow) {
  EXPECT_TRUE(copies_deny("User:ann", acl_operation::write, allow("User:ann", acl_operation::write, "*")));
  EXPECT_TRUE(
      copies_deny("User:ann", acl_operation::write, allow("User:*", acl_operation::all, "_", pattern_type::prefixed)));
  EXPECT_TRUE(copies_deny("User:*", acl_operation::write,
                          allow("User:ann", acl_operation::write, "_schemas", pattern_type::prefixed)));
  EXPECT_TRUE(copies_deny("User:ann", acl_operation::all, allow("User:ann", acl_operation::read, "*")));
  EXPECT_TRUE(copies_deny("User:ann", acl_operation::describe, allow("User:ann", acl_operation::read, "*")));
}

TEST(link_acls, assume_that_any_user_is_a_member_of_a_group) {
  EXPECT_TRUE(copies_deny("Group:ops", acl_operation::write, allow("User:ann", acl_operation::write, "*")));
  EXPECT_TRUE(copies_deny("User:ann", acl_operation::write, allow("Group:ops", acl_operation::write, "*")));
  EXPECT_TRUE(copies_deny("Group:temp", acl_operation::write, allow("Group:ops", acl_operation::write, "*")));
}

TEST(link_acls, skip_any_other_deny_on_an_internal_topic) {
  EXPECT_FALSE(copies_deny("User:ann", acl_operation::write,
                           allow("User:ann", acl_operation::write, "orders", pattern_type::prefixed)));
  EXPECT_FALSE(copies_deny("User:ann", acl_operation::write, allow("User:ann", acl_operation::write, "_schemas")));
  EXPECT_FALSE(copies_deny("User:ann", acl_operation::write, allow("User:bob", acl_operation::write, "*")));
  EXPECT_FALSE(copies_deny("User:ann", acl_operation::write, allow("User:ann", acl_operation::describe, "*")));
}

protocol::describe_acls_response allow_and_deny_on_group(std::string_view name) {
  protocol::describe_acls_response response;
  auto& resource = response.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(resource_type::group);
  resource.resource_name = name;
  resource.pattern_type = static_cast<std::int8_t>(pattern_type::literal);
  for (const auto permission : {acl_permission::allow, acl_permission::deny})
    resource.acls.push_back(
        {"User:ann", "*", static_cast<std::int8_t>(acl_operation::read), static_cast<std::int8_t>(permission), {}});
  return response;
}

TEST(link_acls, with_a_long_name_never_widen_access) {
  const std::string name(2000, 'g');
  const acl denied_prefix{resource_type::group,
                          pattern_type::prefixed,
                          name.substr(0, 1000),
                          "User:ann",
                          acl_permission::deny,
                          acl_operation::read,
                          "*"};
  EXPECT_EQ(acls_in(allow_and_deny_on_group(name), 1 << 20).value(), std::vector{denied_prefix});
}

TEST(link_acls, that_exceed_the_memory_limit_are_rejected_as_a_whole) {
  const std::string name(1000, 'g');
  EXPECT_EQ(acls_in(allow_and_deny_on_group(name), 3000).value().size(), 2U);
  EXPECT_EQ(acls_in(allow_and_deny_on_group(name), 2000).error().code, errc::too_large);
}

}  // namespace
}  // namespace jackdaw::link::source_acls_test
