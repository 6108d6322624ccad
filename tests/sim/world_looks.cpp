// What the world sees of its nodes while they run.
#include <fmt/format.h>

#include <algorithm>

#include "entry/shard_state.hpp"
#include "final_look.hpp"
#include "member/cluster_member.hpp"
#include "store_audit.hpp"
#include "world.hpp"

namespace jackdaw::sim {

namespace {
constexpr auto look_every = std::chrono::milliseconds(10);
constexpr auto look_at_replicas_every = std::chrono::seconds(4);

const raft::raft_node* raft_of(sim_node& n) {
  return n.is_up() && n.state(0).metadata ? n.state(0).metadata->raft() : nullptr;
}

// Whether more than half of them are left without one.
bool can_lose_one(std::size_t serving, std::size_t all) { return all == 1 || serving - 1 > all / 2; }
}  // namespace

// ---- who is there

std::vector<broker_id> world::voters() const {
  const raft::raft_node* newest = nullptr;
  for (const auto& n : nodes_) {
    const auto* raft = raft_of(*n);
    if (raft != nullptr && (newest == nullptr || raft->commit_index() > newest->commit_index())) newest = raft;
  }
  if (newest == nullptr) return layout_.first_voters();
  std::vector<broker_id> out;
  for (const auto& v : newest->voters_at(newest->commit_index()).voters) out.push_back(v.id);
  return out;
}

bool world::can_be_spared(const sim_node& n) const {
  const auto serves = [this](broker_id id) { return nodes_[static_cast<std::size_t>(id.value() - 1)]->is_serving(); };
  const auto all = voters();
  const auto voting = static_cast<std::size_t>(std::count_if(all.begin(), all.end(), serves));
  const bool votes = std::find(all.begin(), all.end(), n.id()) != all.end();
  if (votes && !can_lose_one(voting, all.size())) return false;
  const auto leading = static_cast<std::size_t>(
      std::count_if(brokers().begin(), brokers().end(), [](const auto& b) { return b->is_serving(); }));
  return n.id().value() > layout_.brokers || can_lose_one(leading, brokers().size());
}

// Whoever has just begun to lead learns from its followers what is committed: all of its log, with everybody in sync.
bool world::knows_what_is_committed(const metadata::topic& topic, partition_id p) const {
  auto& leader = *nodes_.at(static_cast<std::size_t>(topic.partition(p).leader.value() - 1));
  if (!leader.is_serving()) return false;
  const auto* hosted = leader.find_log(topic.id(), p);
  return hosted == nullptr || hosted->high_watermark() == hosted->log().log_end_offset();
}

// Every node serves, with all its disks, and knows that every replica is in sync.
bool world::is_whole() const {
  return std::all_of(nodes_.begin(), nodes_.end(), [this](const auto& n) {
    if (!n->is_serving() || n->disks().is_one_dead()) return false;
    const auto& image = *n->state(0).image;
    return std::all_of(topics_.begin(), topics_.end(), [&](const auto& known) {
      const auto* t = image.find_topic(known.id);
      for (std::int32_t p = 0; t != nullptr && p < t->partition_count(); ++p) {
        const auto& state = t->partition(partition_id{p});
        if (state.leader.value() < 0) return false;
        if (!scenario().must_be_in_sync) continue;
        if (state.isr.all().size() != state.replicas.all().size()) return false;
        if (!knows_what_is_committed(*t, partition_id{p})) return false;
      }
      return t != nullptr;
    });
  });
}

bool world::is_safe_without(broker_id id) const {
  const metadata::image* newest = nullptr;
  for (const auto& n : nodes_) {
    const auto* image = n->is_serving() ? n->state(0).image.get() : nullptr;
    if (image != nullptr && (newest == nullptr || image->position().index > newest->position().index)) newest = image;
  }
  if (newest == nullptr) return false;
  return std::all_of(topics_.begin(), topics_.end(), [&](const auto& known) {
    const auto* t = newest->find_topic(known.id);
    for (std::int32_t p = 0; t != nullptr && p < t->partition_count(); ++p) {
      const auto& isr = t->partition(partition_id{p}).isr;
      const bool has_other = std::any_of(isr.begin(), isr.end(), [&](broker_id other) {
        return other != id && nodes_[static_cast<std::size_t>(other.value() - 1)]->is_serving();
      });
      if (!has_other) return false;
    }
    return t != nullptr;
  });
}

bool world::is_held_without(const sim_node& n) {
  remember_newest_image();
  return std::all_of(topics_.begin(), topics_.end(), [&](const auto& known) {
    const auto* t = newest_image_->find_topic(known.id);
    for (std::int32_t p = 0; t != nullptr && p < t->partition_count(); ++p) {
      const auto& isr = t->partition(partition_id{p}).isr;
      const bool has_other = std::any_of(isr.begin(), isr.end(), [&](broker_id id) {
        auto& other = node(id);
        if (&other == &n || !other.is_serving()) return false;
        if (t->partition(partition_id{p}).is_unallocated) return true;
        const auto path = other.path_of(known.name, p);
        return !path.empty() && !other.disks().is_on_dead_disk(path);
      });
      if (!has_other) return false;
    }
    return t != nullptr;
  });
}

bool world::can_vote_without(const sim_node& n) const {
  const auto is_n = [&n](const auto& voter) { return voter.id == n.id(); };
  // A node with an empty disk that reaches nobody calls itself ready after some seconds, as the first ones of a new
  // cluster have to. So it must vote, too, as operators see it in a description of the quorum.
  const auto has_log = [this](const auto& voter) {
    auto& other = *nodes_[static_cast<std::size_t>(voter.id.value() - 1)];
    return other.is_serving() && !other.disks().has_lost_metadata_log() &&
           raft_of(other)->role() != raft::node_role::observer;
  };
  // A node that has lost the role of a controller goes on voting until it is removed from the quorum.
  const auto counts_n_as_voter = [&](const auto& known_to) {
    const auto* raft = raft_of(*known_to);
    return raft != nullptr && raft->voters().find(n.id()) != nullptr;
  };
  if (!n.roles().is_controller && std::none_of(nodes_.begin(), nodes_.end(), counts_n_as_voter)) return true;
  // A controller that doesn't vote yet may be about to be added, with the disk that it loses.
  return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& known_to) {
    const auto* raft = raft_of(*known_to);
    if (raft == nullptr) return true;
    const auto& all = raft->voters().voters;
    return all.size() > 2 &&
           std::all_of(all.begin(), all.end(), [&](const auto& voter) { return is_n(voter) || has_log(voter); });
  });
}

