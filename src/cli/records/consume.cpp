// jackdaw consume: records to standard output.
#include <unistd.h>

#include "consuming.hpp"
#include "format_options.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/record_format.hpp"
#include "kit/terminal.hpp"
#include "record_registry.hpp"
#include "registered_values.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

struct consume_options {
  std::vector<std::string> topics;
  std::string partitions;
  std::string from;
  std::string until;
  bool from_beginning = false;
  std::uint64_t count = 0;
  std::string format;
  bool prints_key = false;
  std::string null_text;
  std::string idle;
  bool committed = false;
  bool uncommitted = false;
  group_options group;
  format_options formats;
};

reading_plan plan_for(const consume_options& o) {
  reading_plan plan;
  plan.topics = o.topics;
  if (!o.partitions.empty()) {
    plan.partitions = need(parse_partitions(o.partitions));
  }
  const std::int64_t now_ms = wall_clock_ms();
  // Who names an end wants what is there, not what comes.
  std::string from = o.from.empty() ? (o.until.empty() && !o.from_beginning ? "end" : "beginning") : o.from;
  auto start = need(parse_position(from, now_ms));
  plan.from = start;
  if (!o.until.empty()) {
    plan.stops_at_stable_offset = o.until == "stable";
    plan.until = need(parse_position(plan.stops_at_stable_offset ? "end" : o.until, now_ms));
  }
  return plan;
}

std::int64_t idle_limit_ms(const consume_options& o) {
  if (o.idle.empty()) return std::int64_t{-1};
  return need(parse_duration_ms(o.idle));
}

void read(net::client& client, net::client_fetcher& fetcher, const offsets_by_topic& until, record_printer& out,
          const consume_options& o, std::int64_t idle_ms) {
  std::uint64_t records = 0;
  auto last_record = clock::now();
  auto last_check = last_record;
  const auto has_more = [&] { return !fetcher.is_done() && (o.count == 0 || records < o.count); };
  net::client_fetcher::on_record handler = [&](std::string_view topic, partition_id p, const protocol::record_view& r) {
    out.add(topic, p, r);
    return ++records != o.count && !interrupted();
  };
  while (!interrupted() && has_more()) {
    auto got = fetcher.step(poll_interval, handler);
    out.flush();
    if (!got && got.error().code == errc::out_of_range) {
      throw failure{exit_status::failed, got.error().detail + "; see: jackdaw topic describe --offsets"};
    }
    if (!got) throw failure(got.error());
    const auto now = clock::now();
    if (*got != 0) last_record = last_check = now;
    const bool is_idle = idle_ms >= 0 && now - last_record >= milliseconds(idle_ms);
    const bool is_stalled = !until.empty() && now - last_check >= client.options().request_timeout;
    if ((is_idle || is_stalled) && !o.uncommitted && has_more()) reject_hidden_records(client, fetcher, until);
    if (is_idle) return;
    if (is_stalled) last_check = now;
  }
  if (!until.empty() && has_more()) throw failure(exit_status::failed, "cancelled before the --until position");
}

// Where a partition starts of which the group has no offset.
std::optional<position_spec> group_start(const consume_options& o) {
  if (!o.partitions.empty() || !o.until.empty()) {
    throw usage("--partitions and --until cannot be used with --group, because the group assigns the partitions");
  }
  if (o.from.empty() && !o.from_beginning) return std::nullopt;
  return need(parse_position(o.from.empty() ? "beginning" : o.from, wall_clock_ms()));
}

// Null if the records are printed unchanged.
std::unique_ptr<registered_reader> reader_for(context& ctx, const consume_options& o) {
  if (o.formats == format_options{}) return nullptr;
  auto formats = record_formats_of(o.formats);
  if (o.formats.style.empty()) formats.style = schema::json_style::raw;
  if (formats.key == requested_format::automatic && o.formats.key.empty()) formats.key = requested_format::text;
  if (formats.value == requested_format::automatic && o.formats.value.empty() && o.formats.style.empty())
    formats.value = requested_format::text;
  const bool needs_registry = formats.key == requested_format::registry || formats.value == requested_format::registry;
  auto registry = needs_registry ? connect_registry(ctx) : connect_optional_registry(ctx);
  if (needs_registry) registry.get({.path = {"schemas", "types"}});
  formats.registry = &registry;
  return std::make_unique<registered_reader>(ctx, formats);
}

