// jackdaw schema against a registry that really answers.
#include <filesystem>
#include <fstream>
#include <map>

#include "jackdaw.hpp"
#include "support/registry_server.hpp"

namespace jackdaw::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* order_1 = R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]})";
constexpr const char* order_2 = R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"},)"
                                R"({"name":"note","type":"string","default":""}]})";
constexpr const char* order_without_default =
    R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"amount","type":"double"}]})";

class schema_verbs : public ::testing::Test {
 protected:
  void SetUp() override { fs::create_directories(directory_); }
  void TearDown() override { fs::remove_all(directory_); }

  std::string file(const std::string& name, const std::string& text) const {
    const auto path = directory_ / name;
    std::ofstream(path) << text;
    return path;
  }
  // The other arguments come behind `schema`.
  static outcome_seen ask(const std::string& url, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"--registry", url, "--timeout", "20s", "schema"});
    return jackdaw(std::move(arguments));
  }
  outcome_seen ask(std::vector<std::string> arguments) const { return ask(registry_.url(), std::move(arguments)); }
  // It has to work, and to print this.
  void expect(std::vector<std::string> arguments, const std::string& printed) const {
    const auto seen = ask(std::move(arguments));
    EXPECT_EQ(seen.status, 0) << seen.err;
    EXPECT_EQ(seen.out, printed) << seen.err;
  }
  void add(const std::string& subject, const std::string& text, std::vector<std::string> more = {}) const {
    std::vector<std::string> arguments{"register", subject, file("schema", text)};
    arguments.insert(arguments.end(), more.begin(), more.end());
    const auto seen = ask(std::move(arguments));
    EXPECT_EQ(seen.status, 0) << seen.err;
  }

  registry_server registry_;

 private:
  fs::path directory_ = fs::temp_directory_path() / ("jackdaw-schema-test-" + std::to_string(::getpid()));
};

TEST_F(schema_verbs, a_schema_goes_in_and_comes_out) {
  expect({"register", "orders-value", file("order.avsc", order_1)},
         "SUBJECT       VERSION  ID\norders-value        1   1\n");
  add("orders-value", order_2);
  expect({"list"}, "SUBJECT       VERSION  ID  TYPE\norders-value        2   2  AVRO\n");
  expect({"list", "orders-value"},
         "SUBJECT       VERSION  ID  TYPE\norders-value        1   1  AVRO\norders-value        2   2  AVRO\n");
  const std::string printed =
      "{\n  \"type\": \"record\",\n  \"name\": \"Order\",\n  \"fields\": [\n    {\"name\": \"id\", \"type\": "
      "\"long\"}\n  ]\n}\n";
  expect({"get", "orders-value", "1"}, printed);
  expect({"get", "--id", "1"}, printed);
  // The same schema has the same version, whatever it looks like.
  expect({"register", "orders-value", file("order.avsc", printed)},
         "SUBJECT       VERSION  ID\norders-value        1   1\n");
}

TEST_F(schema_verbs, check_says_what_is_wrong_and_where) {
  add("orders-value", order_1);
  expect({"check", "orders-value", file("order.avsc", order_2)}, "");
  const auto bad = file("order.avsc", order_without_default);
  const std::string reason =
      "The field 'amount' at path '/fields/1' in the new schema has no default value and is missing in the old schema";
  const std::string end =
      "the schema is incompatible with version 1 of orders-value at compatibility level BACKWARD, where a new schema "
      "must read data written with the latest version";
  auto seen = ask({"check", "orders-value", bad});
  EXPECT_EQ(seen.status, 1);
  EXPECT_EQ(seen.out, "- " + reason + '\n');
  EXPECT_EQ(seen.err, "jackdaw: " + end + '\n');
  seen = ask({"-o", "json", "check", "orders-value", bad});
  EXPECT_EQ(seen.out, R"({"compatible":false,"version":1,"level":"BACKWARD","reasons":[")" + reason + "\"]}\n");
  seen = ask({"register", "orders-value", bad});
  EXPECT_EQ(seen.status, 1);
  EXPECT_EQ(seen.err, "jackdaw: " + end + "\n- " + reason + '\n');
  expect({"level", "orders-value", "--set", "none"},
         "SUBJECT       LEVEL  MEANING\norders-value  NONE   compatibility is not checked\n");
  expect({"check", "orders-value", bad}, "");
}

TEST_F(schema_verbs, a_file_that_gives_no_text_is_not_found) {
  const auto empty = file("empty.avsc", "");
  for (const auto& path : {empty, empty + "-absent", fs::path(empty).parent_path().string()})
    EXPECT_EQ(ask({"register", "orders-value", path}).status, 4) << path;
}

TEST_F(schema_verbs, diff_shows_the_last_two_versions) {
  add("orders-value", order_1);
  auto seen = ask({"diff", "orders-value"});
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.err.find("has only one version"), std::string::npos);
  add("orders-value", order_2);
  seen = ask({"diff", "orders-value"});
  EXPECT_TRUE(seen.out.starts_with("--- orders-value version 1\n+++ orders-value version 2\n")) << seen.out;
  EXPECT_NE(seen.out.find("\n+    {\"name\": \"note\", \"type\": \"string\", \"default\": \"\"}\n"), std::string::npos);
  EXPECT_EQ(ask({"diff", "orders-value", "2", "2"}).out, "");
  EXPECT_EQ(ask({"diff", "orders-value", "3"}).status, 4);
}

