// Balances replicas by size. The console keeps no state, so each request starts at most one stage of a plan.
#include <fmt/format.h>

#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "topics.hpp"

namespace jackdaw::console {

inline constexpr std::int64_t balance_moves_max = 1000;

struct balance_move {
  std::string topic;
  partition_id partition;
  admin::broker_ids replicas;
  admin::broker_ids new_replicas;
  std::string reason = {};
  std::optional<std::int64_t> bytes = {};
};

inline json_type describe(tag<balance_move>) {
  using T = balance_move;
  return object_type("BalanceMove",
                     {field("topic", &T::topic).required().range(1, 249), field("partition", &T::partition).required(),
                      field("replicas", &T::replicas, "Must match the current replicas").required().range(1, 1000),
                      field("new_replicas", &T::new_replicas).required().range(1, 1000),
                      field("reason", &T::reason, "The goal that the move serves"), field("bytes", &T::bytes)});
}

struct balance_usage {
  broker_id broker;
  std::optional<std::string> directory;
  std::int64_t bytes_before = 0;
  std::int64_t bytes_after = 0;
  std::optional<std::int64_t> capacity_bytes;
  std::optional<std::int64_t> used_before;
  std::optional<std::int64_t> used_after;
};

inline json_type describe(tag<balance_usage>) {
  using T = balance_usage;
  return object_type("BalanceUsage",
                     {field("broker", &T::broker), field("directory", &T::directory, "Null for the whole broker"),
                      field("bytes_before", &T::bytes_before), field("bytes_after", &T::bytes_after),
                      field("capacity_bytes", &T::capacity_bytes),
                      field("used_before", &T::used_before, "Of the volume, including other files"),
                      field("used_after", &T::used_after)});
}

struct balance_preview {
  std::vector<balance_move> partitions;
  std::size_t later_moves = 0;
  std::vector<balance_usage> usage;
  std::optional<std::int64_t> copy_bytes;
  std::vector<std::string> obstacles;
  std::vector<std::string> warnings;
};

inline json_type describe(tag<balance_preview>) {
  using T = balance_preview;
  return object_type(
      "BalancePlan",
      {field("partitions", &T::partitions, "The moves that can start now"),
       field("later_moves", &T::later_moves, "Plan again for these when the others have completed"),
       field("usage", &T::usage, "Before and after the whole plan; omits brokers with unknown sizes"),
       field("copy_bytes", &T::copy_bytes, "Of the whole plan"),
       field("obstacles", &T::obstacles, "The goals that stay violated, and why"), field("warnings", &T::warnings)});
}

struct balance_options {
  std::optional<std::int64_t> throttle;
};

inline json_type describe(tag<balance_options>) {
  using T = balance_options;
  return object_type("BalanceOptions", {field("throttle_bytes_per_second", &T::throttle,
                                              "Causes a warning for partitions with a higher produce rate")
                                            .range(1, INT64_MAX)});
}

struct balance_start {
  std::vector<balance_move> partitions;
  std::optional<std::int64_t> throttle;
};

inline json_type describe(tag<balance_start>) {
  using T = balance_start;
  return object_type(
      "NewBalance",
      {field("partitions", &T::partitions)
           .required()
           .range(1, balance_moves_max)
           .example(R"([{"topic":"orders","partition":0,"replicas":[1],"new_replicas":[2]}])"),
       field("throttle_bytes_per_second", &T::throttle, "Per broker. Default: no throttle.").range(1, INT64_MAX)});
}

namespace {

std::vector<balance_usage> balance_usage_of(const admin::reassignment_plan& plan) {
  std::vector<balance_usage> out;
  for (const auto& b : plan.brokers) {
    if (b.directories.empty()) continue;
    out.push_back({b.id, std::nullopt, b.bytes_before, b.bytes_after, b.capacity_bytes, b.used_before, b.used_after});
    if (b.directories.size() == 1) continue;
    for (const auto& d : b.directories)
      out.push_back({b.id, d.path, d.bytes_before, d.bytes_after, d.capacity_bytes, d.used_before, d.used_after});
  }
  return out;
}

// Also rejects a user without DESCRIBE on the cluster, whose plan would have no sizes.
void require_no_reassignments(net::client& client) {
  if (!admin::list_moves(client).empty())
    throw api_error(409, "A reassignment is in progress. Wait for it to complete, or cancel it",
                    "REASSIGNMENT_IN_PROGRESS");
}

balance_preview preview_balance(api_call& call, const nothing&, const balance_options& options) {
  require_no_reassignments(call.client);
  const auto plan = admin::plan_reassignment(call.client, {}, {.is_even = true});
  balance_preview out{{}, 0, balance_usage_of(plan), plan.copy_bytes(), {}, plan.warnings};
  for (const auto& obstacle : plan.obstacles) out.obstacles.push_back(admin::describe_obstacle(obstacle));
  if (plan.stages.empty()) return out;
  for (const auto& planned : plan.stages.front()) {
    const auto& m = planned.move;
    if (m.from == m.to || std::ssize(out.partitions) == balance_moves_max) continue;
    out.partitions.push_back({m.topic, m.id, m.from, m.to, std::string(name_of(planned.reason)),
                              planned.is_size_known ? std::optional(planned.bytes) : std::nullopt});
  }
  const auto moves = plan.all_moves();
  out.later_moves = moves.size() - out.partitions.size();
  if (std::ranges::any_of(moves, [](const auto& m) { return !m.directories.empty(); }))
    out.warnings.emplace_back(
        "the console cannot choose log directories; to balance them too, run: jackdaw reassign run --balance");
  const auto throttle = static_cast<std::uint64_t>(options.throttle.value_or(0));
  for (auto& warning : admin::throttle_warnings(call.client, moves, throttle))
    out.warnings.push_back(std::move(warning));
  return out;
}

std::vector<admin::partition_move> checked_balance_moves(net::client& client, const balance_start& body) {
  std::set<std::string> topics;
  for (const auto& m : body.partitions) topics.insert(m.topic);
  admin::need(client.refresh_metadata(std::vector(topics.begin(), topics.end())));
  std::vector<admin::partition_move> moves;
  for (const auto& m : body.partitions) {
    const auto* current = client.metadata().partition(m.topic, m.partition);
    if (current == nullptr || current->replicas != m.replicas)
      throw api_error(
          409, fmt::format("The replicas of {}-{} have changed since the preview", m.topic, m.partition.value()));
    moves.push_back({m.topic, m.partition, m.replicas, m.new_replicas});
  }
  if (admin::partitions_of(moves).size() != moves.size()) throw api_error(400, "A partition is listed twice");
  admin::require_space(client, moves);
  return moves;
}

partition_changes start_balance(api_call& call, const nothing&, const balance_start& body) {
  require_no_reassignments(call.client);
  const auto moves = checked_balance_moves(call.client, body);
  admin::move_throttle own{static_cast<std::uint64_t>(body.throttle.value_or(0))};
  own.replaces_rates = true;
  partition_changes out;
  try {
    own.apply(call.client, moves);
    out = summarize_changes(moves.size(), admin::ask_for_moves(call.client, moves, false));
  } catch (...) {
    admin::attempt([&] { return own.remove(call.client); });
    throw;
  }
  std::vector<admin::topic_partition> reordered;
  for (const auto& m : moves) {
    if (m.added().empty()) reordered.emplace_back(m.topic, m.id);
  }
  // The moves have started, so a failed election must not fail the request.
  if (!reordered.empty())
    admin::attempt([&] { return admin::elect(call.client, admin::election::preferred, reordered); });
  return out;
}

}  // namespace

void add_balance_routes(route_table& routes) {
  routes.query("/balance/preview", {"previewBalance", "Plan moves that balance disk usage, replicas and leaders"},
               preview_balance);
  routes.change("POST", "/balance",
                {"startBalance", "Start the moves of a balancing plan",
                 "A throttle remains until it is removed with DELETE /reassignments/throttle."},
                start_balance);
}

}  // namespace jackdaw::console
