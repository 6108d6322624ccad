// RestoreTopic, CreateRestoredTopic, ListDeletedTopics and FetchCheckpointOffsets (docs/development/tiered-storage.md).
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "context/calls.hpp"
#include "entry/own_requests.hpp"
#include "handlers/decisions.hpp"
#include "handlers/records/dead_letter_queue.hpp"
#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/controller/restored_topics.hpp"
#include "jackdaw/protocol/messages/fetch_checkpoint_offsets.hpp"
#include "jackdaw/protocol/messages/list_deleted_topics.hpp"
#include "jackdaw/protocol/messages/restore_topic.hpp"
#include "jackdaw/restore/deleted_topics.hpp"
#include "jackdaw/restore/topic_plan.hpp"
#include "partitions/topic_settings.hpp"
#include "store_jobs.hpp"
#include "tiering_feature.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration final_upload_wait = std::chrono::seconds(10);

restore::running_cluster running_cluster_of(const shard_state& shard) {
  return {shard.image, shard.now.wall, shard.dynamic.remote.undo_ms};
}

controller::verdict verdict_of_bucket(const result<void>& outcome) {
  if (outcome) return {};
  const auto& why = outcome.error();
  if (why.code == errc::not_found) return controller::refuse(protocol::error_code::resource_not_found, why.detail);
  return controller::refuse(protocol::error_code::kafka_storage_error, "Object store request failed: " + why.detail);
}

task<controller::verdict> read_checkpoints(shard_state& shard, store_job job) {
  if (!shard.server().remote_store || shard.image->remote_roots().empty()) {
    co_return controller::refuse(protocol::error_code::resource_not_found,
                                 "The cluster has no checkpoints. They require jackdaw.remote.storage.url");
  }
  const auto outcome = co_await run_read_job(shard, job, backup_listing_headroom);
  co_return verdict_of_bucket(outcome);
}

// -1 if the partition has no records, and INT64_MAX if their timestamps are unknown.
std::int64_t newest_restored_timestamp_ms(const tier::tail_plan& tail) {
  std::int64_t newest = -1;
  const auto add = [&newest](timestamp_ms at) { newest = at.value < 0 ? INT64_MAX : std::max(newest, at.value); };
  for (const auto& segment : tail.archive.segments) add(segment.range.retention_timestamp);
  for (const auto& source : tail.sources) {
    for (const auto& part : source.chunks) add(part.max_timestamp);
  }
  return newest;
}

// One RestoreTopic request. The client commits the groups' offsets itself, so the coordinator's checks apply to them.
class topic_restorer {
 public:
  topic_restorer(request& r, const protocol::restore_topic_request& message)
      : r_(r), shard_(r.home()), message_(message), caller_(asker_of(r)) {}

  task<controller::verdict> run() {
    auto verdict = check_request();
    if (verdict.ok()) verdict = co_await make_plan();
    if (verdict.ok()) verdict = complete_plan();
    keys_.resize(plan_.partitions.size());
    // Validating first leaves no tail plans behind if the controller rejects the topic.
    if (verdict.ok()) verdict = co_await create_topic(true);
    if (!verdict.ok() || message_.validate_only) co_return verdict;
    verdict = check_losses();
    if (verdict.ok()) verdict = co_await store_tails();
    if (verdict.ok()) verdict = co_await create_topic(false);
    co_return verdict;
  }

  // The response has views into this object.
  void describe(protocol::restore_topic_response& out) const {
    out.topic_id = created_;
    out.source_topic_id = plan_.source;
    out.restore_point_ms = plan_.restore_point.value;
    out.replication_factor = plan_.replication_factor;
    for (const auto& [key, value] : plan_.configs) out.configs.push_back({key, value, {}});
    for (const auto& p : plan_.partitions) out.partitions.push_back({p.start(), p.tail.end, p.size_bytes(), {}});
    for (const auto& entry : plan_.offsets) out.offsets.push_back({entry.group, entry.partition, entry.committed, {}});
    out.losses.assign(plan_.losses.begin(), plan_.losses.end());
    out.warnings.assign(plan_.warnings.begin(), plan_.warnings.end());
  }

 private:
  using code = protocol::error_code;

