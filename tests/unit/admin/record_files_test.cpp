#include <gmock/gmock.h>

#include "fake_topic.hpp"
#include "jackdaw/admin/record_export.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "records/import_token.hpp"

namespace jackdaw::admin {
namespace {

using namespace std::string_literals;

// Adds `step` bytes whenever the parser needs more.
std::vector<file_row> rows_of_file(std::string_view file, std::size_t step = SIZE_MAX / 2,
                                   const import_options& options = {}) {
  std::vector<file_row> rows;
  import_token token{.partition_count = 1};
  for (std::size_t size = step; !file.empty();) {
    auto block = read_file_block(token.dialect, file.substr(0, size), size >= file.size(), options, {16, 2});
    size = block ? step : size + step;
    if (!block) continue;
    rows.insert(rows.end(), block->rows.begin(), block->rows.end());
    file.remove_prefix(block->consumed_bytes);
    token.dialect = block->next;
    token = decode_import_token(encode_import_token(token));
  }
  if (rows.empty()) throw file_without_records(token.dialect);
  return rows;
}

std::string keys_and_values_of(const std::vector<file_row>& rows) {
  std::string out;
  for (const auto& row : rows) out += row.key.text + '=' + row.value.text + '|';
  return out;
}

file_row exported_row(file_part key, file_part value) {
  return {0, partition_id{1}, offset{1'234'567'890'123}, 1'714'558'830'123, std::move(key), std::move(value)};
}

std::vector<file_row> difficult_rows() {
  std::vector<file_row> rows;
  for (const auto* text : {"",       "=1+1", "'=1", "'",   "'tis", "-5",          "'-5",     "007",  "1.2E+12", "#N/A",
                           "#N/A\n", ",",    "1,5", " a ", "\ta",  "a\r\nb\rc\n", "\"q\";,", "null", "value",   "é😀"})
    rows.push_back(exported_row({cell_format::text, text}, {cell_format::text, text}));
  for (const auto* text : {"x;=1;y", "x;'=1", "x;\"=1\"", "\n=1", "x\t -1\r@", ";'"})
    rows.push_back(exported_row({cell_format::text, text}, {cell_format::text, text}));
  rows.push_back(exported_row({}, {}));
  rows.back().headers = {{"a;=1", ";+1"}};
  rows.push_back(exported_row({}, {}));
  rows.back().timestamp = -1;
  rows.back().headers = {{"a", "1"}, {"a", std::nullopt}, {"", ""}, {"\xff", "\0\1"s}, {"n", "x\r\n\"y\" \\"}};
  rows.push_back(exported_row({cell_format::int64, "-9007199254740993"}, {cell_format::base64, "+/8="}));
  rows.push_back(exported_row({cell_format::text, R"({"key":"a"})", std::nullopt, "", window_layout::session, "k"},
                              {cell_format::protobuf, R"({"a":["} ]",1.50]})", 7, "shop.Order", {}, "\0\1"s}));
  rows.back().style = schema::json_style::readable;
  return rows;
}

TEST(record_files, both_formats_round_trip_with_any_chunk_size) {
  const auto rows = difficult_rows();
  std::string json_lines;
  std::string csv = csv_header_row({});
  for (const auto& row : rows) {
    json_lines += json_lines_row("t", row);
    csv += csv_record_row("t", row, {});
  }
  for (const auto& file : {json_lines, csv}) {
    for (const std::size_t step : {1U, 7U, 1U << 20}) {
      const auto read = rows_of_file(file, step);
      ASSERT_EQ(read.size(), rows.size());
      for (std::size_t i = 0; i < rows.size(); ++i) {
        EXPECT_TRUE(read[i].key == rows[i].key && read[i].value == rows[i].value) << rows[i].value.text;
        EXPECT_EQ(json_lines_row("t", read[i]), json_lines_row("t", rows[i]));
      }
    }
  }
}

