#include "jackdaw/admin/health_findings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::size_t finding_resources_max = 5;
constexpr double lagging_after_seconds = 300;
constexpr double long_transaction_seconds = 900;  // the default of transaction.max.timeout.ms

finding_severity severity_of_partitions(partition_finding::kind kind, const partition_state& p) {
  using enum partition_finding::kind;
  if (kind == offline || kind == below_min_in_sync) return finding_severity::critical;
  const bool is_missing_replica = std::ranges::any_of(
      p.replicas, [&p](broker_id id) { return !contains(p.in_sync, id) && !contains(p.adding, id); });
  return is_missing_replica ? finding_severity::warning : finding_severity::info;
}

// These brokers are down and hold replicas of offline partitions, so `cluster decommission` rejects them.
std::set<broker_id> brokers_to_restart(const statistics& measured) {
  std::set<broker_id> out;
  for (const auto& partitions : measured.degraded) {
    if (partitions.example.leader.value() >= 0) continue;
    for (const broker_id id : partitions.example.replicas) {
      if (!measured.cluster.up.contains(id)) out.insert(id);
    }
  }
  return out;
}

std::string restart_advice(broker_id id) {
  return fmt::format(
      "check the server log of broker {} and restart it with its data. Do not remove it: it may hold the only "
      "complete replica of an offline partition",
      id.value());
}

struct partition_tally {
  std::int64_t count = 0;
  std::map<std::pair<std::string, std::string>, std::int64_t> causes;  // with their fixes
  std::vector<std::string> topics;

  void add(const partition_finding& found, const degraded_partitions& partitions) {
    count += partitions.count;
    causes[{found.why, found.way_out}] += partitions.count;
    add_topic(partitions.example.topic);
    for (const auto& topic : partitions.other_topics) add_topic(topic);
  }
  void add_topic(const std::string& topic) {
    if (topics.size() < finding_resources_max && std::ranges::count(topics, topic) == 0) topics.push_back(topic);
  }
  finding summary(partition_finding::kind kind) const {
    const auto& [cause, share] = *std::ranges::max_element(causes, {}, [](const auto& c) { return c.second; });
    // The count of this kind covers all pairs of brokers, but its cause would name one.
    const auto why = kind == partition_finding::kind::not_preferred
                         ? "leadership moved because a broker was unavailable or slow, or replicas were reassigned"
                     : share == count ? cause.first
                                      : fmt::format("for {} of them, {}", share, cause.first);
    return {counted(static_cast<std::uint64_t>(count), "partition") + ' ' + words_for(kind), why, cause.second};
  }
};

// The topics or groups that have one problem, each with the seconds for which it has lasted.
class affected_resources {
 public:
  void add(const std::string& name, double seconds) { all_.emplace_back(seconds, name); }

  // `found.what` and `found.why` are completed with the subject and the longest time.
  void report(health_findings& out, std::string_view noun, health_finding entry) {
    if (all_.empty()) return;
    std::ranges::stable_sort(all_, std::greater{}, [](const auto& one) { return one.first; });
    const auto seconds = static_cast<std::uint64_t>(all_.front().first);
    entry.found.what.insert(0, counted(all_.size(), noun));
    entry.found.why += seconds < 120    ? counted(seconds, "second")
                       : seconds < 7200 ? counted(seconds / 60, "minute")
                                        : counted(seconds / 3600, "hour");
    all_.resize(std::min(all_.size(), finding_resources_max));
    for (const auto& one : all_) entry.resources.emplace_back(one.second);
    out.push_back(std::move(entry));
  }

 private:
  std::vector<std::pair<double, std::string_view>> all_;
};

