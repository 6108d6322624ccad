// Who may do what: Kafka's rules, and against a model that looks at every entry.
#include "jackdaw/security/access.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "jackdaw/base/random.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::security {
namespace {

using metadata::acl;
using enum metadata::acl_operation;
using metadata::acl_operation;
using metadata::acl_permission;
using metadata::pattern_type;
using metadata::resource_type;
using metadata::acl_permission::allow;
using metadata::acl_permission::deny;

metadata::image_ptr image_of(const std::vector<acl>& entries) {
  metadata::image_builder builder(metadata::image::empty());
  for (const auto& e : entries) EXPECT_TRUE(builder.apply(metadata::acl_changed{e}));
  return builder.finish({raft_index{1}, raft_term{1}}).after;
}

constexpr access_policy enforced() { return {true, {}, false}; }

acl entry(std::string name, std::string principal, acl_permission permission, acl_operation what,
          pattern_type pattern = pattern_type::literal, std::string host = "*") {
  return {resource_type::topic, pattern, std::move(name), std::move(principal), permission, what, std::move(host)};
}

bool may(const std::vector<acl>& entries, std::string_view user, acl_operation what, std::string_view topic,
         std::string_view host = "10.0.0.1", const access_policy& policy = enforced()) {
  return decide(*image_of(entries), policy, {user, host, {}}, what, {resource_type::topic, topic}).is_allowed;
}

TEST(access, nothing_is_allowed_that_no_entry_allows) {
  EXPECT_FALSE(may({}, "User:ann", read, "a"));
  EXPECT_TRUE(may({entry("a", "User:ann", allow, read)}, "User:ann", read, "a"));
  EXPECT_FALSE(may({entry("a", "User:ann", allow, read)}, "User:ann", write, "a"));
  EXPECT_FALSE(may({entry("a", "User:ann", allow, read)}, "User:bob", read, "a"));
  EXPECT_FALSE(may({entry("a", "User:ann", allow, read)}, "User:ann", read, "ab"));
  EXPECT_TRUE(may({entry("a", "User:*", allow, all)}, "User:bob", alter, "a"));
  EXPECT_TRUE(may({entry("*", "User:ann", allow, read)}, "User:ann", read, "whatever"));
}

TEST(access, who_denies_wins_wherever_it_is_said) {
  const auto allowed = entry("orders", "User:ann", allow, all);
  EXPECT_FALSE(may({allowed, entry("ord", "User:*", deny, read, pattern_type::prefixed)}, "User:ann", read, "orders"));
  EXPECT_FALSE(may({allowed, entry("*", "User:ann", deny, all)}, "User:ann", read, "orders"));
  EXPECT_TRUE(may({allowed, entry("orders", "User:ann", deny, write)}, "User:ann", read, "orders"));
  EXPECT_TRUE(may({allowed, entry("order", "User:ann", deny, read)}, "User:ann", read, "orders"));
}

TEST(access, prefixes_allow_all_that_begins_with_them) {
  const std::vector<acl> all_of = {entry("a", "User:x", allow, read, pattern_type::prefixed),
                                   entry("ab", "User:x", allow, read, pattern_type::prefixed),
                                   entry("abc", "User:ann", allow, read, pattern_type::prefixed),
                                   entry("abd", "User:x", allow, read, pattern_type::prefixed)};
  EXPECT_TRUE(may(all_of, "User:ann", read, "abc"));
  EXPECT_TRUE(may(all_of, "User:ann", read, "abcz"));
  EXPECT_FALSE(may(all_of, "User:ann", read, "abd"));
  EXPECT_FALSE(may(all_of, "User:ann", read, "ab"));
}

TEST(access, what_follows_from_a_right_is_allowed_but_not_denied_with_it) {
  for (const auto what : {read, write, remove, alter})
    EXPECT_TRUE(may({entry("a", "User:ann", allow, what)}, "User:ann", describe, "a"));
  EXPECT_TRUE(may({entry("a", "User:ann", allow, alter_configs)}, "User:ann", describe_configs, "a"));
  EXPECT_FALSE(may({entry("a", "User:ann", allow, create)}, "User:ann", describe, "a"));
  EXPECT_TRUE(
      may({entry("a", "User:ann", allow, describe), entry("a", "User:ann", deny, read)}, "User:ann", describe, "a"));
}

TEST(access, hosts_are_addresses_and_ranges) {
  const auto from = [](const char* host, const char* address) {
    return may({entry("a", "User:ann", allow, read, pattern_type::literal, host)}, "User:ann", read, "a", address);
  };
  EXPECT_TRUE(from("10.0.0.1", "10.0.0.1"));
  EXPECT_FALSE(from("10.0.0.1", "10.0.0.2"));
  EXPECT_TRUE(from("10.0.0.0/9", "10.127.0.2"));
  EXPECT_FALSE(from("10.0.0.0/9", "10.128.0.2"));
  EXPECT_TRUE(from("2001:db8::/32", "2001:db8:1::5"));
  EXPECT_TRUE(from("0:0:0:0:0:0:0:1", "::1")) << "as Kafka writes it";
  EXPECT_FALSE(from("10.0.0.0/33", "10.0.0.0"));
  EXPECT_FALSE(from("db.example", "10.0.0.1"));
}

TEST(access, super_users_and_open_resources) {
  EXPECT_TRUE(may({entry("a", "User:*", deny, all)}, "User:root", read, "a", "", {true, {"User:root"}, false}));
  const access_policy open{true, {}, true};
  EXPECT_TRUE(may({}, "User:ann", read, "a", "", open));
  EXPECT_FALSE(may({entry("a", "User:bob", allow, read)}, "User:ann", read, "a", "", open));
  EXPECT_TRUE(may({entry("a", "User:*", deny, all)}, "User:ann", read, "a", "", {false, {}, false}));
}

TEST(access, whether_anything_may_be_written_at_all) {
  const auto anywhere = [](const std::vector<acl>& entries) {
    return may_anywhere(*image_of(entries), enforced(), {"User:ann", "10.0.0.1", {}}, write, resource_type::topic);
  };
  EXPECT_FALSE(anywhere({}));
  EXPECT_FALSE(anywhere({entry("a", "User:bob", allow, write)}));
  EXPECT_TRUE(anywhere({entry("a", "User:ann", allow, write)}));
  EXPECT_FALSE(anywhere({entry("a", "User:ann", allow, write), entry("a", "User:*", deny, write)}));
  EXPECT_TRUE(
      anywhere({entry("a", "User:ann", allow, write, pattern_type::prefixed), entry("a", "User:*", deny, write)}));
  EXPECT_FALSE(anywhere({entry("ab", "User:ann", allow, write, pattern_type::prefixed),
                         entry("a", "User:*", deny, write, pattern_type::prefixed)}));
  EXPECT_FALSE(anywhere({entry("a", "User:ann", allow, write), entry("*", "User:*", deny, write)}));
}

// The rules as one would say them, for each entry.
bool model(const std::vector<acl>& entries, std::string_view user, acl_operation what, std::string_view topic) {
  bool is_allowed = false;
  for (const auto& e : entries) {
    const bool is_named =
        e.pattern == pattern_type::prefixed ? topic.starts_with(e.name) : e.name == topic || e.name == "*";
    if (!is_named || (e.principal != user && e.principal != "User:*")) continue;
    const bool is_it = e.operation == what || e.operation == all;
    if (e.permission == deny && is_it) return false;
    const bool implies = what == describe && (e.operation == read || e.operation == write || e.operation == remove);
    if (e.permission == allow && (is_it || implies)) is_allowed = true;
  }
  return is_allowed;
}

TEST(access, it_finds_what_a_look_at_every_entry_finds) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    random_source random(seed);
    const auto name = [&random] {
      std::string text;
      for (auto length = random.below(5); length > 0; --length) text += static_cast<char>('a' + random.below(2));
      return text;
    };
    const auto user = [&random] {
      return random.below(4) == 0 ? std::string("User:*") : "User:" + std::to_string(random.below(3));
    };
    constexpr acl_operation operations[] = {all, read, write, describe};
    std::vector<acl> entries;
    for (auto count = random.below(30); count > 0; --count) {
      const auto pattern = random.below(2) == 0 ? pattern_type::literal : pattern_type::prefixed;
      auto of = random.below(8) == 0 && pattern == pattern_type::literal ? std::string("*") : name();
      if (of.empty()) of = "b";
      entries.push_back(entry(of, user(), random.below(4) == 0 ? deny : allow, operations[random.below(4)], pattern));
    }
    const auto image = image_of(entries);
    for (int i = 0; i < 50; ++i) {
      const auto who = "User:" + std::to_string(random.below(3));
      const auto what = operations[1 + random.below(3)];
      const auto topic = name();
      EXPECT_EQ(decide(*image, enforced(), {who, "10.0.0.1", {}}, what, {resource_type::topic, topic}).is_allowed,
                model(entries, who, what, topic))
          << "seed " << seed << ", " << who << ", '" << topic << "'";
    }
  }
}

