// Mistakes of share groups. Between the leaders of partitions and the coordinator the linker puts the function below
// (--wrap, see CMakeLists.txt): it does what the product does, unless a mistake is planted.
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/share/share_requests.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

using change_list = std::vector<metadata::share_partition_change>;

enum class loss : std::uint8_t { none, all, batches };
loss lost = loss::none;  // of the one run that there is at a time in a process

}  // namespace

void true_share_write(coordinator::share_requests* to, const std::string& group, change_list partitions,
                      coordinator::waiter w, coordinator::coordinator_effects& out) asm("__real_" JACKDAW_SHARE_WRITE);
void seen_share_write(coordinator::share_requests* to, const std::string& group, change_list partitions,
                      coordinator::waiter w, coordinator::coordinator_effects& out) asm("__wrap_" JACKDAW_SHARE_WRITE);

void seen_share_write(coordinator::share_requests* to, const std::string& group, change_list partitions,
                      coordinator::waiter w, coordinator::coordinator_effects& out) {
  for (auto& p : partitions) {
    if (lost == loss::none) break;
    p.batches.clear();
    if (lost == loss::all) p.start = offset{0};  // the start only rises
  }
  true_share_write(to, group, std::move(partitions), std::move(w), out);
}

namespace {

template <loss What>
class lost_progress final : public mistake {
 public:
  lost_progress() { lost = What; }
  ~lost_progress() override { lost = loss::none; }
};

// Members are told that they have records for twice as long as they do.
class long_told_lock final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::share_fetch_request, protocol::share_fetch_response>(
        request, std::move(frame), [](const auto&, auto& told) { told.acquisition_lock_timeout_ms *= 2; });
  }
};

// Whoever gets records is told that the next ones are its own, too.
class wide_acquisition final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::share_fetch_request, protocol::share_fetch_response>(
        request, std::move(frame), [](const auto&, auto& told) {
          for (auto& t : told.responses) {
            for (auto& p : t.partitions) {
              for (auto& r : p.acquired_records) r.last_offset = r.last_offset + 1;
            }
          }
        });
  }
};

template <class Mistake>
std::unique_ptr<mistake> share_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant share_plants[] = {
    {"lose-share-progress", "what a share group accepted isn't stored", "shares",
     share_mistake<lost_progress<loss::all>>},
    {"store-share-start-only", "of what a share group accepted only the start is stored", "shares",
     share_mistake<lost_progress<loss::batches>>},
    {"end-locks-early", "members of share groups have records for half the time that they are told", "shares",
     share_mistake<long_told_lock>},
    {"acquire-too-much", "members of share groups are told of one record more than they have", "shares",
     share_mistake<wide_acquisition>},
};

}  // namespace

std::span<const plant> plants_of_shares() { return share_plants; }

}  // namespace jackdaw::sim
