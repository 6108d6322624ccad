#include "shard_metrics.hpp"

#include <algorithm>
#include <string>

#include "context/disk_monitor.hpp"
#include "context/node_pools.hpp"
#include "coordinator/active_coordinator.hpp"
#include "jackdaw/protocol/apis.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

// ---- requests

namespace {

constexpr std::pair<request_times::part, metric> times_of_requests[] = {
    {request_times::total, metric::total_time},
    {request_times::queued, metric::request_queue_time},
    {request_times::local, metric::local_time},
    {request_times::remote, metric::remote_time},
    {request_times::answer_queued, metric::response_queue_time},
    {request_times::answer_sent, metric::response_send_time},
};

// Requests that spent no time in a part aren't counted there: this adds them.
void add_those_without(metrics::time_distribution& some, const metrics::time_distribution& all) {
  const auto sum = [](const auto& d) {
    std::uint64_t count = 0;
    for (const auto& b : d.buckets) count += b.count;
    return count;
  };
  const auto recent = sum(all) - std::min(sum(some), sum(all));
  metrics::time_distribution none{all.count - std::min(some.count, all.count), 0, {}};
  if (recent != 0) none.buckets.push_back({0, recent});
  some.add(none);
}

// The figures of an API as metrics show them.
struct api_report {
  decltype(request_times::api::by_version) by_version{};
  error_counts errors;
  std::array<metrics::time_distribution, request_times::parts> times;

  api_report(const request_times::api& api, time_point now) : by_version(api.by_version), errors(api.errors) {
    times[request_times::total] = api.times[request_times::total].read(now);
    for (const auto& [part, m] : times_of_requests) {
      if (part == request_times::total) continue;
      times[part] = api.times[part].read(now);
      add_those_without(times[part], times[request_times::total]);
    }
  }
  void add(const api_report& other) {
    for (std::size_t i = 0; i < by_version.size(); ++i) by_version[i] += other.by_version[i];
    errors += other.errors;
    for (std::size_t i = 0; i < times.size(); ++i) times[i].add(other.times[i]);
  }
  void add_to(chosen_samples& out, std::string_view name) const {
    for (std::size_t version = 0; version < by_version.size(); ++version) {
      if (by_version[version] != 0)
        out.add(metric::requests, by_version[version], out.keep({name, label_value(version)}));
    }
    errors.for_each([&](std::int16_t code, std::uint64_t count) {
      out.add(metric::request_errors, count, out.keep({name, name_of(static_cast<protocol::error_code>(code))}));
    });
    const auto labels = out.keep({name});
    for (const auto& [part, m] : times_of_requests) out.add_times(m, times[part], labels);
  }
};

void add_requests(const shard_state& shard, chosen_samples& out) {
  constexpr std::size_t produce = 0;
  constexpr std::size_t fetch = 1;
  const auto& times = shard.activity.times;
  const auto now = shard.now.steady;
  for (std::size_t row = 0; row < request_times::api_keys; ++row) {
    const auto* api = times.find(row);
    const auto* known = api != nullptr ? protocol::find_api(static_cast<std::int16_t>(row)) : nullptr;
    if (known != nullptr && row != fetch) api_report(*api, now).add_to(out, known->name);
  }
  // Fetches are shown for consumers, for followers, and for both together.
  std::optional<api_report> all;
  for (const auto& [row, name] :
       {std::pair(fetch, "FetchConsumer"), {request_times::followers_fetch, "FetchFollower"}}) {
    const auto* api = times.find(row);
    if (api == nullptr) continue;
    const api_report reported(*api, now);
    reported.add_to(out, name);
    all ? all->add(reported) : static_cast<void>(all = reported);
  }
  if (all) all->add_to(out, "Fetch");
  if (const auto* api = times.find(produce))
    out.add_times(metric::produce_time, api->times[request_times::total].read_all());
}

}  // namespace

// ---- connections

void connection_counts::count_some(const shard_state& shard) {
  constexpr std::size_t buckets_at_a_time = 64;
  const auto& all = shard.connections;
  if (std::exchange(buckets_, all.bucket_count()) != all.bucket_count()) {  // connections are in other buckets then
    next_ = 0;
    by_listener_.clear();
    by_software_.clear();
  }
  for (const auto until = std::min(next_ + buckets_at_a_time, buckets_); next_ < until; ++next_) {
    for (auto at = all.begin(next_); at != all.end(next_); ++at) {
      const auto& c = at->second;
      ++by_listener_[c.info.listener];
      ++by_software_[{c.software_name, c.software_version, c.info.listener}];
    }
  }
}

