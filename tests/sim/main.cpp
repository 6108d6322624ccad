// jackdaw-sim: scenarios with seeds (docs/development/simulator.md).
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdio>

#include "apart.hpp"
#include "cluster_layout.hpp"
#include "scenario_files.hpp"
#include "shorten.hpp"

namespace {

using namespace jackdaw;
using namespace jackdaw::sim;

struct arguments {
  std::uint64_t seed = 1;
  std::size_t seeds = 0;  // 0: one for each scenario
  std::size_t jobs = 1;
  std::vector<std::string> scenarios;
  std::string planted;
  std::string time;
  std::string shape = "any";
  std::vector<int> without;
  std::uint64_t strikes = UINT64_MAX;
  bool is_once = false;
  bool wants_plants = false;
  bool wants_scenarios = false;
  bool is_short = false;
  bool is_aloud = false;
  bool keeps_going = false;
  bool prints_hashes = false;
};

struct totals {
  std::size_t runs = 0;
  std::map<std::string, std::uint64_t> shapes;
  std::map<std::string, std::uint64_t> faults;
  duration simulated{};
  std::uint64_t steps = 0;
  std::uint64_t facts = 0;

  void add(const run_plan& plan, const run_outcome& o) {
    ++runs;
    ++shapes[name_of(plan.scenario.shape)];
    for (const auto& [name, count] : o.faults) faults[name] += count;
    simulated += o.simulated;
    steps += o.steps;
    facts += o.facts;
  }
  void print(double wall_s) const {
    fmt::print("{} seeds, {:.2f} simulated hours in {:.1f} s; {} events, {} facts checked\n", runs,
               static_cast<double>(simulated.count()) / 3.6e12, wall_s, steps, facts);
    for (const auto& [name, count] : shapes) fmt::print("  {:8} {}\n", count, name);
    for (const auto& [name, count] : faults) fmt::print("  {:8} {}\n", count, name);
  }
};

void print_hash(const run_plan& plan, const run_outcome& o) {
  fmt::print("hash {:016x} scenario={} shape={} seed={} steps={}\n", o.hash, plan.scenario.name,
             name_of(plan.scenario.shape), plan.seed, o.steps);
}

void print_failure(const run_plan& plan, const std::string& name, const run_outcome& o) {
  fmt::print("\nseed {} of scenario {}, {}, found something:\n", plan.seed, name, name_of(plan.scenario.shape));
  for (const auto& v : o.violations) fmt::print("  at {} s: {}: {}\n", in_seconds(v.at), v.rule, v.what);
  std::fflush(stdout);
}

void print_shortest(const run_plan& plan, const std::string& name, const run_outcome& o) {
  const auto s = shorten(plan, o);
  fmt::print("\nThe shortest of {} runs: {} faults, {} s\n", s.tried, s.outcome.strikes,
             in_seconds(s.outcome.simulated));
  for (const auto& v : s.outcome.violations) fmt::print("  at {} s: {}: {}\n", in_seconds(v.at), v.rule, v.what);
  for (const auto& line : s.outcome.last_events) fmt::print("{}\n", line);
  fmt::print("\n{}\n{}\n", command_of(s.plan, name), command_of(plan, name));
}

int list(const arguments& a) {
  if (a.wants_scenarios) {
    for (const auto& name : scenario_names()) fmt::print("{}\n", name);
  }
  if (a.wants_plants) {
    for (const auto& p : all_plants()) fmt::print("{:32} {} (scenario {})\n", p.name, p.what, p.scenario);
  }
  return 0;
}

result<std::vector<scenario>> load(const arguments& a, const plant* planted) {
  auto names = a.scenarios;
  if (names.empty() && planted != nullptr) names.emplace_back(planted->scenario);
  if (names.empty()) names = scenario_names();
  std::vector<scenario> out;
  for (const auto& name : names) {
    auto s = load_scenario(name);
    if (!s) return s.error();
    s->name = name;
    if (s->shape == cluster_shape::any) s->shape = *parse_shape(a.shape);
    out.push_back(std::move(*s));
  }
  return out;
}

std::optional<duration> time_of(const arguments& a) {
  const auto parsed = parse_option({"--time", option_type::wait, {}}, a.time);
  if (parsed) return duration(parsed->range.low);
  fmt::print(stderr, "{}\n", to_string(parsed.error()));
  return std::nullopt;
}

int run_seeds(const arguments& a, const std::vector<scenario>& scenarios, std::optional<duration> time,
              const plant* planted) {
  // Seed after seed, each with the next scenario.
  const auto plan_of = [&](std::size_t i) {
    return run_plan{with_shape(scenarios[i % scenarios.size()], a.seed + i),
                    a.seed + i,
                    {a.without.begin(), a.without.end()},
                    a.strikes,
                    time,
                    planted,
                    a.is_aloud};
  };
  fmt::print("seeds {} to {}\n", a.seed, a.seed + a.seeds - 1);
  std::fflush(stdout);
  const auto began = std::chrono::steady_clock::now();
  totals sum;
  std::optional<std::size_t> failed;
  run_outcome found;
  run_all(a.seeds, a.jobs, a.is_once || a.is_aloud || planted != nullptr ? repeat::once : repeat::twice, plan_of,
          [&](std::size_t i, const run_outcome& o) {
            sum.add(plan_of(i), o);
            if (a.prints_hashes) print_hash(plan_of(i), o);
            if (o.violations.empty()) return true;
            if (failed) print_failure(plan_of(*failed), plan_of(*failed).scenario.name, found);
            failed = i;
            found = o;
            return a.keeps_going;
          });
  if (failed) {
    const auto plan = plan_of(*failed);
    print_failure(plan, plan.scenario.name, found);
    if (planted == nullptr && !a.is_short && !a.is_aloud) print_shortest(plan, plan.scenario.name, found);
  }
  sum.print(std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  if (planted == nullptr) return failed ? 1 : 0;
  if (!failed) return fmt::print("{} was not caught\n", planted->name), 1;
  fmt::print("{} was caught after {} seeds, by: {}\n", planted->name, sum.runs, found.violations.front().rule);
  return 0;
}

int run(arguments a) {
  const auto* planted = a.planted.empty() ? nullptr : find_plant(a.planted);
  if (!a.planted.empty() && planted == nullptr) {
    fmt::print(stderr, "there is no mistake {}: --list-plants names them\n", a.planted);
    return 2;
  }
  const auto scenarios = load(a, planted);
  const auto time = a.time.empty() ? std::optional<duration>() : time_of(a);
  if (!a.time.empty() && !time) return 2;
  if (!scenarios) return fmt::print(stderr, "{}\n", to_string(scenarios.error())), 2;
  if (a.seeds == 0) a.seeds = scenarios->size();
  return run_seeds(a, *scenarios, time, planted);
}

}  // namespace

int main(int argc, char** argv) {
  arguments a;
  CLI::App app("Runs simulated clusters with faults, and looks whether they keep what they promise.");
  app.add_option("--seed", a.seed, "the first seed");
  app.add_option("--seeds", a.seeds, "the number of seeds (default: one for each scenario)");
  app.add_option("--scenario", a.scenarios, "names or files; else all in turn, or the one that shows the mistake best");
  app.add_option("--plant", a.planted, "a mistake; the exit status is 0 only if it was caught");
  app.add_option("--jobs", a.jobs, "runs at a time");
  app.add_option("--without", a.without, "lines of the scenario to leave out")->delimiter(',');
  app.add_option("--strikes", a.strikes, "no more faults than so many");
  app.add_option("--time", a.time, "instead of the scenario's, as 5s");
  app.add_option("--shape", a.shape, "of clusters, where the scenario leaves it open: combined, apart, mixed, any")
      ->check(CLI::IsMember({"combined", "apart", "mixed", "any"}));
  app.add_flag("--once", a.is_once, "don't run each seed a second time to compare");
  app.add_flag("--as-found", a.is_short, "don't look for a shorter run that shows the same");
  app.add_flag("--keep-going", a.keeps_going, "report every failing seed instead of stopping at the first");
  app.add_flag("--aloud", a.is_aloud, "print what nodes, clients and faults say, as it happens");
  app.add_flag("--hashes", a.prints_hashes, "print each run's trace hash, to compare two builds");
  app.add_flag("--list-plants", a.wants_plants, "the mistakes that can be planted");
  app.add_flag("--list-scenarios", a.wants_scenarios, "the scenarios that there are");
  CLI11_PARSE(app, argc, argv);
  return a.wants_plants || a.wants_scenarios ? list(a) : run(a);
}
