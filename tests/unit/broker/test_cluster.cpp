#include "test_cluster.hpp"

#include <algorithm>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "old_releases.hpp"

namespace jackdaw::testing {

void test_cluster::start(broker_id id) {
  const bool was_known_down = node_of(id).is_known_down;
  node_of(id).start();
  if (!was_known_down) return;
  for (auto& n : nodes_) {
    if (!n->is_up() || n->id == id) continue;
    n->at(0).on_peer_up(id, now_of(*n));
    n->at(0).end_of_batch(now_of(*n));
  }
}

void test_cluster::kill(broker_id id, crash_kind kind, bool noticed) {
  auto& dead = node_of(id);
  dead.disk.crash(kind);
  dead.forget();
  dead.is_known_down = noticed;
  if (!noticed) return;
  std::erase_if(network_, [id](const auto& p) { return p.second.from.node == id && p.second.call == 0; });
  end_calls_to(id);
  for (auto& n : nodes_) {
    if (!n->is_up()) continue;
    if (const auto inbound = n->connections.extract({id, shard_id{0}, broker::peer_lane::quorum})) {
      for (std::uint32_t i = 0; i < n->environments.size(); ++i) disconnect(n->id, i, inbound.mapped());
    }
    n->at(0).on_peer_up(id, now_of(*n));  // connections are implicit here, and only the loss of one proves a crash
    n->at(0).on_peer_down(id, now_of(*n));
    n->at(0).end_of_batch(now_of(*n));
  }
}

void test_cluster::shut_down(broker_id id) {
  bool is_free = false;
  hand_over(id, [&] { is_free = true; });
  EXPECT_TRUE(run_until([&] { return is_free; }));
  stop(id);
  EXPECT_TRUE(run_until([&] { return has_stopped(id); }));
  const auto closed = node_of(id).node->close();
  EXPECT_TRUE(closed && *closed);
  kill(id, crash_kind::process);
}

void test_cluster::cut_off(broker_id id, bool is_cut) {
  auto& n = node_of(id);
  n.is_cut_off = is_cut;
  if (is_cut) return;
  end_calls_to(id);
  for (auto& env : n.environments) env->end_calls(std::nullopt);
}

void test_cluster::go_on(broker_id id) {
  node_of(id).is_paused = false;
  for (auto& p : std::exchange(unread_, {})) network_.emplace(now_, std::move(p));
}

void test_cluster::handle(broker_id id, std::uint32_t shard, broker::connection_id connection,
                          std::shared_ptr<buffer> frame, broker::reply_sink sink) {
  auto& n = node_of(id);
  n.at(shard).handle(connection, std::move(frame), std::move(sink), now_of(n));
  n.at(shard).end_of_batch(now_of(n));
}

std::shared_ptr<buffer> test_cluster::bytes_of(const broker::reply& r) {
  auto whole = std::make_shared<buffer>(r.size_bytes());
  std::size_t from = 0;
  std::size_t at = 0;
  const auto copy_until = [&](std::size_t end) {
    std::copy_n(r.bytes.data() + from, end - from, whole->data() + at);
    at += end - from;
    from = end;
  };
  for (const auto& s : r.slices) {
    copy_until(s.at);
    EXPECT_TRUE(s.slice.file->read_at(whole->span().subspan(at, s.slice.size), s.slice.position));
    at += s.slice.size;
  }
  copy_until(r.bytes.size());
  return copy_of(whole->view().subspan(4));
}

namespace {

// A tagged field and a field of the payload that this version doesn't know.
std::vector<std::byte> as_later_version(bytes_view frame) {
  auto m = protocol::decode_message<protocol::peer_message>(frame.subspan(4), 0);
  EXPECT_TRUE(m);
  std::vector<std::byte> payload(m->payload.begin(), m->payload.end());
  for (const int b : {0xB8, 0x3E, 0x01}) payload.push_back(static_cast<std::byte>(b));  // field 999: 1
  m->payload = payload;
  m->unknown_tags.add({77, as_bytes("later")});
  return protocol::encode_sized(*m, 0);
}

// A node's first request on a connection, by which its peer tells it from a client.
std::shared_ptr<buffer> peer_introduction() {
  protocol::api_versions_request request;
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = "1";
  protocol::request_header header;
  header.api_version = 3;
  const auto frame = protocol::encode_request_frame(std::move(header), request).value();
  auto bytes = std::make_shared<buffer>(frame.size() - sizeof(std::int32_t));
  std::copy(frame.begin() + sizeof(std::int32_t), frame.end(), bytes->data());
  return bytes;
}

}  // namespace

void test_cluster::send_request(endpoint_of_peer from, broker::peer_address to, broker::peer_lane lane,
                                std::vector<std::byte> frame, std::uint64_t call) {
  // Who looks for a quorum knows addresses only.
  if (to.id == broker_id{}) to.id = broker_id{std::stoi(to.host.substr(4))};
  if (lane == broker::peer_lane::quorum && node_of(from.node).is_later_version) frame = as_later_version(frame);
  const auto expected = "node" + std::to_string(to.id.value());
  EXPECT_EQ(to.host, expected);
  // Who greets a node that doesn't vote knows only where it listens as a broker.
  if (lane != broker::peer_lane::quorum || to.port != 9092) {
    EXPECT_EQ(to.port, broker::is_for_brokers(lane) && to.listener != broker::peer_listener::controllers ? 9092 : 9093);
  }
  auto bytes = copy_of(bytes_view(frame).subspan(4));
  if (deaf_.contains({from.node, from.shard, to.id, lane})) return;
  if (call != 0) return send({from, to.id, lane, call, std::move(bytes)});
  if (random_.below(100) < lost_percent) return;
  const int copies = random_.below(100) < doubled_percent ? 2 : 1;
  for (int i = 0; i < copies; ++i) send({from, to.id, lane, call, copy_of(bytes->view())});
}

void test_cluster::send(packet p) {
  if (is_cut(p.from.node, p.to)) return;
  const auto& sender = node_of(p.is_answer ? p.to : p.from.node);
  const auto& receiver = node_of(p.is_answer ? p.from.node : p.to);
  if (!sender.old_release.empty() && receiver.old_release.empty()) {
    const bool is_probe = p.lane == broker::peer_lane::console || p.lane == broker::peer_lane::console_fetch;
    if (p.lane == broker::peer_lane::quorum && p.call == 0)
      p.bytes = copy_of(old_quorum_message(sender.old_release, p.bytes->view()));
    if (is_probe && p.is_answer && sender.old_release == "0.4.0")
      p.bytes = copy_of(probe_response_of_0_4_0(p.lane, p.bytes->view()));
  }
  const auto delay = std::chrono::microseconds(100 + random_.below(random_.one_in(20) ? 20'000 : 1'000));
  // In order within a lane, as over one connection.
  auto& last = last_due_[{p.from.node, p.from.shard, p.to, p.lane, p.is_answer}];
  last = std::max(last, now_ + delay + (p.lane == broker::peer_lane::replication ? replication_delay : duration{}));
  network_.emplace(last, std::move(p));
}

void test_cluster::end_calls_to(broker_id id) {
  for (auto& n : nodes_) {
    for (auto& env : n->environments) env->end_calls(id);
  }
}

void test_cluster::sim_environment::end_calls(std::optional<broker_id> to, std::optional<broker::peer_lane> by) {
  std::vector<std::uint64_t> numbers;
  for (const auto& [number, c] : calls) {
    if ((!to || c.to == *to) && (!by || c.lane == *by)) numbers.push_back(number);
  }
  for (const auto number : numbers) end_call(number, errc::closed);
}

void test_cluster::sim_environment::send_on_connection(broker::connection_id connection, std::vector<std::byte> frame) {
  for (const auto& [key, open] : owner.connections) {
    const auto [node, shard, lane] = key;
    if (open == connection)
      owner.cluster.send({{node, shard}, owner.id, lane, 0, copy_of(bytes_view(frame).subspan(4)), true});
  }
}

void test_cluster::sim_environment::probe_host(const broker::peer_address& to, duration timeout,
                                               unique_function<void(broker::host_state)> done) {
  using enum broker::host_state;
  auto& c = owner.cluster;
  const auto state = !c.answers(owner.id, to.id) ? unreachable : c.is_up(to.id) ? accepts : refuses;
  c.knocks_.emplace(c.now_ + (state == unreachable ? timeout : std::chrono::milliseconds(1)),
                    knock_answer{owner.id, id, owner.life, state, std::move(done)});
}

void test_cluster::answer_knock() {
  auto k = std::move(knocks_.extract(knocks_.begin()).mapped());
  auto& n = node_of(k.node);
  if (!n.is_up() || n.life != k.life) return;
  n.environments[k.shard.value()]->inbox.push_back(
      [done = std::move(k.done), state = k.state](broker::shard&) mutable { done(state); });
}

void test_cluster::sim_environment::run_on_worker(broker::work_class what, unique_function<void()> work,
                                                  unique_function<void()> done) {
  const bool is_hung_sync = what == broker::work_class::sync && owner.syncs_to_hang > 0;
  if (is_hung_sync) --owner.syncs_to_hang;
  const bool hangs = is_hung_sync || (what == broker::work_class::quorum && owner.is_disk_hung);
  (hangs ? hung_jobs : jobs).emplace_back(std::move(work), std::move(done));
}

void test_cluster::hang_metadata_disk(broker_id id, bool is_hung) {
  node_of(id).is_disk_hung = is_hung;
  if (is_hung) return;
  for (auto& env : node_of(id).environments) {
    for (auto& job : std::exchange(env->hung_jobs, {})) env->jobs.push_back(std::move(job));
  }
}

void test_cluster::hang_data_syncs(broker_id id, int count) {
  node_of(id).syncs_to_hang = count;
  if (count == 0) hang_metadata_disk(id, false);
}

bool test_cluster::step() {
  while (!knocks_.empty() && knocks_.begin()->first <= now_) answer_knock();
  struct choice {
    sim_node* node;
    std::size_t shard;
    bool worker;
  };
  std::vector<choice> choices;
  for (auto& n : nodes_) {
    for (std::size_t i = 0; i < n->environments.size() && !n->is_paused; ++i) {
      if (stalled_shards.contains({n->id, i})) continue;
      const auto& env = *n->environments[i];
      if (!env.inbox.empty() || env.wake <= now()) choices.push_back({n.get(), i, false});
      if (!env.jobs.empty()) choices.push_back({n.get(), i, true});
    }
  }
  const bool has_message = !network_.empty() && network_.begin()->first <= now_;
  if (choices.empty() && !has_message) return false;
  const auto at = random_.below(choices.size() + (has_message ? 1 : 0));
  if (at == choices.size()) {
    deliver();
  } else if (choices[at].worker) {
    work(*choices[at].node, choices[at].shard);
  } else {
    batch(*choices[at].node, choices[at].shard);
  }
  return true;
}

void test_cluster::batch(sim_node& n, std::size_t i) {
  auto& env = *n.environments[i];
  auto& s = n.at(static_cast<std::uint32_t>(i));
  s.set_now(now_of(n));
  if (env.wake <= now()) {
    env.wake = time_point::max();
    s.on_wake(now_of(n));
  }
  for (auto left = 1 + random_.below(4); left > 0 && !env.inbox.empty(); --left) {
    auto message = std::move(env.inbox.front());
    env.inbox.pop_front();
    s.begin_event();
    message(s);
  }
  s.end_of_batch(now_of(n));
}

void test_cluster::work(sim_node& n, std::size_t i) {
  auto& env = *n.environments[i];
  const auto which = env.jobs.begin() + static_cast<std::ptrdiff_t>(random_.below(env.jobs.size()));
  auto job = std::move(*which);
  env.jobs.erase(which);
  job.first();
  env.inbox.push_back([done = std::move(job.second)](broker::shard&) mutable { done(); });
}

void test_cluster::deliver_answer(packet p) {
  auto& n = node_of(p.from.node);
  if (!n.is_up() || n.is_cut_off) return;
  auto& env = *n.environments.at(p.from.shard.value());
  if (p.call == 0) {
    n.at(0).on_peer_frame({p.to, "node" + std::to_string(p.to.value()), 9093}, std::move(p.bytes), now_of(n));
    return n.at(0).end_of_batch(now_of(n));
  }
  // A connection that breaks takes the answer along.
  if (random_.below(100) < lost_percent) return env.end_call(p.call, errc::closed);
  env.answered(p.call, std::move(p.bytes));
}

void test_cluster::deliver_request(packet p) {
  auto& to = node_of(p.to);
  if (!to.is_up() || to.is_cut_off) return;
  const auto shard = static_cast<std::uint32_t>(p.from.node.value()) + p.from.shard.value();
  auto& s = to.at(shard % static_cast<std::uint32_t>(to.environments.size()));
  auto& connection = to.connections[{p.from.node, p.from.shard, p.lane}];
  if (connection == broker::connection_id{}) {
    connection = broker::connection_id{++last_connection_};
    const bool is_for_brokers = broker::is_for_brokers(p.lane) || s.state().config().controller_listeners.empty();
    const char* listener = is_for_brokers ? "PLAINTEXT" : "CONTROLLER";
    s.open_connection({connection, listener, "node" + std::to_string(p.from.node.value()) + ":1"}, now_of(to));
    s.handle(
        connection, peer_introduction(), [](const broker::reply&) {}, now_of(to));
  }
  auto frame = p.bytes;
  s.handle(
      connection, std::move(frame),
      [this, p](broker::reply r) mutable {
        EXPECT_TRUE(r.what != broker::reply::action::close) << r.reason;
        if (p.call == 0 || r.what != broker::reply::action::send) return;
        p.is_answer = true;
        p.bytes = bytes_of(r);
        send(std::move(p));
      },
      now_of(to));
  s.end_of_batch(now_of(to));
}

void test_cluster::pass_time(duration at_most) {
  duration next = network_.empty() ? at_most : std::min(at_most, network_.begin()->first);
  if (!knocks_.empty()) next = std::min(next, knocks_.begin()->first);
  for (auto& n : nodes_) {
    if (n->is_paused) continue;
    for (auto& env : n->environments) {
      if (stalled_shards.contains({n->id, env->id.value()})) continue;
      if (env->wake != time_point::max()) next = std::min(next, env->wake.time_since_epoch());
    }
  }
  now_ = std::max(next, now_ + duration(1));
}

}  // namespace jackdaw::testing
