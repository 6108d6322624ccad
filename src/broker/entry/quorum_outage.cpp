#include "quorum_outage.hpp"

#include <chrono>

#include "context/calls.hpp"
#include "forwarding.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/protocol/controller_status.hpp"
#include "member/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration outage_poll_interval = std::chrono::milliseconds(500);
constexpr duration outage_report_lifetime = std::chrono::seconds(5);
constexpr duration outage_probe_timeout = std::chrono::seconds(3);
// A firewall can refuse connections on behalf of a running node, so this evidence must not last indefinitely.
constexpr duration refusals_trusted_for = std::chrono::minutes(30);
// Voters learn of a new leader first, and with slow disks several elections may be needed.
constexpr duration new_controller_grace = std::chrono::seconds(5);
// Slow elections and transient verdicts are not worth a warning.
constexpr duration outage_logged_after = std::chrono::seconds(5);

const char* outage_warning(outage_verdict verdict) {
  switch (verdict) {
    case outage_verdict::confirmed:
      return "Group coordinator unavailable: the cluster has no active controller. This broker answers the heartbeats "
             "of stable group members; offset commits, rebalances and transactions fail until the quorum returns";
    case outage_verdict::partitioned:
      return "Group coordinator unavailable: other nodes have an active controller, but this broker does not. It "
             "rejects group heartbeats. Check its connections to the controllers";
    case outage_verdict::unconfirmed: break;
  }
  return "Group coordinator unavailable: too few nodes respond to distinguish quorum loss from a network partition. "
         "This broker rejects group heartbeats. Check the controllers and the connections to them";
}

}  // namespace

void quorum_outage::begin() {
  if (since_) return;
  since_ = shard_.now.steady;
  if (shard_.metadata && shard_.config().is_broker) tasks_.spawn(monitor());
}

void quorum_outage::end() {
  tasks_.cancel();
  since_.reset();
  status_ = {};
  reports_.clear();
  polls_in_flight_.clear();
  around_.reset();
}

std::optional<coordinator::local_groups> quorum_outage::local_groups() {
  // A response extends the session on the client's side only. An unreachable controller would evict the member on time,
  // and reassign partitions that it still consumes.
  if (!since_ || status_.verdict != outage_verdict::confirmed) return std::nullopt;
  if (!around_) {
    const auto& image = shard_.metadata->committed();
    broker_settings_ = coordinator::settings_of_brokers(*image);
    around_ = coordinator::surroundings{coordinator::settings_from(broker_settings_, true, {}), image};
  }
  return coordinator::local_groups{shard_.metadata->state().groups(), *around_};
}

task<> quorum_outage::monitor() {
  std::optional<outage_verdict> logged;
  auto changed_at = shard_.now.steady;
  time_point confirmed_at{};
  for (;;) {
    co_await pause(shard_, outage_poll_interval);
    if (shard_.metadata->raft() == nullptr) co_return;
    const auto evidence = collect_evidence();
    auto status = assess_outage(evidence);
    if (status.verdict == outage_verdict::confirmed) confirmed_at = shard_.now.steady;
    if (status.verdict == outage_verdict::partitioned && status_.verdict == outage_verdict::confirmed &&
        shard_.now.steady < confirmed_at + new_controller_grace)
      status = status_;
    if (status.verdict != status_.verdict) changed_at = shard_.now.steady;
    if (status != status_) publish(status);
    if (status.verdict == outage_verdict::partitioned) stop_leading_if_fenced(changed_at);
    const bool affects_groups = shard_.is_in_service && !shard_.metadata->state().groups().occupied().empty();
    if (logged != status.verdict && affects_groups && shard_.now.steady >= changed_at + outage_logged_after) {
      logged = status.verdict;
      shard_.log(log_level::warning, outage_warning(status.verdict));
    }
    for (const auto id : evidence.voters) tasks_.spawn(poll(id, true));
    for (const auto id : evidence.brokers) tasks_.spawn(poll(id, false));
  }
}

// The controller fences a broker after a session timeout, of which the election timeout and the first poll have passed.
// The time counts from the other nodes' reports, because a newly elected controller restarts every session.
void quorum_outage::stop_leading_if_fenced(time_point partitioned_since) {
  const auto session = duration_of_ms(shard_.config().broker_session_timeout_ms);
  if (!shard_.is_in_service || shard_.now.steady < partitioned_since + session * 3 / 4) return;
  if (!shard_.metadata->fencing().fence_as_partitioned()) return;
  post_to_each_shard(shard_, [](shard_state& s) { s.partitions.roles().reject_waiting_writes(); });
}

outage_evidence quorum_outage::collect_evidence() const {
  outage_evidence evidence{shard_.node_id()};
  for (const auto& voter : shard_.metadata->raft()->voters().voters) evidence.voters.insert(voter.id);
  for (const auto& [id, registration] : shard_.image->brokers()) evidence.brokers.insert(id);
  for (const auto& [id, dated] : reports_) {
    if (dated.report == node_report::down && shard_.now.steady >= *since_ + refusals_trusted_for) continue;
    if (shard_.now.steady < dated.received + outage_report_lifetime) evidence.reports.emplace(id, dated.report);
  }
  return evidence;
}

// One request per node is in flight, without a timeout, so that a slow connection can complete.
task<> quorum_outage::poll(broker_id id, bool is_voter) {
  const auto address = is_voter ? shard_.metadata->address_of(id) : shard_.address_of_broker(id);
  if (id == shard_.node_id() || !address || !polls_in_flight_.insert(id).second) co_return;
  const auto lane = is_voter ? peer_lane::forward : peer_lane::relay;
  const auto report = co_await request_report(*address, lane);
  polls_in_flight_.erase(id);
  if (report) reports_.insert_or_assign(id, dated_report{*report, shard_.now.steady});
}

task<std::optional<node_report>> quorum_outage::request_report(peer_address address, peer_lane lane) {
  using protocol::controller_status;
  const auto request = protocol::controller_status_request();
  const auto response =
      co_await call(shard_, to_node(address, lane), with_version(protocol::controller_status_version, request));
  if (!response && response.error().code != errc::corrupt) {
    const auto host = co_await wait_for<host_state>(
        [&](resumer<host_state> done) { shard_.env.probe_host(address, outage_probe_timeout, std::move(done)); });
    if (host == host_state::refuses) co_return node_report::down;
  }
  if (!response) co_return std::nullopt;
  const auto status = protocol::controller_status_of(response->body);
  if (!status) co_return std::nullopt;
  if (*status == controller_status::known) co_return node_report::has_controller;
  co_return *status == controller_status::absent ? node_report::no_controller : node_report::starting;
}

void quorum_outage::publish(const outage_status& status) {
  post_to_each_shard(shard_, [status](shard_state& s) {
    auto& outage = s.forwarding->outage();
    if (outage.since_) outage.status_ = status;
  });
}

}  // namespace jackdaw::broker
