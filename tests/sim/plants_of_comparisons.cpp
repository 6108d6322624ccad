// Mistakes of the comparison and repair of replicas. The linker puts the functions below before their cores (--wrap,
// see CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <memory>
#include <optional>
#include <utility>

#include "jackdaw/log/range_copy.hpp"
#include "jackdaw/replica/comparison.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

using replica::compared_pieces;
using replica::difference;

enum class blindness : std::uint8_t { none, to_checksums, to_all_but_the_end, to_all_but_the_leader };
blindness is_blind = blindness::none;  // of the one run that there is at a time in a process
bool trusts_first_source = false;

}  // namespace

std::optional<offset> true_place(offset start, offset committed, std::uint64_t random) noexcept
    asm("__real_" JACKDAW_PLACE_TO_COMPARE);
std::optional<offset> seen_place(offset start, offset committed, std::uint64_t random) noexcept
    asm("__wrap_" JACKDAW_PLACE_TO_COMPARE);
std::optional<difference> true_difference(const compared_pieces& pieces) asm("__real_" JACKDAW_FIND_DIFFERENCE);
std::optional<difference> seen_difference(const compared_pieces& pieces) asm("__wrap_" JACKDAW_FIND_DIFFERENCE);

log::range_copy::verdict true_add(log::range_copy* copy,
                                  const log::source_batches& source) asm("__real_" JACKDAW_ADD_TO_COPY);
log::range_copy::verdict seen_add(log::range_copy* copy,
                                  const log::source_batches& source) asm("__wrap_" JACKDAW_ADD_TO_COPY);

log::range_copy::verdict seen_add(log::range_copy* copy, const log::source_batches& source) {
  const auto verdict = true_add(copy, source);
  if (!trusts_first_source || copy->has_progress()) return verdict;
  copy->discard();
  return log::range_copy::verdict::accepted;
}

std::optional<offset> seen_place(offset start, offset committed, std::uint64_t random) noexcept {
  return true_place(start, committed, is_blind == blindness::to_all_but_the_end ? 0 : random);
}

std::optional<difference> seen_difference(const compared_pieces& pieces) {
  auto seen = pieces;
  if (is_blind == blindness::to_checksums) {
    for (auto& piece : seen.of) {
      for (auto& mark : piece) mark.checksum = 0;
    }
  }
  if (is_blind == blindness::to_all_but_the_leader) {
    for (std::size_t i = 0; i < seen.of.size(); ++i) {
      if (i != seen.self) seen.of[i] = pieces.of[seen.leader];
    }
  }
  return true_difference(seen);
}

namespace {

template <blindness What>
class blind_comparison final : public mistake {
 public:
  blind_comparison() { is_blind = What; }
  ~blind_comparison() override { is_blind = blindness::none; }
};

template <blindness What>
std::unique_ptr<mistake> made_blind() {
  return std::make_unique<blind_comparison<What>>();
}

class impatient_repair final : public mistake {
 public:
  impatient_repair() { trusts_first_source = true; }
  ~impatient_repair() override { trusts_first_source = false; }
};

constexpr plant comparison_plants[] = {
    {"repair-from-one-source", "a repair discards a corrupt range if the first replica that it asks has no copy",
     "corruption", []() -> std::unique_ptr<mistake> { return std::make_unique<impatient_repair>(); }},
    {"compare-without-checksums", "replicas count as equal if their offsets and epochs are", "differences",
     made_blind<blindness::to_checksums>},
    {"compare-ends-only", "only the last batches of replicas are compared", "differences",
     made_blind<blindness::to_all_but_the_end>},
    {"compare-with-leader",
     "whoever has other records than the leader gives them up, as if the leader were most replicas", "differences",
     made_blind<blindness::to_all_but_the_leader>},
};

}  // namespace

std::span<const plant> plants_of_comparisons() { return comparison_plants; }

}  // namespace jackdaw::sim
