// jackdaw top
#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/groups.hpp"
#include "kit/terminal.hpp"
#include "kit/verbs.hpp"
#include "top_activity.hpp"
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

void add_brokers(const net::cluster_metadata& metadata, top_sample& out) {
  out.cluster_id = metadata.cluster_id();
  for (const auto& b : metadata.brokers()) {
    out.brokers.push_back({b.id, to_string(b.at), b.id == metadata.controller()});
  }
}

std::set<topic_partition> partitions_of(const net::cluster_metadata& metadata, const top_options& o,
                                        const partition_selection& selection, top_sample& out) {
  std::set<topic_partition> partitions;
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      if (p.in_sync.size() < p.replicas.size()) ++out.under_replicated;
      if (p.leader.value() < 0) ++out.without_leader;
      if (topic.is_internal && !o.internal) continue;
      if (is_selected(selection, {name, p.id})) partitions.insert({name, p.id});
    }
  }
  return partitions;
}

class sampler {
 public:
  sampler(net::client& client, const top_options& o, partition_selection selection)
      : client_(client), directory_(client), o_(o), selection_(std::move(selection)) {}

  top_sample sample() {
    top_sample out;
    need(client_.refresh_metadata(std::nullopt));
    add_brokers(client_.metadata(), out);
    ask_activity(client_, out);
    const auto partitions = partitions_of(client_.metadata(), o_, selection_, out);
    // Commits first: then no lag is below what it was.
    add_groups(out);
    auto ends = log_ends_of_known(client_, partitions);
    out.at_ms = std::chrono::duration_cast<milliseconds>(clock::now().time_since_epoch()).count();
    for (const auto& [tp, end] : ends) {
      const auto* known = client_.metadata().partition(tp.first, tp.second);
      out.partitions[tp] = {end.value(), known != nullptr ? known->leader : broker_id{}};
    }
    return out;
  }

 private:
  void add_groups(top_sample& out) {
    auto listed = list_groups(client_, {}, {});
    std::vector<std::string> names;
    for (const auto& g : listed) {
      const bool is_wanted =
          o_.groups.empty() || std::find(o_.groups.begin(), o_.groups.end(), g.name) != o_.groups.end();
      // Other groups keep no offsets of their own here.
      const bool has_offsets = g.type.empty() || g.type == "classic" || g.type == "consumer" || g.type == "streams";
      if (!is_wanted || !has_offsets) continue;
      out.groups[g.name].state = g.state;
      names.push_back(g.name);
    }
    if (names.empty()) return;
    auto committed = fetch_committed(directory_, names);
    for (auto& [name, offsets] : committed) out.groups[name].committed = std::move(offsets);
  }

  net::client& client_;
  coordinators directory_;
  const top_options& o_;
  partition_selection selection_;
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
  const top_view view = look(&before, now);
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
    const top_view view = look(before ? &*before : nullptr, now);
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
  auto& client = ctx.client();
  catch_interrupts();
  sampler samples(client, o, std::move(selection));
  const milliseconds pause{interval};
  return o.once ? show_once(ctx, client, samples, o, pause) : show_live(ctx, client, samples, o, pause);
}

}  // namespace

void add_top(command app, context& ctx) {
  add_verb<top_options>(
      app, ctx, "top", "Show live topic throughput, consumer lag and slow requests",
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
