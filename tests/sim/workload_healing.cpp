#include "workload_healing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "files_of_logs.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule healing_options[] = {{"every", option_type::wait, "3s-10s"},
                                           {"lasts", option_type::wait, "1s-12s"},
                                           {"permanent", option_type::percent, "20%"},
                                           {"capacity", option_type::count, "4000000-10000000"}};

// Gives each broker's disk a capacity. A disk that is about to fill up grows, so that its node can always recover.
class limited_disks {
 public:
  explicit limited_disks(world& w) : world_(w) {}

  void draw(span_of capacity, random_source& random) {
    for (const auto& n : world_.brokers()) initial_[n->id()] = static_cast<std::uint64_t>(capacity.draw(random));
    restore();
  }
  void restore() {
    for (const auto& [id, bytes] : initial_) world_.node(id).disk().set_capacity_bytes(bytes);
  }
  // Only one disk is nearly full at a time, so that the others can take its replicas.
  void shrink(sim_node& n) {
    restore();
    n.may_fail();  // A burst of writes can leave no space for the metadata log.
    resize(n);
    n.say("its disk is nearly full");
    world_.struck("nearly full disk");
  }
  void grow_if_full() {
    for (const auto& n : world_.brokers()) {
      if (is_above(*n, 95)) resize(*n);
    }
  }
  static bool is_above(sim_node& n, std::uint64_t percent) {
    return n.disk().used_bytes() * 100 > *n.disk().total_bytes("/") * percent;
  }

 private:
  static void resize(sim_node& n) { n.disk().set_capacity_bytes(n.disk().used_bytes() * 100 / 90 + 1); }

  world& world_;
  std::map<broker_id, std::uint64_t> initial_;
};

// Compares successive committed images. The scenario must have no other source of reassignments.
class healing_watch {
 public:
  explicit healing_watch(world& w) : world_(w) {}

  void sample() {
    const auto before = std::exchange(image_, world_.newest_image());
    if (!before || before == image_) return;
    const auto was_offline = offline_brokers(*before);
    const auto offline =
        std::ranges::count_if(offline_brokers(*image_), [&](broker_id id) { return was_offline.contains(id); });
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const auto* from = find(*before, log);
      const auto* to = find(*image_, log);
      if (from != nullptr && to != nullptr) compare(log, *from, *to, offline > 1);
    }
  }
  // Null if the image is older than the topic.
  const metadata::partition_state* find(const metadata::image& image, log_number log) const {
    const auto [topic, partition] = world_.partition_of(log);
    return image.find_partition(world_.topics().at(topic).id, partition_id{partition});
  }
  std::string name_of_log(log_number log) const {
    return fmt::format("{}-{}", world_.topic_of(log).name, world_.partition_of(log).second);
  }
  int rebuilt() const noexcept { return rebuilt_; }
  int relieved() const noexcept { return relieved_; }
  duration changed_at() const noexcept { return changed_at_; }

 private:
  // The last stages need a rebuild and a relief. The rest allows for work that is left from the fault phase.
  static constexpr int late_moves_max = 6;

  std::set<broker_id> offline_brokers(const metadata::image& image) const {
    std::set<broker_id> out;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const auto* state = find(image, log);
      if (state == nullptr) continue;
      for (const broker_id id : state->replicas) {
        const auto* registered = image.find_broker(id);
        if (registered == nullptr || registered->fenced || registered->shutting_down) out.insert(id);
      }
    }
    return out;
  }
  void compare(log_number log, const metadata::partition_state& from, const metadata::partition_state& to,
               bool are_several_offline) {
    for (const broker_id id : to.replicas) {
      if (from.replicas.contains(id)) continue;
      note(log, id, "move started");
      if (are_several_offline)
        world_.violated("no move starts while several brokers are offline", name_of_log(log) + " started to move");
      if (world_.are_faults_over() && ++late_moves_[log] > late_moves_max)
        world_.violated("self-healing stops moving replicas", name_of_log(log) + " keeps moving after the faults");
    }
    for (const broker_id id : from.replicas) {
      if (to.replicas.contains(id)) continue;
      if (from.adding_replicas.contains(id)) {
        note(log, id, "move cancelled");
      } else if (from.isr.contains(id)) {
        ++relieved_;
        note(log, id, "replica moved off a disk");
      } else {
        ++rebuilt_;
        note(log, id, "replica rebuilt");
      }
    }
  }
  void note(log_number log, broker_id id, const char* what) {
    changed_at_ = world_.time().now();
    world_.told().say(0, changed_at_, fmt::format("healing: {} ({}, broker {})", what, name_of_log(log), id.value()));
    world_.struck(fmt::format("healing: {}, {} the faults", what, world_.are_faults_over() ? "after" : "during"));
  }

  world& world_;
  metadata::image_ptr image_;
  std::map<log_number, int> late_moves_;
  duration changed_at_{};
  int rebuilt_ = 0;
  int relieved_ = 0;
};

