#include <gmock/gmock.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "api/openapi.hpp"
#include "routes/routes.hpp"

namespace jackdaw::console {
namespace {

using ::testing::HasSubstr;

struct widget {
  std::string name;
  std::optional<offset> lag = {};
  std::vector<broker_id> replicas = {};
};

json_type describe(tag<widget>) {
  return object_type("Widget", {field("name", &widget::name).required().searchable(), field("lag", &widget::lag),
                                field("replicas", &widget::replicas).range(0, 2)});
}

page<widget> list_widgets(api_call& call, const nothing&) {
  call.omitted = {{broker_id{2}, "timeout"}, {broker_id{2}, "unreachable"}};
  return paginate<widget>(call.list, {{"a", offset{10}}, {"b"}, {"cA", offset{9}}, {"d", offset{10}}});
}
widget get_widget(api_call&, const widget& parameters) { return parameters; }
widget create_widget(api_call&, const nothing&, const widget& body) { return body; }
download download_widget(api_call&, const widget& parameters) { return {parameters.name, "<script>"}; }

class widget_api : public ::testing::Test {
 protected:
  widget_api() {
    routes.get("/widgets", {"list", "List"}, list_widgets);
    routes.get("/widgets/{name}", {"get", "Get"}, get_widget);
    routes.get("/widgets/{name}/bytes", {"download", "Download"}, download_widget);
    routes.change("POST", "/widgets", {"create", "Create"}, create_widget).status = 201;
  }

  http::response send(std::string method, const std::vector<std::string>& path, http::header_list query = {},
                      std::string_view body = {}) {
    http::request request;
    request.method = std::move(method);
    request.segments = {"api", "v1", "widgets"};
    request.segments.insert(request.segments.end(), path.begin(), path.end());
    request.query = std::move(query);
    api_call call{client, [this](std::size_t bytes) {
                    if (bytes > budget) throw api_error(429, "exhausted");
                  }};
    call.is_read_only = is_read_only;
    try {
      return execute(routes.find(request), body, call);
    } catch (const api_error& rejection) {
      return to_response(rejection);
    }
  }

  std::string listed(http::header_list query) {
    const auto response = boost::json::parse(send("GET", {}, std::move(query)).body);
    std::string names;
    for (const auto& item : response.at("items").as_array()) names += std::string(item.at("name").as_string()) + " ";
    return names + "of " + serialize(response.at("total"));
  }

