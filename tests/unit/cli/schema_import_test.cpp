// jackdaw schema import, from one registry into another.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "jackdaw.hpp"
#include "jackdaw/net/http_client.hpp"
#include "support/registry_server.hpp"

namespace jackdaw::cli {
namespace {

// What a registry answers to a plain request.
boost::json::value call(const registry_server& registry, const std::string& method, const std::string& target,
                        const std::string& body = "") {
  net::http_client client(*net::parse_web_address(registry.url()), {});
  const auto answer = client.ask({.method = method, .target = target, .body = body});
  EXPECT_TRUE(answer);
  return answer ? boost::json::parse(answer->body) : boost::json::value();
}

void add(const registry_server& registry, const std::string& subject, const std::string& type,
         const std::string& more = "") {
  const auto answer = call(registry, "POST", "/subjects/" + subject + "/versions",
                           R"({"schema":"{\"type\":\")" + type + R"(\"}")" + more + '}');
  EXPECT_TRUE(answer.get_object().contains("id")) << boost::json::serialize(answer);
}

outcome_seen import_between(const registry_server& from, const registry_server& to,
                            std::vector<std::string> more = {}) {
  std::vector<std::string> arguments{"--registry", to.url(), "schema", "import", "--from", from.url()};
  arguments.insert(arguments.end(), more.begin(), more.end());
  return jackdaw(std::move(arguments));
}

// One of everything, with gaps: ids 2 and 3 are gone, version 1 of b is deleted, and so is all of c.
void fill(const registry_server& r) {
  add(r, "a", "string");
  add(r, "gone", "bytes");
  add(r, "gone", "string");
  call(r, "DELETE", "/subjects/gone");
  call(r, "DELETE", "/subjects/gone?permanent=true");
  call(r, "PUT", "/config/b", R"({"compatibility":"NONE"})");
  add(r, "b", "int");
  add(r, "b", "long", R"(,"references":[{"name":"a","subject":"a","version":1}])");
  call(r, "DELETE", "/subjects/b/versions/1");
  add(r, "c", "float");
  call(r, "DELETE", "/subjects/c");
  add(r, "%3A.sales%3Aa", "boolean");
  call(r, "PUT", "/config", R"({"compatibility":"FULL"})");
  call(r, "PUT", "/config/%3A.sales%3A", R"({"compatibility":"FORWARD"})");
  call(r, "PUT", "/mode/a", R"({"mode":"READONLY"})");
}

constexpr const char* all_compared =
    "compared 2 contexts, 4 subjects, 5 versions (2 deleted), 1 reference, 3 levels, 2 modes: no differences\n";

TEST(schema_import, brings_all_of_a_registry) {
  const registry_server from, to;
  fill(from);
  auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 0) << seen.err;
  EXPECT_EQ(seen.out, all_compared) << seen.err;
  for (const char* target :
       {"/schemas?deleted=true&subjectPrefix=:*:", "/subjects?deleted=true", "/contexts", "/config/b", "/mode/a",
        "/config", "/mode", "/config/%3A.sales%3A", "/schemas/ids/1/versions"}) {
    EXPECT_EQ(call(from, "GET", target), call(to, "GET", target)) << target;
  }
  // Clients go on as if it were the old one.
  add(from, "next", "double");
  add(to, "next", "double");
  EXPECT_EQ(call(from, "GET", "/subjects/next/versions/1"), call(to, "GET", "/subjects/next/versions/1"));
}

TEST(schema_import, may_be_run_again) {
  const registry_server from, to;
  fill(from);
  EXPECT_EQ(import_between(from, to).status, 0);
  call(from, "PUT", "/mode/a", R"({"mode":"READWRITE"})");
  add(from, "a", "bytes");
  call(from, "PUT", "/mode/a", R"({"mode":"READONLY"})");
  call(from, "DELETE", "/subjects/b");
  auto seen = import_between(from, to, {"--dry-run"});
  EXPECT_EQ(seen.status, 0) << seen.err;
  EXPECT_NE(seen.out.find("a              2  is missing\n"), std::string::npos) << seen.out;
  seen = import_between(from, to);
  EXPECT_EQ(seen.status, 0) << seen.out << seen.err;
  EXPECT_EQ(call(from, "GET", "/schemas?deleted=true&subjectPrefix=:*:"),
            call(to, "GET", "/schemas?deleted=true&subjectPrefix=:*:"));
  EXPECT_EQ(call(to, "GET", "/mode/a").at("mode"), "READONLY");
}

// In older registries a schema that was registered again after its deletion has two versions with one id.
TEST(schema_import, brings_a_schema_that_has_several_versions) {
  const registry_server from, to;
  call(from, "PUT", "/mode", R"({"mode":"IMPORT"})");
  for (const char* version : {"1", "3"}) add(from, "a", "string", R"(,"id":1,"version":)" + std::string(version));
  add(from, "a", "bytes", R"(,"id":2,"version":2)");
  call(from, "DELETE", "/subjects/a/versions/1");
  call(from, "PUT", "/mode", R"({"mode":"READWRITE"})");
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 0) << seen.out << seen.err;
  EXPECT_EQ(call(to, "GET", "/subjects/a/versions"), boost::json::parse("[2,3]"));
  EXPECT_EQ(call(to, "GET", "/subjects/a/versions?deleted=true"), boost::json::parse("[1,2,3]"));
}

TEST(schema_import, tells_what_has_its_place_taken) {
  const registry_server from, to;
  add(from, "a", "string");
  add(from, "b", "int");
  add(to, "other", "long");  // has the id 1
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.out.find("is missing: Overwrite new schema with id 1"), std::string::npos) << seen.out;
  EXPECT_NE(seen.out.find(": 1 difference\n"), std::string::npos) << seen.out;
  EXPECT_EQ(call(to, "GET", "/subjects/b/versions/1").at("id"), 2);
  EXPECT_EQ(call(to, "GET", "/mode").at("mode"), "READWRITE");
}