TEST(record_files, a_raw_record_is_read_back_without_loss) {
  const auto binary = "\0\xff"s;
  const std::vector<protocol::record_header> headers{
      {"a", as_bytes(binary)}, {"a", std::nullopt}, {"\xff", as_bytes(std::string_view(""))}};
  protocol::batch_builder builder;
  builder.add_at(7, {{1}, as_bytes(binary), as_bytes(std::string_view("")), headers});
  builder.add_at(9, {{-1}, as_bytes(std::string_view("{ \"a\": 1.0 }\n")), std::nullopt, {}});
  protocol::record_reader reader(1 << 20);
  ASSERT_TRUE(reader.open(builder.finish().value()));
  std::string file;
  for (protocol::record_view record; reader.next(record).value();) file += export_raw_record("", std::nullopt, record);

  const auto rows = rows_of_file(file);
  ASSERT_EQ(rows.size(), 2U) << file;
  file_row first{0, std::nullopt, offset{7}, 1, {cell_format::base64, "AP8="}, {cell_format::text, ""}};
  first.headers = {{"a", binary}, {"a", std::nullopt}, {"\xff", ""}};
  const file_row second{0, std::nullopt, offset{9}, -1, {cell_format::text, "{ \"a\": 1.0 }\n"}, {}};
  EXPECT_EQ(json_lines_row("", rows[0]), json_lines_row("", first));
  EXPECT_EQ(json_lines_row("", rows[1]), json_lines_row("", second));
}

TEST(record_files, formulas_stay_text_and_negative_numbers_stay_numbers) {
  for (const auto* text : {"=A1", "+1", "-1+1", "@x", "\tx", "\rx", "007", "1234567890123"})
    EXPECT_TRUE(needs_spreadsheet_guard(text)) << text;
  const auto row = csv_record_row("t", exported_row({cell_format::text, "=A1"}, {cell_format::text, "-12.5"}), {});
  EXPECT_TRUE(row.starts_with("t,1,'1234567890123,2024-05-01T10:20:30.123Z,'=A1,-12.5,")) << row;
  EXPECT_TRUE(row.ends_with("\r\n"));
}

TEST(record_files, no_formula_follows_a_semicolon_a_tab_or_a_line_break) {
  auto row = exported_row({cell_format::text, "x;\"=1"}, {cell_format::json, "[\n-1,\t-2]"});
  row.headers = {{"h", "x;@1"}};
  const std::string fields[] = {"x;@1"};
  const record_field header[] = {{record_section::header, "h"}};
  const auto csv = csv_record_row("t", row, fields);
  EXPECT_THAT(csv, ::testing::Not(::testing::ContainsRegex("[;\t\r\n][\" ]*[=+@-]")));
  EXPECT_EQ(json_lines_row("t", rows_of_file(csv_header_row(header) + csv).at(0)), json_lines_row("t", row));
}

TEST(record_files, inner_apostrophes_are_data_unless_the_format_is_escaped) {
  EXPECT_EQ(keys_and_values_of(rows_of_file("value,value_format\nx;'=1,text\nx;'=1,text+escaped\n")), "=x;'=1|=x;=1|");
}

TEST(record_files, keys_and_values_that_a_spreadsheet_would_reformat_stay_text) {
  for (const std::string text : {"12.50", "-0", "0.00001", "true", "1-2", "SEPT2", "5 pm", "$5", "(5)"}) {
    const auto row = csv_record_row("t", exported_row({cell_format::text, text}, {cell_format::text, text}), {});
    EXPECT_NE(row.find("Z,'" + text + ",'" + text + ','), std::string::npos) << row;
    EXPECT_EQ(keys_and_values_of(rows_of_file(csv_header_row({}) + row)), text + '=' + text + '|');
  }
  for (const auto* text : {"0", "100", "12.5", "user-1", "may", "ma1"})
    EXPECT_FALSE(needs_spreadsheet_guard(text)) << text;
  const std::string fields[] = {"12.50", "true", "'12.50", "=A1"};
  EXPECT_NE(csv_record_row("t", exported_row({}, {}), fields).find(",12.50,true,''12.50,'=A1,"), std::string::npos);
}

TEST(record_files, reads_the_binary_strings_of_kcat) {
  const auto rows = rows_of_file(
      R"({"topic":"t","partition":1,"offset":2,"tstype":"create","ts":3,"broker":1,"headers":["a",null,"b","\u0001)"
      "\xff"
      R"("],"key":"\u0000)"
      "\xff"
      R"(","payload":null})");
  file_row expected{0, partition_id{1}, offset{2}, 3, {cell_format::base64, "AP8="}, {}};
  expected.headers = {{"a", std::nullopt}, {"b", "\1\xff"}};
  EXPECT_EQ(json_lines_row("t", rows.at(0)), json_lines_row("t", expected));
}

