// Registered values on their way into records and out of them.
#include "records/registered_values.hpp"

#include <filesystem>
#include <fstream>

#include "jackdaw.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "support/registry_server.hpp"

namespace jackdaw::cli {
namespace {

namespace fs = std::filesystem;

class registered_values : public ::testing::Test {
 protected:
  registered_values() { ctx_.registry = server_.url(); }

  registry_client client() const { return connect_registry(ctx_); }
  registered_reader value_reader() {
    const auto registry = client();
    return {ctx_, record_formats{.value = requested_format::registry, .registry = &registry}};
  }
  outcome<registered_writer> writer(const std::string& named, std::string_view format = "") const {
    auto registry = client();
    return attempt([&] { return registered_writer::make(registry, "orders-value", named, format); });
  }
  // The text of a file that lives as long as the process.
  static std::string file(const std::string& name, const std::string& text) {
    const auto path = fs::temp_directory_path() / ("jackdaw-values-test-" + std::to_string(::getpid()) + name);
    std::ofstream(path) << text;
    return path;
  }
  static protocol::record_view record(const std::vector<std::byte>& value) {
    protocol::record_view out;
    out.offset = offset{5};
    out.value = value;
    return out;
  }

  registry_server server_;
  context ctx_;
};

TEST_F(registered_values, json_comes_back_as_it_went_in) {
  const std::pair<std::string, std::string> schemas[] = {
      {".avsc", R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]})"},
      {".proto", "syntax = \"proto3\"; message Order { int32 id = 1; }"},
      {".json", R"({"type":"object","properties":{"id":{"type":"integer"}}})"}};
  auto reader = value_reader();
  std::int32_t id = 0;
  for (const auto& [name, text] : schemas) {
    const auto path = file(name, text);
    auto registry = client();
    const auto to = registered_writer::make(registry, "topic" + name, path, "");
    fs::remove(path);
    const auto bytes = to.write(R"({"id":7})");
    ASSERT_TRUE(bytes) << bytes.error().detail;
    const auto read = reader.read("t", partition_id{0}, record(*bytes));
    ASSERT_TRUE(read.value) << name;
    EXPECT_EQ(read.value->json, R"({"id":7})") << name;
    EXPECT_EQ(read.value->schema_id, ++id);
  }
}

// As Confluent's serializers write them with HeaderSchemaIdSerializer.
TEST_F(registered_values, the_schema_may_be_named_by_a_header) {
  auto registry = client();
  registry.get(
      {.method = "POST", .path = {"subjects", "orders-value", "versions"}, .body = {{"schema", "\"string\""}}});
  const auto guid = text_at(registry.get({.path = {"subjects", "orders-value", "versions", "1"}}), "guid");
  std::string named("\1");
  for (std::size_t i = 0; i < guid.size(); i += guid[i] == '-' ? 1 : 2) {
    if (guid[i] != '-') named += static_cast<char>(std::stoi(guid.substr(i, 2), nullptr, 16));
  }
  auto reader = value_reader();
  const int before = server_.requests();
  for (const bool is_known : {true, true, false}) {
    if (!is_known) named.back() = static_cast<char>(named.back() + 1);
    const protocol::record_header header{"__value_schema_id", as_bytes(named)};
    protocol::batch_builder builder;
    builder.add({timestamp_ms{1}, {}, as_bytes("\6tea"), {&header, 1}});
    const auto batch = builder.finish();
    protocol::record_reader records;
    ASSERT_TRUE(records.open(*batch));
    protocol::record_view one;
    ASSERT_TRUE(*records.next(one));
    const auto read = reader.read("orders", partition_id{0}, one);
    ASSERT_EQ(read.value.has_value(), is_known);
    if (!is_known) continue;
    EXPECT_EQ(read.value->json, "\"tea\"");
    EXPECT_EQ(read.value->schema_id, 1);
  }
  EXPECT_EQ(server_.requests() - before, 3) << "the id and the text, then the other id";
}

TEST_F(registered_values, a_schema_is_a_file_an_id_or_the_last_one) {
  EXPECT_EQ(writer("latest").error().status, exit_status::not_found);
  const auto path = file("a.avsc", "\"string\"");
  ASSERT_TRUE(writer(path, "avro"));
  EXPECT_EQ(*writer("1")->write("\"a\""), *writer("latest")->write("\"a\""));
  EXPECT_EQ(writer("2").error().status, exit_status::not_found);
  EXPECT_EQ(writer("/nowhere").error().status, exit_status::not_found);
  const auto other = writer("1", "protobuf");
  ASSERT_FALSE(other);
  EXPECT_EQ(other.error().text, "schema 1 is of type avro, not protobuf");
  fs::remove(path);
}

TEST_F(registered_values, what_does_not_fit_names_the_field) {
  const auto path = file("b.avsc", R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]})");
  const auto bytes = writer(path)->write(R"({"id":"seven"})");
  fs::remove(path);
  ASSERT_FALSE(bytes);
  EXPECT_NE(bytes.error().detail.find("id"), std::string::npos) << bytes.error().detail;
}

TEST_F(registered_values, others_stay_as_they_are_with_one_note_for_each_reason) {
  const auto path = file("c.avsc", "\"string\"");
  auto cut_off = *writer(path)->write("\"abc\"");
  fs::remove(path);
  cut_off.pop_back();
  const std::vector<std::byte> plain{std::byte{'a'}, std::byte{'b'}};
  const std::vector<std::byte> unknown{std::byte{0}, std::byte{0}, std::byte{0}, std::byte{0}, std::byte{9}};
  auto reader = value_reader();
  ::testing::internal::CaptureStderr();
  const int before = server_.requests();
  for (int i = 0; i < 3; ++i) {
    for (const auto& value : {plain, unknown, cut_off})
      EXPECT_FALSE(reader.read("orders", partition_id{3}, record(value)).value);
  }
  const auto notes = ::testing::internal::GetCapturedStderr();
  EXPECT_EQ(std::count(notes.begin(), notes.end(), '\n'), 3) << notes;
  EXPECT_NE(notes.find("orders:3 offset 5: the value has no schema ID; printing this and similar records"),
            std::string::npos);
  EXPECT_NE(notes.find("the value has schema ID 9, which is not in the registry"), std::string::npos) << notes;
  EXPECT_NE(notes.find("the value is not valid against schema 1"), std::string::npos) << notes;
  EXPECT_EQ(server_.requests() - before, 2) << "each id is asked for once";
}

// Older registries took schemas that are refused today, and their records are still there.
TEST_F(registered_values, old_schemas_are_read_whatever_is_wrong_with_them) {
  auto registry = client();
  registry.get({.method = "PUT", .path = {"mode"}, .body = {{"mode", "IMPORT"}}});
  const std::string text =
      R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long","default":"none"}]})";
  const registry_question question{.method = "POST",
                                   .path = {"subjects", "orders-value", "versions"},
                                   .body = {{"schema", text}, {"id", 40}, {"version", 1}}};
  registry.get(question);
  EXPECT_FALSE(schema::parse(schema::schema_type::avro, text)) << "nothing is wrong with it";
  EXPECT_EQ(find_schema(registry, 40).id, 40);
}

TEST_F(registered_values, are_json_among_other_members) {
  std::string out;
  append_json(out, "t", partition_id{0}, {}, {.value = registered_json{R"({"id":7})", 3}});
  EXPECT_EQ(out, R"({"topic":"t","partition":0,"offset":0,"timestamp":-1,"key":null,"value":{"id":7},)"
                 R"("value_schema_id":3,"headers":[]})");
}

}  // namespace
}  // namespace jackdaw::cli