void consume_with_group(context& ctx, const consume_options& o, const record_format& format) {
  auto start = group_start(o);
  auto idle_ms = idle_limit_ms(o);
  const auto registered = reader_for(ctx, o);
  record_printer out(format, ctx.is_json(), registered.get());
  const reading_limits limits{o.count, idle_ms, !o.uncommitted};
  return consume_as_member(ctx, o.topics, o.group, start, limits, out);
}

std::string use_of(const consume_options& o) {
  const auto topic = o.topics.size() == 1 ? word_for_shell(o.topics.front()) : "TOPIC";
  return "consume " + topic + (o.group.name.empty() ? "" : " --group " + word_for_shell(o.group.name));
}

void consume(context& ctx, const consume_options& o) {
  ctx.use = use_of(o);
  if (o.committed && o.uncommitted) throw usage("--committed and --uncommitted are mutually exclusive");
  const std::string format = !o.format.empty() ? o.format : o.prints_key ? "%k\\t%v\\n" : "%v\\n";
  auto parsed = need(record_format::parse(format, o.null_text));
  if (!o.group.name.empty()) return consume_with_group(ctx, o, parsed);
  auto plan = plan_for(o);
  auto idle_ms = idle_limit_ms(o);
  auto& client = ctx.client();
  net::fetcher_options fetching;
  fetching.is_read_committed = !o.uncommitted;
  net::client_fetcher fetcher(client, fetching);
  const auto until = add_sources(client, plan, fetcher);
  const auto registered = reader_for(ctx, o);
  catch_interrupts();
  record_printer out(std::move(parsed), ctx.is_json(), registered.get());
  return read(client, fetcher, until, out, o, idle_ms);
}

void declare(command verb, consume_options& o) {
  verb.add_option("topics", o.topics, "Topics to consume").required();
  verb.add_option("-p,--partitions", o.partitions, "Partitions to consume: 0,3,5-7");
  verb.add_option(
      "-f,--from", o.from,
      "Start position: beginning, end (default without --until), an offset, -COUNT from the end, time:TIME");
  verb.add_flag("--from-beginning", o.from_beginning, "Same as --from beginning");
  verb.add_option("-u,--until", o.until,
                  "Stop position: end (as of startup), stable (the last stable offset), an offset, time:TIME");
  verb.add_option("-c,--count", o.count, "Exit after this many records").positive();
  verb.add_option("--idle", o.idle, "Exit after this long without records: 5s");
  verb.add_option("-F,--format", o.format,
                  "%t topic %p partition %o offset %k key %v value %h headers %T timestamp %D date, \\n");
  verb.add_flag("-k,--key", o.prints_key, "Print the key and a tab before the value");
  verb.add_option("--null", o.null_text, "Text to print for a null key or value");
  declare_formats(verb, o.formats, "JSON style of decimals, dates and similar (default: raw)");
  declare_group(verb, o.group);
  verb.add_flag("--committed", o.committed,
                "Use read_committed isolation: omit open and aborted transactions (default)");
  verb.add_flag("--uncommitted", o.uncommitted, "Include the records of open and aborted transactions");
  verb.footer(
      "--value-format registry decodes Avro, Protobuf and JSON Schema values with the schema registry.\n"
      "With -o json, each line is a JSON object. Without --until, Ctrl-C exits with status 0.");
}

}  // namespace

void add_consume(command app, context& ctx) {
  add_verb<consume_options>(app, ctx, "consume", "Consume records and print them", declare, consume);
}

}  // namespace jackdaw::cli
