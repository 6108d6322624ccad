#include "crash_detector.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/backoff.hpp"
#include "quorum/quorum.hpp"

namespace jackdaw::broker {
namespace {

// Observations that are further apart may have different causes.
constexpr duration same_exit_within = std::chrono::seconds(2);

}  // namespace

void crash_detector::on_refused(broker_id id) {
  const bool was_connected = std::exchange(peers_[id].was_connected, false);
  if (was_connected || !quorum_.routes().route_to(id)) on_exit_(id);
  if (was_connected && shard_.config().is_broker) report_to_voters(id);
}

// Brokers can always connect to each other, whereas a firewall may block a controller's probes.
void crash_detector::report_to_voters(broker_id id) {
  const auto* raft = quorum_.raft();
  if (raft == nullptr || raft->voters().contains(id)) return;
  for (const auto& v : raft->voters().voters) {
    auto report = quorum_.message_to(v.id);
    report.refusing_node = id;
    if (v.id != shard_.node_id()) quorum_.send(report);
  }
}

void crash_detector::on_route_closed(broker_id id) {
  const auto at = quorum_.address_of(id);
  if (!at || (peers_[id].was_connected && quorum_.routes().connects_to(*at))) return;  // on_refused() follows an exit
  peers_[id].route_closed = shard_.now.steady;
  check_report(id);
  if (probes_.accepts_probes(id)) tasks_.spawn(probe_until_refused(*at));
}

void crash_detector::on_report(broker_id id) {
  peers_[id].reported = shard_.now.steady;
  check_report(id);
}

void crash_detector::check_report(broker_id id) {
  auto& p = peers_[id];
  if (quorum_.routes().route_to(id) || std::min(p.route_closed, p.reported) < shard_.now.steady - same_exit_within)
    return;
  p = {};
  on_exit_(id);
}

// The kernel may close the listener of a dying process after its connections.
task<> crash_detector::probe_until_refused(peer_address at) {
  const auto closed = peers_[at.id].route_closed;
  const auto is_undecided = [&] {
    return closed != time_point::min() && peers_[at.id].route_closed == closed && !quorum_.routes().route_to(at.id);
  };
  backoff retries(std::chrono::milliseconds(2), same_exit_within);
  for (auto delay = retries.next(); delay < same_exit_within && is_undecided(); delay = retries.next()) {
    const auto state = co_await probes_.probe(at);
    if (state == host_state::refuses && is_undecided()) co_return on_exit_(at.id);
    co_await pause(shard_, delay);
  }
}

}  // namespace jackdaw::broker
