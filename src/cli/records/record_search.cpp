// jackdaw record search, jackdaw record show
#include <cstdio>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/record_merge.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "record.hpp"
#include "record_registry.hpp"
#include "search_topics.hpp"

namespace jackdaw::cli {
namespace {

struct search_command_options {
  std::vector<std::string> topics;
  bool is_pattern = false;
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

table search_result_table(const std::vector<std::string>& fields, bool shows_topic) {
  std::vector<column> columns{{"partition"}, {"offset"}, {"timestamp"}};
  if (shows_topic) columns.insert(columns.begin(), column{"topic"});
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

// A table is printed in parts of this many rows, and the topics share this many buffered records.
constexpr std::uint64_t search_page_records = 1000;
// Each page reads its batches again, so smaller pages would make a search of many topics slow.
constexpr std::uint64_t search_page_records_min = 10;

class search_printer {
 public:
  search_printer(context& ctx, const std::vector<std::string>& columns, bool shows_topic)
      : ctx_(ctx), columns_(columns), shows_topic_(shows_topic) {}

  std::uint64_t count() const noexcept { return count_; }
  void add(const std::string& topic, const formatted_record& record) {
    ++count_;
    if (ctx_.is_json()) return print_formatted_record(topic, record, columns_);
    auto row = search_result_row(record);
    if (shows_topic_) row.insert(row.begin(), cell(topic));
    rows_.add(std::move(row));
    if (count_ % search_page_records == 0) print_table();
  }
  void print_table() {
    if (!rows_.empty()) ctx_.print(std::exchange(rows_, search_result_table(columns_, shows_topic_)));
  }

 private:
  context& ctx_;
  const std::vector<std::string>& columns_;
  bool shows_topic_;
  table rows_ = search_result_table(columns_, shows_topic_);
  std::uint64_t count_ = 0;
};

struct topic_search {
  std::string topic;
  scan_gaps gaps;
  std::string cursor{};
  std::int64_t remaining_offsets = 0;
};

void flush_search_output() {
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) throw output_lost();
}

void merge_topic_searches(context& ctx, scan_request request, std::uint64_t count, std::vector<topic_search>& searches,
                          search_printer& out) {
  const auto page_records = std::max<std::uint64_t>(search_page_records / searches.size(), search_page_records_min);
  record_merge merge(searches.size(), request.start.order);
  progress line;
  std::int64_t remaining_offsets = 0;
  while (const auto next = merge.next_scan()) {
    auto& search = searches[*next];
    request.topic = search.topic;
    request.cursor = search.cursor;
    request.limit = std::min(page_records, count - out.count());
    ctx.use = "consume " + word_for_shell(search.topic);
    auto memory = cli_record_memory();
    omissions omitted;
    auto page = scan_records(ctx.client(), request, memory, omitted);
    line.clear();
    search.gaps.add(request, page, omitted);
    search.cursor = page.next_cursor.value_or("");
    remaining_offsets += page.remaining_offsets - std::exchange(search.remaining_offsets, page.remaining_offsets);
    merge.add_page(std::move(page.records), page.has_more);
    while (const auto first = merge.pop()) {
      out.add(searches[first->scan].topic, first->record);
      if (out.count() == count) return;
    }
    flush_search_output();
    if (interrupted()) return;
    line.show(std::to_string(out.count()) + " found, " + std::to_string(remaining_offsets) + " offsets left");
  }
}

void run_record_search(context& ctx, const search_command_options& o) {
  const auto registry = connect_optional_registry(ctx);
  auto request =
      scan_request_of(o.search, registry, o.is_newest_first ? record_order::newest_first : record_order::oldest_first);
  request.columns = parse_record_columns(o.columns);
  const auto topics = o.is_pattern ? topics_matching(ctx.client(), o.topics) : distinct_topics(o.topics);
  const bool shows_topic = o.is_pattern || topics.size() > 1;
  catch_interrupts();
  std::vector<topic_search> searches;
  auto options = o.search;
  for (const auto& topic : topics) {
    options.topic = topic;
    ctx.use = "consume " + word_for_shell(topic);
    searches.push_back({topic, scan_gaps(shows_topic ? "topic '" + topic + "': " : "")});
    searches.back().gaps.await_transactions(ctx, options);
  }
  search_printer out(ctx, o.columns, shows_topic);
  merge_topic_searches(ctx, std::move(request), o.count == 0 ? UINT64_MAX : o.count, searches, out);
  out.print_table();
  flush_search_output();
  bool has_gaps = false;
  for (const auto& search : searches) has_gaps |= search.gaps.finish();
  if (interrupted()) throw failure(exit_status::failed, "cancelled");
  if (has_gaps) throw failure(exit_status::failed, "the search is incomplete");
  if (out.count() == 0) ctx.note("no records found");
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
      noun, ctx, "search", "Search the records of one or more topics",
      [](command verb, search_command_options& o) {
        verb.add_option("topics", o.topics, "Topics to search; their records are merged by timestamp").required();
        verb.add_flag("--pattern", o.is_pattern, "The topics are regular expressions that match whole names");
        declare_search_filter(verb, o.search);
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