TEST_F(schema_verbs, what_is_deleted_can_be_read_until_it_is_gone_for_good) {
  add("orders-value", order_1);
  add("orders-value", order_2);
  expect({"delete", "orders-value", "1"}, "");
  expect({"list", "orders-value", "--deleted"},
         "SUBJECT       VERSION  ID  TYPE  DELETED\norders-value        1   1  AVRO  yes\n"
         "orders-value        2   2  AVRO  no\n");
  EXPECT_EQ(ask({"list", "--deleted"}).out, ask({"list", "orders-value", "--deleted"}).out);
  EXPECT_EQ(ask({"get", "orders-value", "1"}).status, 0);
  auto seen = ask({"delete", "orders-value", "--permanent"});
  EXPECT_EQ(seen.status, 2) << "nobody can be asked here";
  EXPECT_NE(seen.err.find("add --yes"), std::string::npos) << seen.err;
  expect({"delete", "orders-value", "--permanent", "--yes"}, "");
  EXPECT_EQ(ask({"get", "--id", "1"}).status, 4);
  seen = ask({"delete", "orders-value"});
  EXPECT_EQ(seen.status, 4);
  EXPECT_EQ(seen.err, "jackdaw: Subject 'orders-value' not found; see: jackdaw schema list\n");
}

TEST_F(schema_verbs, the_latest_version_can_be_deleted_for_good) {
  add("orders-value", order_1);
  add("orders-value", order_2);
  const auto seen = ask({"delete", "orders-value", "latest", "--permanent", "--yes"});
  EXPECT_EQ(seen.status, 0) << seen.err;
  EXPECT_NE(seen.err.find("version 2 of orders-value permanently deleted"), std::string::npos) << seen.err;
  expect({"list", "orders-value", "--deleted"},
         "SUBJECT       VERSION  ID  TYPE  DELETED\norders-value        1   1  AVRO  no\n");
}

TEST_F(schema_verbs, a_schema_may_refer_to_others) {
  add("address", R"({"type":"record","name":"Address","namespace":"shop","fields":[{"name":"city","type":"string"}]})");
  add("orders-value", R"({"type":"record","name":"Order","fields":[{"name":"to","type":"shop.Address"}]})",
      {"--reference", "shop.Address=address:1"});
  EXPECT_NE(ask({"-o", "json", "get", "orders-value"}).out.find(R"("references":[{"name":"shop.Address")"),
            std::string::npos);
  const auto seen = ask({"register", "x", file("schema", order_1), "--reference", "address:1"});
  EXPECT_EQ(seen.status, 2);
  EXPECT_NE(seen.err.find("NAME=SUBJECT:VERSION"), std::string::npos) << seen.err;
}

// How many schemas an answer holds is the registry's affair; older ones know no pages.
TEST_F(schema_verbs, a_long_list_comes_in_pages) {
  const auto row = [](int number) { return R"({"subject":"s)" + std::to_string(number) + R"(","version":1,"id":1})"; };
  const registry_server in_pages([&row](const http::request& asked) {
    if (asked.path == "/subjects") return http::response{.body = R"(["s0","s1","s2"])"};
    const int offset = std::stoi(std::map(asked.query.begin(), asked.query.end()).at("offset"));
    return http::response{.body = offset < 3 ? '[' + row(offset) + ']' : "[]"};
  });
  const registry_server at_once([&row](const http::request& asked) {
    if (asked.path == "/subjects") return http::response{.body = R"(["s0","s1","s2"])"};
    return http::response{.body = '[' + row(0) + ',' + row(1) + ',' + row(2) + ']'};
  });
  for (const auto* server : {&in_pages, &at_once}) {
    const auto seen = ask(server->url(), {"list"});
    EXPECT_EQ(std::count(seen.out.begin(), seen.out.end(), '\n'), 4) << seen.out << seen.err;
  }
}

TEST_F(schema_verbs, whoever_is_no_registry_is_told_apart) {
  const registry_server page(
      [](const http::request&) { return http::response{.content_type = "text/html", .body = "<html>"}; });
  auto seen = ask(page.url(), {"list"});
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.err.find("HTTP status 200 and does not appear to be a schema registry"), std::string::npos)
      << seen.err;
  seen = ask("http://127.0.0.1:1", {"list"});
  EXPECT_EQ(seen.status, 3);
  EXPECT_NE(seen.err.find("cannot reach the schema registry at http://127.0.0.1:1"), std::string::npos) << seen.err;
  seen = ask("localhost:8081", {"list"});
  EXPECT_EQ(seen.status, 2);
  EXPECT_NE(seen.err.find("example: http://localhost:8081"), std::string::npos) << seen.err;
}

TEST_F(schema_verbs, a_login_comes_with_the_url) {
  const registry_server closed([](const http::request& asked) -> std::optional<http::response> {
    const auto* login = asked.header("authorization");
    if (login && *login == "Basic YWxpY2U6YSBwYXNz") return std::nullopt;  // alice:a pass
    return http::response{.status = 401, .body = R"({"error_code":401,"message":"Unauthorized"})"};
  });
  EXPECT_EQ(ask(closed.url("alice:a%20pass@"), {"list"}).status, 0);
  const auto seen = ask(closed.url("alice:other@"), {"list"});
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.err.find("Unauthorized; provide credentials"), std::string::npos) << seen.err;
  EXPECT_EQ(seen.err.find("other"), std::string::npos) << "a password is told";
}

TEST_F(schema_verbs, a_registry_of_several_servers_answers_while_one_does) {
  const auto urls = "http://127.0.0.1:1," + registry_.url();
  EXPECT_EQ(ask(urls, {"list"}).status, 0);
}

}  // namespace
}  // namespace jackdaw::cli
