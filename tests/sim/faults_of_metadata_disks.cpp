// A metadata disk that is full or hung for a long time, and the checks that only its own node suffers.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "entry/shard_state.hpp"
#include "fault.hpp"
#include "member/cluster_member.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr duration metadata_check_interval = std::chrono::milliseconds(250);
// About twice broker.session.timeout.ms.
constexpr duration frozen_time_max = std::chrono::seconds(20);
// The product's limit is four snapshot intervals.
constexpr std::uint64_t retained_intervals_max = 5;

const raft::raft_node* running_raft(sim_node& n) { return n.is_serving() ? n.state(0).metadata->raft() : nullptr; }

sim_node* find_active_controller(world& w) {
  sim_node* found = nullptr;
  for (const auto& n : w.nodes()) {
    if (running_raft(*n) == nullptr || !n->state(0).metadata->is_active_controller()) continue;
    if (found == nullptr || running_raft(*n)->term() > running_raft(*found)->term()) found = n.get();
  }
  return found;
}

struct snapshot_files {
  std::uint64_t complete = 0;
  std::uint64_t partial = 0;
  std::uint64_t largest_bytes = 0;
};

snapshot_files list_snapshot_files(sim_node& n) {
  snapshot_files found;
  const auto directory = n.state(0).metadata->peers().directory();
  const auto entries = n.disk().list(directory);
  if (!entries) return found;
  for (const auto& e : *entries) {
    if (e.name.ends_with(".checkpoint.part")) ++found.partial;
    if (!e.name.ends_with(".checkpoint")) continue;
    ++found.complete;
    if (const auto size = n.disk().file_size(directory + '/' + e.name))
      found.largest_bytes = std::max(found.largest_bytes, *size);
  }
  return found;
}

// The size of the entries that the node keeps although its newest snapshot covers them.
std::uint64_t retained_bytes(const raft::raft_node& raft) {
  std::uint64_t bytes = 0;
  const raft_index last = raft.snapshot().position.index;
  for (raft_index next = raft.log().first_index(); next <= last;) {
    const auto entries = raft.log().entries(next, last, std::size_t{1} << 20);
    if (!entries) break;
    for (const auto& e : *entries) bytes += e.size_bytes();
    next = entries->back().index + 1;
  }
  return bytes;
}

void check_retention(world& w, sim_node& n) {
  const auto* raft = running_raft(n);
  if (raft == nullptr) return;
  const auto files = list_snapshot_files(n);
  const auto configured = n.state(0).config().metadata_log_max_record_bytes_between_snapshots;
  const auto limit = retained_intervals_max * std::max(static_cast<std::uint64_t>(configured), files.largest_bytes);
  const auto bytes = raft->is_leader() ? retained_bytes(*raft) : 0;
  if (bytes <= limit && files.complete <= retained_intervals_max + 2 && files.partial <= 2) return;
  w.violated("the retained metadata log is bounded",
             fmt::format("node {} keeps {} bytes of old entries (limit {}), {} snapshots and {} partial snapshots",
                         n.id().value(), bytes, limit, files.complete, files.partial));
}

bool may_be_elected(const metadata::image& image, broker_id id) {
  const auto* broker = image.find_broker(id);
  return broker != nullptr && !broker->fenced && !broker->shutting_down;
}

// A partition that `frozen` leads although another in-sync replica could.
std::optional<std::string> find_blocked_partition(world& w, broker_id frozen) {
  const auto& image = *w.newest_image();
  const auto can_take_over = [&](broker_id id) { return id != frozen && may_be_elected(image, id); };
  for (const auto& topic : w.topics()) {
    for (std::int32_t p = 0; p < topic.partitions; ++p) {
      const auto* state = image.find_partition(topic.id, partition_id{p});
      if (state != nullptr && state->leader == frozen &&
          std::any_of(state->isr.begin(), state->isr.end(), can_take_over))
        return fmt::format("{}-{}", topic.name, p);
    }
  }
  return std::nullopt;
}

