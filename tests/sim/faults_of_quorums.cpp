// The permanent loss of the controller majority, and the requests with which `jackdaw quorum recover` repairs it.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "entry/shard_state.hpp"
#include "fault.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/protocol/messages/recover_quorum.hpp"
#include "member/cluster_member.hpp"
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

  static auto rank(const response& s) { return std::tuple(s.last_term, s.last_index, !s.is_partial); }
  static request request_for(recovery_action action, const response& node) {
    request r;
    r.action = static_cast<std::int8_t>(action);
    r.directory_id = node.directory_id;
    r.last_index = node.last_index;
    r.last_term = node.last_term;
    return r;
  }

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
    const response* full = nullptr;
    bool has_leader = false;
    for (const auto& [id, s] : states_) {
      is_finished_ = is_finished_ || (has_recovered_ && s.is_active_controller);
      if (!s.has_metadata || (ignores_brokers && !s.is_controller)) continue;
      has_leader = has_leader || s.leader_id != broker_id{};
      if (source == nullptr || rank(s) > rank(*source)) source = &s;
      if (!s.is_partial && (full == nullptr || rank(s) > rank(*full))) full = &s;
    }
    if (is_finished_) return;
    // An accepted recovery must succeed without a second one.
    if (full == nullptr || has_leader || has_recovered_) return describe_later(std::chrono::seconds(1));
    if (!source->is_partial) return recover_from(*source, {});
    auto read = request_for(recovery_action::read_offsets, *full);
    read.offsets_index = full->last_index;
    for (const auto& t : source->terms) {
      if (t.term > full->last_term) read.offsets_index = std::min(read.offsets_index, t.first_index - 1);
    }
    call(full->node_id, read, [this, source](const response* r) {
      if (r == nullptr || r->error_code != protocol::error_code::none) return describe_later(std::chrono::seconds(1));
      recover_from(*source, r->offsets);
    });
  }
  void recover_from(const response& source, bytes_view offsets) {
    auto r = request_for(source.is_partial ? recovery_action::recover_with_offsets : recovery_action::recover, source);
    r.offsets = offsets;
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

// The member of a running node whose metadata log is open; else null.
broker::cluster_member* open_member(sim_node& n) {
  auto* member = n.is_up() ? n.state(0).metadata.get() : nullptr;
  return member != nullptr && member->raft() != nullptr ? member : nullptr;
}

// As in "Rejoin a node with newer metadata" of the manual. The partitions' logs stay.
void remove_metadata_log(sim_node& n) {
  const auto parent = n.state(0).storage().metadata_directory();
  n.crash(testing::crash_kind::process, false);
  n.say("loses its metadata log");
  static_cast<void>(n.disk().remove_all(parent + "/__cluster_metadata-0"));
  static_cast<void>(n.disk().create_directories(parent + "/__cluster_metadata-0"));
  static_cast<void>(n.disk().sync_directory(parent));
}

constexpr option_rule quorum_loss_options[] = {fault_every,
                                               fault_odds,
                                               {"lasts", option_type::wait, "500ms-8s"},
                                               {"loses_metadata", option_type::percent, "0%"},
                                               {"keeps_partial", option_type::word, "no", "yes no"},
                                               {"interrupts", option_type::percent, "0%"},
                                               {"times", option_type::count, "1"}};

// One dedicated controller is cut off and falls behind. Then the other controllers lose their disks. Either one broker
// is cut off too, and the others have all metadata, or all brokers lose their metadata logs.
class quorum_loss final : public fault {
 public:
  explicit quorum_loss(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (w.layout().shape != cluster_shape::apart || strikes_ == options_.count("times") || !is_undone(w)) return false;
    const bool loses_metadata = options_.happens("loses_metadata", random);
    if ((strikes_ > 0 || loses_metadata) && !w.is_whole()) return false;
    ++strikes_;
    operator_.reset();
    loses_metadata_ = loses_metadata;
    random_ = random_source(random.next());
    survivor_ = w.electorate()[random.below(w.electorate().size())];
    const auto broker = loses_metadata_ ? survivor_ : w.any_broker(random);
    const auto is_cut_off = [&](const auto& n) { return n->id() == survivor_ || n->id() == broker; };
    for (const auto& a : w.nodes()) {
      for (const auto& b : w.nodes()) {
        if (is_cut_off(a) != is_cut_off(b)) w.net().block(a->id().value(), b->id().value(), true);
      }
    }
    w.told().say(0, w.time().now(), fmt::format("nodes {} and {} are cut off", survivor_.value(), broker.value()));
    w.time().after(options_.wait("lasts", random),
                   [this, &w] { loses_metadata_ ? delay_markers(w) : destroy_majority(w); });
    w.struck(loses_metadata_ ? "quorum loss with lost metadata" : "quorum loss");
    return true;
  }
  bool is_undone(world&) override { return strikes_ == 0 || (operator_ && operator_->is_finished()); }

 private:
  static constexpr duration poll_interval = std::chrono::microseconds(300);

  // The last commits reach only some of their partitions.
  void delay_markers(world& w) {
    const auto broker = w.any_broker(random_);
    for (const auto& n : w.nodes()) {
      if (n->roles().is_controller) w.net().block(n->id().value(), broker.value(), true);
    }
    w.time().after(std::chrono::microseconds(random_.below(50'000)), [this, &w] { destroy_majority(w); });
  }

  bool can_destroy_now(world& w) const {
    raft_index committed{0};
    raft_index surviving{0};
    for (const auto& n : w.nodes()) {
      auto* member = open_member(*n);
      if (loses_metadata_ && member == nullptr) return false;
      if (member == nullptr) continue;
      committed = std::max(committed, member->raft()->commit_index());
      if (n->id() == survivor_ || (!n->roles().is_controller && !member->raft()->is_partial()))
        surviving = std::max(surviving, member->raft()->last_index());
    }
    return loses_metadata_ || surviving >= committed;
  }

  void destroy_majority(world& w) {
    if (!can_destroy_now(w)) {
      w.time().after(poll_interval, [this, &w] { destroy_majority(w); });
      return;
    }
    for (const auto& n : w.nodes()) {
      if (n->id() == survivor_) continue;
      if (n->roles().is_controller) {
        n->crash(testing::crash_kind::process, false);
        for (const auto& disk : n->disks().all()) n->replace_disk(disk, true);
      } else if (loses_metadata_ &&
                 (options_.word("keeps_partial") == "no" || !open_member(*n)->raft()->is_partial())) {
        remove_metadata_log(*n);
      } else {
        continue;
      }
      n->start();
    }
    w.lose_quorum();
    if (loses_metadata_) w.facts().add(metadata_lost{});
    w.net().unblock_all();
    operator_.emplace(w, random_source(random_.next()));
    if (options_.happens("interrupts", random_)) crash_first_controller(w);
  }

  // The next active controller has to complete the recovery's work.
  void crash_first_controller(world& w) {
    for (const auto& n : w.nodes()) {
      const auto* member = open_member(*n);
      if (member == nullptr || !n->state(0).controller.is_here ||
          member->raft()->voters().forks.size() < std::size_t(strikes_))
        continue;
      w.time().after(std::chrono::microseconds(random_.below(5'000)), [node = n.get()] {
        if (!node->is_up()) return;
        node->crash(testing::crash_kind::process, false);
        node->start();
      });
      return w.struck("controller crash after a quorum recovery");
    }
    if (!is_undone(w)) w.time().after(poll_interval, [this, &w] { crash_first_controller(w); });
  }

  option_values options_;
  random_source random_{0};
  std::int64_t strikes_ = 0;
  broker_id survivor_;
  bool loses_metadata_ = false;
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
