// jackdaw record: the options of a search, and the report of its gaps.
#include "record.hpp"

#include <unistd.h>

#include <cstdio>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/stable_offsets.hpp"
#include "kit/terminal.hpp"

namespace jackdaw::cli {
namespace {

// Nothing if the position does not limit the search.
std::optional<position_spec> parse_search_bound(const std::string& option, const std::string& text,
                                                const std::string& unbounded) {
  if (text.empty() || text == unbounded) return std::nullopt;
  const auto bound = need(parse_position(text, wall_clock_ms()));
  if (bound.at == position_spec::kind::offset || bound.at == position_spec::kind::time) return bound;
  throw usage("invalid value for " + option + ": expected " + unbounded + ", an offset or time:TIME");
}

std::optional<position_spec> parse_search_end(const search_filter_options& o) {
  return o.until == "stable" ? std::nullopt : parse_search_bound("--until", o.until, "end");
}

// A scan has only a start, so the filter holds its other bound.
void add_search_bounds(scan_request& request, const search_filter_options& o) {
  const auto from = parse_search_bound("--from", o.from, "beginning");
  const auto until = parse_search_end(o);
  const bool is_forward = request.start.order == record_order::oldest_first;
  const auto is_time = [](const position_spec& bound) { return bound.at == position_spec::kind::time; };
  if (const auto& start = is_forward ? from : until)
    (is_time(*start) ? request.start.timestamp : request.start.at) = std::max<std::int64_t>(start->value, 0);
  // A time such as -1h stays text, so that a resumed resend repeats the same request.
  constexpr std::string_view time_prefix = "time:";
  if (from && is_time(*from)) request.filter.from_time = o.from.substr(time_prefix.size());
  if (until && is_time(*until)) request.filter.to_time = o.until.substr(time_prefix.size());
  const auto add_offset_condition = [&](const position_spec& bound, comparison op) {
    if (request.filter.match == condition_match::any)
      throw usage("--any cannot be used with an offset in --until, or in --from with --newest; use time:TIME");
    request.filter.conditions.push_back({{record_section::at}, op, std::to_string(bound.value)});
  };
  if (until && !is_time(*until)) add_offset_condition(*until, comparison::less);
  if (from && !is_time(*from) && !is_forward) add_offset_condition(*from, comparison::greater_or_equal);
}

}  // namespace

void declare_record_search(command verb, record_search_options& o) {
  verb.add_option("topic", o.topic, "Topic to search").required();
  declare_search_filter(verb, o);
}

void declare_search_filter(command verb, record_search_options& o) {
  auto& f = o.filter;
  verb.add_option("-w,--where", f.where, "Condition: 'value.amount > 100.00', 'header.trace-id exists' (repeatable)")
      .repeatable();
  verb.add_flag("--any", f.matches_any, "Match records that meet any --where condition (default: all)");
  verb.add_flag("-i,--ignore-case", f.ignores_case, "Ignore case in --where conditions");
  verb.add_option("--text", f.text, "The key, the value or a header contains this text (case-sensitive)");
  verb.add_flag("--malformed", f.is_malformed, "The value is invalid in its format");
  verb.add_option("-f,--from", f.from, "Start position: beginning (default), an offset, time:TIME");
  verb.add_option("-u,--until", f.until,
                  "Stop position, exclusive: end (default), stable (the last stable offset), an offset, time:TIME");
  verb.add_option("-p,--partitions", f.partitions, "Partitions to search: 0,3,5-7");
  verb.add_flag("--uncommitted", o.is_uncommitted, "Include the records of open and aborted transactions");
  declare_formats(verb, o.formats, readable_style_help);
}

scan_request scan_request_of(const record_search_options& o, const registry_client& registry, record_order order) {
  const auto& f = o.filter;
  if (o.is_uncommitted && f.until == "stable") throw usage("--until stable cannot be used with --uncommitted");
  scan_request request{o.topic};
  request.start = {.order = order, .is_read_committed = !o.is_uncommitted};
  if (!f.partitions.empty()) request.partitions = need(parse_partitions(f.partitions));
  if (!f.text.empty()) request.filter.text = f.text;
  request.filter.is_malformed = f.is_malformed;
  if (f.matches_any && f.where.size() > 1) request.filter.match = condition_match::any;
  for (const auto& text : f.where) {
    auto& condition = request.filter.conditions.emplace_back(need(parse_record_condition(text)));
    condition.ignores_case = f.ignores_case;
  }
  add_search_bounds(request, f);
  request.formats = record_formats_of(o.formats);
  request.formats.registry = &registry;
  return request;
}

void declare_record_columns(command verb, std::vector<std::string>& columns, std::string_view help) {
  verb.add_option("--columns", columns, help).delimiter(',').repeatable();
}

std::vector<record_field> parse_record_columns(const std::vector<std::string>& columns) {
  std::vector<record_field> fields;
  for (const auto& text : columns) fields.push_back(need(parse_record_field(text)));
  return fields;
}

std::string single_line(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\n') {
      out += "\\n";
    } else if (byte < ' ' || byte == 0x7f) {
      out += {'\\', 'x', digits[byte >> 4], digits[byte & 15]};
    } else {
      out += c;
    }
  }
  return out;
}

