// jackdaw cluster events
#include <chrono>
#include <iostream>

#include "cluster.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/cluster_events.hpp"
#include "jackdaw/admin/event_sentences.hpp"
#include "kit/terminal.hpp"

namespace jackdaw::cli {
namespace {

struct events_options {
  std::string since;
  std::string topic;
  std::string group;
  std::int32_t limit = events::query{}.limit;
};

timestamp_ms parse_since(const std::string& text) {
  using namespace std::chrono;
  const timestamp_ms now{duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count()};
  // A duration that reaches back before 1970 is a time in milliseconds.
  if (const auto ago = parse_duration_ms(text); ago && *ago >= 0 && *ago < now.value) return subtract_ms(now, *ago);
  if (const auto at = parse_time_ms(text, now.value)) return {*at};
  throw usage("Invalid value \"" + text +
              "\" for --since: expected a duration such as 1h, or a time such as 2024-05-01T10:20:00Z");
}

void print_events_as_json(const std::vector<events::named_event>& list) {
  protocol::json_printer json;
  const auto put = [&json](std::string_view key, std::string_view value) {
    json.key(key);
    json.value(value);
  };
  json.begin_array();
  for (const auto& e : list) {
    json.begin_object();
    put("time", format_time(e.time.value));
    put("level", events::is_warning(e) ? "warning" : "info");
    put("message", to_string(e));
    put("sentence", admin::describe_event(e).sentence);
    put("event", e.type);
    for (const auto& f : e.fields) {
      json.key(f.key);
      std::visit([&json](const auto& value) { json.value(value); }, f.value);
    }
    json.end_object();
  }
  json.end_array();
  context::print(json);
}

// Lines, not a table: a table would cut the fields to the terminal's width.
void print_events_as_lines(const std::vector<events::named_event>& list) {
  for (const auto& e : list) {
    const auto described = admin::describe_event(e);
    context::print(format_time(e.time.value) + (events::is_warning(e) ? " WARN " : " INFO ") + described.sentence +
                   events::format_fields(described.details) + '\n');
  }
}

void list_events(context& ctx, const events_options& o) {
  events::query wanted{.limit = o.limit};
  if (!o.since.empty()) wanted.since = parse_since(o.since);
  if (!o.topic.empty()) wanted.topic = o.topic;
  if (!o.group.empty()) wanted.group = o.group;
  omissions omitted;
  const auto found = attempt([&] { return read_events(ctx.client(), wanted, omitted); });
  for (const auto& [broker, reason] : omitted)
    std::cerr << "Failed to read the events of broker " << broker.value() << ": " << reason << '\n';
  const auto& all = found.value();
  if (ctx.is_json()) return print_events_as_json(all);
  print_events_as_lines(all);
  if (all.empty())
    ctx.note("No matching events. Events are filtered by your ACLs, and older ones are only in the server logs.");
  if (std::ssize(all) == o.limit) ctx.note("Showing only the newest events. Increase --limit to see more.");
}

}  // namespace

void add_cluster_events(command noun, context& ctx) {
  add_verb<events_options>(
      noun, ctx, "events", "Show recent cluster events: admin changes, failovers, ISR changes and rebalances",
      [](command verb, events_options& o) {
        verb.add_option("--since", o.since, "Only events after this time or within this duration, such as 1h");
        verb.add_option("-t,--topic", o.topic, "Only events of this topic");
        verb.add_option("-g,--group", o.group, "Only events of this group");
        verb.add_option("--limit", o.limit, "Maximum number of events; the newest are shown").positive().show_default();
      },
      list_events);
}

}  // namespace jackdaw::cli
