// What a client needs for all that it does, and whether it has it.
#include "jackdaw/security/needed_rights.hpp"

#include <gtest/gtest.h>

namespace jackdaw::security {
namespace {

using metadata::acl;
using enum metadata::acl_operation;
using metadata::acl_permission;
using metadata::pattern_type;
using metadata::resource_type::cluster;
using metadata::resource_type::group;
using metadata::resource_type::topic;
using metadata::resource_type::transactional_id;

using rights = std::vector<needed_right>;

TEST(needed_rights, who_reads_does_so_in_a_group_and_who_writes_in_transactions_writes_to_topics) {
  EXPECT_EQ(rights_needed(read, {{topic, "orders"}}), (rights{{read, topic, "orders"}, {read, group, {}}}));
  EXPECT_EQ(rights_needed(read, {{topic, "orders"}, {group, "billing"}}),
            (rights{{read, topic, "orders"}, {read, group, "billing"}}));
  EXPECT_EQ(rights_needed(write, {{transactional_id, "tx"}}),
            (rights{{write, transactional_id, "tx"}, {write, topic, {}}}));
  EXPECT_EQ(rights_needed(write, {{topic, "orders"}}), (rights{{write, topic, "orders"}}));
  EXPECT_EQ(rights_needed(write, {{topic, "orders", true}}),
            (rights{{write, topic, "orders"}, {create, topic, "orders", create}}));
  EXPECT_EQ(rights_needed(alter, {{topic, "orders"}, {group, "billing"}}), (rights{{alter, topic, "orders"}}))
      << "nobody alters a group";
}

TEST(needed_rights, one_that_nobody_named_may_be_any) {
  const auto allow = [](metadata::acl_operation what, metadata::resource_type on, std::string name) {
    return acl{on, pattern_type::literal, std::move(name), "User:ann", acl_permission::allow, what, "*"};
  };
  const access_policy enforced{true, {}, false};
  const auto may = [&](const std::vector<acl>& all, const needed_right& right) {
    return decide(*image_with(all), enforced, {"User:ann", "10.0.0.1", {}}, right).is_allowed;
  };
  EXPECT_FALSE(may({allow(read, topic, "a")}, {read, group, {}}));
  EXPECT_TRUE(may({allow(read, group, "a")}, {read, group, {}}));
  EXPECT_FALSE(may({allow(read, group, "a")}, {read, group, "b"}));
  const auto idempotently = rights_needed(idempotent_write, {{cluster, "kafka-cluster"}});
  ASSERT_EQ(idempotently.size(), 1U);
  EXPECT_FALSE(may({allow(read, topic, "a")}, idempotently[0]));
  EXPECT_TRUE(may({allow(write, topic, "a")}, idempotently[0]));
  EXPECT_TRUE(may({allow(idempotent_write, cluster, "kafka-cluster")}, idempotently[0]));
}

}  // namespace
}  // namespace jackdaw::security
