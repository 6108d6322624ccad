#include "jackdaw/controller/brokers.hpp"

#include <algorithm>
#include <limits>

#include "broker_epochs.hpp"
#include "eligible_configs.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"
#include "partition_visits.hpp"
#include "tiered_topics.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

// Whether a broker that isn't registered is in an ISR or ELR, or was the last leader: it was unregistered, and its last
// process may have ended unclean.
bool holds_records(const metadata::image& image, broker_id id) {
  bool holds = false;
  visit_allocated_partitions(image, [&](const metadata::topic&, partition_id, const metadata::partition_state& state) {
    holds = holds || state.isr.contains(id) || state.elr.contains(id) || state.last_known_elr.contains(id);
  });
  return holds;
}

bool has_unclean_end(const metadata::image& image, const metadata::broker_registered* before,
                     const registration& request) {
  if (before == nullptr) return holds_records(image, request.id);
  if (before->incarnation == request.incarnation) return before->unclean_end;
  return before->unclean_end || std::max(request.kept_epoch, request.previous_epoch) != before->epoch;
}

// Disks of the last registration that name an earlier one lack what the broker has written since.
bool has_older_disks(const metadata::broker_registered* before, const registration& request) {
  if (before == nullptr || !before->is_noted || before->incarnation == request.incarnation) return false;
  const auto& had = before->directories;
  const auto& has = request.directories;
  return request.noted_epoch >= broker_epoch{0} && request.noted_epoch < before->epoch &&
         std::find_first_of(had.begin(), had.end(), has.begin(), has.end()) != had.end();
}

constexpr std::size_t missing_directories_max = 16;

// The data directories that the broker had and hasn't now. Which ones an unregistered broker had isn't known.
std::vector<uuid> missing_directories(const metadata::image& image, const metadata::broker_registered* before,
                                      const registration& request) {
  if (before == nullptr)
    return holds_records(image, request.id) ? std::vector{metadata::lost_directory} : std::vector<uuid>{};
  const auto& here = request.directories;
  std::vector<uuid> missing;
  for (const auto* known : {&before->missing_directories, &before->directories}) {
    std::copy_if(known->begin(), known->end(), std::back_inserter(missing),
                 [&here](const uuid& d) { return std::find(here.begin(), here.end(), d) == here.end(); });
  }
  if (missing.size() > missing_directories_max) missing = {metadata::lost_directory};
  return missing;
}

}  // namespace

verdict check_epoch(const metadata::broker_registered* broker, broker_id id, broker_epoch epoch) {
  if (broker == nullptr)
    return refuse(error_code::broker_id_not_registered, "Broker " + std::to_string(id.value()) + " is not registered.");
  if (broker->epoch != epoch)
    return refuse(error_code::stale_broker_epoch, "Expected broker epoch " + std::to_string(broker->epoch.value()) +
                                                      ", but got broker epoch " + std::to_string(epoch.value()) + ".");
  return {};
}

bool update_registration(metadata::broker_registered& known, const registration& request) {
  const auto before = known;
  if (!request.features.empty()) known.features = request.features;
  if (!request.node_listener.empty()) known.node_listener = request.node_listener;
  if (request.coordinator_settings) known.coordinator_settings = request.coordinator_settings;
  known.is_noted = known.is_noted || request.is_noted;
  // A delayed request must not restore an earlier policy.
  if (request.fast_failover && (!known.fast_failover || request.fast_failover->version > known.fast_failover->version))
    known.fast_failover = request.fast_failover;
  return known != before;
}

namespace {

verdict why_not_this_process(const metadata::broker_registered* before, const registration& request, bool is_alive) {
  if (before != nullptr && before->incarnation != request.incarnation && is_alive) {
    return refuse(error_code::duplicate_broker_registration,
                  "Another broker is registered with that broker id. If the broker was recently restarted this should "
                  "self-resolve once the heartbeat manager expires the broker's session.");
  }
  if (!has_older_disks(before, request)) return {};
  return refuse(error_code::stale_broker_epoch,
                "Stale data directories: they are an older copy of those that broker " +
                    std::to_string(request.id.value()) +
                    " last used. Mount the disk with the current data. If that disk is permanently lost, remove the "
                    "file .lock from each data directory to continue with the copy.");
}

}  // namespace