void add_group_findings(const std::vector<group_statistics>& groups, health_findings& out) {
  affected_resources stuck;
  affected_resources inactive;
  affected_resources lagging;
  for (const auto& g : groups) {
    if (!g.lag) continue;
    if (g.lag->stuck_partitions > 0) {
      (g.members > 0 ? stuck : inactive).add(g.name, g.lag->seconds);
    } else if (g.lag->seconds > lagging_after_seconds) {
      (g.members > 0 ? lagging : inactive).add(g.name, g.lag->seconds);
    }
  }
  const auto report = [&out](affected_resources& some, const char* problem, finding_severity severity, finding found) {
    found.why += "; the oldest record has waited ";
    some.report(out, "group", {problem, severity, std::move(found), affected_type::group, {}});
  };
  report(stuck, "group_stuck", finding_severity::warning,
         {" stuck", "members are connected, but committed offsets are not advancing",
          "check the consumer's log for a failing record at or after the committed offset. Only if there is one, use "
          "Skip record on the group's page. A consumer that commits rarely needs no action"});
  report(lagging, "group_lagging", finding_severity::warning,
         {" far behind", "offsets are being committed, but far from the end of the log",
          "if the lag keeps growing, add consumers or speed up processing"});
  // Batch jobs and abandoned groups look the same as a consumer that has crashed.
  report(inactive, "group_inactive", finding_severity::info,
         {" with lag and no members", "no consumer is subscribed",
          "start the consumers, or delete the group if it is no longer used"});
}

}  // namespace

health_finding finding_from(const node_problem& problem) {
  const std::string name = problem.name;
  if (problem.broker == broker_id{}) {
    // The first sentence becomes the title.
    auto found = problem.found;
    if (const auto end = found.what.find(". "); end != std::string::npos) {
      found.why = found.what.substr(end + 2);
      found.what.resize(end);
    }
    return {name, finding_severity::critical, std::move(found), affected_type::quorum, {}};
  }
  const bool is_disk = name == "directory_failed" || name.starts_with("disk_");
  return {name,
          name == "remote_deletions_postponed" ? finding_severity::info : finding_severity::warning,
          problem.found,
          is_disk ? affected_type::disk : affected_type::broker,
          {std::to_string(problem.broker.value())}};
}

health_findings broker_findings(const statistics& measured) {
  const auto& cluster = measured.cluster;
  health_findings out;
  const auto to_restart = brokers_to_restart(measured);
  const auto add = [&](broker_id id, node_problem problem) {
    problem.broker = id;
    if (to_restart.contains(id)) problem.found.way_out = restart_advice(id);
    out.push_back(finding_from(problem));
  };
  for (const auto& problem : sick_broker_problems(cluster.sick)) add(problem.broker, problem);
  for (const broker_id id : cluster.down) {
    if (cluster.sick.condition_of(id).empty()) add(id, broker_down(id));
  }
  for (const broker_id id : cluster.unresponsive) {
    if (cluster.sick.unresponsive.contains(id)) continue;
    add(id, {"broker_unresponsive",
             {fmt::format("Broker {} did not report its status", id.value()), "it is paused, unreachable or overloaded",
              "check its server log and the inter-broker network"}});
  }
  return out;
}

health_findings degraded_findings(const statistics& measured) {
  std::map<std::pair<partition_finding::kind, finding_severity>, partition_tally> tallies;
  const auto to_restart = brokers_to_restart(measured);
  for (const auto& partitions : measured.degraded) {
    // Only the worst problem, so that each partition is counted once.
    auto found = explain({partitions.example}, measured.cluster.up, measured.cluster.sick);
    if (found.empty()) continue;
    auto& worst = found.front();
    const auto& p = partitions.example;
    // A partition that has a leader would otherwise suggest removing the broker.
    const auto missing = std::ranges::find_if(
        p.replicas, [&](broker_id id) { return to_restart.contains(id) && !contains(p.in_sync, id); });
    if (p.leader.value() >= 0 && missing != p.replicas.end()) worst.way_out = restart_advice(*missing);
    tallies[{worst.is, severity_of_partitions(worst.is, p)}].add(worst, partitions);
  }
  health_findings out;
  for (const auto& [key, tally] : tallies)
    out.push_back({name_of(key.first), key.second, tally.summary(key.first), affected_type::topic, tally.topics});
  return out;
}

health_findings client_findings(const statistics& measured) {
  health_findings out;
  affected_resources blocked;
  for (const auto& t : measured.topics) {
    if (t.usage && t.usage->open_transaction_seconds > long_transaction_seconds)
      blocked.add(t.name, t.usage->open_transaction_seconds);
  }
  const finding found{" blocked by a transaction",
                      "read_committed consumers cannot read past a transaction that has been open for ",
                      "check whether the transaction is hanging, and abort it if so"};
  blocked.report(out, "topic", {"long_transaction", finding_severity::warning, found, affected_type::transaction, {}});
  add_group_findings(measured.groups, out);
  return out;
}

}  // namespace jackdaw::admin
