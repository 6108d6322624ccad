// A cluster whose controller runs self-healing.
#pragma once

#include <chrono>

#include "balance_support.hpp"
#include "jackdaw/controller/self_healing.hpp"
#include "partition_change.hpp"

namespace jackdaw::controller {

// Five brokers with disks of 1,000 MB. Eight partitions of 50 MB are on brokers 1, 2 and 3.
class self_healing : public ::testing::Test, public operated_cluster {
 protected:
  using phase = healing_status::phase;
  static constexpr std::int32_t partitions = 8;
  static constexpr std::int64_t mb = 1'000'000;

  self_healing() {
    set("enable", "true");
    set("offline.timeout.ms", "60000");
    set("interval.ms", "1000");
    brokers(5).topic("t", partitions, {broker_id(1), broker_id(2), broker_id(3)});
    run(70);
  }

  void set(const std::string& key, const std::string& value) {
    config(metadata::config_resource::broker, "", "jackdaw.self.healing." + key, value);
  }

  broker_sample sample(broker_id id) {
    broker_sample out;
    std::int64_t used = other_mb_[id.value()] * mb;
    for (std::int32_t p = 0; p < partitions; ++p) {
      if (!state("t", p).replicas.contains(id)) continue;
      std::int64_t size = state("t", p).adding_replicas.contains(id) ? copied_bytes_ : partition_bytes_;
      if (id.value() == fetching_) size += to_ms(now_.time_since_epoch());
      out.logs[{"t", partition_id(p)}] = {id, "/a", size};
      if (p == 0 && id.value() == with_empty_disk_) out.logs[{"t", partition_id(p)}].future_directory = future_;
      used += size;
    }
    out.directories.push_back({"/a", "", 1000 * mb, 1000 * mb - used});
    if (id.value() == with_empty_disk_) out.directories.push_back({"/b", "", 1000 * mb, 1000 * mb});
    return out;
  }
  disk_samples samples() {
    disk_samples out{now_, active_broker_epochs(image()), {}};
    for (const auto& [id, epoch] : out.requested_from) {
      if (id.value() != silent_) out.brokers[id] = sample(id);
    }
    if (is_unauthorized_) out.unauthorized.insert(broker_id(silent_));
    return out;
  }

  void run(int seconds, bool copies = false) {
    for (int i = 0; i < seconds; ++i) {
      now_ += std::chrono::seconds(1);
      const auto step = healer_.next(image(), config_, frozen_ ? *frozen_ : samples(), now_);
      const auto applied = apply_healing_step(image(), config_, step);
      apply(applied.records);
      actions_.insert(actions_.end(), applied.actions.begin(), applied.actions.end());
      reports_ += step.status ? 1 : 0;
      EXPECT_LE(moving(), 5);
      if (copies) catch_up(0);
    }
  }
  // The broker joins its ISRs. With 0, the new replicas do.
  void catch_up(std::int32_t broker) {
    for (std::int32_t p = 0; p < partitions; ++p) {
      auto wanted = state("t", p);
      std::vector<broker_id> isr;
      for (const broker_id id : wanted.replicas) {
        if (wanted.isr.contains(id) || (broker == 0 ? wanted.adding_replicas.contains(id) : id.value() == broker))
          isr.push_back(id);
      }
      wanted.isr = metadata::broker_list(std::span<const broker_id>(isr));
      cluster_rules rules(image(), config_);
      if (const auto next = next_state(rules, *image().find_topic("t"), state("t", p), wanted)) change("t", *next, p);
    }
  }
  void start_rebuild(std::int32_t offline = 3) {
    fence(offline);
    run(65);
    ASSERT_EQ(moving(), 5);
  }

  int moving() const {
    int n = 0;
    for (std::int32_t p = 0; p < partitions; ++p) n += state("t", p).is_balancing ? 1 : 0;
    return n;
  }
  int holds(std::int32_t id) const {
    int n = 0;
    for (std::int32_t p = 0; p < partitions; ++p) n += state("t", p).replicas.contains(broker_id(id)) ? 1 : 0;
    return n;
  }
  void expect_no_action(phase is, std::string_view reason) const {
    EXPECT_TRUE(actions_.empty());
    EXPECT_EQ(healer_.status().is, is);
    EXPECT_NE(healer_.status().reason.find(reason), std::string::npos) << healer_.status().reason;
  }

  healer healer_;
  time_point now_{};
  std::map<std::int32_t, std::int64_t> other_mb_;
  std::int64_t partition_bytes_ = 50 * mb;
  std::int64_t copied_bytes_ = 0;
  std::int32_t silent_ = 0;
  std::int32_t fetching_ = 0;  // the broker whose logs grow
  std::int32_t with_empty_disk_ = 0;
  std::string future_;  // the future directory of partition 0 on that broker
  bool is_unauthorized_ = false;
  std::optional<disk_samples> frozen_;
  std::vector<healing_action> actions_;
  int reports_ = 0;
};

}  // namespace jackdaw::controller
