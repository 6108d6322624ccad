#include "jackdaw/registry/rights.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

using enum needed_right;
using std::string_view_literals::operator""sv;

TEST(registry_rights, a_subject_is_its_topics) {
  EXPECT_EQ(topic_of("orders-value"), "orders");
  EXPECT_EQ(topic_of("orders-key"), "orders");
  EXPECT_EQ(topic_of(":.sales:orders-value"), "orders");
  EXPECT_EQ(topic_of("com.example.Order"), "com.example.Order");
  EXPECT_EQ(topic_of("-value"), "-value");
  EXPECT_EQ(topic_of(""), "");
}

// Has `orders`, `secrets` and an alias; whoever calls has the rights that are named.
class rights_of_callers : public ::testing::Test {
 protected:
  rights_of_callers() {
    client.add_schema("orders-value", "string");
    client.add_schema("secrets-value", "int");
    client.call("PUT", {"config", "mine-value"}, R"({"alias":"secrets-value"})");
  }

  int status(std::string method, std::vector<std::string> segments, std::string body = {}) {
    return answer(std::move(method), std::move(segments), std::move(body)).status;
  }
  rest_answer answer(std::string method, std::vector<std::string> segments, std::string body = {},
                     std::vector<std::pair<std::string, std::string>> query = {}) {
    const right_check may = [this](needed_right right, std::string_view topic) {
      return has.contains({right, std::string(topic)});
    };
    return client
        .interface.answer(client.table, {std::move(method), std::move(segments), std::move(query), std::move(body)}, {7}, may)
        .answer;
  }

  rest_client client;
  std::set<std::pair<needed_right, std::string>> has;
};

TEST_F(rights_of_callers, each_call_needs_its_own) {
  const auto body = rest_client::body_of("string");
  EXPECT_EQ(status("GET", {"subjects", "orders-value", "versions"}), 403);
  EXPECT_EQ(status("GET", {"contexts", ".", "subjects", "orders-value", "versions"}), 403);
  has = {{read, "orders"}};
  EXPECT_EQ(status("GET", {"subjects", "orders-value", "versions"}), 200);
  EXPECT_EQ(status("POST", {"subjects", "orders-value"}, body), 200);
  EXPECT_EQ(status("POST", {"compatibility", "subjects", "orders-value", "versions", "latest"}, body), 200);
  EXPECT_EQ(status("POST", {"subjects", "orders-value", "versions"}, body), 403);
  EXPECT_EQ(status("DELETE", {"subjects", "orders-value"}), 403);
  EXPECT_EQ(status("PUT", {"config", "orders-value"}, R"({"compatibility":"NONE"})"), 403);
  has = {{write, "orders"}, {remove, "orders"}, {change_settings, "orders"}};
  EXPECT_EQ(status("POST", {"subjects", "orders-value", "versions"}, body), 200);
  EXPECT_EQ(status("DELETE", {"subjects", "orders-value"}), 200);
  EXPECT_EQ(status("PUT", {"config", "orders-value"}, R"({"compatibility":"NONE"})"), 200);
  EXPECT_EQ(status("PUT", {"config"}, R"({"compatibility":"NONE"})"), 403);
  has = {{change_settings, ""}};
  EXPECT_EQ(status("PUT", {"config"}, R"({"compatibility":"NONE"})"), 200);
  EXPECT_EQ(status("GET", {"schemas", "types"}), 200);
}

TEST_F(rights_of_callers, an_import_that_deletes_versions_needs_that_right) {
  client.call("DELETE", {"subjects", "orders-value"});
  const std::string import = R"({"mode":"IMPORT"})";
  has = {{change_settings, "orders"}, {change_settings, "new"}};
  EXPECT_EQ(status("PUT", {"mode", "new-value"}, import), 200);
  EXPECT_EQ(status("PUT", {"mode", "orders-value"}, import), 403);
  has.insert({remove, "orders"});
  EXPECT_EQ(status("PUT", {"mode", "orders-value"}, import), 200);
}

TEST_F(rights_of_callers, an_alias_opens_no_other_subject) {
  has = {{read, "mine"}, {write, "mine"}};
  EXPECT_EQ(status("GET", {"subjects", "mine-value", "versions", "latest"}), 403);
  EXPECT_EQ(status("POST", {"subjects", "mine-value", "versions"}, rest_client::body_of("int")), 403);
  has.insert({read, "secrets"});
  EXPECT_EQ(status("GET", {"subjects", "mine-value", "versions", "latest"}), 200);
}

TEST_F(rights_of_callers, a_schema_is_for_who_may_read_one_of_its_subjects) {
  const auto guid = client.call("GET", {"schemas", "ids", "2"})
                        .body.substr(R"({"subject":"secrets-value","version":1,"guid":")"sv.size(), 36);
  for (const std::vector<std::string>& path :
       {std::vector<std::string>{"schemas", "ids", "2"}, {"schemas", "guids", guid}}) {
    const auto refused = answer("GET", path);
    EXPECT_EQ(refused.status, 403) << refused.body;
    EXPECT_EQ(refused.body.find("secrets"), std::string::npos) << refused.body;
  }
  EXPECT_EQ(answer("GET", {"schemas", "guids", guid, "ids"}).body, "[]");
  client.add_schema("all-value", "int");  // the same schema as that of `secrets`
  has = {{read, "all"}};
  EXPECT_EQ(answer("GET", {"schemas", "guids", guid, "ids"}).body, R"([{"context":".","id":2}])");
  EXPECT_EQ(status("GET", {"schemas", "ids", "1"}), 403);
  const auto found = answer("GET", {"schemas", "ids", "2"});
  EXPECT_EQ(found.status, 200);
  EXPECT_EQ(found.body.find("secrets"), std::string::npos) << found.body;
  EXPECT_EQ(answer("GET", {"schemas", "ids", "2", "subjects"}).body, R"(["all-value"])");
  EXPECT_EQ(answer("GET", {"subjects"}).body, R"(["all-value"])");
  EXPECT_EQ(answer("GET", {"schemas"}).body.find("secrets"), std::string::npos);
}

