// jackdaw record resend
#include <boost/json/serialize.hpp>
#include <charconv>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/bulk_resend.hpp"
#include "jackdaw/admin/record_writes.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "record.hpp"
#include "record_registry.hpp"
#include "state_file.hpp"

namespace jackdaw::cli {
namespace {

struct resend_command_options {
  record_search_options search;
  std::vector<std::string> selection;
  std::string to;
  bool removes_headers = false;
  bool skips_resent = false;
  bool includes_resent = false;
  std::int32_t rate = 100;
  std::string key;
  bool has_key = false;
  std::string value;
  bool has_value = false;
  bool is_dry_run = false;
  bool yes = false;
  resume_options resume;
};

resend_position parse_resend_position(const std::string& text) {
  std::int32_t partition = -1;
  std::int64_t at = -1;
  const char* const end = text.data() + text.size();
  const char* const colon = std::from_chars(text.data(), end, partition).ptr;
  if (colon == end || *colon != ':' || std::from_chars(colon + 1, end, at).ptr != end || partition < 0 || at < 0)
    throw usage("invalid record '" + text + "': expected PARTITION:OFFSET");
  return {partition_id{partition}, offset{at}};
}

// A token keeps its own offsets and condition values, so it would silently override changed arguments.
std::string resend_identity(const resend_command_options& o) {
  const auto& f = o.search.filter;
  const auto& formats = o.search.formats;
  boost::json::array words{"resend",
                           o.search.topic,
                           o.to,
                           f.text,
                           f.from,
                           f.until,
                           f.partitions,
                           f.matches_any,
                           f.ignores_case,
                           f.is_malformed,
                           formats.window,
                           formats.message,
                           formats.key_message,
                           formats.window_size};
  for (const auto* list : {&f.where, &o.selection}) {
    for (const auto& word : *list) words.emplace_back(word);
  }
  return boost::json::serialize(words);
}

// Returns the number of offsets.
std::int64_t report_unsent(const std::string& verdict, const std::vector<unsent_records>& ranges) {
  std::int64_t count = 0;
  for (const auto& range : ranges) {
    warn_about_records(verdict + ' ' + offset_range_text(range.partition, range.first, range.last) + ": " +
                       range.reason);
    count += range.last - range.first + 1;
  }
  return count;
}

void add_resend_gaps(scan_gaps& gaps, const resend_request& request, const resend_search_gaps& found) {
  scan_page page;
  page.unstable_offsets = found.unstable_offsets;
  page.undecoded_values = found.undecoded_values;
  page.undecoded_reason = found.undecoded_reason;
  page.tested_conditions = found.tested_conditions;
  omissions omitted;
  for (const auto& warning : found.warnings) omitted.push_back({broker_id{-1}, warning});
  gaps.add(request.search, page, omitted);
}

// Steps and pages can repeat a notice.
struct resend_notices {
  std::set<std::string> printed;

