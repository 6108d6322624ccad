// The product's writeback pacing on a simulated disk, scaled down so that small logs exercise it.
#pragma once

#include <cstdint>

#include "jackdaw/base/random.hpp"
#include "jackdaw/pacing/paced_disk.hpp"

namespace jackdaw::sim {

class sim_node;

// For one process. It has its own random numbers, so it changes a run only where it throttles or finds an error.
class sim_writeback final : pacing::host {
 public:
  sim_writeback(sim_node& node, log::disk& files, std::uint64_t seed);

  log::disk& paced() noexcept { return paced_; }

 private:
  void run(unique_function<bool()> step) override;
  time_point now() override;
  void wait_until(time_point) override {}
  writeback::write_sizes sizes() override { return sizes_; }
  writeback::dirty_limits limits() override { return {}; }  // the policy's minimum applies

  sim_node& node_;
  random_source random_;
  writeback::write_sizes sizes_;
  pacing::paced_disk paced_;
};

}  // namespace jackdaw::sim
