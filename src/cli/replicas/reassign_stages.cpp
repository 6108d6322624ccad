// Runs the stages of a reassignment plan in order.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "reassign.hpp"

namespace jackdaw::cli {
namespace {

failure plan_mismatch(const topic_partition& partition) {
  return {exit_status::failed,
          fmt::format("partition {0}:{1} does not match the plan: its reassignment was cancelled or changed; see: "
                      "jackdaw topic describe {0}",
                      partition.first, partition.second.value())};
}

class stage_runner {
 public:
  stage_runner(context& ctx, const reassignment_plan& plan, const stage_options& options)
      : ctx_(ctx), client_(ctx.client()), plan_(plan), options_(options), throttle_{options.bytes_per_second} {
    throttle_.replaces_rates = options.replaces_rates;
  }

  void run() {
    if (plan_.stages.size() > 1) expected_replicas_ = target_replicas();
    try {
      for (std::size_t i = 0; i < plan_.stages.size(); ++i) run_stage(i);
    } catch (const failure&) {
      attempt([&] { return remove_throttles(); });
      throw;
    }
    if (options_.waits && !remove_throttles())
      ctx_.note(
          "other partitions are still being reassigned; remove the throttle with: jackdaw reassign status --wait");
  }

 private:
  using clock = net::client::clock;

  // Longer than the default of file.delete.delay.ms, after which the replicas of the previous stage free their space.
  static constexpr std::chrono::seconds deletion_timeout{90};

  void run_stage(std::size_t index) {
    auto moves = moves_of(plan_.stages[index]);
    const bool waits = options_.waits || index + 1 < plan_.stages.size();
    if (plan_.stages.size() > 1)
      ctx_.note(fmt::format("stage {} of {}: {}", index + 1, plan_.stages.size(), counted(moves.size(), "partition")));
    await_space(moves, index == 0 ? std::chrono::seconds(0) : deletion_timeout);
    if (index != 0) check_unchanged(moves);
    for (const auto& m : moves) expected_replicas_[{m.topic, m.id}] = m.to;
    // Between two stages no reassignment is in progress, so `reassign status --wait` may have removed the throttle.
    if (index == 0 || (options_.bytes_per_second != 0 && find_throttle_rates(client_).brokers.empty())) {
      for (const auto& note : throttle_.apply(client_, plan_.all_moves())) ctx_.note(note);
    }
    throttle_directory_moves(moves, waits);
    const auto pending = request_directories(client_, directory_targets_of(moves));
    auto reassigned = moves;
    std::erase_if(reassigned, [](const auto& m) { return m.from == m.to; });
    if (!reassigned.empty()) start_moves(ctx_, reassigned);
    await_directory_requests(client_, pending);
    if (!waits) return;
    wait_keeping_throttles(ctx_, admin::partitions_of(moves));
    elect_planned_leaders(moves);
    check_arrival(client_, moves);
    await_directories(moves);
    remove_directory_throttles();
  }

  // The replicas that each partition will have when the reassignments in progress complete.
  std::map<topic_partition, broker_ids> target_replicas() {
    std::map<topic_partition, broker_ids> out;
    for (auto& p : partitions_to_plan(client_)) out[{p.topic, p.id}] = std::move(p.replicas);
    return out;
  }

  // A later stage must not remove replicas that another operator added while the earlier stages ran.
  void check_unchanged(const std::vector<partition_move>& moves) {
    auto current = target_replicas();
    for (const auto& m : moves) {
      const topic_partition partition{m.topic, m.id};
      if (!std::ranges::is_permutation(current[partition], expected_replicas_[partition]))
        throw plan_mismatch(partition);
    }
  }

  void pause_or_stop() {
    catch_interrupts();
    if (!pause(client_))
      throw failure{exit_status::failed, "interrupted; moves in progress continue, but no further stage starts"};
  }