void warn_about_records(std::string_view text) {
  // A progress line may be on the terminal.
  std::fprintf(stderr, "%swarning: %s\n", ::isatty(STDERR_FILENO) != 0 ? "\r\033[K" : "", single_line(text).c_str());
}

std::string offset_range_text(partition_id partition, offset first, offset last) {
  return "partition " + std::to_string(partition.value()) + (first == last ? " offset " : " offsets ") +
         std::to_string(first.value()) + (first == last ? "" : " to " + std::to_string(last.value()));
}

void scan_gaps::await_transactions(context& ctx, const record_search_options& o) {
  const auto& f = o.filter;
  ignores_unstable_ = o.is_uncommitted || f.until == "stable";
  if (ignores_unstable_) return;
  const auto end = parse_search_end(f);
  const auto until = end && end->at == position_spec::kind::offset ? std::optional(offset{end->value}) : std::nullopt;
  const auto partitions = f.partitions.empty() ? std::vector<partition_id>() : need(parse_partitions(f.partitions));
  auto& client = ctx.client();
  const auto deadline = net::client::clock::now() + client.options().request_timeout;
  progress line;
  ignores_unstable_ = await_open_transactions(client, o.topic, partitions, until, [&] {
    if (line.is_due()) line.show("waiting for open transactions");
    return !interrupted() && net::client::clock::now() < deadline;
  });
}

void scan_gaps::add(const scan_request& request, const scan_page& page, const omissions& omitted) {
  if (!ignores_unstable_) unstable_ += page.unstable_offsets;
  for (const auto& range : page.skipped)
    warn("skipped " + offset_range_text(range.partition, range.first, range.last) + ": " + range.reason);
  has_skipped_ |= !page.skipped.empty();
  unavailable_ = page.unavailable;
  for (const auto& one : omitted) {
    if (unavailable_.empty()) omitted_.insert(one.reason);
  }
  if (!omitted.empty()) unavailable_reason_ = omitted.front().reason;
  if (request.filter.is_empty()) return;
  expects_undecoded_ = request.filter.is_malformed;
  merge_tested_conditions(tested_conditions_, page.tested_conditions);
  undecoded_ += page.undecoded_values;
  if (page.undecoded_reason) undecoded_reason_ = *page.undecoded_reason;
}

std::optional<std::string> scan_gaps::vacuous_negation(const record_filter& filter) const {
  for (const auto& condition : filter.conditions) {
    if (condition.op != comparison::not_equals && condition.op != comparison::not_contains) continue;
    const auto tested =
        std::ranges::find(tested_conditions_, admin::to_string(condition), &tested_condition::condition);
    if (tested != tested_conditions_.end() && !tested->is_compared) return tested->condition;
  }
  return std::nullopt;
}

bool scan_gaps::finish() const {
  if (unstable_ > 0) {
    warn("offsets not read because of open transactions: " + std::to_string(unstable_) +
         ". Increase --timeout to wait for them, or stop before them with --until stable. "
         "See: jackdaw txn explain --help");
  }
  for (const auto& reason : omitted_) warn(reason);
  if (!unavailable_.empty())
    warn("unavailable partitions: " + format_partitions(unavailable_) + ". " + unavailable_reason_);
  if (undecoded_ > 0)
    warn("keys or values searched without decoding: " + std::to_string(undecoded_) + ". " + undecoded_reason_);
  for (const auto& one : tested_conditions_) {
    if (one.is_compared) continue;
    warn("no tested record has a comparable value for the condition '" + one.condition +
         "'. Check the field's name and type.");
  }
  return unstable_ > 0 || has_skipped_ || !omitted_.empty() || !unavailable_.empty() ||
         (undecoded_ > 0 && !expects_undecoded_);
}

void add_record(command app, context& ctx) {
  const command noun = add_noun(app, "record", "Search, export, import and resend records");
  add_record_search(noun, ctx);
  add_record_export(noun, ctx);
  add_record_import(noun, ctx);
  add_record_resend(noun, ctx);
}

}  // namespace jackdaw::cli
