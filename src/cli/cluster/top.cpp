// jackdaw top
#include <algorithm>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "kit/terminal.hpp"
#include "kit/verbs.hpp"
#include "top_view.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

constexpr std::size_t rows_without_terminal = 50;

struct top_options {
  std::string interval = "2s";
  std::vector<std::string> topics;
  std::vector<std::string> groups;
  bool internal = false;
  bool partitions = false;
  bool once = false;
};

struct sampler {
  coordinators directory;
  sample_scope scope;

  top_sample sample() { return sample_cluster(directory, scope); }
};

void wait(net::client& client, milliseconds time, int keys, screen* shown, bool& is_over) {
  const auto until = clock::now() + time;
  while (!is_over && !interrupted() && clock::now() < until) {
    const auto left = std::chrono::ceil<milliseconds>(until - clock::now());
    if (client.poll(std::min(left, milliseconds(250)), keys) && shown != nullptr) is_over = shown->is_quit_pressed();
  }
}

void print_json(const top_view& view) {
  protocol::json_printer json;
  print(json, view);
  context::print(json);
  std::fflush(stdout);
}

std::string text_of(const top_view& view, const top_options& o, const std::string& title) {
  const std::size_t height = terminal_height();
  return to_screen(view, title, o.partitions, terminal_width(), height == 0 ? rows_without_terminal : height);
}

void show_once(context& ctx, net::client& client, sampler& samples, const top_options& o, milliseconds interval) {
  auto before = samples.sample();
  bool is_over = false;
  wait(client, interval, -1, nullptr, is_over);
  auto now = samples.sample();
  const top_view view = cli::look(&before, now);
  if (ctx.is_json()) {
    print_json(view);
  } else {
    context::print(text_of(view, o, ""));
  }
}

// What fails meanwhile is shown in the first line, and tried again.
void show_live(context& ctx, net::client& client, sampler& samples, const top_options& o, milliseconds interval) {
  auto first = samples.sample();
  std::optional<top_sample> before;
  top_sample now = std::move(first);
  std::optional<screen> shown;
  if (!ctx.is_json()) shown.emplace();
  std::string trouble;
  bool is_over = false;
  while (!is_over && !interrupted()) {
    const top_view view = cli::look(before ? &*before : nullptr, now);
    const std::string title = trouble.empty() ? format_time(wall_clock_ms()).substr(11, 8) + "Z" : trouble;
    if (shown) shown->show(text_of(view, o, title));
    if (!shown && before) print_json(view);
    wait(client, interval, shown ? shown->keys() : -1, shown ? &*shown : nullptr, is_over);
    if (is_over || interrupted()) break;
    auto next = attempt([&] { return samples.sample(); });
    trouble = next ? "" : next.error().text;
    if (!next) continue;
    before = std::move(now);
    now = std::move(*next);
  }
}

void top(context& ctx, const top_options& o) {
  auto interval = need(parse_duration_ms(o.interval));
  if (interval < 100) throw usage("--interval must be at least 100ms");
  auto selection = parse_selection(o.topics);
  // A sample can be completed as soon as the cluster has fenced a stalled broker.
  if (!ctx.is_timeout_given) ctx.timeout = std::to_string(succession_time.count()) + "s";
  auto& client = ctx.client();
  catch_interrupts();
  sampler samples{coordinators(client), {std::move(selection), o.groups, o.internal}};
  const milliseconds pause{interval};
  return o.once ? show_once(ctx, client, samples, o, pause) : show_live(ctx, client, samples, o, pause);
}

}  // namespace

void add_top(command app, context& ctx) {
  add_verb<top_options>(
      app, ctx, "top", "Show live topic throughput, consumer lag, clients and slow requests",
      [](command verb, top_options& o) {
        verb.add_option("-i,--interval", o.interval, "Refresh interval, over which rates are measured").show_default();
        verb.add_option("-t,--topic", o.topics, "Filter by topic or partition: topic or topic:0,2-4").repeatable();
        verb.add_option("-g,--group", o.groups, "Filter by group").repeatable();
        verb.add_flag("-p,--partitions", o.partitions, "Show the busiest partitions instead of topics");
        verb.add_flag("--internal", o.internal, "Include internal topics");
        verb.add_flag("--once", o.once, "Print one screen after one interval, then exit");
        verb.footer("Press q or Ctrl-C to exit. With -o json, each refresh prints one JSON object on a single line.");
      },
      top);
}

}  // namespace jackdaw::cli