// During the faults, brokers stay down and disks become nearly full. Afterwards, the run finishes only when a broker
// has been replaced, a disk has been relieved and the moves have stopped, so no seed can pass without self-healing.
class healing_load final : public workload {
 public:
  healing_load(world& w, const scenario_line& line)
      : world_(w),
        options_(line.options),
        random_(w.source(20'000 + static_cast<std::uint64_t>(line.number))),
        disks_(w),
        watch_(w) {}

  void start() override {
    disks_.draw(options_.range("capacity"), random_);
    poll();
    plan_trouble();
  }
  void finish() override {
    disks_.restore();
    for (const auto& n : world_.brokers()) {
      if (n.get() != lost_) n->keep_down(false);
    }
    enter(lost_ != nullptr ? stage::rebuild : stage::lose_broker);
  }
  bool is_finished() const override { return stage_ == stage::rest && has_rested(std::chrono::seconds(8)); }
  std::string what_is_left() const override {
    if (auto problem = first_problem(); !problem.empty()) return problem;
    if (stage_ == stage::relieve) return fmt::format("the disk of broker {} is nearly full", full_->id().value());
    return stage_ == stage::lose_broker ? "the cluster has not recovered" : "replicas keep moving";
  }

 private:
  enum class stage : std::uint8_t { faults, lose_broker, rebuild, relieve, rest };

  void enter(stage next) {
    stage_ = next;
    entered_at_ = all_led_at_ = world_.time().now();
  }
  void poll() {
    watch_.sample();
    disks_.grow_if_full();
    if (stage_ == stage::lose_broker) lose_broker();
    if (stage_ == stage::rebuild) await_rebuild();
    if (stage_ == stage::relieve) await_relief();
    world_.time().after(std::chrono::milliseconds(20), [this] { poll(); });
  }
  void plan_trouble() {
    world_.time().after(options_.wait("every", random_), [this] {
      if (world_.are_faults_over()) return;
      auto& n = world_.node(world_.any_broker(random_));
      random_.one_in(3) ? disks_.shrink(n) : begin_outage(n);
      plan_trouble();
    });
  }
  void begin_outage(sim_node& n) {
    if (!n.is_serving() || !world_.can_be_spared(n) || !world_.is_safe_without(n.id())) return;
    if (lost_ == nullptr && options_.happens("permanent", random_)) return lose(n);
    take_down(n);
    world_.struck("long outage of a broker");
    world_.time().after(options_.wait("lasts", random_), [this, &n] {
      if (world_.are_faults_over()) return;
      n.keep_down(false);
      n.start();
    });
  }
  void take_down(sim_node& n) {
    n.keep_down(true);
    n.crash(testing::crash_kind::process, random_.one_in(2));
  }
  void lose(sim_node& n) {
    lost_ = &n;
    take_down(n);
    world_.struck("permanent outage of a broker");
  }
  // The world starts the node again.
  void return_lost_broker(stage next) {
    std::exchange(lost_, nullptr)->keep_down(false);
    enter(next);
  }

  void lose_broker() {
    if (!world_.is_whole() || !has_rested(std::chrono::seconds(1))) return;
    lose(largest_broker());
    enter(stage::rebuild);
  }
  void await_rebuild() {
    bool are_all_led = true;
    for (log_number log = 0; log < world_.log_count(); ++log)
      are_all_led = are_all_led && state_of(log).leader.value() >= 0;
    if (are_all_led) all_led_at_ = world_.time().now();
    // Other faults can leave the lost broker with the only eligible replica, which self-healing must not replace.
    if (world_.time().now() - all_led_at_ > std::chrono::seconds(20)) return return_lost_broker(stage::lose_broker);
    if (!has_rested(std::chrono::seconds(2))) return;
    if (watch_.rebuilt() == 0) return return_lost_broker(stage::lose_broker);
    fill_disk();
  }
  void fill_disk() {
    full_ = &largest_broker();
    if (replica_bytes(*full_) * 4 < full_->disk().used_bytes())
      world_.violated("the scenario writes enough records", "moving replicas cannot relieve any disk");
    relieved_before_ = watch_.relieved();
    disks_.shrink(*full_);
    enter(stage::relieve);
  }
  void await_relief() {
    if (!has_rested(std::chrono::seconds(2)) || limited_disks::is_above(*full_, 85)) return;
    // A late deletion of files can free the space without a move.
    if (watch_.relieved() == relieved_before_) return fill_disk();
    // The final checks read the disks of all nodes. The broker must also discard its old replicas safely.
    return_lost_broker(stage::rest);
  }

  const metadata::partition_state& state_of(log_number log) const { return *watch_.find(*world_.newest_image(), log); }
  bool has_rested(duration period) const {
    return world_.time().now() - std::max(entered_at_, watch_.changed_at()) >= period && first_problem().empty();
  }
  // Empty if every partition has its replication factor in sync on live brokers, and no move is in progress.
  std::string first_problem() const {
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const auto& state = state_of(log);
      if (state.is_balancing || !state.adding_replicas.empty() || !state.removing_replicas.empty())
        return "a move of " + watch_.name_of_log(log) + " is in progress";
      const auto live = std::ranges::count_if(state.isr, [this](broker_id id) { return world_.node(id).is_serving(); });
      const auto factor = world_.topic_of(log).replicas;
      if (live == factor && std::cmp_equal(state.replicas.size(), factor)) continue;
      return fmt::format("{} has {} replicas, and {} are in sync on live brokers", watch_.name_of_log(log),
                         state.replicas.size(), live);
    }
    return "";
  }
  std::size_t replica_bytes(sim_node& n) const {
    std::size_t bytes = 0;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      if (!state_of(log).replicas.contains(n.id())) continue;
      const auto path = n.path_of(world_.topic_of(log).name, world_.partition_of(log).second);
      if (!path.empty()) bytes += bytes_of_log(n.disk(), path).size();
    }
    return bytes;
  }
  sim_node& largest_broker() const {
    const auto brokers = world_.brokers();
    return **std::ranges::max_element(brokers, {}, [this](const auto& n) { return replica_bytes(*n); });
  }

  world& world_;
  option_values options_;
  random_source random_;
  limited_disks disks_;
  healing_watch watch_;
  stage stage_ = stage::faults;
  duration entered_at_{};
  duration all_led_at_{};
  sim_node* lost_ = nullptr;  // stays down until the last stage
  sim_node* full_ = nullptr;
  int relieved_before_ = 0;
};

}  // namespace

const workload_kind healing_workload{{"healing", healing_options},
                                     [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                       return std::make_unique<healing_load>(w, line);
                                     }};

}  // namespace jackdaw::sim
