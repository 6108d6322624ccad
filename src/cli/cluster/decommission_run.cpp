#include "decommission_run.hpp"

#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "nodes.hpp"
#include "quorum.hpp"
#include "replicas/reassign.hpp"

namespace jackdaw::cli {
namespace {

// Nodes stop and controllers change during a decommission, and a step can be based on state that has just changed.
bool is_transient_step_failure(const failure& why) {
  using protocol::error_code;
  switch (why.code) {
    case error_code::none: return why.status == exit_status::unreachable || why.status == exit_status::not_found;
    case error_code::invalid_replication_factor:
    case error_code::invalid_replica_assignment:
    case error_code::invalid_request:
    case error_code::voter_not_found:
    case error_code::broker_id_not_registered: return true;
    default: return is_retriable(why.code);
  }
}

template <class Work>
auto retry_step(net::client& client, const Work& work) {
  std::optional<net::client::clock::time_point> deadline;
  for (;;) {
    auto result = attempt(work);
    if (result) return std::move(*result);
    // Counted from the first failure, which can itself be a timeout.
    const auto now = net::client::clock::now();
    if (!deadline) deadline = now + client.options().request_timeout;
    if (!is_transient_step_failure(result.error()) || now >= *deadline || !pause(client)) throw failure(result.error());
  }
}

class decommission_runner {
 public:
  decommission_runner(context& ctx, const decommission_goal& goal, std::uint64_t bytes_per_second)
      : ctx_(ctx), client_(ctx.client()), goal_(goal), throttle_{goal.nodes, bytes_per_second} {}

  observed_cluster run() {
    catch_interrupts();
    while (retry_step(client_, [this] { return advance(); }) != kind::done) {
      // Every round reads all metadata, so long waits poll less often.
      const auto until = clock::now() + std::min<clock::duration>((clock::now() - step_since_) / 4, poll_interval_max);
      do {
        if (pause(client_)) continue;
        throw failure{
            exit_status::failed,
            "interrupted; reassignments continue. Run the command again to resume, or with --cancel to revert"};
      } while (clock::now() < until);
    }
    return std::move(cluster_);
  }

 private:
  using kind = decommission_step::kind;
  using clock = net::client::clock;

  static constexpr std::chrono::seconds poll_interval_max{2};
  static constexpr std::chrono::seconds report_interval{5};

  kind advance() {
    cluster_ = observe_cluster(client_, goal_.nodes);
    track_cordons();
    const auto step = next_decommission_step(cluster_, goal_);
    if (std::exchange(last_step_, step.is) != step.is) step_since_ = last_report_ = clock::now();
    update_throttle(step);
    switch (step.is) {
      case kind::reject:
      case kind::await_replicas: report_progress(step); break;
      case kind::cordon:
        for (const broker_id id : step.nodes) set_cordon(ctx_.client(), id, true);
        report(format_nodes("broker", step.nodes) + " cordoned");
        break;
      case kind::reassign: reassign(step); break;
      case kind::await_shutdown:
        report("no replicas remain; stop " + format_nodes("node", step.nodes) + " now. Waiting for the shutdown");
        break;
      case kind::remove_voter:
        remove_from_voters(client_, step.nodes.front(), cluster_.nodes.at(step.nodes.front()).directory);
        report(format_nodes("node", step.nodes) + " removed as a voter");
        break;
      case kind::unregister:
        for (const broker_id id : step.nodes) unregister_node(client_, node_kind::broker, id);
        report(format_nodes("broker", step.nodes) + " unregistered");
        break;
      case kind::done: break;
    }
    return step.is;
  }

  // The planner cannot see the cordon of a broker that is down, but the broker may return.
  void cordon_offline_broker(broker_id id) {
    const auto changed = attempt([&] { set_cordon(ctx_.client(), id, true); });
    // Apache Kafka rejects the request. A broker that returns during this run is cordoned then.
    if (!changed && changed.error().code != protocol::error_code::invalid_request) throw failure(changed.error());
    cordoned_offline_.insert(id);
    report(format_nodes("broker", {id}) + (changed ? " cordoned" : " is down and could not be cordoned"));
  }

  void track_cordons() {
    for (const broker_id id : goal_.nodes) {
      const auto& node = cluster_.nodes.at(id);
      if (node.is_cordoned) {
        if (seen_cordoned_.insert(id).second && node.ignores_cordon)
          report("warning: " + format_nodes("broker", {id}) +
                 " is too old to support cordoning; create no topics until it has stopped");
      } else if (!node.is_registered) {
        seen_cordoned_.erase(id);
      } else if (node.is_live && seen_cordoned_.contains(id)) {
        // Continuing would undo a --cancel from another terminal.
        throw failure{exit_status::failed,
                      "decommission cancelled: " + format_nodes("broker", {id}) + " was uncordoned"};
      } else if (!node.is_live && !seen_cordoned_.contains(id) && !cordoned_offline_.contains(id)) {
        cordon_offline_broker(id);
      }
    }
  }

