#include "jackdaw/registry/rest_interface.hpp"

#include <gtest/gtest.h>

#include <string>

#include "jackdaw/registry/schemas_by_id.hpp"
#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

TEST(rest_interface, changes_nothing_itself) {
  rest_client client;
  const auto first = client.decide("POST", {"subjects", "orders", "versions"}, rest_client::body_of("string"));
  EXPECT_EQ(first.answer.body, R"({"id":1})");
  EXPECT_EQ(first.changes.size(), 1U);
  // The first decision was lost: the next one gives the same id.
  EXPECT_EQ(client.add_schema("items", "int").body, R"({"id":1})");
  EXPECT_EQ(client.call("GET", {"subjects"}).body, R"(["items"])");
}

TEST(rest_interface, answers_what_is_there_without_a_change) {
  rest_client client;
  client.add_schema("orders", "string");
  client.call("PUT", {"mode"}, R"({"mode":"READONLY"})");
  const auto again = client.decide("POST", {"subjects", "orders", "versions"}, rest_client::body_of("string"));
  EXPECT_EQ(again.answer.status, 200);
  EXPECT_TRUE(again.changes.empty());
  EXPECT_EQ(client.add_schema("orders", "int").status, 422);
}

TEST(rest_interface, refuses_bodies_that_are_no_json) {
  rest_client client;
  for (const auto* body : {"{", "[]", "7", R"({"schema":7})", R"({"schema":"\"int\"","references":{}})",
                           R"({"schema":"\"int\"","id":"x"})"}) {
    const auto answer = client.call("POST", {"subjects", "orders", "versions"}, body);
    EXPECT_EQ(answer.status, 400) << body;
    EXPECT_NE(answer.body.find("\"error_code\":400"), std::string::npos) << body;
  }
}

TEST(rest_interface, refuses_names_that_no_answer_could_show) {
  rest_client client;
  EXPECT_EQ(client.add_schema("orders\xff", "int").status, 400);
  EXPECT_EQ(client.add_schema("bestellungen-für-\xf0\x9f\x8d\x8e", "int").status, 200);
  EXPECT_EQ(client.call("GET", {"subjects"}, "", {{"subjectPrefix", "\xc3"}}).status, 400);
  for (const auto* name : {"a\nb", "__GLOBAL", ":.a:", ""})
    EXPECT_NE(client.add_schema(name, "int").status, 200) << name;
  EXPECT_EQ(client.call("PUT", {"mode", "a\nb"}, R"({"mode":"IMPORT"})").status, 422);
}

TEST(rest_interface, gives_no_number_beyond_the_last) {
  rest_client client;
  client.call("PUT", {"mode"}, R"({"mode":"IMPORT"})");
  EXPECT_EQ(client
                .call("POST", {"subjects", "orders", "versions"},
                      R"({"schema":"\"string\"","id":2147483647,"version":2147483647})")
                .status,
            200);
  client.call("PUT", {"mode"}, R"({"mode":"READWRITE"})");
  EXPECT_EQ(client.add_schema("items", "int").status, 422);   // no id is left
  EXPECT_EQ(client.add_schema("orders", "int").status, 409);  // it isn't even compatible
  client.call("PUT", {"config"}, R"({"compatibility":"NONE"})");
  EXPECT_EQ(client.add_schema("orders", "int").status, 422);  // no version is left
  client.table.check();
}

TEST(rest_interface, a_subject_that_was_set_aside_can_be_mended) {
  rest_client client;
  client.add_schema("orders", "string");
  client.table.replay({metadata::subject_version_stored{"orders", 2, 9, nullptr, {}, false}});
  const auto refused = client.add_schema("orders", "string");
  EXPECT_EQ(refused.status, 500);
  EXPECT_NE(refused.body.find("delete the subject permanently"), std::string::npos);
  EXPECT_EQ(client.call("GET", {"subjects", "orders", "versions", "1", "schema"}).body, "\"string\"");
  EXPECT_EQ(client.call("DELETE", {"subjects", "orders"}, "", {{"permanent", "true"}}).body, "[1]");
  EXPECT_EQ(client.add_schema("orders", "string").status, 200);
  client.table.check();
}

TEST(rest_interface, says_which_calls_may_change_something) {
  const auto changes = [](std::string method, std::vector<std::string> segments) {
    return may_change({std::move(method), std::move(segments), {}, {}});
  };
  EXPECT_TRUE(changes("POST", {"subjects", "orders", "versions"}));
  EXPECT_TRUE(changes("POST", {"contexts", ".a", "subjects", "orders", "versions"}));
  EXPECT_TRUE(changes("PUT", {"config"}));
  EXPECT_TRUE(changes("DELETE", {"contexts", ".a"}));
  EXPECT_FALSE(changes("POST", {"subjects", "orders"}));
  EXPECT_FALSE(changes("POST", {"compatibility", "subjects", "orders", "versions"}));
  EXPECT_FALSE(changes("GET", {"config"}));
}

