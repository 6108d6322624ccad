// A link applies revocations even when its ACLs exceed the limits.
#include <algorithm>

#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/controller/topics.hpp"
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
  const metadata::cluster_link& current() { return *c_.image().find_link("dr"); }
  // As in a cluster with allow.everyone.if.no.acl.found.
  access_plan copy_with_placeholders(std::vector<acl> acls) {
    add_placeholder_acls(c_.image(), current(), {}, acls);
    return copy(acls);
  }
  bool has_acl_on(const std::string& name) {
    for (const auto& [entry, present] : c_.image().acls()) {
      if (entry.name == name) return true;
    }
    return false;
  }
  access_plan copy(const std::vector<acl>& acls, const mirror_updates& new_mirrors = {}) {
    auto request = request_for(link::action::update_access);
    request.mirrors = new_mirrors;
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

TEST_F(mirror_acls, a_new_mirror_has_its_acls_before_it_exists) {
  copy({allow("*", "*")});
  promote(topics_.size());
  const std::vector<acl> source{allow("*", "*"), deny("bob", "*"), deny("eve", "new")};
  EXPECT_TRUE(copy(source).records.empty());
  copy(source, {update_of(link::mirror_change::create, "new")});
  EXPECT_TRUE(has(deny("bob", "new")));
  EXPECT_TRUE(has(deny("eve", "new")));
  EXPECT_FALSE(has(deny("bob", "*")));
  ASSERT_TRUE(update(link::mirror_change::create, "new").ok());
  EXPECT_TRUE(copy(source).records.empty());
}

TEST_F(mirror_acls, a_withheld_or_revoked_grant_leaves_a_placeholder) {
  auto source = for_long_names(400, allow, "a");
  source.push_back(allow(long_name(0), "k"));
  EXPECT_FALSE(copy_with_placeholders(source).exceeded_limit.empty());
  EXPECT_FALSE(has(source.back()));
  EXPECT_TRUE(has_acl_on("k"));
  copy_with_placeholders({});
  EXPECT_EQ(count_present(source), 0);
  EXPECT_TRUE(has_acl_on("a"));
  EXPECT_FALSE(has_acl_on("b")) << "it never had an ACL";
  promote(1);
  const auto plan = copy_with_placeholders({});
  EXPECT_TRUE(plan.records.empty());
  EXPECT_TRUE(plan.skipped_acls.empty());
}

TEST_F(mirror_acls, an_unreadable_source_list_revokes_only_access_to_mirrors) {
  auto group = allow("ann", "billing");
  group.type = metadata::resource_type::group;
  const std::vector<acl> kept{group, allow("ann", "a"), allow("ann", "future"), deny("bob", "k")};
  auto source = kept;
  source.push_back(allow("ann", "k"));
  copy(source);
  promote(1);
  copy(acls_without_mirror_grants(c_.image(), current()));
  EXPECT_EQ(count_present(kept), std::ssize(kept));
  EXPECT_FALSE(has(allow("ann", "k")));
  copy(source);
  EXPECT_TRUE(has(allow("ann", "k")));
}

TEST_F(mirror_acls, a_failback_restricts_the_mirrors_and_not_the_writable_topics) {
  promote(2);
  const auto plan = plan_failback_acls(c_.image(), {"a"}, {deny("eve", "*"), deny("bob", "b"), allow("ann", "a")},
                                       {allow("joe", "*"), allow("kim", "a"), allow("kim", "b")}, false);
  EXPECT_EQ(plan.added, (std::set{deny("eve", "a"), allow("joe", "b"), allow("joe", "t")}));
  EXPECT_EQ(plan.removed, (std::set{allow("joe", "*"), allow("kim", "a")}));
}

TEST_F(mirror_acls, only_an_allow_or_the_open_default_makes_a_new_topic_accessible) {
  copy({allow("ann", "granted"), deny("eve", "denied")});
  const std::vector<std::string> names{"denied", "granted", "other"};
  using views = std::set<std::string_view>;
  EXPECT_EQ(accessible_topic_names(c_.image(), names, false), (views{"granted"}));
  EXPECT_EQ(accessible_topic_names(c_.image(), names, true), (views{"granted", "other"}));
  copy({allow("ann", "*")});
  EXPECT_EQ(accessible_topic_names(c_.image(), names, false).size(), names.size());
}

TEST_F(mirror_acls, a_placeholder_is_reported_once_no_allow_is_left) {
  copy_with_placeholders({allow("ann", "*")});
  EXPECT_TRUE(placeholders_without_grants(c_.image()).empty());
  copy_with_placeholders({allow("ann", "a")});
  EXPECT_EQ(placeholders_without_grants(c_.image()).size(), topics_.size() - 1);
}

TEST_F(mirror_acls, a_deleted_pattern_revokes_its_literal_forms_that_the_source_lacks) {
  copy({allow("joe", "a"), allow("joe", "b"), allow("joe", "c"), allow("kim", "a")});
  EXPECT_EQ(revoked_local_acls(c_.image(), {"a", "b"}, {allow("joe", "b")}, {allow("joe", "*")}),
            (std::set{allow("joe", "a")}));
}

TEST_F(mirror_acls, a_failback_closes_a_topic_that_has_an_acl_only_at_the_source) {
  promote(2);
  const auto plan = plan_failback_acls(c_.image(), {"a", "b"}, {allow("ann", "a")}, {}, true);
  ASSERT_EQ(plan.added.size(), 1U);
  EXPECT_EQ(plan.added.begin()->name, "a");
  EXPECT_EQ(plan.added.begin()->permission, acl_permission::deny);
}

TEST_F(mirror_acls, a_pattern_is_unmatched_even_if_the_source_has_its_literal_form) {
  copy({allow("ann", "*"), allow("bob", "a"), allow("joe", "a"), deny("eve", "a")});
  const grant_check check{{"a"}, {allow("ann", "a"), allow("bob", "a"), allow("joe", "*")}};
  EXPECT_EQ(unmatched_grants(c_.image(), current(), check), std::vector<acl>{allow("ann", "*")});
  // The link cannot revoke a literal ACL that it does not own.
  auto without_record = current();
  without_record.mirrored_acls.clear();
  EXPECT_EQ(unmatched_grants(c_.image(), without_record, check), (std::vector{allow("ann", "*"), allow("joe", "a")}));
}

TEST_F(mirror_acls, super_users_and_the_reads_of_the_link_need_no_acl_at_the_source) {
  auto write = allow("link", "a");
  write.operation = metadata::acl_operation::write;
  copy({allow("admin", "*"), allow("link", "*"), write});
  const grant_check check{{"a"}, {}, {"User:admin"}, "User:link"};
  EXPECT_EQ(unmatched_grants(c_.image(), current(), check), std::vector<acl>{write});
}

TEST_F(mirror_acls, acls_on_other_resources_are_unmatched_only_if_no_topic_stays_writable) {
  auto on_group = allow("ann", "billing");
  on_group.type = metadata::resource_type::group;
  copy({on_group});
  promote(2);
  EXPECT_TRUE(unmatched_grants(c_.image(), current(), {{"a", "t"}, {}}).empty());
  EXPECT_EQ(unmatched_grants(c_.image(), current(), {{"a", "b", "t"}, {}}), std::vector<acl>{on_group});
}

TEST_F(mirror_acls, a_revocation_between_a_failback_and_the_next_round_applies) {
  const auto local = allow("ann", "t");
  c_.apply(std::vector<metadata::record>{metadata::acl_changed{local, true}});
  auto request = request_for(link::action::update_mirrors);
  auto& attach = request.mirrors.emplace_back(update_of(link::mirror_change::attach, "t"));
  attach.source_epoch = attach.fork_epoch = leader_epoch{11'000};
  attach.forks.push_back({leader_epoch{0}, offset{40}, 0, {}});
  request.acls.emplace().push_back({static_cast<std::int8_t>(local.type),
                                    local.name,
                                    static_cast<std::int8_t>(local.pattern),
                                    local.principal,
                                    local.host,
                                    static_cast<std::int8_t>(local.operation),
                                    static_cast<std::int8_t>(local.permission),
                                    {}});
  ASSERT_TRUE(send(request).ok());
  ASSERT_TRUE(results_.at(0).ok());
  EXPECT_TRUE(has(local));
  copy({});
  EXPECT_FALSE(has(local));
}

// The local topic "t" has failed back.
class acls_after_failback : public mirror_acls {
 protected:
  void SetUp() override {
    ASSERT_TRUE(send(link::action::create).ok());
    auto attach = update_of(link::mirror_change::attach, "t");
    attach.source_epoch = attach.fork_epoch = leader_epoch{11'000};
    attach.forks.push_back({leader_epoch{0}, offset{40}, 0, {}});
    ASSERT_TRUE(update({attach}).ok());
    c_.apply(std::vector<metadata::record>{metadata::acl_changed{original_, true}});
  }

  void delete_failed_back_topic() {
    protocol::delete_topics_request request;
    request.topic_names.emplace_back("t");
    ASSERT_TRUE(commit(delete_topics(c_.image(), request, config_)).at(0).outcome.ok());
  }
  void promote_and_recreate_link() {
    ASSERT_TRUE(update(link::mirror_change::promote, "t").ok());
    ASSERT_TRUE(send(link::action::remove).ok());
    ASSERT_TRUE(send(link::action::create).ok());
  }
  void expect_revocation_on_new_mirror() {
    ASSERT_TRUE(update(link::mirror_change::create, "payroll").ok());
    copy({original_});
    EXPECT_TRUE(has(original_));
    copy({});
    EXPECT_FALSE(has(original_));
  }

  const acl original_ = allow("ann", "payroll");
};

TEST_F(acls_after_failback, a_revocation_applies_before_a_matching_mirror_exists) {
  copy({original_});
  copy({});
  EXPECT_FALSE(has(original_));
}

TEST_F(acls_after_failback, a_revocation_applies_after_the_topic_is_deleted) {
  delete_failed_back_topic();
  expect_revocation_on_new_mirror();
}

TEST_F(acls_after_failback, a_revocation_applies_after_the_link_is_recreated) {
  promote_and_recreate_link();
  expect_revocation_on_new_mirror();
}

TEST_F(acls_after_failback, a_revocation_applies_after_the_link_is_recreated_and_the_topic_is_deleted) {
  promote_and_recreate_link();
  delete_failed_back_topic();
  expect_revocation_on_new_mirror();
}

TEST_F(acls_after_failback, a_revocation_applies_after_the_topic_is_deleted_without_a_link) {
  ASSERT_TRUE(update(link::mirror_change::promote, "t").ok());
  ASSERT_TRUE(send(link::action::remove).ok());
  delete_failed_back_topic();
  ASSERT_TRUE(send(link::action::create).ok());
  expect_revocation_on_new_mirror();
}

TEST_F(acls_after_failback, a_new_wildcard_does_not_apply_to_local_topics_after_the_topic_is_deleted) {
  c_.topic("local");
  delete_failed_back_topic();
  ASSERT_TRUE(update(link::mirror_change::create, "payroll").ok());
  copy({allow("eve", "*")});
  EXPECT_TRUE(has(allow("eve", "payroll")));
  EXPECT_FALSE(has(allow("eve", "*")));
}

}  // namespace
}  // namespace jackdaw::controller::mirror_acls_test
