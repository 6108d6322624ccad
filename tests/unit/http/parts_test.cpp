// Routes, and the small parts that have no network.
#include "answer_text.hpp"
#include "encoding.hpp"
#include "jackdaw/http/routes.hpp"
#include "support.hpp"
#include "target.hpp"

namespace jackdaw::http {
namespace {

response answer_of(const routes& table, const std::string& method, std::string_view path) {
  auto parsed = parse_target(path);
  EXPECT_TRUE(parsed) << path;
  request asked;
  asked.method = method;
  asked.path = parsed->path;
  asked.segments = parsed->segments;
  response out;
  table(std::move(asked), [&out](response got) { out = std::move(got); });
  return out;
}

routes some_routes() {
  routes table;
  const auto say = [](std::string word) {
    return [word = std::move(word)](const request&, responder respond) { respond({.body = word}); };
  };
  table.add("GET", "/", say("root"));
  table.add("GET", "/subjects", say("subjects"));
  table.add("DELETE", "/subjects", say("delete"));
  return table;
}

TEST(http_routes, answer_by_path_and_method) {
  const auto table = some_routes();
  EXPECT_EQ(answer_of(table, "GET", "/").body, "root");
  EXPECT_EQ(answer_of(table, "GET", "/subjects/").body, "subjects");
  EXPECT_EQ(answer_of(table, "DELETE", "/subjects").body, "delete");
}

TEST(http_routes, nothing_there_and_no_such_method_are_two_answers) {
  const auto table = some_routes();
  for (const char* path : {"/subject", "/subjects/a"}) EXPECT_EQ(answer_of(table, "GET", path).status, 404) << path;
  const auto refused = answer_of(table, "PUT", "/subjects");
  EXPECT_EQ(refused.status, 405);
  EXPECT_EQ(refused.headers, (header_list{{"Allow", "GET, HEAD, DELETE"}}));
  EXPECT_EQ(answer_of(table, "GET", "/\"%0a").body, R"({"error_code":404,"message":"Not found: /\"\u000a"})");
}

TEST(http_targets, are_read_by_their_parts) {
  const auto t = parse_target("/a//b%2fc?x=1&&y&z=a=b");
  ASSERT_TRUE(t);
  EXPECT_EQ(t->segments, (std::vector<std::string>{"a", "", "b/c"}));
  EXPECT_EQ(t->query, (header_list{{"x", "1"}, {"y", ""}, {"z", "a=b"}}));
  EXPECT_EQ(parse_target("http://a:1?x")->query, (header_list{{"x", ""}}));
  EXPECT_EQ(parse_target("http://a:1/p")->host, "a:1");
  for (const char* text : {"", "x", "/%", "/%g0", "/?a=%1", "http://", "ftp://a/"})
    EXPECT_FALSE(parse_target(text)) << text;
}

TEST(http_encoding, is_taken_only_from_who_wants_it) {
  for (const char* yes : {"gzip", "GZIP", "br, gzip", "gzip;q=0.001", "*", "x-gzip", "gzip ; q=1, *;q=0"})
    EXPECT_TRUE(accepts_gzip(yes)) << yes;
  for (const char* no : {"", "br", "gzip;q=0", "gzip; q=0.000", "*, gzip;q=0", "*;q=0", "gzipped"})
    EXPECT_FALSE(accepts_gzip(no)) << no;
}

TEST(http_dates, are_those_of_mails) {
  EXPECT_EQ(date_text(std::chrono::system_clock::time_point(std::chrono::seconds(784111777))),
            "Sun, 06 Nov 1994 08:49:37 GMT");  // the example of RFC 9110
}

}  // namespace
}  // namespace jackdaw::http
