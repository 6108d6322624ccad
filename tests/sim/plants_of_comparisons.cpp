// Mistakes of the comparison of replicas. Between it and its core the linker puts the functions below (--wrap, see
// CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <memory>
#include <optional>
#include <utility>

#include "jackdaw/replica/comparison.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

using replica::compared_pieces;
using replica::difference;

enum class blindness : std::uint8_t { none, to_checksums, to_all_but_the_end, to_all_but_the_leader };
blindness is_blind = blindness::none;  // of the one run that there is at a time in a process

}  // namespace

std::optional<offset> true_place(offset start, offset committed, std::uint64_t random) noexcept
    asm("__real_" JACKDAW_PLACE_TO_COMPARE);
std::optional<offset> seen_place(offset start, offset committed, std::uint64_t random) noexcept
    asm("__wrap_" JACKDAW_PLACE_TO_COMPARE);
std::optional<difference> true_difference(const compared_pieces& pieces) asm("__real_" JACKDAW_FIND_DIFFERENCE);
std::optional<difference> seen_difference(const compared_pieces& pieces) asm("__wrap_" JACKDAW_FIND_DIFFERENCE);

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

constexpr plant comparison_plants[] = {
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
