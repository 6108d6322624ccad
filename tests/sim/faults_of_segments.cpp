// Whole segments vanish from one replica while its broker is stopped.
#include <algorithm>
#include <optional>

#include "fault.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/log/scrub.hpp"
#include "partitions/partition.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule lost_segment_options[] = {
    fault_every, fault_odds, {"lasts", option_type::wait, "10ms-500ms"}, {"scrub", option_type::wait, "0ms-6s"}};

// Reports the first finding, like the broker's daily scrub. True if there is none.
bool passes_scrub(sim_node& n, const broker::partition& p) {
  for (std::optional cursor = log::scrub_cursor{}; cursor;) {
    const auto step = log::scrub_step::prepare(p.log(), *cursor);
    if (!step) break;
    const auto found = step->run(n.disk(), 1 << 20);
    if (found.disk_error) return false;
    if (!found.corrupt.empty()) {
      const_cast<broker::partition&>(p).report_corrupt(
          std::max(found.corrupt.front().from, p.log().local_log_start_offset()));
      return false;
    }
    cursor = found.next;
  }
  return true;
}

// Affects one replica at a time. Consumers, the cleaner and uploads can reach the gap before the scrub does.
class lost_segments final : public fault {
 public:
  explicit lost_segments(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!is_undone(w) || !w.is_whole()) return false;
    auto& n = *w.brokers()[random.below(w.brokers().size())];
    log_ = static_cast<log_number>(random.below(w.log_count()));
    if (segments_on(w, n).size() < 2) return false;
    node_ = &n;
    life_ = n.life();
    scrub_at_ = w.time().now() + options_.wait("scrub", random);
    if (random.one_in(3)) {
      n.stop([this, &w, &random] { remove_segments(w, random); });
      return true;
    }
    // After a crash of all nodes, the replica can lead immediately.
    const bool kills_all = random.one_in(2);
    for (const auto& other : w.nodes()) {
      if (other.get() == &n || !kills_all) continue;
      other->crash(testing::crash_kind::process, false);
      start_later(w, *other, options_.wait("lasts", random));
    }
    n.crash(testing::crash_kind::process, false);
    remove_segments(w, random);
    return true;
  }
  bool is_undone(world& w) override {
    if (node_ == nullptr) return true;
    if (w.time().now() < scrub_at_ || node_->life() == life_ || !w.is_whole()) return false;
    scrub_at_ = w.time().now() + std::chrono::milliseconds(500);
    const auto* p = partition_on(w, *node_);
    if (p == nullptr || p->log().is_truncating() || p->log().log_end_offset() < end_of_others(w)) return false;
    const auto* remote = w.newest_image()->find_remote_log(p->topic_id(), p->name().partition);
    const offset start = std::max(p->log().log_start_offset(), remote != nullptr ? remote->end : offset{0});
    if (p->log().local_log_start_offset() <= start && passes_scrub(*node_, *p)) node_ = nullptr;
    return node_ == nullptr;
  }
  bool has_removed_segments(const sim_node& n, log_number log) const override { return &n == node_ && log == log_; }

 private:
  const broker::partition* partition_on(world& w, sim_node& n) const {
    const auto [topic, partition] = w.partition_of(log_);
    return n.find_log(w.topics().at(topic).id, partition_id{partition});
  }
  std::vector<std::string> segments_on(world& w, sim_node& n) const {
    return segments_of(n.disk(), n.path_of(w.topic_of(log_).name, w.partition_of(log_).second));
  }
  // The replica stays in the ISR for a moment after it has found the loss.
  offset end_of_others(world& w) const {
    offset end{0};
    for (const auto& n : w.brokers()) {
      const auto* p = partition_on(w, *n);
      if (p != nullptr) end = std::max(end, p->high_watermark());
    }
    return end;
  }
  void remove_segments(world& w, random_source& random) {
    const auto all = segments_on(w, *node_);
    const std::size_t first = random.one_in(3) ? 0 : random.below(all.size());
    const std::size_t count = std::min<std::size_t>(1 + random.below(2), all.size() - first);
    const bool keeps_indexes = random.one_in(3);
    for (const auto& path : std::span(all).subspan(first, count)) {
      node_->say("its disk: " + path + (keeps_indexes ? " is missing" : " is missing with its indexes"));
      for (const auto* suffix : {".log", ".index", ".timeindex", ".txnindex", ".txncrc", ".snapshot"}) {
        static_cast<void>(node_->disk().remove(path.substr(0, path.rfind('.')) + suffix));
        if (keeps_indexes) break;
      }
    }
    w.struck("lost segments");
    start_later(w, *node_, options_.wait("lasts", random));
  }

  option_values options_;
  sim_node* node_ = nullptr;  // until its log is complete again
  std::uint64_t life_ = 0;
  log_number log_ = 0;
  duration scrub_at_{};
};

}  // namespace

std::span<const fault_kind> segment_faults() {
  static const fault_kind kinds[] = {
      {{"lost_segments", lost_segment_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<lost_segments>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
