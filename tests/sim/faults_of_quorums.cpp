// The permanent loss of the controller majority, and the requests with which `jackdaw quorum recover` repairs it.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "fault.hpp"
#include "jackdaw/protocol/messages/recover_quorum.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

// The operator. Repeats the procedure until a controller is active.
class recovery_operator {
 public:
  recovery_operator(world& w, random_source random)
      : world_(w),
        random_(random),
        brokers_(w.time(), w.net(), w.next_client(), port::brokers),
        controllers_(w.time(), w.net(), w.next_client(), port::quorum) {
    describe_later(std::chrono::seconds(1));
  }
  bool is_finished() const noexcept { return is_finished_; }

 private:
  using request = protocol::recover_quorum_request;
  using response = protocol::recover_quorum_response;
  static constexpr std::int8_t recover_action = 2;

  void call(broker_id to, const request& r, unique_function<void(const response*)> done) {
    auto& through = world_.node(to).roles().is_controller ? controllers_ : brokers_;
    through.call<response>(to, 0, r, std::chrono::seconds(10), std::move(done));
  }
  void describe_later(duration delay) {
    world_.time().after(delay, [this] { describe(broker_id{1}); });
  }
  void describe(broker_id node) {
    if (node.value() > world_.layout().size()) return decide();
    call(node, {}, [this, node](const response* r) {
      if (r == nullptr || r->error_code != protocol::error_code::none) return describe_later(std::chrono::seconds(1));
      states_[node] = *r;
      describe(broker_id{node.value() + 1});
    });
  }
  void decide() {
    const bool ignores_brokers = world_.planted() != nullptr && world_.planted()->recovers_from_voter();
    const response* source = nullptr;
    bool has_leader = false;
    for (const auto& [id, s] : states_) {
      is_finished_ = is_finished_ || (has_recovered_ && s.is_active_controller);
      if (!s.has_metadata || (ignores_brokers && !s.is_controller)) continue;
      has_leader = has_leader || s.leader_id != broker_id{};
      if (source == nullptr || std::tie(s.last_term, s.last_index) > std::tie(source->last_term, source->last_index))
        source = &s;
    }
    if (is_finished_) return;
    // An accepted recovery must succeed without a second one.
    source == nullptr || has_leader || has_recovered_ ? describe_later(std::chrono::seconds(1)) : recover_from(*source);
  }
  void recover_from(const response& source) {
    request r;
    r.action = recover_action;
    r.directory_id = source.directory_id;
    r.last_index = source.last_index;
    r.last_term = source.last_term;
    r.new_log_id = random_uuid(random_);
    std::map<broker_id, std::string> hosts;
    for (const auto& [id, s] : states_) {
      r.highest_term = std::max(r.highest_term, s.term);
      r.running_incarnations.push_back(s.incarnation);
      if (!s.is_controller) continue;
      auto& voter = r.voters.emplace_back();
      voter.node_id = id;
      voter.directory_id = s.directory_id;
      voter.host = hosts[id] = world_.layout().host_name(id);
      voter.port = quorum_port;
    }
    call(source.node_id, r, [this, from = source.node_id](const response* outcome) {
      has_recovered_ = outcome != nullptr && outcome->error_code == protocol::error_code::none;
      world_.node(from).say(fmt::format(
          "quorum recovery: {}", outcome == nullptr ? "no response" : outcome->error_message.value_or("accepted")));
      describe_later(std::chrono::seconds(1));
    });
  }

  world& world_;
  random_source random_;
  client brokers_;
  client controllers_;
  std::map<broker_id, response> states_;  // their strings are no longer valid
  bool has_recovered_ = false;
  bool is_finished_ = false;
};

constexpr option_rule quorum_loss_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "500ms-8s"}};

// One dedicated controller and one broker are cut off and fall behind. Then the other controllers lose their disks.
class quorum_loss final : public fault {
 public:
  explicit quorum_loss(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (w.layout().shape != cluster_shape::apart || std::exchange(has_struck_, true)) return false;
    const auto survivor = w.electorate()[random.below(w.electorate().size())];
    const auto broker = w.any_broker(random);
    const auto is_cut_off = [&](const auto& n) { return n->id() == survivor || n->id() == broker; };
    for (const auto& a : w.nodes()) {
      for (const auto& b : w.nodes()) {
        if (is_cut_off(a) != is_cut_off(b)) w.net().block(a->id().value(), b->id().value(), true);
      }
    }
    w.told().say(0, w.time().now(), fmt::format("nodes {} and {} are cut off", survivor.value(), broker.value()));
    w.time().after(options_.wait("lasts", random),
                   [this, &w, survivor, seed = random.next()] { destroy_majority(w, survivor, random_source(seed)); });
    w.struck("quorum loss");
    return true;
  }
  bool is_undone(world&) override { return !has_struck_ || (operator_ && operator_->is_finished()); }

 private:
  void destroy_majority(world& w, broker_id survivor, random_source random) {
    for (const auto id : w.electorate()) {
      if (id == survivor) continue;
      auto& n = w.node(id);
      n.crash(testing::crash_kind::process, false);
      for (const auto& disk : n.disks().all()) n.replace_disk(disk, true);
      n.start();
    }
    w.net().unblock_all();
    operator_.emplace(w, random);
  }

  option_values options_;
  bool has_struck_ = false;
  std::optional<recovery_operator> operator_;
};

}  // namespace

std::span<const fault_kind> quorum_faults() {
  static const fault_kind kinds[] = {
      {{"quorum_loss", quorum_loss_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<quorum_loss>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