TEST(record_files, an_edit_replaces_the_original_bytes) {
  auto line = json_lines_row("t", exported_row({}, {cell_format::avro, R"({"n":1})", 7, "", {}, "stored"}));
  line.replace(line.find(R"("n":1)"), 5, R"( "n" : 1 )");
  EXPECT_EQ(rows_of_file(line)[0].value.original, "stored");
  line.replace(line.find(" 1 "), 3, "2");
  EXPECT_FALSE(rows_of_file(line)[0].value.original);
}

TEST(record_files, reads_files_as_spreadsheets_save_them_at_every_chunk_boundary) {
  std::string little_endian = "\xff\xfe";
  std::string big_endian = "\xfe\xff";
  for (const char16_t unit : std::u16string(u"key\tvalue\r\na\té\r\nb\t\"x,y\"\r\n\r\n")) {
    little_endian += {static_cast<char>(unit), static_cast<char>(unit >> 8)};
    big_endian += {static_cast<char>(unit >> 8), static_cast<char>(unit)};
  }
  for (const auto& file :
       {"key,value\na,é\nb,\"x,y\""s, "\xef\xbb\xbfsep=;\r\nKey;VALUE ;\r\na;é;\r\n;;\r\nb;x,y;\r\n"s,
        "Report,\r,\r\"value\",\"key\"\r\"\xe9\",\"a\"\r  \r\"x,y\",\"b\"\r"s,
        "key, value, Remarks\na, é, ok\nb, \"x,y\", ok\n"s, little_endian, big_endian,
        "\r\n{\n  \"key\": \"a\",\n  \"value\": \"\\u00e9\"\n}\r\n{\"value\":\"x,y\",\"key\":\"b\"}"s}) {
    const auto last_line = rows_of_file(file).back().line;
    for (std::size_t step = 1; step <= file.size(); ++step) {
      const auto rows = rows_of_file(file, step);
      ASSERT_EQ(keys_and_values_of(rows), "a=é|b=x,y|") << file << step;
      ASSERT_EQ(rows.back().line, last_line);
    }
  }
  EXPECT_EQ(keys_and_values_of(rows_of_file("\xff\xfev\0a\0l\0u\0e\0\n\0\x3d\xd8\0\xde"s, 1)), "=😀|");
  EXPECT_EQ(keys_and_values_of(rows_of_file(big_endian.substr(2), 1, {.encoding = file_encoding::utf16be})),
            "a=é|b=x,y|");
  EXPECT_EQ(keys_and_values_of(rows_of_file("{\"value\":\"\x80\"}")), "=€|");
  EXPECT_FALSE(attempt([] { return rows_of_file("1-2\n", 1, {.has_bare_values = true}); }));
  EXPECT_EQ(keys_and_values_of(rows_of_file("{\"a\": 1}\n2\n", 1, {.has_bare_values = true})), "={\"a\":1}|=2|");
  EXPECT_EQ(rows_of_file("value,Value.Amount\n\"{\"\"amount\"\":12.50}\",\"12,5\"").size(), 1U);
}

TEST(record_files, a_reformatted_number_is_not_an_edit) {
  const auto is_accepted = [](const std::string& stored, const std::string& cell) {
    const auto file = "value\tvalue.n\n{\"n\":" + stored + "}\t" + cell;
    return static_cast<bool>(attempt([&] { return rows_of_file(file); }));
  };
  EXPECT_TRUE(is_accepted("0.00001", "1E-05"));
  for (const auto* cell : {"1.2345E+03", "1,2345E+03", "1,234.50", "1.234,50", "1\u00a0234,5"})
    EXPECT_TRUE(is_accepted("1234.5", cell)) << cell;
  for (const auto* cell : {"1.23E+03", "-1234.5", "12345", "1,234", ""})
    EXPECT_FALSE(is_accepted("1234.5", cell)) << cell;
  EXPECT_EQ(rows_of_file("value,partition\na,7.0")[0].partition, partition_id{7});
  EXPECT_FALSE(attempt([] { return rows_of_file("value,partition\na,7.000"); }));
}