TEST(schema_import, says_so_when_nobody_can_register_afterwards) {
  const registry_server from, to;
  add(from, "a", "string");
  call(from, "PUT", "/mode", R"({"mode":"READONLY"})");
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 0) << seen.err;
  EXPECT_NE(seen.err.find("jackdaw schema mode --set READWRITE"), std::string::npos) << seen.err;
  EXPECT_EQ(call(to, "GET", "/mode").at("mode"), "READONLY");
}

// Older registries answer nothing about all schemas at once, and leave out what is Avro.
TEST(schema_import, reads_registries_that_know_less) {
  const registry_server from([](const http::request& asked) -> std::optional<http::response> {
    if (asked.path != "/schemas" && asked.path != "/contexts") return std::nullopt;
    return http::response{.status = 404, .body = R"({"error_code":404,"message":"HTTP 404 Not Found"})"};
  });
  const registry_server to;
  add(from, "a", "string");
  add(from, "b", "int");
  call(from, "DELETE", "/subjects/b");
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 0) << seen.out << seen.err;
  EXPECT_EQ(call(from, "GET", "/subjects?deleted=true"), call(to, "GET", "/subjects?deleted=true"));
  EXPECT_EQ(call(to, "GET", "/subjects"), boost::json::parse(R"(["a"])"));
}

TEST(schema_import, brings_subjects_that_the_list_of_schemas_leaves_out) {
  const registry_server from([](const http::request& asked) -> std::optional<http::response> {
    return asked.path == "/schemas" ? std::optional(http::response{.body = "[]"}) : std::nullopt;
  });
  const registry_server to;
  fill(from);
  EXPECT_EQ(import_between(from, to).out, all_compared);
}

TEST(schema_import, names_an_unsupported_setting_and_brings_the_others) {
  const registry_server from([](const http::request& asked) -> std::optional<http::response> {
    if (asked.path != "/config/a") return std::nullopt;
    return http::response{.body = R"({"compatibilityLevel":"FULL","compatibilityPolicy":"LENIENT",
                                      "validateRules":true,"aliasForDeks":"b"})"};
  });
  const registry_server to;
  add(from, "a", "string");
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.out.find("doesn't support the setting 'aliasForDeks':"), std::string::npos) << seen.out;
  EXPECT_EQ(boost::json::serialize(call(to, "GET", "/config/a")),
            R"({"compatibilityLevel":"FULL","compatibilityPolicy":"LENIENT"})");
}

TEST(schema_import, a_subject_that_is_deleted_meanwhile_takes_no_other_along) {
  const registry_server from([](const http::request& asked) -> std::optional<http::response> {
    if (asked.path == "/schemas") return http::response{.body = "[]"};
    if (asked.method != "GET" || asked.path != "/subjects/b/versions" || !asked.query.empty()) return std::nullopt;
    return http::response{.status = 404, .body = R"({"error_code":40401,"message":"Subject not found."})"};
  });
  const registry_server to;
  add(from, "a", "string");
  add(from, "b", "int");
  import_between(from, to);
  EXPECT_EQ(call(to, "GET", "/subjects"), boost::json::parse(R"(["a"])"));
}

TEST(schema_import, brings_aliases_and_what_holds_for_all_contexts) {
  const registry_server from, to;
  add(from, "a", "string");
  call(from, "PUT", "/config/other", R"({"alias":"a"})");
  call(from, "PUT", "/config/:.__GLOBAL:", R"({"compatibility":"FULL"})");
  EXPECT_EQ(import_between(from, to).status, 0);
  for (const char* path : {"/config/other", "/config/:.__GLOBAL:"})
    EXPECT_EQ(call(to, "GET", path), call(from, "GET", path)) << path;
}

TEST(schema_import, names_a_context_that_would_be_held_to_another_level) {
  const registry_server from([](const http::request& asked) -> std::optional<http::response> {
    if (asked.path != "/config/:.sales:" || asked.query.empty()) return std::nullopt;
    return http::response{.body = R"({"compatibilityLevel":"FULL"})"};
  });
  const registry_server to;
  add(from, ":.sales:a", "string");
  const auto seen = import_between(from, to);
  EXPECT_EQ(seen.status, 1);
  EXPECT_NE(seen.out.find("inherits compatibility level BACKWARD, not FULL"), std::string::npos) << seen.out;
}

}  // namespace
}  // namespace jackdaw::cli
