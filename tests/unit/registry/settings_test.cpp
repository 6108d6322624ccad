// No setting, field or parameter is answered with 200 and then forgotten.
#include <gmock/gmock.h>

#include "jackdaw/registry/topic_view.hpp"
#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class registry_settings_calls : public ::testing::Test, protected rest_client {
 protected:
  rest_answer configure(const std::string& subject, const std::string& body) {
    return call("PUT", {"config", subject}, body);
  }
  int add_object(const std::string& subject, const std::string& property) {
    const std::string text = R"({\"properties\":{\")" + property + R"(\":{\"type\":\"string\"}}})";
    return call("POST", {"subjects", subject, "versions"}, R"({"schemaType":"JSON","schema":")" + text + "\"}").status;
  }
};

TEST_F(registry_settings_calls, empty_settings_leave_everybodys_level_in_force) {
  call("PUT", {"config"}, R"({"compatibility":"FULL"})");
  add_schema("a", "int");
  EXPECT_EQ(configure("a", "").status, 422);
  EXPECT_EQ(configure("a", "{}").status, 200);
  EXPECT_EQ(add_schema("a", "long").status, 409);
  configure("a", R"({"compatibility":"NONE"})");
  configure("a", R"({"compatibility":null})");
  EXPECT_EQ(add_schema("a", "long").status, 409);
}

TEST_F(registry_settings_calls, a_subject_inherits_each_field_that_it_omits) {
  call("PUT", {"config"}, R"({"compatibility":"FULL"})");
  add_schema("a", "int");
  configure("a", R"({"normalize":true})");
  EXPECT_EQ(add_schema("a", "long").status, 409);
  EXPECT_EQ(call("GET", {"config", "a"}).body, R"({"normalize":true,"compatibilityLevel":"FULL"})");
  configure(":.c:", R"({"compatibilityPolicy":"LENIENT","validateFields":true})");
  configure(":.c:a", R"({"compatibility":"FORWARD"})");
  EXPECT_EQ(call("GET", {"config", ":.c:a"}, "", {{"defaultToGlobal", "true"}}).body,
            R"({"validateFields":true,"compatibilityLevel":"FORWARD","compatibilityPolicy":"LENIENT"})");
}

TEST_F(registry_settings_calls, unsupported_settings_are_refused_by_name_and_change_nothing) {
  for (const std::string name : {"validateNewSchemas", "validateRules", "aliasForDeks", "compatability"}) {
    const auto answer = configure("a", R"({"compatibility":"NONE",")" + name + "\":false}");
    EXPECT_EQ(answer.status, 422);
    EXPECT_THAT(answer.body, HasSubstr(name));
  }
  EXPECT_EQ(call("GET", {"config", "a"}).status, 404);
  EXPECT_EQ(configure("a", R"({"compatibilityLevel":"FULL","validateRules":true,"aliasForDeks":null})").body,
            R"({"compatibility":"FULL"})");
  EXPECT_THAT(configure("a", R"({"defaultRuleSet":{"enableAt":"NONE"}})").body, HasSubstr("support a rule set's"));
  EXPECT_THAT(configure("a", R"({"compatibilityPolicy":"lax"})").body, HasSubstr("Policy 'lax'"));
  EXPECT_EQ(call("DELETE", {"mode"}, "", {{"recursive", "true"}}).status, 422);
  EXPECT_THAT(call("POST", {"subjects", "a", "versions"}, R"({"propagateSchemaTags":true})").body,
              HasSubstr("propagateSchemaTags"));
}

TEST_F(registry_settings_calls, a_lenient_policy_is_inherited_kept_and_deleted) {
  add_object(":.c:a", "id");
  EXPECT_EQ(add_object(":.c:a", "note"), 409);
  configure(":.c:", R"({"compatibilityPolicy":"lenient"})");
  configure(":.c:", R"({"compatibility":"FULL"})");
  registry_table restored;
  table.for_each_record([&](const auto& change) { restored.replay(change); });
  table = restored.share();
  EXPECT_EQ(add_object(":.c:a", "note"), 200);
  EXPECT_EQ(call("GET", {"config", ":.c:a"}, "", {{"defaultToGlobal", "true"}}).body,
            R"({"compatibilityLevel":"FULL","compatibilityPolicy":"LENIENT"})");
  EXPECT_EQ(call("DELETE", {"config", "\x1fpolicy::.c:"}).status, 422);
  call("DELETE", {"config", ":.c:"});
  EXPECT_TRUE(table.settings().empty());
  EXPECT_EQ(add_object(":.c:a", "other"), 409);
}

TEST_F(registry_settings_calls, a_policy_goes_with_settings_that_an_older_controller_deletes) {
  configure("a", R"({"compatibilityPolicy":"LENIENT"})");
  table.replay({metadata::registry_settings_stored{"a", std::nullopt}});
  EXPECT_THAT(configure("a", R"({"normalize":true})").body, Not(HasSubstr("LENIENT")));
  EXPECT_EQ(table.settings().size(), 1U);
}

TEST_F(registry_settings_calls, the_topic_of_schemas_shows_a_policy_among_its_subjects_settings) {
  configure("a", R"({"compatibilityPolicy":"LENIENT"})");
  const auto records = topic_view().missing(table);
  ASSERT_EQ(records.size(), 1U);
  EXPECT_THAT(records[0].key, HasSubstr(R"("subject":"a")"));
  EXPECT_EQ(records[0].value, R"({"compatibilityPolicy":"LENIENT"})");
}

TEST_F(registry_settings_calls, deleted_versions_are_marked) {
  add_schema("a", "int");
  add_schema("a", "long");
  call("DELETE", {"subjects", "a", "versions", "1"});
  EXPECT_EQ(call("GET", {"subjects", "a", "versions"}, "", {{"deleted", "true"}, {"deletedAsNegative", "true"}}).body,
            "[-1,2]");
  EXPECT_THAT(call("GET", {"subjects", "a", "versions", "LATEST"}).body, HasSubstr(R"("version":2)"));
  EXPECT_THAT(call("GET", {"schemas", "ids", "1"}).body, HasSubstr(R"("deleted":true)"));
  add_schema("b", "int");
  EXPECT_THAT(call("GET", {"schemas", "ids", "1"}).body, HasSubstr(R"("deleted":false)"));
}

TEST_F(registry_settings_calls, schemas_of_named_contexts_are_listed_when_asked_for) {
  add_schema(":.c:a", "int");
  EXPECT_EQ(call("GET", {"schemas"}).body, "[]");
  EXPECT_THAT(call("GET", {"schemas"}, "", {{"subjectPrefix", ":*:"}}).body, HasSubstr(":.c:a"));
  EXPECT_EQ(call("GET", {"subjects"}).body, R"([":.c:a"])");
}

TEST_F(registry_settings_calls, an_invalid_schema_is_incompatible_for_a_caller_who_wants_reasons) {
  const std::vector<std::string> path{"compatibility", "subjects", "a", "versions"};
  EXPECT_EQ(call("POST", path, body_of("nonsense")).status, 422);
  EXPECT_THAT(call("POST", path, body_of("nonsense"), {{"verbose", "true"}}).body,
              HasSubstr(R"({"is_compatible":false,"messages":["Invalid schema)"));
}

}  // namespace
}  // namespace jackdaw::registry
