// `findTags` and POST …/tags.
#include <gmock/gmock.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

using ::testing::HasSubstr;

class tags_of_schemas : public ::testing::Test, protected rest_client {
 protected:
  void add(const std::string& type, const std::string& text) {
    const auto body = boost::json::serialize(boost::json::object{{"schemaType", type}, {"schema", text}});
    const auto answer = call("POST", {"subjects", "a", "versions"}, body);
    ASSERT_EQ(answer.status, 200) << answer.body;
  }
  rest_answer change(const std::string& list, const std::string& type, const std::string& path) {
    return call("POST", {"subjects", "a", "versions", "latest", "tags"},
                "{\"" + list + R"(":[{"schemaEntity":{"entityType":")" + type + R"(","entityPath":")" + path +
                    R"("},"tags":["PII"]}]})");
  }
  boost::json::object latest(const std::string& tag = "*") {
    return boost::json::parse(call("GET", {"subjects", "a", "versions", "latest"}, "", {{"findTags", tag}}).body)
        .as_object();
  }
  std::string text() { return latest().at("schema").as_string().c_str(); }
  // "PATH=[TAGS] " of each entity.
  std::string found(const std::string& tag = "*") {
    std::string all;
    auto answer = latest(tag);
    if (!answer.contains("schemaTags")) return all;
    for (const auto& one : answer["schemaTags"].as_array()) {
      all += one.at("schemaEntity").at("entityPath").as_string().c_str();
      all += '=' + boost::json::serialize(one.at("tags")) + ' ';
    }
    return all;
  }
};

TEST_F(tags_of_schemas, of_avro) {
  add("AVRO", R"({"type":"record","name":"shop.Order","fields":[{"name":"buyer","confluent:tags":["OLD"],
      "type":["null",{"type":"record","name":"Buyer","fields":[{"name":"mail","type":"string"}]}]}]})");
  const std::string before = text();
  EXPECT_EQ(change("tagsToAdd", "sr_field", "shop.Buyer.mail").status, 200);
  EXPECT_EQ(found(), R"(shop.Order.buyer=["OLD"] shop.Buyer.mail=["PII"] )");
  EXPECT_EQ(found("PII"), R"(shop.Buyer.mail=["PII"] )");
  EXPECT_THAT(call("GET", {"schemas", "ids", "2"}, "", {{"findTags", "OLD"}}).body, HasSubstr("shop.Order.buyer"));
  EXPECT_THAT(change("tagsToRemove", "sr_field", "shop.Buyer.mail").body, HasSubstr(R"("version":3)"));
  EXPECT_EQ(text(), before);
  EXPECT_THAT(change("tagsToAdd", "sr_record", "shop.Seller").body, HasSubstr("no sr_record with the path"));
}

TEST_F(tags_of_schemas, of_json_schema) {
  add("JSON", R"({"properties":{"prices":{"items":{"properties":{"net":{"maximum":1.50}}}}}})");
  EXPECT_EQ(change("tagsToAdd", "sr_field", "object.prices.array.object.net").status, 200);
  EXPECT_THAT(text(), HasSubstr(R"({"maximum":1.50,"confluent:tags":["PII"]})"));
  EXPECT_EQ(found(), R"(object.prices.array.object.net=["PII"] )");
}

TEST_F(tags_of_schemas, of_protobuf_in_both_spellings) {
  add("PROTOBUF", R"(syntax = "proto3"; import "confluent/meta.proto"; message Order {
      string a = 1 [(confluent.field_meta) = {doc: "kept", tags: ["OLD"]}];
      string b = 2 [(confluent.field_meta).doc = "too", (confluent.field_meta).tags = "OLD"]; })");
  for (const char* path : {"Order.a", ".Order.b"}) EXPECT_EQ(change("tagsToAdd", "sr_field", path).status, 200);
  EXPECT_EQ(found(), R"(Order.a=["OLD","PII"] Order.b=["OLD","PII"] )") << text();
  EXPECT_THAT(text(), ::testing::AllOf(HasSubstr("kept"), HasSubstr("too")));
}

TEST_F(tags_of_schemas, of_protobuf_bring_their_import) {
  add("PROTOBUF", R"(syntax = "proto3"; message Order { message Line { string a = 1; } })");
  EXPECT_EQ(change("tagsToAdd", "sr_record", "Order.Line").status, 200);
  EXPECT_EQ(found(), R"(Order.Line=["PII"] )");
  EXPECT_THAT(text(), HasSubstr("confluent/meta.proto"));
}

TEST_F(tags_of_schemas, come_with_changes_of_rules) {
  add("AVRO", R"("int")");
  const std::vector<std::string> path{"subjects", "a", "versions", "1", "tags"};
  call("POST", path, R"({"rulesToMerge":{"domainRules":[{"name":"x","type":"CEL"},{"name":"y","type":"CEL"}]}})");
  EXPECT_EQ(call("POST", path, R"({"rulesToRemove":["x"],"newVersion":3})").status, 200);
  EXPECT_EQ(boost::json::serialize(latest().at("ruleSet")),
            R"({"domainRules":[{"name":"y","type":"CEL","disabled":false}]})");
  EXPECT_EQ(call("POST", path, R"({"newVersion":9})").status, 422);
}

TEST_F(tags_of_schemas, are_not_searched_below_huge_names) {
  add("JSON", R"({"properties":{")" + std::string(3000, 'n') + R"(":{}}})");
  EXPECT_THAT(boost::json::serialize(latest()), HasSubstr("longer than 2048 bytes"));
}

}  // namespace
}  // namespace jackdaw::registry
