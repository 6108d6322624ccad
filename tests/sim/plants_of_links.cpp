// Injected bugs of cluster links. They change the Fetch requests of a link, or the linker puts them between the broker
// and its cores (--wrap).
#include "jackdaw/link/offset_barrier.hpp"
#include "jackdaw/link/switchover.hpp"
#include "jackdaw/link/sync_plan.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

enum class link_bug : std::uint8_t { none, skips_offset, omits_epoch, promotes_early, keeps_offsets, forks_late };
link_bug injected_link_bug = link_bug::none;  // a process has one run at a time

class link_mistake final : public mistake {
 public:
  explicit link_mistake(link_bug bug) { injected_link_bug = bug; }
  ~link_mistake() override { injected_link_bug = link_bug::none; }

  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto fetch = l->from > remote_hosts ? as<protocol::fetch_request>(frame, header) : std::nullopt;
    if (!fetch) return frame;
    for (auto& topic : fetch->topics) {
      for (auto& p : topic.partitions) {
        const bool skips = injected_link_bug == link_bug::skips_offset && fetch->session_epoch == 0;
        if (skips && p.fetch_offset > offset{0}) p.fetch_offset = p.fetch_offset + 1;
        const bool omits = injected_link_bug == link_bug::omits_epoch;
        if (skips || omits) p.last_fetched_epoch = leader_epoch{};
        // The request for the mirror's last batch would find the divergence too.
        if (omits && fetch->min_bytes == 0) p.fetch_offset = p.fetch_offset + 1;
      }
    }
    return unsized_copy(*protocol::encode_request_frame(header, *fetch));
  }
};

template <link_bug Bug>
std::unique_ptr<mistake> inject_into_link() {
  return std::make_unique<link_mistake>(Bug);
}

constexpr plant link_plants[] = {
    {"link-skip-offset", "a new fetch session starts one offset after the mirror's end", "link-migration",
     inject_into_link<link_bug::skips_offset>},
    {"link-omit-epoch", "a link checks neither the mirror's last leader epoch nor its last batch", "link-truncated",
     inject_into_link<link_bug::omits_epoch>},
    {"link-promote-early", "a promotion does not wait for the mirror to catch up", "link-lagging",
     inject_into_link<link_bug::promotes_early>},
    {"link-uncapped-offsets", "group offsets are not capped at the mirror's end", "link-failover",
     inject_into_link<link_bug::keeps_offsets>},
    {"link-late-fork", "a failback takes the new primary's end offset as the fork point", "link-failover",
     inject_into_link<link_bug::forks_late>},
};

}  // namespace

std::span<const plant> plants_of_links() { return link_plants; }

using source_commit = protocol::mirror_offsets_request::source_offset;
namespace rules = jackdaw::link;
decltype(rules::promotion_verdict) true_promotion asm("__real_" JACKDAW_PROMOTION_VERDICT);
decltype(rules::promotion_verdict) seen_promotion asm("__wrap_" JACKDAW_PROMOTION_VERDICT);
decltype(rules::capped_offset) true_cap asm("__real_" JACKDAW_CAPPED_OFFSET);
decltype(rules::capped_offset) seen_cap asm("__wrap_" JACKDAW_CAPPED_OFFSET);
decltype(rules::find_uncopied_output) true_uncopied asm("__real_" JACKDAW_FIND_UNCOPIED_OUTPUT);
decltype(rules::find_uncopied_output) seen_uncopied asm("__wrap_" JACKDAW_FIND_UNCOPIED_OUTPUT);
decltype(rules::fork_point_of) true_fork asm("__real_" JACKDAW_FORK_POINT_OF);
decltype(rules::fork_point_of) seen_fork asm("__wrap_" JACKDAW_FORK_POINT_OF);

rules::topic_verdict seen_promotion(std::span<const rules::partition_progress> local,
                                    std::span<const rules::source_offsets> source, duration quiet) {
  const auto verdict = true_promotion(local, source, quiet);
  const bool is_early =
      injected_link_bug == link_bug::promotes_early && verdict.outcome == rules::topic_outcome::waiting;
  return is_early ? rules::topic_verdict{} : verdict;
}

std::optional<source_commit> seen_cap(source_commit committed, offset mirror_end) {
  return true_cap(std::move(committed), injected_link_bug == link_bug::keeps_offsets ? offset{INT64_MAX} : mirror_end);
}

// The offset barrier would hide these two bugs, because it also waits for the mirrors.
std::optional<rules::uncopied_output> seen_uncopied(const metadata::image& image, const rules::offset_barrier& barrier,
                                                    const rules::mirror_progress& progress) {
  if (injected_link_bug == link_bug::keeps_offsets || injected_link_bug == link_bug::promotes_early)
    return std::nullopt;
  return true_uncopied(image, barrier, progress);
}

std::optional<metadata::fork_point> seen_fork(const metadata::fork_point& before_promotion,
                                              const rules::source_offsets& source) {
  auto fork = true_fork(before_promotion, source);
  if (fork && injected_link_bug == link_bug::forks_late) fork->end = source.end;
  return fork;
}

}  // namespace jackdaw::sim
