// Disks that are slow for a while.
#include "fault.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

// The factor also multiplies a disk's rare outliers of up to 10 ms, so a factor of 200 can stall one fsync for two
// seconds. `delay_max` limits each disk job.
constexpr option_rule slow_disk_options[] = {fault_every,
                                             fault_odds,
                                             {"lasts", option_type::wait, "100ms-3s"},
                                             {"factor", option_type::count, "5-200"},
                                             {"delay_max", option_type::wait, "60s"}};

class slow_disk final : public fault {
 public:
  explicit slow_disk(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& n = *w.nodes()[random.below(w.nodes().size())];
    n.set_disk_slowness(static_cast<std::uint64_t>(options_.range("factor").draw(random)),
                        duration(options_.count("delay_max")));
    w.time().after(options_.wait("lasts", random), [&n] { n.set_disk_slowness(1); });
    w.struck("slow disk");
    return true;
  }
  void heal(world& w) override {
    for (auto& n : w.nodes()) n->set_disk_slowness(1);
  }

 private:
  option_values options_;
};

}  // namespace

std::span<const fault_kind> slow_disk_faults() {
  static const fault_kind kinds[] = {
      {{"slow_disk", slow_disk_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<slow_disk>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
