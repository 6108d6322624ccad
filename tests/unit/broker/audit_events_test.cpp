#include "audit/audit_events.hpp"

#include <gtest/gtest.h>

namespace jackdaw::broker {
namespace {

std::string audited_resources(events::event_type type, std::vector<events::field> fields) {
  events::event e(type);
  e.fields = std::move(fields);
  const auto entry = audit_record_of(e.with(events::origin{"User:ann"})).value();
  std::string text;
  for (const auto& one : entry.resources)
    text += (text.empty() ? "" : " ") + one.type + ':' + one.name + (one.pattern.empty() ? "" : '/' + one.pattern);
  return text;
}

TEST(audit_events, an_acl_change_names_the_resource_of_the_acl) {
  const auto acl = [](const char* type, const char* pattern, const char* name) {
    return audited_resources(events::event_type::acl_deleted,
                             {{"resource_type", type}, {"pattern_type", pattern}, {"resource", name}});
  };
  EXPECT_EQ(acl("TOPIC", "LITERAL", "payroll"), "topic:payroll");
  EXPECT_EQ(acl("GROUP", "PREFIXED", "pay"), "group:pay/prefixed");
  EXPECT_EQ(acl("TRANSACTIONAL_ID", "LITERAL", "*"), "transactional_id:*/wildcard");
}

TEST(audit_events, every_change_names_a_resource) {
  using enum events::event_type;
  EXPECT_EQ(audited_resources(offsets_reset, {{"group", "g"}, {"topic", "t"}}), "topic:t group:g");
  EXPECT_EQ(audited_resources(quota_changed, {{"quota_user", "bob"}}), "user:bob");
  EXPECT_EQ(audited_resources(token_created, {{"token_id", "abc"}}), "delegation_token:abc");
  EXPECT_EQ(audited_resources(broker_unregistered, {{"broker", std::int64_t{3}}}), "broker:3");
  EXPECT_EQ(audited_resources(config_changed, {{"resource", "broker:2"}}), "broker:2");
  EXPECT_EQ(audited_resources(config_changed, {{"resource", "broker-defaults"}}), "cluster:kafka-cluster");
}

}  // namespace
}  // namespace jackdaw::broker