TEST(rest_interface, keeps_parsed_schemas_up_to_its_limit) {
  rest_client client{.interface = rest_interface(interface_options{.parsed_bytes_max = 5'000})};
  for (const auto* type : {"string", "int", "long", "float", "double", "bytes", "boolean", "null"})
    client.add_schema(std::string("of-") + type, type);
  EXPECT_LE(client.interface.parsed().bytes(), 5'000U);
  EXPECT_GE(client.interface.parsed().size(), 2U);
}

TEST(rest_interface, long_chains_of_references_need_no_stack) {
  rest_client client;
  client.add_schema("s0", "int");
  for (int i = 1; i <= 300; ++i) {
    const std::string before = std::to_string(i - 1);
    const std::string body = R"({"schema":"{\"type\":\"record\",\"name\":\"R)" + std::to_string(i) +
                             R"(\",\"fields\":[]}","references":[{"name":"n)" + before + R"(","subject":"s)" + before +
                             R"(","version":1}]})";
    ASSERT_EQ(client.call("POST", {"subjects", "s" + std::to_string(i), "versions"}, body).status, 200) << i;
  }
  client.table.check();
}

TEST(rest_interface, schemas_come_in_the_format_that_is_asked_for) {
  rest_client client;
  client.call("POST", {"subjects", "address", "versions"},
              R"({"schema":"{\"type\":\"record\",\"name\":\"Address\",\"fields\":[]}"})");
  client.call("POST", {"subjects", "orders", "versions"},
              R"({"schema":"{\"type\":\"array\",\"items\":\"Address\"}",
                  "references":[{"name":"Address","subject":"address","version":1}]})");
  const auto text = [&](const std::string& format) {
    return client.call("GET", {"subjects", "orders", "versions", "1", "schema"}, "", {{"format", format}}).body;
  };
  EXPECT_EQ(text("default"), R"({"type":"array","items":"Address"})");
  EXPECT_EQ(text("resolved"), R"({"type":"array","items":{"type":"record","name":"Address","fields":[]}})");
  EXPECT_EQ(text("of-tomorrow"), text("default"));
}

TEST(rest_interface, a_schema_has_one_id_though_one_of_another_type_has_its_text) {
  rest_client client;
  const auto add = [&](const std::string& subject, const std::string& type) {
    return client.call("POST", {"subjects", subject, "versions"},
                       R"({"schemaType":")" + type + R"(","schema":"{\"type\":\"string\",\"logicalType\":\"uuid\"}"})");
  };
  EXPECT_EQ(add("a", "AVRO").body, R"({"id":1})");
  EXPECT_EQ(add("b", "JSON").body, R"({"id":2})");
  EXPECT_EQ(add("c", "JSON").body, R"({"id":2})");
  EXPECT_EQ(add("d", "AVRO").body, R"({"id":1})");
}

// Serializers of Confluent's release 8 may put the guid into a record's headers, and know it from this answer alone.
TEST(rest_interface, who_knows_more_fields_is_told_the_guid_of_what_it_registers) {
  rest_client client;
  for (int i = 0; i < 2; ++i) {
    const auto registered = client.call("POST", {"subjects", "orders", "versions"}, rest_client::body_of("string"),
                                        {{"confluent-accept-unknown-properties", "true"}});
    EXPECT_TRUE(registered.body.starts_with(R"({"id":1,"version":1,"guid":")")) << registered.body;
    EXPECT_EQ(registered.body.find("schema"), std::string::npos) << "confluent-kafka-python would take it for its own";
  }
  EXPECT_EQ(client.add_schema("orders", "string").body, R"({"id":1})");
}

TEST(rest_interface, listings_know_aliases) {
  rest_client client;
  for (const auto* subject : {"orders", "other"}) client.add_schema(subject, "int");
  client.call("PUT", {"config", "bestellungen"}, R"({"alias":"orders"})");
  client.call("PUT", {"config", "best-of"}, R"({"alias":"orders"})");
  const auto listed = [&](const std::string& prefix, const std::string& with_aliases) {
    return client.call("GET", {"schemas"}, "", {{"subjectPrefix", prefix}, {"aliases", with_aliases}}).body;
  };
  EXPECT_EQ(listed("best", "false"), "[]");
  const std::string found = listed("best", "true");
  EXPECT_NE(found.find(R"("aliases":["best-of","bestellungen"])"), std::string::npos) << found;
  EXPECT_EQ(found, listed("orders", "true"));
  EXPECT_EQ(listed("other", "true"), listed("other", "false"));
}

TEST(rest_interface, imports_take_what_new_schemas_may_not_have) {
  rest_client client;
  const std::string record =
      R"("schema":"{\"type\":\"record\",\"name\":\"A\",\"namespace\":\"my-shop\",\"fields\":[]}")";
  EXPECT_EQ(client.call("POST", {"subjects", "orders", "versions"}, "{" + record + "}").status, 422);
  client.call("PUT", {"mode"}, R"({"mode":"IMPORT"})");
  EXPECT_EQ(client.call("POST", {"subjects", "orders", "versions"}, R"({"id":7,"version":1,)" + record + "}").status,
            200);
  client.call("PUT", {"mode"}, R"({"mode":"READWRITE"})");
  EXPECT_EQ(client.call("POST", {"subjects", "orders", "versions"}, "{" + record + "}").body, R"({"id":7})");
}

TEST(schemas_by_id, take_the_memory_of_what_they_refer_to) {
  rest_client client;
  std::string symbols;
  for (int i = 0; i < 10'000; ++i) symbols += (i == 0 ? "" : ",") + ("\\\"S" + std::to_string(i)) + "\\\"";
  const auto large =
      client.call("POST", {"subjects", "large", "versions"},
                  R"({"schema":"{\"type\":\"enum\",\"name\":\"Size\",\"symbols\":[)" + symbols + R"(]}"})");
  ASSERT_EQ(large.status, 200) << large.body;
  const auto small = client.call("POST", {"subjects", "small", "versions"},
                                 R"({"schema":"{\"type\":\"array\",\"items\":\"Size\"}",
                                    "references":[{"name":"Size","subject":"large","version":1}]})");
  ASSERT_EQ(small.status, 200) << small.body;
  const auto parsed = parse_by_id(client.table, 2);
  ASSERT_TRUE(parsed) << parsed.error().detail;
  EXPECT_GT(parsed->bytes, symbols.size());
}

}  // namespace
}  // namespace jackdaw::registry