void connection_counts::add_to(const shard_state& shard, chosen_samples& out) const {
  const label_value shard_label(shard.id().value());
  for (const auto& [listener, count] : by_listener_)
    out.add(metric::connections, count, out.keep({listener, shard_label}));
  for (const auto& [client, count] : by_software_) {
    const auto& [software, version, listener] = client;
    out.add(metric::client_connections, count, out.keep({software, version, listener, shard_label}));
  }
}

namespace {

void add_listeners(shard_state& shard, chosen_samples& out) {
  const label_value shard_label(shard.id().value());
  for (auto& [listener, changes] : shard.activity.connections) {
    const auto labels = out.keep({listener, shard_label});
    out.add(metric::connection_creation_rate, changes.opened.per_second(shard.now.steady), labels);
    out.add(metric::connection_close_rate, changes.closed.per_second(shard.now.steady), labels);
    out.add(metric::login_failures, changes.refused_logins, out.keep({listener}));
  }
}

void add_network(const network_use& use, shard_id id, chosen_samples& out) {
  out.add(metric::response_queue_size, use.waiting_answers);
  out.add(metric::response_queue_size, use.waiting_answers, out.keep({label_value(id.value())}));
  for (const auto& [listener, waited] : use.accept_blocked)
    out.add(metric::acceptor_blocked, std::chrono::nanoseconds(waited).count(), out.keep({listener}));
}

// The meters belong to the node, so one shard reports them.
void add_quotas(shard_state& shard, chosen_samples& out) {
  if (shard.id() != control_shard_id) return;
  using kind = security::quota_kind;
  constexpr std::size_t reported_rows_max = 1000;  // clients choose their ids
  struct names {
    metric rate;
    metric wait;
  };
  const auto names_of = [](kind k) -> std::optional<names> {
    if (k == kind::produce) return names{metric::produce_byte_rate, metric::produce_throttle_time};
    if (k == kind::fetch) return names{metric::fetch_byte_rate, metric::fetch_throttle_time};
    if (k == kind::request) return names{metric::request_time_share, metric::request_throttle_time};
    return std::nullopt;
  };
  for (const auto& listed : shard.pools().quotas->list(reported_rows_max)) {
    auto& meter = *listed;
    const auto named = names_of(meter.kind);
    if (!named) continue;
    const auto part = [&meter](const char* type) {
      const auto found = meter.entity.parts.find(type);
      return found != meter.entity.parts.end() && found->second ? std::string_view(*found->second) : std::string_view();
    };
    const auto labels = out.keep({part("user"), part("client-id")});
    out.add(named->rate, meter.per_second(shard.now.steady), labels);
    out.add(named->wait, meter.wait_ms(shard.now.steady), labels);
  }
}

// Each shard gives its part of the mean. A shard without partitions would hide the saturation of the others.
void add_idle_time(shard_state& shard, chosen_samples& out) {
  const auto data_shards = data_shard_count(shard.shard_count());
  if (shard.id() == control_shard_id && data_shards != shard.shard_count()) return;
  const auto busy = std::clamp(shard.activity.busy.per_second(shard.now.steady), 0.0, 1.0);
  const auto idle = (1 - busy) / data_shards;
  out.add(metric::handlers_idle, idle);
  out.add(metric::network_idle, idle);
}

void add_memory(chosen_samples& out, std::string_view kind, const memory_use& use) {
  const auto labels = out.keep({kind});
  out.add(metric::memory_used, use.used_bytes, labels);
  out.add(metric::memory_limit, use.limit_bytes, labels);
  out.add(metric::memory_refusals, use.refused, labels);
}

}  // namespace

void add_shard_metrics(shard_state& shard, chosen_samples& out) {
  add_requests(shard, out);
  add_listeners(shard, out);
  add_idle_time(shard, out);
  add_quotas(shard, out);
  const auto network = shard.env.network();
  add_network(network, shard.id(), out);
  add_memory(out, "connections", network.memory);
  for (const auto& [type, count] : shard.denials.counts())
    out.add(metric::denials, count, out.keep({security::word_of(type)}));
  add_memory(out, "fetch_sessions", shard.sessions.use());
  if (const auto* c = shard.groups()) add_memory(out, "groups", c->groups().use());
  out.add(metric::fetch_sessions, shard.sessions.size());
  out.add(metric::fetch_session_evictions, shard.sessions.evicted());
  out.add(metric::delayed_operations, shard.fetches.size(), out.keep({"Fetch"}));
  // Always 0: this broker's shards begin a request as soon as they see it, and convert no records.
  out.add(metric::request_queue_size, 0);
  out.add(metric::produce_conversions, 0);
  out.add(metric::fetch_conversions, 0);
}

// ---- the cluster

