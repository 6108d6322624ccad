#include "sim_writeback.hpp"

#include "sim_node.hpp"

namespace jackdaw::sim {

sim_writeback::sim_writeback(sim_node& node, log::disk& files, std::uint64_t seed)
    : node_(node), random_(seed), sizes_{std::uint64_t{8} << random_.below(5)}, paced_(files, *this) {}

void sim_writeback::run(unique_function<bool()> step) {
  const auto delay = std::chrono::microseconds((20 + random_.below(600)) * node_.disk_slowness());
  node_.at_time(node_.around().time.now() + delay, [this, step = std::move(step)]() mutable {
    if (step()) run(std::move(step));
  });
}

time_point sim_writeback::now() { return node_.now().steady; }

}  // namespace jackdaw::sim
