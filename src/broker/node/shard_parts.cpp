// The parts of a shard, and what they hear of the cluster's state.

#include <algorithm>

#include <functional>
#include "clients/revoked_access.hpp"
#include "context/calls.hpp"
#include "context/disk_monitor.hpp"
#include "context/node_pools.hpp"
#include "coordinator/active_coordinator.hpp"
#include "directory_watch.hpp"
#include "disk_jobs.hpp"
#include "entry/forwarding.hpp"
#include "entry/request.hpp"
#include "entry/request_observer.hpp"
#include "entry/shard_calls.hpp"
#include "entry/unreplicated_writes.hpp"
#include "features.hpp"
#include "handlers/records/fetch_operation.hpp"
#include "handlers/transactions/marker_survey.hpp"
#include "handlers/transactions/producer_ids.hpp"
#include "handlers/transactions/transaction_lookup.hpp"
#include "handlers/transactions/transaction_markers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/unenforced_settings.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "member/cluster_member.hpp"
#include "metadata_publisher.hpp"
#include "partitions/topic_settings.hpp"
#include "supported_apis.hpp"

namespace jackdaw::broker {

namespace {

// 0.2.0 stored such values. They cannot fail startup, because only a running cluster can delete them.
void warn_of_unenforced_configs(shard_state& shard, const config_layers& layers) {
  for (const auto* values : {layers.dynamic_broker, layers.dynamic_default}) {
    if (values == nullptr) continue;
    for (const auto& [key, value] : *values) {
      if (const auto why = why_unenforced_if_dynamic(key, value))
        shard.log(log_level::warning,
                  "Access restriction not enforced: " + *why + ". Delete the dynamic value with jackdaw config unset");
    }
  }
}

void post_peer_frame(environment& env, shard_id to, connection_id connection, std::vector<std::byte> frame) {
  env.post(to, [connection, frame = std::move(frame)](shard& s) mutable {
    s.state().env.send_on_connection(connection, std::move(frame));
  });
}

// Other leaders follow a broker that ends in order as surely as one that has died.
void note_leaving(lost_leaders& leaders, const metadata::delta& change) {
  for (const broker_id id : change.brokers) {
    const auto* broker = change.after->find_broker(id);
    const auto* before = change.before->find_broker(id);
    if (broker != nullptr && broker->shutting_down && (before == nullptr || !before->shutting_down)) leaders.died(id);
  }
}

fetch_session_cache::callbacks session_callbacks(shard_state& shard) {
  const auto unwatch = [&shard](const fetch_session& ended) {
    for (const auto owner : ended.owners) post_close_cursors(shard, owner, {shard.id(), ended.number()});
  };
  const auto evict = [&shard] {
    post_to_each_shard(shard, [](shard_state& s) { s.sessions.evict_idle(s.now.steady); });
  };
  return {unwatch, evict};
}

// The callers look for a quorum recovery in the image, so it must be as new as the response.
task<std::optional<fenced_transactions::transaction_set>> find_transactions_and_catch_up(shard_state& shard,
                                                                                         producer_id below) {
  auto found = co_await find_committable_transactions(shard, below);
  shard.catch_up();
  co_return found;
}

}  // namespace

shard_state::shard_state(shard_options given, environment& environment)
    : shard_context(std::move(given), environment),
      find_api(find_answered_api),
      apis(answered_apis()),
      denials(*this),
      refused_logins(*this),
      secrets(*this),
      partitions(*this, *this),
      sessions(pools().fetch_sessions, id(), std::chrono::minutes(2), session_callbacks(*this)),
      isr(*this),
      reports(*this),
      quotas(*this),
      telemetry({pools().telemetry_clients, pools().telemetry_bytes}),
      forwarding(std::make_unique<broker::forwarding>(*this)) {
  partitions.set_isr_proposer([this](const partition_key& key, leader_epoch epoch,
                                     const replica::isr_proposal& wanted) { isr.propose(key, epoch, wanted); });
  report_event = [this](events::event e) {
    e.fields.insert(e.fields.begin(), {"broker", node_id().value()});
    env.post(control_shard_id, [e = std::move(e)](broker::shard& s) mutable {
      if (const auto& member = s.state().metadata) member->recorder().record_local(std::move(e));
    });
  };
  partitions.set_transaction_lookup(
      {[this](producer_id below) { return find_transactions_and_catch_up(*this, below); },
       [this](std::vector<marker_query> queries) { return survey_markers(*this, std::move(queries)); },
       [this](producer_id id, committable_transaction t) {
         return abort_ongoing_transaction(*this, id, std::move(t));
       }});
  unreplicated = std::make_unique<unreplicated_writes>(*this);
  for (const auto* feature : linked_features()) feature->attach(*this);
  if (id() != control_shard_id) return;
  send_on_shard = std::bind_front(post_peer_frame, std::ref(env));
  markers = std::make_unique<transaction_markers>(*this);
  publisher = std::make_unique<metadata_publisher>(*this, features);
  disks = std::make_unique<disk_monitor>(*this);
  directories = std::make_unique<directory_watch>(*this, [this](std::size_t failed) {
    post_to_each_shard(*this, [failed](shard_state& s) {
      s.partitions.directory_failed(failed);
      s.reports.limit();
    });
  });
}

shard_state::~shard_state() = default;

void shard_state::catch_up() {
  auto& feed = *server().feed;
  // A request that a change completes can start another request.
  if (!feed.has_unread(id()) || std::exchange(is_catching_up_, true)) return;
  auto unread = feed.read(id(), image);
  for (const auto& update : unread.updates) {
    if (update.change) apply(update.change);
    if (!update.released_topics.empty()) partitions.topics_left(update.released_topics);
  }
  image = std::move(unread.image);
  is_catching_up_ = false;
}

namespace {

// Connections that authenticated before any broker set the groups claim would otherwise bypass group DENY ACLs.
void mark_unknown_groups(shard_state& shard, const metadata::delta& change) {
  if (change.brokers.empty() || !coordinator::has_groups_claim(*change.after) ||
      coordinator::has_groups_claim(*change.before))
    return;
  for (auto& [id, c] : shard.connections) {
    auto updated = shard.caller_on(c.info, identity_of_caller(*c.from), c.from->proof);
    if (updated->groups == c.from->groups) continue;
    c.from = std::move(updated);
    c.rights.reset();
  }
}

// Such a connection closes instead of sending its next response, including that of a fetch which is already waiting.
void reject_revoked_connections(shard_state& shard, const metadata::delta& change) {
  if (change.credentials.empty() && change.tokens.empty()) return;
  for (auto& [id, c] : shard.connections) {
    if (const auto reason = revocation_reason(*change.after, *c.from); !reason.empty())
      c.refusal = "access revoked for " + c.from->name + ": " + std::string(reason);
  }
}

}  // namespace

void shard_state::apply(const std::shared_ptr<const metadata::delta>& change) {
  // A quorum recovery can replace a log in which no cluster was created.
  JD_ASSERT(change->after->position().index >= image->position().index || image->cluster_id().empty(),
            change->after->position().index.value(), image->position().index.value());
  image = change->after;
  note_leaving(forwarding->leaders(), *change);
  note_lost_brokers(*change);
  client_release.apply(*change);
  note_settings(*change);
  mark_unknown_groups(*this, *change);
  reject_revoked_connections(*this, *change);
  quotas.apply(*change);
  note_subscriptions(*change);
  if (is_in_service) {
    partitions.apply(*change);
  } else {
    // The changes after this one are about this process. The state up to here is taken up whole (recover_found).
    is_in_service = is_let_in(*image);
    if (is_in_service) partitions.roles().note_elections(*change);
    if (is_in_service) server().feed->allow_coalescing(id());
  }
  for (const auto& feature : features) feature->apply(*change);
  if (id() == control_shard_id && config().is_broker && !held.is_first()) prefetch_producer_ids(*this);
  forwarding->leaders().look_again();
  next_image.wake_all();
}

void shard_state::note_lost_brokers(const metadata::delta& change) {
  for (const broker_id id : change.brokers) {
    const auto* broker = change.after->find_broker(id);
    const auto* before = change.before->find_broker(id);
    if (broker == nullptr || !broker->fenced) {
      lost_since_.erase(id);
    } else if (before != nullptr && !before->fenced) {
      lost_since_[id] = now.steady;
    }
  }
}

// The first change comes on top of a snapshot, whose settings it doesn't name.
void shard_state::note_settings(const metadata::delta& change) {
  const bool is_named = std::any_of(change.configs.begin(), change.configs.end(),
                                    [](const auto& c) { return c.type == metadata::config_resource::broker; });
  if (!is_named && std::exchange(has_settings_, true)) return;
  has_settings_ = true;
  const auto layers = layers_for_broker(*image, config());
  if (id() == control_shard_id) warn_of_unenforced_configs(*this, layers);
  // Before the comparison: setting the default value explicitly changes this limit.
  if (id() == control_shard_id) pools().log_openings.set_limit(log_opening_limit(server(), layers));
  auto now_set = effective_dynamic_config(layers);
  if (now_set == dynamic) return;
  dynamic = std::move(now_set);
  if (id() == control_shard_id) pools().set_limits(dynamic, now.steady);
  if (id() == shard_id{0} && options.settings_changed) options.settings_changed(dynamic);
}

void shard_state::note_subscriptions(const metadata::delta& change) {
  const bool is_named = std::any_of(change.configs.begin(), change.configs.end(),
                                    [](const auto& c) { return c.type == metadata::config_resource::client_metrics; });
  if (!is_named && std::exchange(has_subscriptions_, true)) return;
  has_subscriptions_ = true;
  telemetry.set_subscriptions(telemetry_subscriptions(*image));
}

}  // namespace jackdaw::broker