  void await_space(std::vector<partition_move>& moves, std::chrono::seconds timeout) {
    const auto deadline = clock::now() + timeout;
    for (bool is_first = true;; is_first = false) {
      const auto disks = survey_disks(client_, admin::partitions_of(moves));
      auto placed = moves;
      choose_directories(disks, placed);
      const auto problem =
          find_space_problem(disks, placed, std::max(stage_disk_limit_percent, options_.disk_limit_percent));
      if (!problem) {
        for (const auto& warning : disks.warnings) {
          if (std::ranges::count(plan_.warnings, warning) == 0) ctx_.warn("warning: " + warning);
        }
        moves = std::move(placed);
        return;
      }
      if (clock::now() >= deadline)
        throw failure{exit_status::failed, *problem + "; free some space, or create a new plan"};
      if (is_first) ctx_.note("waiting for removed replicas to be deleted");
      pause_or_stop();
    }
  }

  // A broker that has a rate of its own keeps it.
  void throttle_directory_moves(const std::vector<partition_move>& moves, bool waits) {
    std::set<broker_id> brokers;
    for (const auto& m : moves) {
      for (std::size_t i = 0; i < m.directories.size(); ++i) {
        if (m.directories[i] != "any" && contains(m.from, m.to[i])) brokers.insert(m.to[i]);
      }
    }
    if (brokers.empty() || options_.bytes_per_second == 0) return;
    if (!waits) return ctx_.warn("warning: with --no-wait, moves between log directories are not throttled");
    for (const auto& [id, values] :
         read_broker_configs(client_, brokers, {"replica.alter.log.dirs.io.max.bytes.per.second"})) {
      if (!values) throw failure(values.error());
      if (std::ranges::any_of(*values,
                              [](const auto& v) { return v.second.source == config_source::dynamic_broker; })) {
        ctx_.note(
            fmt::format("broker {0} keeps its throttle for moves between log directories; to remove it, run: "
                        "jackdaw config unset broker {0} replica.alter.log.dirs.io.max.bytes.per.second",
                        id.value()));
        continue;
      }
      directory_throttles_.insert(id);
      limit_copying(client_, id, copying::between_directories, options_.bytes_per_second);
    }
  }

  void remove_directory_throttles() {
    for (const broker_id id : std::exchange(directory_throttles_, {}))
      limit_copying(client_, id, copying::between_directories, std::nullopt);
  }

  bool remove_throttles() {
    remove_directory_throttles();
    return throttle_.remove(client_);
  }

  void elect_planned_leaders(const std::vector<partition_move>& moves) {
    std::vector<topic_partition> changed;
    for (const auto& m : moves) {
      if (m.to.front() != m.from.front()) changed.emplace_back(m.topic, m.id);
    }
    if (!changed.empty()) elect(client_, election::preferred, changed);
  }

  void await_directories(const std::vector<partition_move>& moves) {
    auto left = directory_targets_of(moves);
    progress shown;
    while (!left.empty()) {
      const auto places = places_of_replicas(client_, admin::partitions_of(moves));
      need(client_.refresh_metadata(std::nullopt));
      std::erase_if(left, [&](const auto& target) {
        const auto& partition = target.first.first;
        const auto* now = client_.metadata().partition(partition.first, partition.second);
        if (now == nullptr) return true;  // the topic was deleted
        if (!contains(now->replicas, target.first.second)) throw plan_mismatch(partition);
        const auto place = places.find(target.first);
        if (place == places.end() || place->second.future_directory == target.second) return false;
        if (place->second.directory != target.second) throw plan_mismatch(partition);
        return true;
      });
      if (left.empty()) break;
      if (shown.is_due()) shown.show(counted(left.size(), "replica") + " moving between log directories");
      pause_or_stop();
    }
    shown.clear();
  }

  context& ctx_;
  net::client& client_;
  const reassignment_plan& plan_;
  const stage_options& options_;
  move_throttle throttle_;
  std::set<broker_id> directory_throttles_;
  std::map<topic_partition, broker_ids> expected_replicas_;
};

}  // namespace

void check_arrival(net::client& client, const std::vector<partition_move>& moves) {
  need(client.refresh_metadata(std::nullopt));
  for (const auto& m : moves) {
    const auto* now = client.metadata().partition(m.topic, m.id);
    if (now != nullptr && now->replicas != m.to) throw plan_mismatch({m.topic, m.id});
  }
}

void run_stages(context& ctx, const reassignment_plan& plan, const stage_options& options) {
  stage_runner(ctx, plan, options).run();
}

}  // namespace jackdaw::cli