// Measures how long a broker has applied nothing while one controller kept committing.
class frozen_broker_check {
 public:
  void sample(world& w, sim_node& n, const raft::raft_node& leader) {
    const auto* raft = running_raft(n);
    const bool is_committing = std::exchange(committed_, leader.commit_index()) < leader.commit_index();
    const raft_index applied = raft == nullptr ? raft_index{} : n.state(0).metadata->committed()->position().index;
    const bool has_applied = std::exchange(applied_, applied) != applied;
    const bool is_new_term = std::exchange(term_, leader.term()) != leader.term();
    const auto serves = [&n](const auto& other) { return other.get() != &n && other->is_serving(); };
    if (raft == nullptr || has_applied || is_new_term || std::ranges::none_of(w.brokers(), serves)) frozen_for_ = {};
    if (is_committing && !n.is_paused()) frozen_for_ += metadata_check_interval;
    if (frozen_for_ < frozen_time_max) return;
    const auto what =
        fmt::format("broker {} has applied no metadata for {} s", n.id().value(), in_seconds(frozen_for_));
    if (const auto partition = find_blocked_partition(w, n.id())) {
      w.violated("a broker with frozen metadata is replaced as leader", what + " and leads " + *partition);
    } else if (may_be_elected(*w.newest_image(), n.id())) {
      w.violated("a broker with frozen metadata is fenced", what + " and can be elected");
    }
  }

 private:
  raft_index applied_;
  raft_index committed_;
  raft_term term_;
  duration frozen_for_{};
};

void check_none_is_fenced(world& w) {
  for (const auto& [id, broker] : w.newest_image()->brokers()) {
    if (broker->fenced) w.violated("healthy brokers are not fenced", fmt::format("broker {} is fenced", id.value()));
  }
}

constexpr option_rule metadata_disk_options[] = {fault_every,
                                                 fault_odds,
                                                 {"lasts", option_type::wait, "5s-40s"},
                                                 {"what", option_type::word, "any", "full hung none any"},
                                                 {"paused", option_type::wait, "0ms-3s"}};

// One node at a time. A node follows the log in memory for 64 MiB without its disk, so it is first paused: then it
// needs a snapshot, which it cannot store.
class bad_metadata_disk final : public fault {
 public:
  explicit bad_metadata_disk(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!std::exchange(is_checking_, true)) check(w);
    if (victim_ != nullptr || !w.is_whole()) return false;
    auto what = options_.word("what");
    if (what == "any") what = random.one_in(2) ? "full" : "hung";
    victim_ = random.one_in(4) ? w.nodes()[random.below(w.nodes().size())].get() : &w.node(w.any_broker(random));
    victim_->say("metadata disk fault: " + what);
    if (what == "full") fill(*victim_);
    victim_->disks().set_metadata_hung(what == "hung");
    victim_->pause(options_.wait("paused", random));
    frozen_ = {};
    w.struck(what == "none" ? "pause before a snapshot transfer" : what + " metadata disk");
    w.time().after(options_.wait("lasts", random), [this, &w] { heal(w); });
    return true;
  }
  void heal(world&) override {
    auto* n = std::exchange(victim_, nullptr);
    if (n == nullptr) return;
    n->say("metadata disk fault ends");
    n->disks().set_fault({});
    n->disks().set_metadata_hung(false);
  }

 private:
  static void fill(sim_node& n) {
    n.may_fail();  // a controller cannot start with a full disk
    n.disks().set_fault([](testing::disk_operation o, const std::string& path) -> std::optional<errc> {
      const bool is_metadata = path.find("__cluster_metadata") != std::string::npos;
      return is_metadata && o == testing::disk_operation::write ? std::optional(errc::no_space) : std::nullopt;
    });
  }

  void check(world& w) {
    if (w.are_faults_over()) return;
    for (const auto& n : w.nodes()) check_retention(w, *n);
    auto* controller = find_active_controller(w);
    if (controller != nullptr && victim_ != nullptr && victim_->roles().is_broker)
      frozen_.sample(w, *victim_, *running_raft(*controller));
    if (options_.word("what") == "none") check_none_is_fenced(w);
    w.time().after(metadata_check_interval, [this, &w] { check(w); });
  }

  option_values options_;
  sim_node* victim_ = nullptr;
  frozen_broker_check frozen_;
  bool is_checking_ = false;
};

}  // namespace

std::span<const fault_kind> metadata_disk_faults() {
  static const fault_kind kinds[] = {
      {{"bad_metadata_disk", metadata_disk_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<bad_metadata_disk>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