  // A restore can directly follow the deletion, so it briefly waits for the final uploads.
  task<controller::verdict> make_plan() {
    const auto deadline = shard_.now.steady + final_upload_wait;
    for (duration delay = std::chrono::milliseconds(100);; delay *= 2) {
      const store_job plan = [this, cluster = running_cluster_of(shard_)](tier::object_store& store) -> result<void> {
        const restore::job_runner in_order = [](std::size_t count, const std::function<void(std::size_t)>& job) {
          for (std::size_t i = 0; i < count; ++i) job(i);
        };
        const auto range = message_.through_newest ? restore::restore_range::since : restore::restore_range::at;
        auto planned = restore::plan_topic_restore(store, cluster, message_.topic, range, {message_.at_ms}, in_order);
        if (!planned) return planned.error();
        plan_ = std::move(*planned);
        return {};
      };
      auto verdict = co_await read_checkpoints(shard_, plan);
      if (!verdict.ok() || !plan_.lacks_final_upload || shard_.now.steady + delay > deadline) co_return verdict;
      co_await pause(shard_, delay);
    }
  }

  // A restore copies records and configs, so it needs the permissions of a client that would copy them. The controller
  // checks the creation again.
  controller::verdict check_request() const {
    const auto name = message_.new_name;
    const bool may_create = is_allowed(r_, acl_operation::create, resource_type::cluster, metadata::cluster_resource) ||
                            authorize(r_, acl_operation::create, resource_type::topic, name);
    if (!may_create) return controller::refuse(code::topic_authorization_failed, fmt::format("CREATE on {}", name));
    if (!authorize(r_, acl_operation::write, resource_type::topic, name))
      return controller::refuse(code::topic_authorization_failed, fmt::format("WRITE on {}", name));
    if (!authorize(r_, acl_operation::describe_configs, resource_type::topic, message_.topic)) {
      return controller::refuse(code::topic_authorization_failed,
                                fmt::format("DESCRIBE_CONFIGS on {}", message_.topic));
    }
    const bool commits_offsets = message_.all_groups || !message_.groups.empty();
    if (commits_offsets && !authorize(r_, acl_operation::read, resource_type::topic, name))
      return controller::refuse(code::topic_authorization_failed, fmt::format("READ on {}", name));
    if (shard_.image->find_topic(name) != nullptr)
      return controller::refuse(code::topic_already_exists, fmt::format("Topic '{}' already exists.", name));
    if (std::ranges::any_of(message_.configs, [](const auto& c) { return c.name == "remote.storage.enable"; }))
      return controller::refuse(code::invalid_config, "Change remote.storage.enable after the restore.");
    return {};
  }

  controller::verdict complete_plan() {
    restore::name_restored_topic(plan_, message_.topic, message_.new_name);
    if (message_.replication_factor != -1) plan_.replication_factor = message_.replication_factor;
    for (const auto& entry : message_.configs) plan_.configs[std::string(entry.name)] = entry.value;
    for (const auto& [key, value] : plan_.configs) {
      if (!may_set(r_, message_.new_name, key, value))
        return controller::refuse(code::topic_authorization_failed, fmt::format("READ on {}", message_.new_name));
    }
    select_groups();
    return {};
  }

  void select_groups() {
    std::set<std::string> denied;
    std::erase_if(plan_.offsets, [&](const restore::planned_offset& entry) {
      if (std::ranges::count(message_.groups, entry.group) != 0) return false;
      if (!message_.all_groups) return true;
      if (is_allowed(r_, acl_operation::read, resource_type::group, entry.group)) return false;
      denied.insert(entry.group);
      return true;
    });
    if (!denied.empty())
      plan_.warnings.push_back(fmt::format("Groups that are omitted for lack of READ permission: {}", denied.size()));
    for (const auto group : message_.groups) {
      if (std::ranges::count(plan_.offsets, group, &restore::planned_offset::group) == 0)
        plan_.warnings.push_back(fmt::format("Group {} had no offsets in the topic", group));
    }
  }

