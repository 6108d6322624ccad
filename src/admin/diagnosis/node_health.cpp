#include "jackdaw/admin/node_health.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/net/certificate_end.hpp"

namespace jackdaw::admin {

node_problem no_active_controller(const std::set<broker_id>& brokers, bool is_partial) {
  std::string ids;
  for (const auto id : brokers) ids += fmt::format("{}{}", ids.empty() ? "" : ", ", id.value());
  const auto where = fmt::format("{} {}", brokers.size() == 1 ? "broker" : "brokers", ids);
  if (is_partial) {
    return {"controller_unreachable",
            {"Active controller unreachable from " + where + ": group and transaction requests fail there", "",
             "check the server logs and the network connections to the controllers"}};
  }
  return {"no_active_controller",
          {"No active controller (reported by " + where +
               "). Unlike in Kafka, offset commits, rebalances, transactions and share acknowledgements need a "
               "majority of the controllers. Members of stable groups keep their partitions, but only for a limited "
               "time if their broker cannot rule out a network partition. Leader and ISR information may be stale",
           "",
           "start the stopped controllers or restore the network; see Quorum loss in "
           "docs/operations/disaster-recovery.md"}};
}

node_problem broker_down(broker_id broker) {
  return {"broker_down",
          {fmt::format("Broker {} is down", broker.value()), "",
           fmt::format(
               "check its server log and restart it. If it is gone permanently, run: jackdaw cluster decommission {}",
               broker.value())}};
}

node_problem not_checked(broker_id broker, const std::string& reason) {
  const auto subject = broker == broker_id{} ? "The cluster" : fmt::format("Broker {}", broker.value());
  return {"not_checked",
          {fmt::format("{} could not be checked ({})", subject, reason),
           "its state is unknown. If this command cannot connect, other clients probably cannot either",
           "check that the broker is not paused, its network, its advertised.listeners and the host names in its "
           "certificate. To wait longer, set --timeout. If a request was denied, "
           "run the command as a user with DESCRIBE and DESCRIBE_CONFIGS on the cluster"},
          false,
          broker};
}

std::optional<node_problem> voter_behind(broker_id voter, std::optional<std::int64_t> caught_up_ms_ago) {
  constexpr std::int64_t behind_after_ms = 5'000;
  if (caught_up_ms_ago && *caught_up_ms_ago < behind_after_ms) return std::nullopt;
  return node_problem{"voter_behind",
                      {fmt::format("Controller {} is not responding or is behind", voter.value()),
                       "it is not replicating the metadata log, so the quorum tolerates one failure less",
                       "check its server log and its connection to the active controller"}};
}

node_problem broker_metadata_stale(broker_id broker) {
  return {
      "broker_metadata_stale",
      {fmt::format("Broker {} has stale metadata", broker.value()),
       "it is running, but it is not applying the metadata log, so it is not elected as leader. Its metadata disk is "
       "probably full or hung",
       "check its server log and the disk of metadata.log.dir; the broker catches up and is unfenced automatically"},
      false,
      broker};
}

std::optional<node_problem> broker_pausing(broker_id broker, std::int32_t pauses, std::int64_t longest_ms) {
  if (pauses < 3) return std::nullopt;
  return node_problem{
      "broker_pausing",
      {fmt::format("Broker {} paused {} times in the last 5 minutes, for up to {} ms", broker.value(), pauses,
                   longest_ms),
       "acks=all writes wait for it in every partition whose ISR it is in, and tiered storage checkpoints can stop",
       fmt::format("check its host for CPU limits, swapping and VM pauses, and its server log for 'Shard stalled'. "
                   "Until that is fixed, run jackdaw cluster drain {} and stop the broker, so that it leaves the ISRs",
                   broker.value())}};
}

std::vector<node_problem> placement_problems(const std::map<broker_id, std::size_t>& replicas,
                                             const std::set<broker_id>& cordoned) {
  // Otherwise balancing would have nothing to give to an empty broker.
  const bool has_surplus = std::ranges::any_of(replicas, [](const auto& entry) { return entry.second > 1; });
  std::vector<node_problem> out;
  for (const auto& [id, count] : replicas) {
    if (cordoned.contains(id)) {
      out.push_back({"broker_cordoned",
                     {fmt::format("Broker {} is cordoned: it holds {} and gets no new ones", id.value(),
                                  counted(count, "replica")),
                      "a new topic needs as many uncordoned brokers as its replication factor, by default up to 3",
                      fmt::format("to remove it, run: jackdaw cluster decommission {}; to uncordon it, add --cancel",
                                  id.value())}});
    } else if (count == 0 && has_surplus) {
      out.push_back({"broker_empty",
                     {fmt::format("Broker {} holds no replicas", id.value()), "",
                      "run jackdaw reassign run --balance, or set jackdaw.auto.balance.enable=true"},
                     true});
    }
  }
  return out;
}

node_problem directory_failed(broker_id broker, const std::string& directory) {
  return {
      "directory_failed",
      {fmt::format("Log directory failed on broker {}: {}", broker.value(), directory), "",
       "repair or replace the disk and restart the broker; until then, only replicas on other brokers are available"}};
}

node_problem disk_slow_or_saturated(broker_id node, const disk_problem& disk, std::string_view role) {
  return {disk.is_slow ? "disk_slow" : "disk_saturated",
          {fmt::format("Disk is {}: {} on {} {}", disk.condition(), disk.directory, role, node.value()),
           disk.symptoms(), disk.remedy()},
          false,
          node};
}

node_problem remote_store_unverified(broker_id broker) {
  return {"remote_store_unverified",
          {fmt::format("Broker {} cannot verify its tiered storage and uploads nothing", broker.value()),
           "it has not found the cluster marker: the store is unreachable, or the URL or mount differs between brokers",
           "check its server log, and run on its host: jackdaw storage check-remote --config FILE"}};
}

node_problem uploads_failing(broker_id broker, std::int32_t partitions, const std::string& example) {
  return {"uploads_failing",
          {fmt::format("Uploads to tiered storage fail for {} on broker {} ({})",
                       counted(static_cast<std::uint64_t>(partitions), "partition"), broker.value(), example),
           "", "watch its disk space, and run on its host: jackdaw storage check-remote --config FILE"}};
}

node_problem remote_objects_corrupt(broker_id broker, std::int32_t count, const std::string& example) {
  return {"remote_objects_corrupt",
          {fmt::format("Broker {} found corrupt or missing objects in tiered storage ({})", broker.value(), example),
           fmt::format("consumers or new replicas cannot read past {}",
                       counted(static_cast<std::uint64_t>(count), "position")),
           "restore the objects from a previous version or a bucket replica; the server log has all keys. See Corrupt "
           "or missing objects in docs/operations/tiered-storage.md"}};
}

node_problem remote_root_not_owned(const std::string& root) {
  return {"remote_root_not_owned",
          {fmt::format("Another cluster owns this root in tiered storage ({}); nothing is uploaded or deleted", root),
           "this cluster was started from a copy or an earlier state of another cluster's disks, or a quorum recovery "
           "lost its latest claim",
           "read Copies of a cluster in docs/operations/tiered-storage.md. To continue in a new root, run: jackdaw "
           "config set broker default jackdaw.remote.storage.read.only.root=" +
               root}};
}

node_problem remote_root_disputed(const std::string& key, bool is_owner) {
  const auto root = key.substr(0, key.find('/'));
  const auto summary =
      fmt::format("Two clusters dispute a root in tiered storage ({}); deletions there are stopped", root);
  if (!is_owner) {
    return {"remote_root_disputed",
            {summary, "a cluster that may be a copy of this one took the root while this one was stopped or cut off",
             "if this is the original, stop the copy, move to a new root, and take over the old one. See Copies of a "
             "cluster in docs/operations/tiered-storage.md"}};
  }
  return {"remote_root_disputed",
          {summary, "another cluster was started from the same disks, and may be the original",
           fmt::format("if this is a copy, set jackdaw.remote.storage.read.only.root={}. If the other cluster does not "
                       "need its remote records, run: jackdaw config set broker default "
                       "jackdaw.remote.storage.dismissed.dispute={}",
                       root, key)}};
}

node_problem remote_deletions_postponed() {
  return {"remote_deletions_postponed",
          {"Remote deletions postponed after a restart of all brokers",
           "the cluster cannot distinguish that restart from the start of a copy of its disks",
           "no action is needed. Deletions resume when the cluster has run for "
           "jackdaw.remote.storage.restart.grace.ms. See Copies of a cluster in docs/operations/tiered-storage.md"},
          true};
}

node_problem remote_root_undecided(const std::string& root) {
  return {"remote_root_undecided",
          {fmt::format("Expired records and deleted topics stay in an earlier root in tiered storage ({})", root),
           "this cluster has moved to a new root, and has not taken over the earlier one",
           "read Copies of a cluster in docs/operations/tiered-storage.md. If this is the original cluster, set "
           "jackdaw.remote.storage.delete.inherited=true. If it is a copy, set jackdaw.remote.storage.read.only.root=" +
               root},
          true};
}

node_problem remote_checkpoint_stale(const std::string& cause) {
  return {
      "remote_checkpoint_stale",
      {"Tiered storage has no recent complete checkpoint; a restore would lose newer transactions and group offsets",
       cause,
       "check that partition's leader, its open transactions and its topic's jackdaw.remote.max.local.only.ms. See "
       "Prepare for a restore in docs/operations/restore.md"}};
}

std::optional<node_problem> disk_nearly_full(broker_id broker, const std::string& directory, std::int64_t total_bytes,
                                             std::int64_t usable_bytes) {
  if (total_bytes <= 0 || usable_bytes < 0) return std::nullopt;
  const double share = 1 - static_cast<double>(usable_bytes) / static_cast<double>(total_bytes);
  if (share <= disk_share_warning) return std::nullopt;
  return node_problem{
      "disk_nearly_full",
      {fmt::format("Disk nearly full: {} on broker {} is {:.0f}% full", directory, broker.value(), share * 100), "",
       // A lower total retention would delete a tiered topic's remote records first.
       "check disk usage: jackdaw cluster log-dirs; enlarge the volume, lower local.retention.ms of tiered topics, or "
       "move replicas: jackdaw reassign run --balance. See Full disks in docs/operations/storage.md"}};
}

std::optional<node_problem> certificate_ends(broker_id broker, const std::string& listener, timestamp_ms until,
                                             timestamp_ms now) {
  const auto when = net::words_for_end(until, now);
  if (!when) return std::nullopt;
  return node_problem{"certificate_ends",
                      {fmt::format("TLS certificate of listener {} on broker {} {}", listener, broker.value(), *when),
                       "", "replace the certificate file; the broker reloads it within seconds"}};
}

std::optional<node_problem> settings_differ(const std::string& key, const std::map<broker_id, std::string>& by_broker) {
  std::map<std::string, std::string> brokers_with;
  for (const auto& [id, value] : by_broker) {
    auto& brokers = brokers_with[value];
    if (!brokers.empty()) brokers += ", ";
    brokers += std::to_string(id.value());
  }
  if (brokers_with.size() < 2) return std::nullopt;
  std::string values;
  for (const auto& [value, brokers] : brokers_with) {
    if (!values.empty()) values += "; ";
    values += fmt::format("{} on {}", value.empty() ? "unset" : value, brokers);
  }
  return node_problem{"settings_differ",
                      {fmt::format("Configuration mismatch between brokers for {}: {}", key, values), "",
                       "group and transaction settings apply cluster-wide; set the "
                       "same value in every broker's configuration file and restart the brokers that changed"}};
}

}  // namespace jackdaw::admin
