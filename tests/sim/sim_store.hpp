// The object store that all brokers share, with the faults of a real one. A copy of a cluster shares the
// original's bucket, but has its own faults.
#pragma once

#include "jackdaw/base/random.hpp"
#include "store_audit.hpp"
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
  std::string url() const override { return bucket_.url(); }

  // A job's calls happen at one instant, so the job is delayed both before and after them.
  duration next_delay();
  bool has_late_calls() const noexcept { return late_calls_ > 0; }

  // Without faults.
  testing::memory_store& bucket() noexcept { return bucket_; }

  const std::chrono::milliseconds undo_period;  // jackdaw.remote.storage.undo.ms of this run
  fault_ends faults;
  process_id caller;  // of the current job

  bool may_take_root = false;  // of a copy: it can upload to the original's root, and delete claims and snapshots there

 private:
  bool is_active(duration fault_end) const;
  bool should_fail();
  void check_copy(const char* action, const std::string& key);
  // If the call fails, `effect` runs immediately, later or never.
  result<void> mutate(timeline::task effect);

  testing::memory_store own_bucket_;
  testing::memory_store& bucket_;
  world& world_;
  random_source random_;
  int late_calls_ = 0;
};

}  // namespace jackdaw::sim
