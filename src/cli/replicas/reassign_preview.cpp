// The preview of a reassignment plan, as tables and as a plan file.
#include <fmt/format.h>

#include "jackdaw/admin/arguments.hpp"
#include "reassign.hpp"

namespace jackdaw::cli {
namespace {

using placement::planned_move;

cell preview_bytes(const context& ctx, std::optional<std::int64_t> bytes) {
  if (!bytes) return {};
  return ctx.is_json() ? cell{*bytes} : cell{format_bytes(static_cast<double>(*bytes))};
}

cell preview_percent(std::optional<std::int64_t> used, std::optional<std::int64_t> capacity) {
  if (!used || capacity.value_or(0) <= 0) return {};
  return static_cast<std::int64_t>(100.0 * static_cast<double>(*used) / static_cast<double>(*capacity));
}

cell preview_directories(const partition_move& move) {
  std::vector<std::string> chosen;
  for (std::size_t i = 0; i < move.directories.size(); ++i) {
    if (move.directories[i] != "any") chosen.push_back(fmt::format("{}:{}", move.to[i].value(), move.directories[i]));
  }
  return chosen.empty() ? cell{} : cell{fmt::format("{}", fmt::join(chosen, ","))};
}

void print_file_moves(protocol::json_printer& json, const std::vector<planned_move>& moves) {
  json.key("partitions");
  json.begin_array();
  for (const auto& m : moves) {
    json.begin_object();
    const auto put = [&json](std::string_view key, const cell& value) {
      json.key(key);
      print(json, value);
    };
    put("topic", m.move.topic);
    put("partition", std::int64_t{m.move.id.value()});
    put("replicas", numbers(m.move.to));
    if (!m.move.directories.empty()) {
      json.key("log_dirs");
      json.begin_array();
      for (const auto& directory : m.move.directories) json.value(std::string_view(directory));
      json.end_array();
    }
    put("previous_replicas", numbers(m.move.from));
    put("reason", std::string(name_of(m.reason)));
    put("bytes", m.is_size_known ? cell{m.bytes} : cell{});
    json.end_object();
  }
  json.end_array();
}

}  // namespace

table plan_table(const context& ctx, const reassignment_plan& plan) {
  table rows({{"topic"},
              {"partition"},
              {"replicas"},
              {"new_replicas"},
              {"copy_to"},
              {"delete_from"},
              {"stage"},
              {"bytes", true},
              {"reason"},
              {"log_dirs"}});
  std::int64_t number = 0;
  for (const auto& stage : plan.stages) {
    ++number;
    for (const auto& planned : stage) {
      const auto& m = planned.move;
      rows.add({m.topic, std::int64_t{m.id.value()}, numbers(m.from), numbers(m.to), numbers(m.added()),
                numbers(m.removed()), number, planned.is_size_known ? preview_bytes(ctx, planned.bytes) : cell{},
                plan.is_from_file ? cell{} : cell{std::string(name_of(planned.reason))}, preview_directories(m)});
    }
  }
  return rows;
}

table usage_table(const context& ctx, const reassignment_plan& plan) {
  table rows({{"broker"},
              {"log_dir"},
              {"bytes", true},
              {"bytes_after", true},
              {"used_percent"},
              {"used_percent_after"},
              {"leaders"},
              {"leaders_after"}});
  for (const auto& b : plan.brokers) {
    const auto add = [&](const auto& of, cell path, cell leaders, cell leaders_after) {
      const auto bytes = [&](std::int64_t n) { return b.directories.empty() ? cell{} : preview_bytes(ctx, n); };
      rows.add({std::int64_t{b.id.value()}, std::move(path), bytes(of.bytes_before), bytes(of.bytes_after),
                preview_percent(of.used_before, of.capacity_bytes), preview_percent(of.used_after, of.capacity_bytes),
                std::move(leaders), std::move(leaders_after)});
    };
    add(b, cell{}, cell{b.leaders_before}, cell{b.leaders_after});
    if (b.directories.size() < 2) continue;
    for (const auto& d : b.directories) add(d, cell{d.path}, cell{}, cell{});
  }
  return rows;
}

void print_plan_details(const context& ctx, protocol::json_printer& json, const reassignment_plan& plan) {
  json.key("copy_bytes");
  print(json, preview_bytes(ctx, plan.copy_bytes()));
  json.key("usage");
  usage_table(ctx, plan).print(json);
  table obstacles({{"goal"}, {"cause"}, {"message"}});
  for (const auto& o : plan.obstacles)
    obstacles.add({std::string(name_of(o.goal)), std::string(name_of(o.why)), o.message});
  json.key("obstacles");
  obstacles.print(json);
  json.key("warnings");
  json.begin_array();
  for (const auto& warning : plan.warnings) json.value(std::string_view(warning));
  json.end_array();
}

void print_plan_file(const context& ctx, const reassignment_plan& plan) {
  protocol::json_printer json;
  json.begin_object();
  json.key("version");
  json.value(std::int32_t{1});
  print_file_moves(json, plan.net_moves());
  if (plan.stages.size() > 1) {
    json.key("stages");
    json.begin_array();
    for (const auto& stage : plan.stages) {
      json.begin_object();
      print_file_moves(json, stage);
      json.end_object();
    }
    json.end_array();
  }
  print_plan_details(ctx, json, plan);
  json.end_object();
  context::print(json.text() + "\n");
}

void print_plan(const context& ctx, const reassignment_plan& plan) {
  ctx.print(plan_table(ctx, plan));
  if (plan.brokers.empty()) return;
  context::print("\n");
  ctx.print(usage_table(ctx, plan));
}

void note_plan_warnings(const context& ctx, const reassignment_plan& plan) {
  for (const auto& warning : plan.warnings) ctx.note("warning: " + warning);
  for (const auto& obstacle : plan.obstacles) ctx.note("warning: " + describe_obstacle(obstacle));
}

}  // namespace jackdaw::cli