  // Requires configs that the controller has accepted. The oldest records of a busy topic have always expired since the
  // checkpoint, so only the expiry of all records is a loss.
  void report_retention() {
    auto layers = layers_for_broker(*shard_.image, shard_.config());
    layers.resource = &plan_.configs;
    const auto config = effective_topic_config(layers);
    if (!config.cleanup_delete || config.retention_ms < 0) return;
    const auto expired = std::ranges::count_if(plan_.partitions, [&](const restore::planned_partition& p) {
      const auto oldest = p.oldest_timestamp().value;
      return oldest >= 0 && shard_.now.wall.value - oldest > config.retention_ms;
    });
    if (expired == 0) return;
    const bool all_expire = std::ranges::all_of(plan_.partitions, [&](const restore::planned_partition& p) {
      const auto newest = newest_restored_timestamp_ms(p.tail);
      return newest < 0 || shard_.now.wall.value - newest > config.retention_ms;
    });
    if (all_expire) {
      plan_.losses.push_back(
          fmt::format("retention.ms={} would delete all restored records immediately. To keep them, restore with a "
                      "higher retention.ms",
                      config.retention_ms));
      return;
    }
    plan_.warnings.push_back(
        fmt::format("Retention will delete the oldest restored records of {} of {} partitions immediately. To keep "
                    "them, restore with a higher retention.ms",
                    expired, plan_.partitions.size()));
  }

  controller::verdict check_losses() const {
    if (plan_.losses.empty() || message_.allow_incomplete) return {};
    return controller::refuse(code::invalid_request,
                              "The restore would be incomplete, so nothing was changed. " + plan_.losses.front() +
                                  ". The preview lists all losses. To accept them, allow an incomplete restore");
  }

  task<controller::verdict> store_tails() {
    const auto id = random_uuid(shard_.random);
    for (std::size_t p = 0; p < keys_.size(); ++p) {
      if (plan_.partitions[p].tail.end <= offset{0}) continue;
      keys_[p] = tier::topic_tail_plan_key(shard_.image->remote_roots().back(), id,
                                           partition_id{static_cast<std::int32_t>(p)});
    }
    const store_job write = [this](tier::object_store& store) {
      result<void> stored;
      for (std::size_t p = 0; stored && p < keys_.size(); ++p) {
        if (!keys_[p].empty()) stored = tier::store_tail_plan(store, keys_[p], plan_.partitions[p].tail);
      }
      return stored;
    };
    const auto outcome = co_await run_upkeep_job(shard_, write, backup_listing_headroom);
    co_return verdict_of_write(outcome);
  }

  // After a restart, the cluster writes nothing to the store until it has renewed its claim (tier/ownership.hpp).
  controller::verdict verdict_of_write(const result<void>& outcome) const {
    if (outcome || outcome.error().code != errc::closed || tiering_pools_of(shard_).remote_owner == owner_state::other)
      return verdict_of_bucket(outcome);
    return controller::refuse(code::coordinator_load_in_progress,
                              "The cluster is verifying that it owns its root in the object store. After a restart, "
                              "that usually takes less than a minute. Nothing was changed");
  }

  // With the caller's principal, for the controller's ACLs, quotas and events.
  task<controller::verdict> create_topic(bool validate_only) {
    protocol::create_restored_topic_request creation;
    creation.name = message_.new_name;
    creation.replication_factor = plan_.replication_factor;
    creation.first_epoch = plan_.first_epoch;
    creation.validate_only = validate_only;
    for (const auto& [key, value] : plan_.configs) creation.configs.push_back({key, value, {}});
    for (std::size_t p = 0; p < keys_.size(); ++p)
      creation.tails.push_back({plan_.partitions[p].tail.end, keys_[p], {}});
    const auto response = co_await call(shard_, to_this_node(caller_), creation);
    if (!response) {
      co_return controller::refuse(code::unknown_server_error,
                                   "The active controller did not respond. Check whether the topic exists");
    }
    const auto& body = response->body;
    if (body.error_code != code::none)
      co_return controller::refuse(body.error_code, std::string(body.error_message.value_or("")));
    if (validate_only) {
      report_retention();
    } else {
      created_ = body.topic_id;
      shard_.log(log_level::info,
                 fmt::format("Restoring topic (topic={} source={} restore_point_ms={} losses={})", message_.new_name,
                             message_.topic, plan_.restore_point.value, plan_.losses.size()));
    }
    co_return controller::verdict{};
  }

