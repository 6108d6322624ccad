#include "scenario.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::sim {
namespace {

using words = std::vector<std::string_view>;

constexpr const char* shape_names[] = {"combined", "apart", "mixed", "any"};

words words_of(std::string_view line) {
  words out;
  while (true) {
    const auto start = line.find_first_not_of(' ');
    if (start == std::string_view::npos) return out;
    line.remove_prefix(start);
    const auto end = std::min(line.find(' '), line.size());
    out.push_back(line.substr(0, end));
    line.remove_prefix(end);
  }
}

error bad(std::string what) { return fail(errc::invalid_argument, std::move(what)); }

constexpr option_rule topic_options[] = {{"partitions", option_type::count, "1"},
                                         {"replicas", option_type::count, "1"}};
constexpr option_rule network_options[] = {{"delay", option_type::wait, "50us-400us"},
                                           {"late", option_type::percent, "1%"},
                                           {"late_max", option_type::wait, "20ms"},
                                           {"doubled", option_type::percent, "0%"},
                                           {"backoff", option_type::percent, "0%"}};

constexpr option_rule infrastructure_options[] = {{"round_trip", option_type::wait, "0ms-300ms"},
                                                  {"handshake", option_type::count, "0-5"},
                                                  {"fsync", option_type::wait, "0ms-1s"},
                                                  {"firewall", option_type::percent, "50%"}};

constexpr option_rule link_options[] = {
    {"plan", option_type::word, "migration", "migration failover truncated recopied expired recreated aged"},
    {"round_trip", option_type::wait, "0ms-80ms"},
    {"throttled", option_type::percent, "0%"},
    {"old_epochs", option_type::percent, "0%"},
    {"trimmed", option_type::percent, "0%"}};

constexpr option_rule clone_options[] = {
    {"stopped", option_type::percent, "30%"}, {"rolled_back", option_type::percent, "40%"},
    {"moved", option_type::percent, "40%"},   {"read_only", option_type::percent, "20%"},
    {"delay", option_type::wait, "1s-5s"},    {"runs", option_type::wait, "6s"},
    {"silent", option_type::percent, "50%"}};

result<option_values> parse_options(std::span<const option_rule> rules, std::span<const std::string_view> given) {
  option_values values;
  for (const auto& rule : rules) values.set(rule.name, *parse_option(rule, rule.otherwise));
  words seen;
  for (const auto item : given) {
    const auto equals = item.find('=');
    const auto name = item.substr(0, equals);
    if (equals == std::string_view::npos) return bad(fmt::format("'{}' is not a name=value", item));
    const auto rule = std::find_if(rules.begin(), rules.end(), [&](const auto& r) { return r.name == name; });
    if (rule == rules.end()) return bad(fmt::format("there is no option '{}' here", name));
    if (std::find(seen.begin(), seen.end(), name) != seen.end()) return bad(fmt::format("{} is given twice", name));
    seen.push_back(name);
    auto v = parse_option(*rule, item.substr(equals + 1));
    if (!v) return v.error();
    values.set(name, std::move(*v));
  }
  return values;
}

result<void> parse_kind(scenario& s, int number, bool is_fault, const words& line) {
  const auto kinds = is_fault ? fault_kinds() : workload_kinds();
  if (line.size() < 2) return bad(fmt::format("{} of which kind?", line[0]));
  const auto kind = std::find_if(kinds.begin(), kinds.end(), [&](const auto& k) { return k.name == line[1]; });
  if (kind == kinds.end()) return bad(fmt::format("there is no {} '{}'", line[0], line[1]));
  auto options = parse_options(kind->options, std::span(line).subspan(2));
  if (!options) return options.error();
  s.lines.push_back({number, is_fault, std::string(kind->name), std::move(*options)});
  return {};
}

// What begins with `config:` is for the topic itself.
result<void> parse_topic(scenario& s, const words& line) {
  if (line.size() < 2) return bad("a topic needs a name");
  topic_plan t;
  t.name = line[1];
  words plain;
  constexpr std::string_view mark = "config:";
  for (const auto item : std::span(line).subspan(2)) {
    const auto equals = item.find('=');
    if (!item.starts_with(mark)) {
      plain.push_back(item);
    } else if (equals == std::string_view::npos) {
      return bad(fmt::format("'{}' is not config:name=value", item));
    } else {
      t.configs.emplace_back(item.substr(mark.size(), equals - mark.size()), item.substr(equals + 1));
    }
  }
  const auto options = parse_options(topic_options, plain);
  if (!options) return options.error();
  t.partitions = static_cast<std::int32_t>(options->count("partitions"));
  t.replicas = static_cast<std::int16_t>(options->count("replicas"));
  s.topics.push_back(std::move(t));
  return {};
}

result<void> parse_network(scenario& s, const words& line) {
  const auto options = parse_options(network_options, std::span(line).subspan(1));
  if (!options) return options.error();
  s.network.delay_min = duration(options->range("delay").low);
  s.network.delay_max = duration(options->range("delay").high);
  s.network.late_permille = static_cast<std::uint64_t>(options->count("late")) * 10;
  s.network.late_max = duration(options->count("late_max"));
  s.network.doubled_permille = static_cast<std::uint64_t>(options->count("doubled")) * 10;
  s.network.backoff_permille = static_cast<std::uint64_t>(options->count("backoff")) * 10;
  return {};
}

result<void> parse_directive(std::optional<option_values>& to, std::span<const option_rule> rules, const words& line) {
  auto options = parse_options(rules, std::span(line).subspan(1));
  if (!options) return options.error();
  to = std::move(*options);
  return {};
}

std::optional<line_scope> scope_named(std::string_view word) {
  if (word == "source" || word == "original") return line_scope::source;
  if (word == "destination" || word == "copy") return line_scope::destination;
  return word == "later" ? std::optional(line_scope::later) : std::nullopt;
}

result<void> parse_scoped(scenario& s, int number, line_scope scope, const words& line) {
  const bool is_of_clone = line[0] == "original" || line[0] == "copy";
  if (!(is_of_clone ? s.clone : s.link))
    return bad(fmt::format("'{}' requires an earlier '{}' line", line[0], is_of_clone ? "clone" : "link"));
  const bool may_be_fault = scope != line_scope::later;
  const bool is_fault = may_be_fault && line.size() > 1 && line[1] == "fault";
  if (!is_fault && (line.size() < 2 || line[1] != "workload"))
    return bad(fmt::format("expected 'workload'{} after '{}'", may_be_fault ? " or 'fault'" : "", line[0]));
  auto parsed = parse_kind(s, number, is_fault, words(line.begin() + 1, line.end()));
  if (parsed) s.lines.back().scope = scope;
  return parsed;
}

result<std::int64_t> parse_single(const words& line, option_type type) {
  if (line.size() != 2) return bad(fmt::format("{} takes one value", line[0]));
  auto v = parse_option({line[0], type, {}}, line[1]);
  if (!v) return v.error();
  return v->range.low;
}

// What a line answers with yes or no; null: it is none of those.
bool* question(scenario& s, std::string_view what) {
  if (what == "in_sync") return &s.must_be_in_sync;
  if (what == "keeps_acks_one") return &s.must_keep_acks_one;
  if (what == "migrates") return &s.may_migrate;
  if (what == "object_store") return &s.has_object_store;
  if (what == "restores") return &s.must_restore;
  if (what == "remembers") return &s.must_remember;
  return what == "metadata_disk" ? &s.has_metadata_disk : nullptr;
}

result<void> parse_line(scenario& s, int number, const words& line) {
  const auto what = line[0];
  if (what == "workload" || what == "fault") return parse_kind(s, number, what == "fault", line);
  if (const auto scope = scope_named(what)) return parse_scoped(s, number, *scope, line);
  if (what == "link") return parse_directive(s.link, link_options, line);
  if (what == "clone") return parse_directive(s.clone, clone_options, line);
  if (what == "topic") return parse_topic(s, line);
  if (what == "infrastructure") return parse_directive(s.infrastructure, infrastructure_options, line);
  if (what == "network") return parse_network(s, line);
  if (what == "setting" || what == "broker_setting") {
    if (line.size() != 2 || line[1].find('=') == std::string_view::npos)
      return bad(fmt::format("{} takes one name=value", what));
    (what == "setting" ? s.settings : s.broker_settings).emplace_back(line[1]);
    return {};
  }
  if (bool* const answer = question(s, what)) {
    if (line.size() != 2 || (line[1] != "yes" && line[1] != "no")) return bad(fmt::format("{} is yes or no", what));
    *answer = line[1] == "yes";
    return {};
  }
  if (what == "moves") {
    const auto most = parse_single(line, option_type::count);
    if (!most) return most.error();
    s.moves_max = *most;
    return {};
  }
  if (what == "shape") {
    const auto shape = parse_shape(line.size() == 2 ? line[1] : std::string_view());
    if (!shape) return shape.error();
    s.shape = *shape;
    return {};
  }
  const bool is_time = what == "time" || what == "settle";
  if (!is_time && what != "nodes" && what != "directories")
    return bad(fmt::format("'{}' is no beginning of a line", what));
  const auto n = parse_single(line, is_time ? option_type::wait : option_type::count);
  if (!n) return n.error();
  if (what == "time") s.time = duration(*n);
  if (what == "settle") s.settle = duration(*n);
  if (what == "nodes") s.nodes = static_cast<int>(*n);
  if (what == "directories") s.directories = static_cast<int>(*n);
  if (s.nodes < 1 || s.nodes > 9) return bad("nodes is 1 to 9");
  if (s.directories < 1 || s.directories > 9) return bad("directories is 1 to 9");
  return {};
}

}  // namespace

const char* name_of(cluster_shape shape) noexcept { return shape_names[static_cast<std::size_t>(shape)]; }

result<cluster_shape> parse_shape(std::string_view text) {
  const auto found = std::find(std::begin(shape_names), std::end(shape_names), text);
  if (found == std::end(shape_names))
    return bad(fmt::format("shape is '{}', not one of: combined apart mixed any", text));
  return static_cast<cluster_shape>(found - std::begin(shape_names));
}

result<scenario> parse_scenario(std::string_view name, std::string_view file, std::string_view text) {
  scenario s;
  s.name = name;
  int number = 0;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    auto line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    ++number;
    line = line.substr(0, line.find('#'));
    const auto parts = words_of(line);
    if (parts.empty()) continue;
    if (auto ok = parse_line(s, number, parts); !ok) {
      return fail(ok.error().code, fmt::format("{}:{}: {}", file, number, ok.error().detail));
    }
  }
  return s;
}

}  // namespace jackdaw::sim
