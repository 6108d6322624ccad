// jackdaw record export
#include "jackdaw/admin/record_export.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <cstdio>
#include <filesystem>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "record.hpp"
#include "record_registry.hpp"
#include "state_file.hpp"

namespace jackdaw::cli {
namespace {

struct export_command_options {
  record_search_options search;
  std::string file;
  std::string format;
  std::vector<std::string> columns;
  bool overwrites = false;
};

// Returns the number of records.
std::uint64_t write_export_chunks(context& ctx, scan_request request, record_file_format format,
                                  std::optional<staged_file>& file, scan_gaps& gaps) {
  progress line;
  std::uint64_t records = 0;
  std::int64_t as_bytes_count = 0;
  std::string as_bytes_reason;
  for (bool has_more = true; has_more;) {
    if (interrupted()) throw failure(exit_status::failed, file ? "cancelled; no file was written" : "cancelled");
    auto memory = cli_record_memory();
    omissions omitted;
    const auto chunk = export_records(ctx.client(), request, format, memory, omitted);
    if (file) {
      file->append(chunk.text);
    } else {
      if (terminal_width() != 0) line.clear();
      context::print(chunk.text);
      if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) throw output_lost();
    }
    gaps.add(request, chunk, omitted);
    records += static_cast<std::uint64_t>(chunk.exported_records);
    as_bytes_count += chunk.encoded_as_bytes;
    if (chunk.encoded_as_bytes_reason) as_bytes_reason = *chunk.encoded_as_bytes_reason;
    request.cursor = chunk.next_cursor.value_or("");
    has_more = chunk.has_more;
    if (line.is_due())
      line.show(counted(records, "record") + " exported, " + std::to_string(chunk.remaining_offsets) + " offsets left");
  }
  if (as_bytes_count > 0)
    warn_about_records("records exported without decoding: " + std::to_string(as_bytes_count) + ". " + as_bytes_reason);
  return records;
}

void run_record_export(context& ctx, const export_command_options& o) {
  ctx.use = "consume " + word_for_shell(o.search.topic);
  const bool is_csv = o.format.empty() ? boost::algorithm::iends_with(o.file, ".csv") : o.format == "csv";
  if (!is_csv && !o.columns.empty()) throw usage("--columns requires the format csv");
  const auto registry = connect_optional_registry(ctx);
  auto request = scan_request_of(o.search, registry);
  request.columns = parse_record_columns(o.columns);
  catch_interrupts();
  std::optional<staged_file> file;
  if (!o.file.empty() && o.file != "-") {
    file.emplace(o.file);
    if (std::error_code problem; !o.overwrites && std::filesystem::exists(o.file, problem))
      throw failure(exit_status::already_exists, "file already exists: " + o.file, "add --overwrite to replace it");
  }
  scan_gaps gaps;
  gaps.await_transactions(ctx, o.search);
  const auto records =
      write_export_chunks(ctx, request, is_csv ? record_file_format::csv : record_file_format::json_lines, file, gaps);
  const bool has_gaps = gaps.finish();
  const auto path = has_gaps ? o.file + ".partial" : o.file;
  if (file) file->commit(path);
  const auto summary = counted(records, "record") + " exported" + (file ? " to " + path : "");
  if (has_gaps) throw failure(exit_status::failed, "the export is incomplete: " + summary);
  ctx.note(summary);
  if (file && ctx.is_json()) context::print("{\"exported\":" + std::to_string(records) + "}\n");
}

}  // namespace

void add_record_export(command noun, context& ctx) {
  add_verb<export_command_options>(
      noun, ctx, "export", "Export a search as JSON Lines or CSV",
      [](command verb, export_command_options& o) {
        declare_record_search(verb, o.search);
        verb.add_option("file", o.file, "Output file (default: standard output)");
        verb.add_option("--format", o.format, "File format (default: csv for a .csv file, otherwise jsonl)")
            .one_of({"jsonl", "csv"});
        declare_record_columns(verb, o.columns, "Fields to add as CSV columns: value.id,header.source");
        verb.add_flag("--overwrite", o.overwrites, "Replace an existing file");
      },
      run_record_export);
}

}  // namespace jackdaw::cli