TEST_F(rights_of_callers, references_and_aliases_show_nothing_that_may_not_be_read) {
  client.call("POST", {"subjects", "address-value", "versions"},
              R"({"schema":"{\"type\":\"record\",\"name\":\"Address\",\"fields\":[]}"})");
  client.call("POST", {"subjects", "letters-value", "versions"},
              R"({"schema":"{\"type\":\"array\",\"items\":\"Address\"}",
                  "references":[{"name":"Address","subject":"address-value","version":1}]})");
  const std::vector<std::string> letters = {"subjects", "letters-value", "versions", "1", "schema"};
  has = {{read, "letters"}};
  EXPECT_EQ(answer("GET", letters).status, 200);
  EXPECT_EQ(answer("GET", letters, "", {{"format", "resolved"}}).status, 403);
  has.insert({read, "address"});
  EXPECT_EQ(answer("GET", letters, "", {{"format", "resolved"}}).status, 200);

  has = {{read, "mine"}};
  EXPECT_EQ(answer("GET", {"schemas"}, "", {{"aliases", "true"}}).body, "[]");
  has = {{read, "secrets"}};
  EXPECT_EQ(answer("GET", {"schemas"}, "", {{"aliases", "true"}}).body.find("mine"), std::string::npos);
}

// `teams-value` references `staff-value`, which has a confidential field name.
class hidden_references : public rights_of_callers {
 protected:
  hidden_references() {
    EXPECT_EQ(client.call("POST", {"subjects", "staff-value", "versions"}, record("Employee", "salary", "int")).status,
              200);
    EXPECT_EQ(client.call("POST", {"subjects", "teams-value", "versions"}, team()).status, 200);
  }

  static std::string record(const std::string& name, const std::string& field, const std::string& type,
                            const std::string& references = "") {
    return R"({"schema":"{\"type\":\"record\",\"name\":\")" + name + R"(\",\"fields\":[{\"name\":\")" + field +
           R"(\",\"type\":\")" + type + R"(\"}]}","references":[)" + references + "]}";
  }
  static std::string reference(const std::string& name, const std::string& subject, int version = 1) {
    return R"({"name":")" + name + R"(","subject":")" + subject + R"(","version":)" + std::to_string(version) + "}";
  }
  static std::string team() { return record("Team", "lead", "Employee", reference("Employee", "staff-value")); }
  // A self-contained Team, whose Employee has these fields.
  static std::string inlined_team(const std::string& fields) {
    return R"({"schema":"{\"type\":\"record\",\"name\":\"Team\",\"fields\":[{\"name\":\"lead\",\"type\":)"
           R"({\"type\":\"record\",\"name\":\"Employee\",\"fields\":[)" +
           fields + R"(]}}]}"})";
  }
};

TEST_F(hidden_references, a_submitted_schema_requires_permission_on_direct_and_transitive_references) {
  client.call("PUT", {"config", "orders-value"}, R"({"compatibility":"NONE"})");
  const std::vector<std::string> check = {"compatibility", "subjects", "orders-value", "versions"};
  const std::vector<std::string> look_up = {"subjects", "orders-value"};
  const std::vector<std::string> add = {"subjects", "orders-value", "versions"};
  const auto transitive = record("Order", "team", "Team", reference("Team", "teams-value"));
  const auto missing_version = record("Order", "by", "Employee", reference("Employee", "staff-value", 9));
  has = {{read, "orders"}, {write, "orders"}, {read, "teams"}};
  for (const auto& path : {check, look_up, add}) {
    for (const auto& body : {team(), transitive, missing_version})
      EXPECT_EQ(answer("POST", path, body, {{"verbose", "true"}}).status, 403) << path.front() << body;
  }
  has.insert({read, "staff"});
  EXPECT_EQ(status("POST", check, transitive), 200);
  EXPECT_EQ(status("POST", add, transitive), 200);
}

TEST_F(hidden_references, a_comparison_does_not_reveal_the_references_of_an_earlier_version) {
  const std::vector<std::string> add = {"subjects", "teams-value", "versions"};
  const auto no_fields = inlined_team("");
  client.call("PUT", {"config", "teams-value"}, R"({"compatibility":"FULL"})");
  has = {{read, "teams"}, {write, "teams"}};
  EXPECT_EQ(status("POST", {"compatibility", "subjects", "teams-value", "versions", "latest"}, no_fields), 403);
  const auto rejected = answer("POST", add, no_fields);
  EXPECT_EQ(rejected.status, 409);
  EXPECT_EQ(rejected.body.find("salary"), std::string::npos) << rejected.body;
  EXPECT_EQ(status("POST", add, inlined_team(R"({\"name\":\"salary\",\"type\":\"int\"})")), 200);
  has.insert({read, "staff"});
  EXPECT_NE(answer("POST", add, no_fields).body.find("salary"), std::string::npos);
}

TEST_F(hidden_references, referencedby_lists_only_readable_schemas) {
  const std::vector<std::string> path = {"subjects", "staff-value", "versions", "1", "referencedby"};
  has = {{read, "staff"}};
  EXPECT_EQ(answer("GET", path).body, "[]");
  has.insert({read, "teams"});
  EXPECT_EQ(answer("GET", path).body, "[4]");
}

}  // namespace
}  // namespace jackdaw::registry
