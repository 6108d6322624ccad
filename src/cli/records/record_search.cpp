// jackdaw record search, jackdaw record show
#include <cstdio>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "record.hpp"
#include "record_registry.hpp"

namespace jackdaw::cli {
namespace {

struct search_command_options {
  record_search_options search;
  std::vector<std::string> columns;
  std::uint64_t count = 0;
  bool is_newest_first = false;
};

struct show_record_options {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t at = 0;
  format_options formats;
};

std::string record_transaction_name(record_transaction state) {
  return state == record_transaction::open ? "open" : state == record_transaction::aborted ? "aborted" : "committed";
}

void print_record_member(protocol::json_printer& out, const std::string& name, const cell& value) {
  out.key(name);
  print(out, value);
}

void print_record_content(protocol::json_printer& out, const std::string& name,
                          const std::optional<record_content>& content) {
  print_record_member(out, name, content ? cell(content->text) : cell());
  if (!content) return;
  print_record_member(out, name + "_format", std::string(content_format_name(content->format)));
  if (content->schema_id) print_record_member(out, name + "_schema_id", std::int64_t{*content->schema_id});
  if (content->message) print_record_member(out, name + "_message", *content->message);
  if (content->fallback_reason) print_record_member(out, name + "_error", *content->fallback_reason);
  if (content->is_truncated) print_record_member(out, name + "_truncated", true);
}

void print_formatted_record(const std::string& topic, const formatted_record& record,
                            const std::vector<std::string>& columns) {
  protocol::json_printer out;
  out.begin_object();
  print_record_member(out, "topic", topic);
  print_record_member(out, "partition", std::int64_t{record.partition.value()});
  print_record_member(out, "offset", record.at.value());
  print_record_member(out, "timestamp", record.timestamp);
  if (record.transaction) print_record_member(out, "transaction", record_transaction_name(*record.transaction));
  print_record_content(out, "key", record.key);
  print_record_content(out, "value", record.value);
  out.key("headers");
  out.begin_array();
  for (const auto& header : record.headers) {
    out.begin_object();
    print_record_member(out, "key", header.key);
    if (header.is_key_truncated) print_record_member(out, "key_truncated", true);
    print_record_content(out, "value", header.value);
    out.end_object();
  }
  out.end_array();
  if (!columns.empty()) {
    out.key("columns");
    out.begin_object();
    for (std::size_t i = 0; i < columns.size(); ++i)
      print_record_member(out, columns[i], record.columns.at(i) ? cell(*record.columns[i]) : cell());
    out.end_object();
  }
  out.end_object();
  context::print(out);
}

table search_result_table(const std::vector<std::string>& fields) {
  std::vector<column> columns{{"partition"}, {"offset"}, {"timestamp"}};
  if (fields.empty()) columns.insert(columns.end(), {column{"key"}, column{"value"}});
  for (const auto& field : fields) columns.push_back({field});
  return table(std::move(columns));
}

std::vector<cell> search_result_row(const formatted_record& record) {
  std::vector<cell> row{std::int64_t{record.partition.value()}, record.at.value(), format_time(record.timestamp)};
  for (const auto& text : record.columns) row.push_back(text ? cell(single_line(*text)) : cell());
  if (!record.columns.empty()) return row;
  for (const auto* part : {&record.key, &record.value})
    row.push_back(*part ? cell(single_line((*part)->text)) : cell());
  return row;
}

void run_record_search(context& ctx, const search_command_options& o) {
  // A table is printed in parts of at least this many rows, which bounds its memory.
  constexpr std::uint64_t page_records = 1000;
  ctx.use = "consume " + word_for_shell(o.search.topic);
  const auto registry = connect_optional_registry(ctx);
  auto request =
      scan_request_of(o.search, registry, o.is_newest_first ? record_order::newest_first : record_order::oldest_first);
  request.columns = parse_record_columns(o.columns);
  catch_interrupts();
  scan_gaps gaps;
  gaps.await_transactions(ctx, o.search);
  progress line;
  auto rows = search_result_table(o.columns);
  std::uint64_t found = 0;
  std::uint64_t printed = 0;
  for (bool has_more = true; has_more;) {
    request.limit = o.count == 0 ? page_records : std::min(page_records, o.count - found);
    auto memory = cli_record_memory();
    omissions omitted;
    const auto page = scan_records(ctx.client(), request, memory, omitted);
    line.clear();
    gaps.add(request, page, omitted);
    for (const auto& record : page.records)
      ctx.is_json() ? print_formatted_record(request.topic, record, o.columns) : rows.add(search_result_row(record));
    found += page.records.size();
    request.cursor = page.next_cursor.value_or("");
    has_more = page.has_more && (o.count == 0 || found < o.count) && !interrupted();
    if (!rows.empty() && (!has_more || found - printed >= page_records)) {
      ctx.print(std::exchange(rows, search_result_table(o.columns)));
      printed = found;
    }
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) throw output_lost();
    if (has_more)
      line.show(std::to_string(found) + " found, " + std::to_string(page.remaining_offsets) + " offsets left");
  }
  const bool has_gaps = gaps.finish();
  if (interrupted()) throw failure(exit_status::failed, "cancelled");
  if (has_gaps) throw failure(exit_status::failed, "the search is incomplete");
  if (found == 0) ctx.note("no records found");
}

std::string record_content_lines(const std::string& title, const std::optional<record_content>& content) {
  if (!content) return title + ": null\n";
  std::string out = title + " (" + std::string(content_format_name(content->format));
  if (content->schema_id) out += ", schema " + std::to_string(*content->schema_id);
  if (content->message) out += ", " + single_line(*content->message);
  out += (content->is_truncated ? ", truncated): " : "): ") + single_line(content->text) + '\n';
  return content->fallback_reason ? out + "  " + single_line(*content->fallback_reason) + '\n' : out;
}

void run_record_show(context& ctx, const show_record_options& o) {
  ctx.use = "consume " + word_for_shell(o.topic);
  const auto registry = connect_optional_registry(ctx);
  auto formats = record_formats_of(o.formats);
  formats.registry = &registry;
  auto memory = cli_record_memory();
  const auto record =
      admin::read_record(ctx.client(), {o.topic, partition_id{o.partition}, offset{o.at}}, formats, memory);
  if (ctx.is_json()) return print_formatted_record(o.topic, record, {});
  std::string text = "Timestamp: " + format_time(record.timestamp) + '\n';
  if (record.transaction) text += "Transaction: " + record_transaction_name(*record.transaction) + '\n';
  for (const auto& header : record.headers)
    text += record_content_lines("Header " + single_line(header.key), header.value);
  context::print(text + record_content_lines("Key", record.key) + record_content_lines("Value", record.value));
}

}  // namespace

void add_record_search(command noun, context& ctx) {
  add_verb<search_command_options>(
      noun, ctx, "search", "Search a topic's records",
      [](command verb, search_command_options& o) {
        declare_record_search(verb, o.search);
        declare_record_columns(verb, o.columns, "Fields to show instead of the key and value: value.id,header.source");
        verb.add_option("-c,--count", o.count, "Stop after this many matches").positive();
        verb.add_flag("--newest", o.is_newest_first, "Start with the newest records");
        verb.footer("With -o json, each line is a JSON object.");
      },
      run_record_search);
  add_verb<show_record_options>(
      noun, ctx, "show", "Show one record with its headers",
      [](command verb, show_record_options& o) {
        verb.add_option("topic", o.topic, "Topic").required();
        verb.add_option("partition", o.partition, "Partition").required().non_negative();
        verb.add_option("offset", o.at, "Offset").required().non_negative();
        declare_formats(verb, o.formats, readable_style_help);
      },
      run_record_show);
}

}  // namespace jackdaw::cli