TEST(record_files, errors_name_the_line_the_column_and_the_value) {
  const std::pair<std::string, std::string> cases[] = {
      {"value,timestamp\r\n\"a\nb\",\r\nc,1.2E+12", R"(line 4, column "timestamp", value "1.2E+12")"},
      {"value,offset\na,1.2E+12", R"(column "offset")"},
      {"value,timestamp\na,01/02/2024", "ISO 8601"},
      {"value,timestamp\na,2024-02-01 10:00:00", "with a zone"},
      {"value,timestamp\na,1714558830", "ambiguous"},
      {"key,value\n1.23457E+18,a", "spreadsheet"},
      {"key,value\na,", "tombstone"},
      {"key,value\na", "row ends"},
      {"value\na,b", "double quotes"},
      {"value\n\"a", "closing quote"},
      {"value,value_format\na,null", "Clear it"},
      {"value,value.n\n\"{\"\"n\"\":1}\",2", R"(column "value.n", value "2": the record has "1")"},
      {"value\né\n\xe9", "mixed encoding"},
      {"value\n\xcc\xe8\xf0", "specify its encoding"},
      {"v\0a\0l\0u\0e\0"s, "without a byte order mark"},
      {"\xff\xfev\0a\0l\0u\0e\0\n\0\"\0\0\xdc\"\0"s, "line 2: the text has an unknown"},
      {"\xff\xfev\0a\0l\0u\0e\0\n\0a"s, "line 2: the text has an unknown"},
      {"a,b\n1,2", "CSV header"},
      {"key,value\n", "no records"},
      {R"({"id":1})", "bare values"},
      {R"({"value":1,"unit":"kg"})", "bare values"},
      {R"({"key":"a","value":null})", "tombstone"},
      {R"({"value":null,"value_format":"text"})", "missing or null"},
      {R"({"value":"a","headers":[{"key":"h"}]})", R"(column "headers")"},
      {R"({"value":"ab","value_format":"text","value_truncated":true})", "truncated"},
      {R"({"value":"a","value_base64":"YQ=="})", "occurs twice"},
      {R"({"items":[],"next_cursor":null})", ".items[]"},
      {R"({"topic":"t","partition":0,"offset":0,"payload":null,"payload_error":"no schema"})", "kcat"},
      {"{\"value\":1}\n{\"value\":\n", "line 2"}};
  for (const auto& one : cases) {
    const auto rows = attempt([&] { return rows_of_file(one.first); });
    ASSERT_FALSE(rows) << one.first;
    EXPECT_NE(rows.error().text.find(one.second), std::string::npos) << rows.error().text;
  }
}

TEST(record_files, chunks_of_limited_size_have_each_record_once) {
  constexpr std::int64_t per_partition = 600;
  fake_topic topic;
  topic.logs.resize(3);
  for (auto& log : topic.logs) {
    protocol::batch_builder builder;
    for (std::int64_t i = 0; i < per_partition; ++i) {
      const std::string value(i == 300 ? 400'000 : 1000, 'x');
      builder.add({{i}, std::nullopt, as_bytes(value), {}});
    }
    log.append(builder);
  }
  net::client client{{}, std::make_unique<fake_topic_transport>(topic)};
  for (const auto order : {record_order::oldest_first, record_order::newest_first}) {
    scan_request search{.topic = "t", .start = {order}};
    std::string file;
    for (bool has_more = true; has_more;) {
      record_memory memory([](std::size_t) {}, 48U << 20);
      omissions omitted;
      const auto chunk = export_records(client, search, record_file_format::csv, memory, omitted);
      ASSERT_TRUE(chunk.skipped.empty());
      ASSERT_LE(chunk.text.size(), (1U << 20) + 1024);
      file += chunk.text;
      has_more = chunk.has_more;
      search.cursor = chunk.next_cursor.value_or("");
    }
    std::map<partition_id, std::int64_t> counts;
    for (const auto& row : rows_of_file(file)) {
      const auto index = counts[*row.partition]++;
      ASSERT_EQ(row.at->value(), order == record_order::oldest_first ? index : per_partition - 1 - index);
    }
    for (const auto id : {0, 1, 2}) EXPECT_EQ(counts[partition_id{id}], per_partition);
  }
}

}  // namespace
}  // namespace jackdaw::admin
