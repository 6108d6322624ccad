// Mistakes of those that decide. The linker puts the functions below between the broker and its cores (--wrap, see
// CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

// Of the one run that there is at a time in a process.
bool are_fenced_let_in = false;
bool do_old_leaders_count = false;
std::vector<fenced_let_in> let_in;

using decided = controller::decision<protocol::alter_partition_response>;

}  // namespace

decided true_alter_partition(const metadata::image& image, const protocol::alter_partition_request& request,
                             const broker_config& config) asm("__real_" JACKDAW_ALTER_PARTITION);
decided seen_alter_partition(const metadata::image& image, const protocol::alter_partition_request& request,
                             const broker_config& config) asm("__wrap_" JACKDAW_ALTER_PARTITION);
void true_eligible(replica::partition_leader* leader, broker_id follower, bool may_be) asm("__real_" JACKDAW_ELIGIBLE);
void seen_eligible(replica::partition_leader* leader, broker_id follower, bool may_be) asm("__wrap_" JACKDAW_ELIGIBLE);

namespace {

using asked_partition = protocol::alter_partition_request::partition_data;

// Whoever led this partition once says that it is led by him, and since when.
void believe(metadata::image_builder& wrong, const uuid& topic, broker_id leader, asked_partition& asked) {
  const auto* now = wrong.current().find_partition(topic, asked.partition_index);
  if (now == nullptr || asked.leader_epoch >= now->leader_epoch) return;
  auto state = *now;
  std::vector<broker_id> isr(state.isr.begin(), state.isr.end());  // or there would be nothing to change
  for (const auto& b : asked.new_isr_with_epochs) {
    if (!state.isr.contains(b.broker_id)) isr.push_back(b.broker_id);
  }
  state.leader = leader;
  state.isr = metadata::broker_list(std::span<const broker_id>(isr));
  asked.leader_epoch = state.leader_epoch;
  asked.partition_epoch = state.partition_epoch.value();
  (void)wrong.apply(metadata::partition_changed{topic, asked.partition_index, std::move(state)});
}

}  // namespace

namespace {

void note_fenced(const metadata::image& image, const metadata::record& r) {
  const auto* change = std::get_if<metadata::partition_changed>(&r);
  const auto* before = change == nullptr ? nullptr : image.find_partition(change->topic, change->partition);
  if (before == nullptr) return;
  for (const auto id : change->state.isr) {
    const auto* broker = image.find_broker(id);
    if (before->isr.contains(id) || (broker != nullptr && !broker->fenced)) continue;
    let_in.push_back({id.value(), change->partition.value()});
  }
}

// With a mistake nobody asks whether who is to be in sync is fenced, nor since when it is registered.
decided decide(const metadata::image& image, const protocol::alter_partition_request& request,
               const broker_config& config) {
  if (!are_fenced_let_in && !do_old_leaders_count) return true_alter_partition(image, request, config);
  metadata::image_builder wrong(std::make_shared<const metadata::image>(image));
  for (const auto& b : image.brokers()) {
    if (b.value->fenced) (void)wrong.apply(metadata::broker_changed{b.key, b.value->epoch, false, false});
  }
  auto asked = request;
  for (auto& t : asked.topics) {
    for (auto& p : t.partitions) {
      for (auto& b : p.new_isr_with_epochs) b.broker_epoch = broker_epoch{};
      if (do_old_leaders_count) believe(wrong, t.topic_id, request.broker_id, p);
    }
  }
  return true_alter_partition(wrong.current(), asked, config);
}

}  // namespace

decided seen_alter_partition(const metadata::image& image, const protocol::alter_partition_request& request,
                             const broker_config& config) {
  auto out = decide(image, request, config);
  for (const auto& r : out.records) note_fenced(image, r);
  return out;
}

std::vector<fenced_let_in> take_fenced_let_in() { return std::exchange(let_in, {}); }

void seen_eligible(replica::partition_leader* leader, broker_id follower, bool may_be) {
  true_eligible(leader, follower, may_be || are_fenced_let_in);
}

namespace {

class fenced_in_sync final : public mistake {
 public:
  fenced_in_sync() { are_fenced_let_in = true; }
  ~fenced_in_sync() override { are_fenced_let_in = false; }
};

class ignored_fence final : public mistake {
 public:
  ignored_fence() { do_old_leaders_count = true; }
  ~ignored_fence() override { do_old_leaders_count = false; }
};

constexpr plant controller_plants[] = {
    {"ignore-epoch-fence", "who leads no longer still says who is in sync", "fences",
     []() -> std::unique_ptr<mistake> { return std::make_unique<ignored_fence>(); }},
    {"fenced-in-sync", "a fenced broker is let into the in-sync replicas", "power",
     []() -> std::unique_ptr<mistake> { return std::make_unique<fenced_in_sync>(); }},
};

}  // namespace

std::span<const plant> plants_of_controllers() { return controller_plants; }

}  // namespace jackdaw::sim
