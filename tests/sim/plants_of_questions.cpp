// Mistakes about what an answer, or a request, stands for. The linker puts the functions below between the broker and
// its cores (--wrap, see CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <algorithm>
#include <memory>
#include <optional>

#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

enum class misunderstanding { none, refusals, full_disks, moves };
misunderstanding is_mistaken = misunderstanding::none;  // in the one run that there is at a time in a process

using assigned = controller::decision<protocol::assign_replicas_to_dirs_response>;
using moved = controller::decision<std::vector<controller::decided_topic>>;
using moves_request = protocol::alter_partition_reassignments_request;

}  // namespace

std::optional<replica::isr_proposal> true_propose(replica::partition_leader* leader, time_point now, bool in_any_case,
                                                  std::span<const broker_id> slow) asm("__real_" JACKDAW_PROPOSE_ISR);
std::optional<replica::isr_proposal> seen_propose(replica::partition_leader* leader, time_point now, bool in_any_case,
                                                  std::span<const broker_id> slow) asm("__wrap_" JACKDAW_PROPOSE_ISR);
bool refuse(replica::partition_leader* leader, std::uint64_t number, time_point now) asm(JACKDAW_ISR_REFUSED);
assigned true_assign(const metadata::image& image, const protocol::assign_replicas_to_dirs_request& request,
                     const broker_config& config) asm("__real_" JACKDAW_ASSIGN_REPLICAS);
assigned seen_assign(const metadata::image& image, const protocol::assign_replicas_to_dirs_request& request,
                     const broker_config& config) asm("__wrap_" JACKDAW_ASSIGN_REPLICAS);
moved true_move(const metadata::image& image, const moves_request& request,
                const broker_config& config) asm("__real_" JACKDAW_ALTER_REASSIGNMENTS);
moved seen_move(const metadata::image& image, const moves_request& request,
                const broker_config& config) asm("__wrap_" JACKDAW_ALTER_REASSIGNMENTS);

// The first one may have been refused, for all that a leader knows without its number.
std::optional<replica::isr_proposal> seen_propose(replica::partition_leader* leader, time_point now, bool in_any_case,
                                                  std::span<const broker_id> slow) {
  auto out = true_propose(leader, now, in_any_case, slow);
  if (out && out->number > 1 && is_mistaken == misunderstanding::refusals) (void)refuse(leader, out->number, now);
  return out;
}

// Whoever comes next leads, dead or alive, and nobody remembers who had everything.
void give_way(const metadata::image& image, broker_id full, metadata::partition_changed& change) {
  const auto* before = image.find_partition(change.topic, change.partition);
  auto& next = change.state;
  const auto other =
      std::find_if(next.replicas.begin(), next.replicas.end(), [full](broker_id id) { return id != full; });
  if (before == nullptr || before->leader != full || other == next.replicas.end()) return;
  next.leader = *other;
  next.isr = {*other};
  next.elr = next.last_known_elr = next.lost_replicas = {};
  next.leader_epoch = before->leader_epoch + 1;
}

assigned seen_assign(const metadata::image& image, const protocol::assign_replicas_to_dirs_request& request,
                     const broker_config& config) {
  auto out = true_assign(image, request, config);
  const auto is_full = [](const auto& d) { return d.id == metadata::read_only_directory; };
  if (is_mistaken != misunderstanding::full_disks ||
      std::none_of(request.directories.begin(), request.directories.end(), is_full))
    return out;
  for (auto& r : out.records) {
    if (auto* change = std::get_if<metadata::partition_changed>(&r)) give_way(image, request.broker_id, *change);
  }
  return out;
}

moved seen_move(const metadata::image& image, const moves_request& request, const broker_config& config) {
  if (is_mistaken != misunderstanding::moves) return true_move(image, request, config);
  metadata::image_builder wrong(std::make_shared<const metadata::image>(image));
  for (const auto& t : request.topics) {
    const auto* topic = image.find_topic(t.name);
    for (const auto& p : t.partitions) {
      if (topic == nullptr || p.replicas || !topic->has(p.partition_index)) continue;
      auto state = topic->partition(p.partition_index);
      state.isr = state.replicas;
      state.elr = state.lost_replicas = {};
      (void)wrong.apply(metadata::partition_changed{topic->id(), p.partition_index, std::move(state)});
    }
  }
  return true_move(wrong.current(), request, config);
}

namespace {

template <misunderstanding What>
class mistaken final : public mistake {
 public:
  mistaken() { is_mistaken = What; }
  ~mistaken() override { is_mistaken = misunderstanding::none; }
};

template <misunderstanding What>
std::unique_ptr<mistake> made_mistaken() {
  return std::make_unique<mistaken<What>>();
}

constexpr plant question_plants[] = {
    {"late-refusal", "the refusal of one proposal of in-sync replicas counts for later ones, too", "moves",
     made_mistaken<misunderstanding::refusals>},
    {"give-way-to-anybody", "a leader that can't write gives way to any other replica, even a dead one", "full-disks",
     made_mistaken<misunderstanding::full_disks>},
    {"take-any-move-back", "a move is taken back though only its new replicas have everything", "moves-taken-back",
     made_mistaken<misunderstanding::moves>},
};

}  // namespace

std::span<const plant> plants_of_questions() { return question_plants; }

}  // namespace jackdaw::sim