bool member_may_read(const std::vector<acl>& entries, const std::vector<std::string>& groups) {
  const auto image = image_of(entries);
  const asker ann{"User:ann", "10.0.0.1", groups};
  const bool is_allowed = decide(*image, enforced(), ann, read, {resource_type::topic, "a"}).is_allowed;
  EXPECT_EQ(may_anywhere(*image, enforced(), ann, read, resource_type::topic), is_allowed);
  return is_allowed;
}

TEST(access, a_deny_for_the_user_or_any_group_overrides_every_allow) {
  const auto for_ops = entry("a", "Group:ops", allow, read);
  const auto not_temp = entry("a", "Group:temp", deny, all, pattern_type::prefixed);
  EXPECT_TRUE(member_may_read({for_ops, not_temp}, {"dev", "ops"}));
  EXPECT_FALSE(member_may_read({for_ops}, {}));
  EXPECT_FALSE(member_may_read({for_ops}, {"Ops", "op", "ops2"}));
  EXPECT_FALSE(member_may_read({for_ops, not_temp}, {"ops", "temp"}));
  EXPECT_FALSE(member_may_read({for_ops, entry("*", "User:ann", deny, read)}, {"ops"}));
  EXPECT_FALSE(member_may_read({entry("a", "User:ann", allow, read), not_temp}, {"temp"}));
  EXPECT_FALSE(member_may_read({entry("a", "Group:ann", allow, read), entry("a", "User:ops", allow, read)}, {"ops"}));
  EXPECT_EQ(parse_super_users("Group:ops; User:ann"), std::vector<std::string>{"User:ann"});
}