  void apply_throttle(std::vector<partition_move> moves) {
    for (const auto& p : cluster_.partitions) {
      if (goal_.is_being_vacated(p)) moves.push_back({p.topic, p.id, p.original(), p.target()});
    }
    for (const auto& note : throttle_.apply(client_, moves)) ctx_.note(note);
    has_applied_rate_ = true;
  }

  void update_throttle(const decommission_step& step) {
    // A resumed run applies its rate to the reassignments of the earlier one.
    if (!has_applied_rate_) apply_throttle({});
    // Before the shutdown, because only a live broker accepts changes to its configuration.
    if (step.is_drained() && !was_drained_) {
      for (const auto& note : throttle_.remove(client_)) ctx_.note(note);
    }
    was_drained_ = step.is_drained();
  }

  void reassign(const decommission_step& step) {
    auto moves = step.moves;
    moves.resize(step.start_count);
    auto summary = summary_of(ctx_, moves);
    if (moves.size() < step.moves.size())
      summary += "; " + std::to_string(step.moves.size() - moves.size()) + " not yet started";
    apply_throttle(moves);
    const auto pending = request_directories(client_, directory_targets_of(moves));
    // Stale metadata can list both old and new replicas. The controller rejects a plan based on it unless the request
    // allows another replication factor.
    std::set<topic_partition> resizing;
    for (const auto& p : cluster_.partitions) {
      if (p.adding.size() != p.removing.size()) resizing.emplace(p.topic, p.id);
    }
    std::map<bool, std::vector<partition_move>> requests;
    for (const auto& m : moves) requests[resizing.contains({m.topic, m.id})].push_back(m);
    for (const auto& [changes_factor, request] : requests) {
      const auto rejected = ask_for_moves(client_, request, changes_factor);
      if (!rejected.empty()) throw failure(rejected.front().why);
    }
    await_directory_requests(client_, pending);
    report("reassignment started: " + summary);
  }

  // Whole lines rather than a progress bar: the command often runs as a job, without a terminal.
  void report_progress(const decommission_step& step) {
    if (ctx_.is_json() || clock::now() < last_report_ + report_interval) return;
    last_report_ = clock::now();
    if (!step.reason.empty()) return report("blocked: " + step.reason);
    std::vector<ongoing_move> moves;
    std::set<topic_partition> partitions;
    for (const auto& p : cluster_.partitions) {
      if (!goal_.includes_any(p.replicas)) continue;
      moves.push_back({{p.topic, p.id}, p.replicas, p.adding, p.removing});
      partitions.emplace(p.topic, p.id);
    }
    auto line = counted(moves.size(), "partition") + " remaining, " +
                progress_of(moves, sizes_in_bytes(client_, partitions), client_).describe();
    if (!step.moves.empty()) line += ", excluding " + std::to_string(step.moves.size()) + " not yet started";
    if (const auto balancing = describe_balancing_throttle(client_, moves); !balancing.empty())
      line += "; " + balancing;
    report(line);
  }

  void report(const std::string& line) {
    if (std::exchange(last_line_, line) != line) ctx_.note(line);
  }

  context& ctx_;
  net::client& client_;
  const decommission_goal& goal_;
  drain_throttle throttle_;
  observed_cluster cluster_;
  std::set<broker_id> seen_cordoned_;
  std::set<broker_id> cordoned_offline_;
  bool has_applied_rate_ = false;
  bool was_drained_ = false;
  kind last_step_ = kind::done;
  clock::time_point step_since_;
  clock::time_point last_report_;
  std::string last_line_;
};

}  // namespace

observed_cluster await_observation(net::client& client, const broker_ids& leaving) {
  need(client.refresh_metadata(std::vector<std::string>{}));  // a wrong address fails without retries
  return retry_step(client, [&] { return observe_cluster(client, leaving); });
}

observed_cluster check_decommission(context& ctx, const decommission_goal& goal) {
  auto& client = ctx.client();
  // An observation is not atomic, so a rejection counts only if it is repeated.
  for (int attempts_left = 2;; --attempts_left) {
    auto cluster = await_observation(client, goal.nodes);
    const auto step = next_decommission_step(cluster, goal);
    if (step.is != decommission_step::kind::reject) return cluster;
    if (attempts_left == 0)
      throw failure{exit_status::failed,
                    "cannot decommission " + format_nodes("node", goal.nodes) + ": " + step.reason};
    pause(client);
  }
}

observed_cluster run_decommission(context& ctx, const decommission_goal& goal,
                                  std::uint64_t throttle_bytes_per_second) {
  return decommission_runner(ctx, goal, throttle_bytes_per_second).run();
}

}  // namespace jackdaw::cli