decision<registered> register_broker(const metadata::image& image, const registration& request, broker_epoch epoch,
                                     bool is_alive) {
  decision<registered> out;
  const auto* before = image.find_broker(request.id);
  JD_ASSERT(before == nullptr || epoch > before->epoch, request.id.value(), epoch.value(), before->epoch.value());
  out.reply.outcome = why_not_this_process(before, request, is_alive);
  if (!out.reply.outcome.ok()) return out;
  metadata::broker_registered record;
  record.id = request.id;
  record.epoch = epoch;
  record.incarnation = request.incarnation;
  record.endpoints = request.endpoints;
  record.rack = request.rack;
  record.fenced = true;
  record.is_new = before != nullptr ? before->is_new : image.partition_count() > 0;
  record.directories = request.directories;
  update_registration(record, request);
  record.unclean_end = has_unclean_end(image, before, request);
  record.missing_directories = missing_directories(image, before, request);
  for (const auto& [feature, level] : image.features()) {
    if (supports(record, feature, level)) continue;
    out.reply.outcome = refuse(error_code::unsupported_version,
                               "Unable to register because the broker does not support finalized version " +
                                   std::to_string(level) + " of " + feature + ". Upgrade the broker.");
    return out;
  }
  out.reply.outcome = check_store_of(image, record);
  if (!out.reply.outcome.ok()) return out;
  out.reply.epoch = epoch;
  const bool lowers_min_isr = !supports_default_min_isr(record) && all_support_default_min_isr(image);
  out.records.emplace_back(std::move(record));
  if (lowers_min_isr) forget_default_eligible(image, out.records);
  return out;
}

decision<unregistered> unregister_broker(const metadata::image& image, const broker_config& config, broker_id id) {
  decision<unregistered> out;
  const auto number = std::to_string(id.value());
  if (image.find_broker(id) == nullptr) {
    out.reply.outcome =
        refuse(error_code::broker_id_not_registered, "Broker ID " + number + " is not currently registered");
    return out;
  }
  if (is_active(image, id)) {
    out.reply.outcome = refuse(error_code::invalid_request, "Broker " + number + " is running: stop it first.");
    return out;
  }
  cluster_rules rules(image, config);
  rules.count_as_gone(id);
  visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
    if (!state.isr.contains(id)) return;
    auto next = in_line(rules, topic, state);
    if (!next) return;
    JD_ASSERT(next->leader != id, topic.name(), p.value(), id.value());
    out.records.push_back(metadata::partition_changed{topic.id(), p, std::move(*next)});
  });
  // A broker that reuses the ID must not inherit the configs that decommissioned this one.
  constexpr auto type = metadata::config_resource::broker;
  constexpr std::string_view keys[] = {cordon_key, "leader.replication.throttled.rate",
                                       "follower.replication.throttled.rate"};
  for (const auto key : keys) {
    if (image.configs(type, number).contains(key))
      out.records.emplace_back(metadata::config_changed{type, number, std::string(key), std::nullopt});
  }
  out.records.push_back(metadata::broker_removed{id});
  return out;
}

namespace {

decision<producer_ids> next_producer_ids(const metadata::image& image, broker_id id, broker_epoch epoch) {
  decision<producer_ids> out;
  const producer_id first = image.next_producer_id();
  JD_ASSERT(first >= producer_id{0}, first.value());
  if (first.value() > std::numeric_limits<std::int64_t>::max() - producer_ids_per_block) {
    out.reply.outcome = refuse(error_code::unknown_server_error, "Producer IDs are exhausted.");
    return out;
  }
  out.reply.first = first;
  out.reply.count = producer_ids_per_block;
  out.records.push_back(metadata::producer_ids_allocated{id, epoch, first + producer_ids_per_block});
  return out;
}

}  // namespace

decision<producer_ids> allocate_producer_ids(const metadata::image& image, broker_id id, broker_epoch epoch) {
  if (auto outcome = check_epoch(image.find_broker(id), id, epoch); !outcome.ok())
    return {{}, {std::move(outcome), producer_id{}, 0}};
  return next_producer_ids(image, id, epoch);
}

decision<producer_ids> allocate_producer_ids(const metadata::image& image) {
  return next_producer_ids(image, broker_id{}, broker_epoch{});
}

}  // namespace jackdaw::controller