TEST(access, unknown_groups_match_every_group_deny_and_no_group_allow) {
  const std::vector<std::string> unknown{std::string(unknown_groups)};
  const auto for_ann = entry("a", "User:ann", allow, read);
  EXPECT_FALSE(member_may_read({entry("a", "Group:ops", allow, read)}, unknown));
  EXPECT_FALSE(member_may_read({for_ann, entry("a", "Group:temp", deny, read)}, unknown));
  EXPECT_TRUE(member_may_read({for_ann, entry("a", "Group:temp", deny, write)}, unknown));
}

TEST(access, finds_the_one_matching_group_among_hundreds) {
  const auto name = [](int i) { return std::to_string(1000 + i); };
  std::vector<std::string> groups;
  std::vector<acl> entries{entry("a", "User:ann", allow, read)};
  for (int i = 0; i < 400; i += 2) {
    groups.push_back(name(i));
    entries.push_back(entry("a", "Group:" + name(i + 1), deny, read));
  }
  EXPECT_TRUE(member_may_read(entries, groups));
  entries.emplace_back();
  for (const int i : {0, 2, 200, 398}) {
    entries.back() = entry("a", "Group:" + name(i), deny, read);
    EXPECT_FALSE(member_may_read(entries, groups)) << i;
  }
}

}  // namespace
}  // namespace jackdaw::security
