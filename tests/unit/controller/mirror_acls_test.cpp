// A link applies revocations even when its ACLs exceed the limits.
#include <algorithm>

#include "jackdaw/controller/mirror_access.hpp"
#include "link_support.hpp"

namespace jackdaw::controller::mirror_acls_test {
namespace {

using metadata::acl;
using metadata::acl_permission;

// Long principals reach the limit of 10 MiB with few ACLs.
std::string long_name(int i) { return std::to_string(i) + std::string(30'000, 'u'); }

acl allow(const std::string& user, const std::string& topic) {
  using namespace metadata;
  return {resource_type::topic,  pattern_type::literal, topic, "User:" + user,
          acl_permission::allow, acl_operation::read,   "*"};
}

acl deny(const std::string& user, const std::string& topic) {
  auto entry = allow(user, topic);
  entry.permission = acl_permission::deny;
  return entry;
}

std::vector<acl> for_long_names(int count, acl (*make)(const std::string&, const std::string&), const char* topic) {
  std::vector<acl> acls;
  for (int i = 0; i < count; ++i) acls.push_back(make(long_name(i), topic));
  return acls;
}

class mirror_acls : public linked_cluster_test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(send(link::action::create).ok());
    for (const auto& name : topics_) ASSERT_TRUE(update(link::mirror_change::create, name).ok());
  }

  void promote(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) ASSERT_TRUE(update(link::mirror_change::promote, topics_[i]).ok());
  }
  access_plan copy(const std::vector<acl>& acls) {
    auto request = request_for(link::action::update_access);
    request.acls.emplace();
    for (const auto& a : acls) {
      auto& entry = request.acls->emplace_back();
      entry.resource_type = static_cast<std::int8_t>(a.type);
      entry.resource_name = a.name;
      entry.pattern_type = static_cast<std::int8_t>(a.pattern);
      entry.principal = a.principal;
      entry.host = a.host;
      entry.operation = static_cast<std::int8_t>(a.operation);
      entry.permission_type = static_cast<std::int8_t>(a.permission);
    }
    auto plan = plan_access(c_.image(), *c_.image().find_link("dr"), request);
    EXPECT_TRUE(send(request).ok());
    return plan;
  }
  bool has(const acl& entry) { return c_.image().acls().find(entry) != nullptr; }
  std::ptrdiff_t count_present(const std::vector<acl>& acls) {
    return std::ranges::count_if(acls, [this](const acl& entry) { return has(entry); });
  }

  const std::vector<std::string> topics_{"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k"};
};

TEST_F(mirror_acls, revocations_apply_when_narrowed_grants_exceed_the_limit) {
  promote(1);
  copy({allow("ann", "k"), allow("zoe", "*")});
  auto source = for_long_names(50, allow, "*");
  source.push_back(allow("zoe", "*"));
  source.push_back(deny("bob", "k"));
  EXPECT_FALSE(copy(source).exceeded_limit.empty());
  EXPECT_FALSE(has(allow("ann", "k")));
  EXPECT_TRUE(has(deny("bob", "k")));
  EXPECT_TRUE(has(allow("zoe", "k"))) << "the source still grants it";
  EXPECT_EQ(count_present(for_long_names(50, allow, "a")), 0);
  EXPECT_TRUE(copy(source).records.empty());
  EXPECT_TRUE(copy({}).exceeded_limit.empty());
  EXPECT_EQ(c_.image().acls().size(), 0U);
}

TEST_F(mirror_acls, revoked_wildcards_are_replaced_in_several_requests_before_any_grant) {
  const auto wildcards = for_long_names(50, allow, "*");
  copy(wildcards);
  promote(10);
  EXPECT_TRUE(copy({allow("ann", "k")}).is_partial);
  EXPECT_FALSE(has(allow("ann", "k")));
  EXPECT_FALSE(copy({allow("ann", "k")}).is_partial);
  EXPECT_TRUE(has(allow("ann", "k")));
  EXPECT_EQ(count_present(wildcards), 0);
  EXPECT_EQ(count_present(for_long_names(50, allow, "k")), 0);
  EXPECT_EQ(count_present(for_long_names(50, allow, "j")), 50);
}

TEST_F(mirror_acls, a_deny_that_is_too_large_to_narrow_is_copied_unchanged) {
  promote(1);
  EXPECT_FALSE(copy(for_long_names(50, deny, "*")).exceeded_limit.empty());
  for (int i = 0; i < 50; ++i) EXPECT_TRUE(has(deny(long_name(i), "k")) || has(deny(long_name(i), "*"))) << i;
}

TEST_F(mirror_acls, grants_are_withheld_while_a_deny_does_not_fit) {
  copy({allow("*", "k")});
  auto source = for_long_names(720, deny, "k");
  source.push_back(allow("*", "k"));
  EXPECT_FALSE(copy(source).exceeded_limit.empty());
  EXPECT_FALSE(has(allow("*", "k")));
  copy({allow("*", "k")});
  copy({allow("*", "k")});
  EXPECT_TRUE(has(allow("*", "k")));
}

TEST_F(mirror_acls, a_revocation_of_an_acl_that_the_link_did_not_create_stays_in_the_report) {
  c_.apply({metadata::acl_changed{allow("ann", "k")}});
  copy({allow("ann", "k")});
  copy({});
  EXPECT_EQ(copy({}).skipped_acls.at(0).entry, allow("ann", "k"));
  EXPECT_TRUE(has(allow("ann", "k")));
}

}  // namespace
}  // namespace jackdaw::controller::mirror_acls_test