namespace {

void add_quorum(const raft::raft_node& raft, chosen_samples& out) {
  out.add(metric::quorum_state, 1, out.keep({raft::name_of(raft.role())}));
  out.add(metric::quorum_epoch, raft.term().value());
  out.add(metric::quorum_leader, raft.leader().value());
  out.add(metric::quorum_high_watermark, raft.commit_index().value());
  out.add(metric::quorum_log_end, raft.last_index().value());
  out.add(metric::quorum_partial_copy, raft.is_partial());
}

void add_quorum_activity(quorum_activity& activity, time_point now, chosen_samples& out) {
  activity.messages.for_each([&out](metric m, std::uint64_t count) { out.add(m, count); });
  out.add(metric::quorum_vote, activity.voted_for.value());
  out.add(metric::quorum_append_rate, activity.appended.per_second(now));
  out.add(metric::quorum_fetch_rate, activity.fetched.per_second(now));
  out.add(metric::quorum_commit_time, activity.commit_ms(now));
  out.add_times(metric::quorum_sync_time, activity.syncs.read(now));
}

void add_brokers(const metadata::image& image, std::string_view listener, chosen_samples& out) {
  std::int64_t serving = 0;
  std::int64_t excluded = 0;
  for (auto at = image.brokers().begin(); at != image.brokers().end(); ++at) {
    const auto& b = *at.value();
    if (b.fenced) continue;
    ++serving;
    if (b.is_excluded()) ++excluded;
    const auto end = std::find_if(b.endpoints.begin(), b.endpoints.end(),
                                  [listener](const auto& e) { return e.listener == listener; });
    if (end == b.endpoints.end()) continue;
    const auto address = end->host + ':' + std::to_string(end->port);
    out.add(metric::broker_addresses, 1, out.keep({label_value(b.id.value()), address}));
  }
  out.add(metric::brokers, serving);
  out.add(metric::excluded_brokers, excluded);
}

void add_disks(const disk_monitor& disks, chosen_samples& out) {
  const auto seconds = [](duration d) { return std::chrono::duration<double>(d).count(); };
  for (const auto& d : disks.directories()) {
    const auto status = disks.status_of(d);
    const auto labels = out.keep({d.path});
    out.add(metric::log_directory_slow, d.health.is_slow(), labels);
    out.add(metric::log_directory_saturated, d.health.is_saturated(), labels);
    out.add(metric::log_directory_pending_time, seconds(status.oldest_call), labels);
    out.add(metric::log_directory_unwritten, status.unwritten_bytes, labels);
    out.add(metric::log_directory_written, status.written_bytes, labels);
    out.add(metric::log_directory_throttle_time, seconds(status.producer_throttle), out.keep({d.path, "producer"}));
    out.add(metric::log_directory_throttle_time, seconds(status.follower_throttle), out.keep({d.path, "follower"}));
  }
}

}  // namespace

void add_cluster_metrics(const shard_state& control_shard, chosen_samples& out) {
  const auto& image = *control_shard.image;
  const bool is_active = control_shard.metadata && control_shard.metadata->is_active_controller();
  out.add(metric::active_controllers, is_active);
  out.add(metric::cluster_topics, image.topic_count());
  out.add(metric::cluster_partitions, image.partition_count());
  if (is_active) out.add(metric::self_healing_stalled, control_shard.metadata->is_healing_stalled());
  if (is_active) add_brokers(image, control_shard.config().inter_broker_listener, out);
  if (control_shard.metadata && control_shard.metadata->raft() != nullptr)
    add_quorum(*control_shard.metadata->raft(), out);
  if (control_shard.metadata) add_quorum_activity(control_shard.metadata->activity(), control_shard.now.steady, out);
  if (control_shard.metadata) {
    for (const auto& slow : control_shard.metadata->liveness().slow_followers().slow())
      out.add(metric::slow_followers, 1, out.keep({label_value(slow.follower.value())}));
  }
  out.add(metric::offline_log_directories, control_shard.storage().failed_count());
  add_disks(*control_shard.disks, out);
  for (const auto& [directory, scrub] : control_shard.scrubs) {
    const auto labels = out.keep({control_shard.storage().directory_path(directory)});
    out.add(metric::scrubbed_bytes, scrub.bytes, labels);
    if (scrub.progress && scrub.progress->completed.value != 0)
      out.add(metric::scrub_completion_time, scrub.progress->completed.value / 1000, labels);
  }
  out.add(metric::broker_state, control_shard.is_in_service ? 3 : 1);
  out.add(metric::build, 1, out.keep({control_shard.server().version, control_shard.server().commit}));
  if (const auto& certificates = control_shard.server().certificates) {
    for (const auto& c : certificates())
      out.add(metric::certificate_expiry, c.until.value / 1000, out.keep({c.listener}));
  }
  // Every controller has all transactions in its replicated state, so none has to be loaded.
  out.add(metric::transactions_load_time_avg, 0);
  out.add(metric::transactions_load_time_max, 0);
}

}  // namespace jackdaw::broker
