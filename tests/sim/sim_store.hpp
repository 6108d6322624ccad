// The object store that all brokers share, with the faults of a real one.
#pragma once

#include "jackdaw/base/random.hpp"
#include "support/memory_store.hpp"
#include "timeline.hpp"

namespace jackdaw::sim {

class world;

class sim_store final : public tier::object_store {
 public:
  // Each fault lasts until this time.
  struct fault_ends {
    duration outage{};
    duration errors{};
    duration corruption{};
    duration slowness{};
  };

  explicit sim_store(world& w);

  result<void> put(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source) override;
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;
  result<tier::object_page> list(const std::string& prefix, const std::string& after) override;
  result<void> remove(std::span<const std::string> keys) override;
  void shut_down() override {}
  std::string url() const override { return bucket.url(); }

  // A job's calls happen at one instant, so the job is delayed both before and after them.
  duration next_delay();
  bool has_late_calls() const noexcept { return late_calls_ > 0; }

  testing::memory_store bucket;  // without faults
  fault_ends faults;

 private:
  bool is_active(duration fault_end) const;
  bool should_fail();
  // If the call fails, `effect` runs immediately, later or never.
  result<void> mutate(timeline::task effect);

  world& world_;
  random_source random_;
  int late_calls_ = 0;
};

}  // namespace jackdaw::sim