  request& r_;
  shard_state& shard_;
  const protocol::restore_topic_request& message_;
  asker caller_;
  restore::topic_plan plan_;
  std::vector<std::string> keys_;  // of the tail plans, by partition
  uuid created_;
};

}  // namespace

task<> handle_restore_topic(request_ptr r) {
  protocol::restore_topic_request message;
  if (!r->decode(message)) co_return;
  topic_restorer restorer(*r, message);
  const auto verdict = co_await restorer.run();
  protocol::restore_topic_response response;
  response.error_code = verdict.code;
  response.error_message = sentence_of(*r, verdict);
  if (verdict.ok()) restorer.describe(response);
  r->respond(response);
}

void handle_create_restored_topic(request_ptr r) {
  using restoring_change = mutating_change<protocol::create_restored_topic_request, controller::created_topic, 0>;
  auto c = decode_change<restoring_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](restoring_change& it, const metadata::image& image, random_source& random) {
        // The validation that precedes each restore must not use up the quota.
        auto* quota = it.asked.validate_only ? nullptr : it.quota();
        return controller::create_restored_topic(image, it.asked, it.config(), random, quota);
      },
      [](restoring_change& it) {
        protocol::create_restored_topic_response response;
        response.error_code = it.reply.outcome.code;
        response.error_message = sentence_of(*it.r, it.reply.outcome);
        response.topic_id = it.reply.id;
        it.r->respond(response);
      });
}

task<> handle_list_deleted_topics(request_ptr r) {
  protocol::list_deleted_topics_request message;
  if (!r->decode(message)) co_return;
  auto& shard = r->home();
  std::vector<restore::deleted_topic> topics;
  const store_job list = [&topics, cluster = running_cluster_of(shard)](tier::object_store& store) -> result<void> {
    auto found = restore::list_deleted_topics(store, *cluster.image, cluster.undo_start());
    if (!found) return found.error();
    topics = std::move(*found);
    return {};
  };
  controller::verdict verdict;
  if (is_allowed_anywhere(*r, acl_operation::describe, resource_type::topic))
    verdict = co_await read_checkpoints(shard, list);
  protocol::list_deleted_topics_response response;
  response.error_code = verdict.code;
  response.error_message = sentence_of(*r, verdict);
  for (const auto& t : topics) {
    // This broker's image can be older than the bucket.
    if (shard.image->find_topic(t.id) != nullptr) continue;
    if (is_allowed(*r, acl_operation::describe, resource_type::topic, t.name))
      response.topics.push_back({t.name, t.id, t.partition_count, t.deleted_at.value_or(shard.now.wall).value, {}});
  }
  r->respond(response);
}

task<> handle_fetch_checkpoint_offsets(request_ptr r) {
  protocol::fetch_checkpoint_offsets_request message;
  if (!r->decode(message)) co_return;
  auto& shard = r->home();
  protocol::fetch_checkpoint_offsets_response response;
  std::vector<metadata::committed_offset> offsets;
  const store_job read = [&, roots = shard.image->remote_roots()](tier::object_store& store) -> result<void> {
    const auto state = restore::load_snapshot_before(store, roots, timestamp_ms{message.at_ms});
    if (!state) return state.error();
    response.checkpoint_ms = state->taken_at.value;
    offsets = restore::group_offsets_in(*state, message.group_id);
    return {};
  };
  const auto verdict = co_await read_checkpoints(shard, read);
  response.error_code = verdict.code;
  response.error_message = sentence_of(*r, verdict);
  for (const auto& entry : offsets) {
    const auto* topic = shard.image->find_topic(entry.topic);
    if (topic == nullptr || !is_allowed(*r, acl_operation::describe, resource_type::topic, entry.topic)) continue;
    // Even a restored topic can have other records at that offset: its source and restore point are not recorded.
    const offset committed = topic->id() == entry.topic_id ? entry.offset : no_offset;
    if (topic->has(entry.partition)) response.offsets.push_back({entry.topic, entry.partition, committed, {}});
  }
  r->respond(response);
}

}  // namespace jackdaw::broker