// ---- every few milliseconds

void world::watch() {
  for (const auto& f : take_fenced_let_in()) history_->add(f);
  remember_newest_image();
  for (auto& n : nodes_) watch_node(*n);
  if (audit_) audit_->refresh();
  // A copy has records that its own clients never sent, and lacks those that the original has deleted.
  if (!layout_.is_copy) watch_replicas();
  watch_leaders();
  group_state_.sample(*this);
  time_.after(look_every, [this] { watch(); });
}

void world::watch_node(sim_node& n) {
  auto& down_since = down_since_[static_cast<std::size_t>(n.id().value() - 1)];
  if (!n.is_up()) {
    // Whoever died of itself is started again, and at the end everybody.
    if (!down_since) down_since = time_.now();
    const auto patience = are_faults_over_ ? duration{} : std::chrono::seconds(4);
    if (n.life() > 0 && time_.now() - *down_since >= patience) n.start();
    return;
  }
  down_since.reset();
  const auto* raft = raft_of(n);
  if (raft == nullptr) return;
  if (raft->is_leader()) history_->add(quorum_led{n.id().value(), raft->term()});
  for (const auto& t : topics_) {
    for (std::int32_t p = 0; p < t.partitions; ++p) {
      const auto* hosted = n.find_log(t.id, partition_id{p});
      if (hosted == nullptr || hosted->as_leading() == nullptr) continue;
      history_->add(partition_led{n.id().value(), t.first + static_cast<log_number>(p), hosted->epoch()});
    }
  }
}

void world::watch_replicas() {
  if (time_.now() < next_replica_look_ || !is_whole()) return;
  next_replica_look_ = time_.now() + look_at_replicas_every;
  look_at_replicas(*this);
}

void world::revert_injected_bits(const sim_node& n, mutable_bytes log) const {
  for (const auto& t : troubles_) t.what->revert_injected_bits(n, log);
}

bool world::has_removed_segments(const sim_node& n, log_number log) const {
  return std::ranges::any_of(troubles_, [&](const auto& t) { return t.what->has_removed_segments(n, log); });
}

void world::watch_leaders() {
  const raft::raft_node* newest = nullptr;
  broker_id leader;
  for (const auto& n : nodes_) {
    const auto* raft = raft_of(*n);
    if (raft == nullptr || !raft->is_leader() || (newest != nullptr && newest->term() >= raft->term())) continue;
    newest = raft;
    leader = n->id();
  }
  if (!newest_image_) return;
  const auto term = newest == nullptr ? raft_term{} : newest->term();
  for (const auto& move : moves_.look(*this, *newest_image_, leader, term)) {
    struck("move of a leadership without need");
    trace_.say(0, time_.now(), move + ", without need");
    if (scenario().moves_max && ++moves_seen_ > *scenario().moves_max)
      violated("leaderships stay where they are", move + ", though nothing was wrong there");
  }
}

void world::remember_newest_image() {
  for (const auto& n : nodes_) {
    if (!n->is_up() || !n->state(0).metadata) continue;
    const auto& image = n->state(0).metadata->committed();
    if (image && (!newest_image_ || image->position().index > newest_image_->position().index)) newest_image_ = image;
  }
}

void world::lose_quorum() {
  quorum_lost_at_ = time_.now();
  if (audit_) audit_->forget_commits();
  newest_image_ = nullptr;
  remember_newest_image();
}

void world::removed_log(broker_id node, const uuid& topic, partition_id partition) {
  remember_newest_image();
  const auto* state = newest_image_ ? newest_image_->find_partition(topic, partition) : nullptr;
  const auto name = fmt::format("partition {} of topic {}", partition.value(), to_string(topic));
  history_->add(log_removed{node.value(), name, state != nullptr && state->isr.contains(node)});
}

}  // namespace jackdaw::sim