  void print(const std::vector<std::string>& notices) {
    for (const auto& text : notices) {
      if (printed.insert(text).second) warn_about_records(text);
    }
  }
};

failure incomplete_resend_search() {
  return {exit_status::failed, "the search could not check all records, so matching records may not have been resent"};
}

struct resend_totals {
  std::map<std::string, resend_destination> destinations;
  std::int64_t records = 0;
  std::int64_t skipped = 0;
  std::string snapshot;
  bool has_gaps = false;
};

resend_totals preview_whole_resend(context& ctx, const resend_command_options& o, resend_request request,
                                   resend_notices& notices) {
  resend_totals totals;
  scan_gaps gaps;
  if (o.selection.empty()) gaps.await_transactions(ctx, o.search);
  progress line;
  do {
    auto memory = cli_record_memory();
    const auto page = preview_resend(ctx.client(), request, memory);
    if (page.snapshot) totals.snapshot = *page.snapshot;
    add_resend_gaps(gaps, request, page);
    notices.print(page.notices);
    totals.skipped += report_unsent("cannot resend", page.skipped);
    for (const auto& one : page.destinations) {
      auto& sum = totals.destinations[one.topic];
      sum = {one.topic, sum.records + one.records, sum.bytes + one.bytes, one.problem};
      totals.records += one.records;
    }
    request.token = page.next_token.value_or("");
    if (line.is_due()) line.show("previewing: " + std::to_string(page.remaining_offsets) + " offsets left");
  } while (!request.token.empty());
  totals.has_gaps = gaps.finish();
  // A misspelled field would resend everything, which cannot be undone.
  if (const auto condition = gaps.vacuous_negation(request.search.filter); condition && totals.records > 0) {
    throw usage("the condition '" + single_line(*condition) +
                "' excludes no record, because none has a comparable field; correct the field, or use 'missing'");
  }
  return totals;
}

void print_resend_totals(const context& ctx, const resend_totals& totals) {
  table rows({{"destination"}, {"records"}, {"bytes"}, {"problem"}});
  for (const auto& [topic, sum] : totals.destinations)
    rows.add({single_line(topic), sum.records, sum.bytes, sum.problem ? cell(*sum.problem) : cell()});
  if (ctx.is_json() || !rows.empty()) ctx.print(rows);
  std::fflush(stdout);
}

// Only usable destinations are confirmed, so one invalid header does not block the other records.
std::vector<std::string> confirm_resend(const resend_command_options& o, const resend_totals& totals) {
  std::vector<std::string> topics;
  std::uint64_t records = 0;
  for (const auto& [topic, sum] : totals.destinations) {
    if (sum.problem) continue;
    topics.push_back(topic);
    records += static_cast<std::uint64_t>(sum.records);
  }
  if (topics.empty()) {
    if (totals.destinations.empty()) throw failure(exit_status::failed, "none of the records can be resent");
    const auto& [topic, sum] = *totals.destinations.begin();
    throw failure(exit_status::failed, "no destination topic exists or is authorized: topic '" + single_line(topic) +
                                           "' returned " + *sum.problem);
  }
  if (o.yes) return topics;
  const auto what = counted(records, "record") + " to " + counted(topics.size(), "topic");
  const auto reply = confirm("Resend " + what + '?');
  if (!reply) throw usage("this would resend " + what + "; add --yes to confirm");
  if (!*reply) throw failure(exit_status::failed, "cancelled; nothing was written");
  return topics;
}

record_input replacement_input(context& ctx, const std::string& topic, protocol::record_part part,
                               const std::string& text, const record_formats& formats,
                               const std::optional<record_content>& original) {
  auto input = record_input_of(part, formats);
  input.text = text;
  const auto wanted = part == protocol::record_part::key ? formats.key : formats.value;
  if (wanted != requested_format::automatic) return input;
  if (original && original->schema_id) {
    input.format = input_format::registry;
  } else if (original && (original->fallback_reason || original->format == content_format::hex)) {
    const std::string name(protocol::name_of(part));
    throw usage("cannot detect the format of the " + name + "; specify --" + name + "-format");
  } else {
    reject_default_format(ctx, topic, {part});
  }
  return input;
}

void resend_edited_record(context& ctx, const resend_command_options& o, const resend_request& request,
                          resend_notices& notices) {
  const auto& topic = request.confirmed_topics.front();
  const auto& formats = request.search.formats;
  const record_address source{o.search.topic, request.selection.front().partition, request.selection.front().at};
  auto memory = cli_record_memory();
  const auto original = admin::read_record(ctx.client(), source, formats, memory);
  record_edits edits{.proto_file = formats.proto_file, .registry = formats.registry};
  if (o.has_key) edits.key = replacement_input(ctx, topic, protocol::record_part::key, o.key, formats, original.key);
  if (o.has_value)
    edits.value = replacement_input(ctx, topic, protocol::record_part::value, o.value, formats, original.value);
  const resend_target target{topic, std::nullopt, o.removes_headers, o.search.is_uncommitted, original.timestamp};
  const auto sent = attempt([&] { return resend_record(ctx.client(), source, target, memory, edits); });
  // A network connection can close after the leader has appended the record.
  if (!sent && sent.error().status != exit_status::unreachable) throw failure(sent.error());
  if (!sent || sent->unknown_because) {
    throw failure(sent ? exit_status::failed : exit_status::unreachable,
                  "the record may have been written: " + (sent ? *sent->unknown_because : sent.error().text),
                  "check topic " + topic + " before you retry");
  }
  if (sent->warning) notices.print({*sent->warning});
  const auto& at = sent->address;
  ctx.note("1 record written to " + topic + ' ' + offset_range_text(at.partition, at.at, at.at));
  if (ctx.is_json()) context::print("{\"written\":1,\"rejected\":0,\"skipped\":0,\"complete\":true}\n");
}

resend_request resend_request_of(const resend_command_options& o, const registry_client& registry) {
  if (!o.selection.empty() && o.search.filter != search_filter_options{})
    throw usage("--record cannot be used with the options of a search");
  if ((o.has_key || o.has_value) && (o.selection.size() != 1 || !o.resume.state.empty()))
    throw usage("--set-key and --set-value require exactly one --record, and cannot be used with --state");
  if (o.skips_resent && o.includes_resent) throw usage("--skip-resent and --include-resent are mutually exclusive");
  resend_request request{scan_request_of(o.search, registry)};
  for (const auto& text : o.selection) request.selection.push_back(parse_resend_position(text));
  if (!o.to.empty()) request.destination = o.to;
  request.removes_dead_letter_headers = o.removes_headers;
  request.allows_uncommitted = o.search.is_uncommitted;
  // An edited record is not a repetition of the original.
  request.skips_resent = !o.includes_resent && !o.has_key && !o.has_value;
  request.records_per_second = o.rate;
  return request;
}

// True if the search can have missed records.
bool write_resend_steps(context& ctx, const resume_options& resume, state_file& state, resend_request request,
                        resend_notices& notices) {
  scan_gaps gaps;
  const auto step = [&](write_checkpoint& checkpoint, bool accepts_duplicates) {
    request.token = checkpoint.token;
    request.accepts_duplicates = accepts_duplicates;
    auto memory = cli_record_memory();
    const auto done = resend_step(ctx.client(), request, memory);
    if (done.uncertain) return write_step_outcome{done.uncertain};
    add_resend_gaps(gaps, request, done);
    notices.print(done.notices);
    checkpoint.skipped += report_unsent("skipped", done.skipped);
    checkpoint.rejected += report_unsent("rejected", done.rejected);
    checkpoint.written = done.resent_records;
    request.token = checkpoint.token = done.next_token.value_or("");
    checkpoint.is_complete = !done.next_token;
    return write_step_outcome{std::nullopt, done.wait_ms};
  };
  // The first step writes nothing. Its token holds the confirmed topics and offsets, which a resumed run needs.
  auto start = state.saved().value_or(write_checkpoint{});
  if (!state.saved()) step(start, false);
  const auto done = attempt([&] { run_write_steps(ctx, state, resume, start, step); });
  if (done) return gaps.finish();
  // If this fails too, the lease expires.
  if (done.error().status != exit_status::unreachable) (void)attempt([&] { pause_resend(ctx.client(), request); });
  throw failure(done.error());
}

void run_record_resend(context& ctx, const resend_command_options& o) {
  const auto registry = connect_optional_registry(ctx);
  auto request = resend_request_of(o, registry);
  state_file state(o.is_dry_run ? "" : o.resume.state, resend_identity(o));
  resend_notices notices;
  bool has_preview_gaps = false;
  if (!state.saved()) {
    const auto totals = preview_whole_resend(ctx, o, request, notices);
    if (o.is_dry_run || !ctx.is_json()) print_resend_totals(ctx, totals);
    if (o.is_dry_run) return ctx.note("dry run: nothing was written");
    if (totals.records == 0 && totals.skipped == 0) {
      if (ctx.is_json()) context::print("{\"written\":0,\"rejected\":0,\"skipped\":0,\"complete\":true}\n");
      if (totals.has_gaps) throw incomplete_resend_search();
      return ctx.note("no records found");
    }
    request.confirmed_topics = confirm_resend(o, totals);
    if (o.has_key || o.has_value) return resend_edited_record(ctx, o, request, notices);
    request.snapshot = totals.snapshot;
    has_preview_gaps = totals.has_gaps;
  }
  const bool has_gaps = write_resend_steps(ctx, o.resume, state, request, notices);
  if (has_gaps || has_preview_gaps) throw incomplete_resend_search();
}

void declare_record_resend(command verb, resend_command_options& o) {
  declare_record_search(verb, o.search);
  verb.add_option("-r,--record", o.selection, "Records to resend instead of a search: PARTITION:OFFSET,...")
      .delimiter(',')
      .repeatable();
  verb.add_option("--to", o.to, "Destination topic (default: the original topic in the dead-letter headers)");
  verb.add_flag("--remove-dead-letter-headers", o.removes_headers, "Omit the dead-letter headers from the copies");
  verb.add_flag("--skip-resent", o.skips_resent, "Skip records that were already resent to the destination (default)");
  verb.add_flag("--include-resent", o.includes_resent, "Also write records that were already resent");
  verb.add_option("--rate", o.rate, "Maximum records per second").positive().show_default();
  verb.add_option("--set-key", o.key, "Replace the key of one --record").notes_given(o.has_key);
  verb.add_option("--set-value", o.value, "Replace the value of one --record").notes_given(o.has_value);
  verb.add_flag("--dry-run", o.is_dry_run, "Show the destinations and counts without writing");
  verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
  declare_resume(verb, o.resume);
}

}  // namespace

void add_record_resend(command noun, context& ctx) {
  add_verb<resend_command_options>(noun, ctx, "resend", "Resend records to their original topics or another topic",
                                   declare_record_resend, run_record_resend);
}

}  // namespace jackdaw::cli