  route_table routes;
  net::client client{{}, nullptr};
  std::size_t budget = 1 << 20;
  bool is_read_only = false;
};

TEST_F(widget_api, filters_sorts_and_pages) {
  EXPECT_EQ(listed({}), "a b cA d of 4");
  EXPECT_EQ(listed({{"q", "A"}}), "a cA of 2");
  EXPECT_EQ(listed({{"sort", "lag"}}), "cA a d b of 4");
  EXPECT_EQ(listed({{"sort", "lag"}, {"order", "desc"}}), "a d cA b of 4");
  EXPECT_EQ(listed({{"order", "desc"}, {"offset", "1"}, {"limit", "2"}}), "cA b of 4");
  EXPECT_EQ(listed({{"offset", "9223372036854775807"}}), "of 4");
  EXPECT_THAT(send("GET", {}, {{"sort", "replicas"}}).body, HasSubstr("expected one of name, lag"));
  EXPECT_THAT(send("GET", {}, {{"limit", "0"}}).body, HasSubstr("Invalid value 0 for limit"));
}

TEST_F(widget_api, reports_each_missing_node_once) {
  EXPECT_THAT(send("GET", {}).body, HasSubstr(R"("partial":true,"omitted":[{"node":2,"reason":"timeout"}])"));
}

TEST_F(widget_api, keeps_64_bit_integers_exact) {
  const auto response = send("POST", {}, {}, R"({"name":"a","lag":9007199254740993,"replicas":[1,2]})");
  EXPECT_EQ(response.status, 201);
  EXPECT_EQ(response.body, R"({"name":"a","lag":9007199254740993,"replicas":[1,2],"partial":false,"omitted":[]})");
}

TEST_F(widget_api, names_the_invalid_field) {
  const http::header_list cases = {
      {"{", "not valid JSON"},
      {"[]", "the request body: expected an object"},
      {"{}", "Missing required field: name"},
      {R"({"name":1234})", "Invalid value for name: expected a string"},
      {R"({"name":"a","dry_run":true})", R"(Unknown field \"dry_run\": expected one of name, lag, replicas)"},
      {R"({"name":"a","replicas":[1,4294967297]})", "Invalid value 4294967297 for replicas[1]"},
      {R"({"name":"a","replicas":[1,2,3]})", "Invalid size 3 for replicas"},
      {R"({"name":")" + std::string(32768, 'x') + R"("})", "Invalid size 32768 for name"}};
  for (const auto& [body, message] : cases) {
    const auto response = send("POST", {}, {}, body);
    EXPECT_EQ(response.status, 400);
    EXPECT_THAT(response.body, HasSubstr(message));
  }
}

TEST_F(widget_api, accepts_any_name_as_a_query_parameter) {
  EXPECT_THAT(send("GET", {"-"}, {{"name", ".."}}).body, HasSubstr(R"("name":"..")"));
  EXPECT_THAT(send("GET", {"-"}).body, HasSubstr(R"("name":"-")"));
  EXPECT_THAT(send("GET", {"a"}, {{"name", "b"}}).body, HasSubstr("Duplicate parameter"));
}

TEST_F(widget_api, rejects_unknown_paths_and_methods) {
  EXPECT_EQ(send("GET", {"a", "b"}).status, 404);
  const auto response = send("PUT", {});
  EXPECT_EQ(response.status, 405);
  EXPECT_EQ(response.headers, (http::header_list{{"Allow", "GET, POST"}}));
}

TEST_F(widget_api, read_only_mode_rejects_only_changes) {
  is_read_only = true;
  EXPECT_EQ(send("POST", {}, {}, R"({"name":"a"})").status, 403);
  EXPECT_EQ(send("GET", {}).status, 200);
}

TEST_F(widget_api, reserves_memory_before_parsing) {
  const std::string commas(10000, ',');
  EXPECT_EQ(send("POST", {}, {}, "[" + commas).status, 429);
  EXPECT_EQ(send("POST", {}, {}, R"({"name":"\")" + commas + R"("})").status, 201);
}

TEST_F(widget_api, file_names_cannot_inject_headers) {
  EXPECT_EQ(send("GET", {"a\"\r\nb.bin", "bytes"}).headers.at(0).second, R"(attachment; filename="a___b.bin")");
}

TEST(api_errors, omit_advice_about_cli_flags) {
  const api_error error(admin::refused("topic 'a'", protocol::error_code::topic_already_exists));
  EXPECT_EQ(to_response(error).body,
            R"({"error_code":409,"error":"TOPIC_ALREADY_EXISTS","message":"topic 'a': TOPIC_ALREADY_EXISTS"})");
  EXPECT_EQ(api_error(admin::refused("group 'g'", protocol::error_code::non_empty_group)).message,
            "group 'g': NON_EMPTY_GROUP; stop its members first");
}

TEST(openapi, describes_every_route_and_path_parameter) {
  const auto document = boost::json::parse(openapi_document(api_routes()));
  std::set<std::string> ids;
  for (const auto& [path, methods] : document.at("paths").as_object()) {
    for (const auto& [method, operation] : methods.as_object()) {
      ids.emplace(operation.at("operationId").as_string());
      const auto is_in_path = [](const boost::json::value& parameter) { return parameter.at("in") == "path"; };
      EXPECT_EQ(std::ranges::count_if(operation.at("parameters").as_array(), is_in_path), std::ranges::count(path, '{'))
          << method << " " << path;
    }
  }
  EXPECT_EQ(ids.size(), api_routes().all().size());
}

}  // namespace
}  // namespace jackdaw::console
