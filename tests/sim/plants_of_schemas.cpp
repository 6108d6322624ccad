// Mistakes of the schema registry. Between the broker and its core the linker puts the functions below (--wrap, see
// CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <variant>

#include "jackdaw/registry/rest_interface.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

using metadata::registry_change;
using registry::registry_table;
using registry::rest_decision;
using change_function = std::function<void(registry_change)>;

enum class slip : std::uint8_t { none, stale_rounds, unstored, revived };
slip planted_slip = slip::none;   // of the one run that there is at a time in a process
std::size_t replays_skipped = 0;  // the next ones, which who decides makes at once

}  // namespace

rest_decision true_answer(registry::rest_interface* by, const registry_table& newest, const registry::rest_call& call,
                          timestamp_ms now, const registry::right_check& may) asm("__real_" JACKDAW_REGISTRY_ANSWER);
rest_decision seen_answer(registry::rest_interface* by, const registry_table& newest, const registry::rest_call& call,
                          timestamp_ms now, const registry::right_check& may) asm("__wrap_" JACKDAW_REGISTRY_ANSWER);
void true_replay(registry_table* table, const registry_change& change) asm("__real_" JACKDAW_REGISTRY_REPLAY);
void seen_replay(registry_table* table, const registry_change& change) asm("__wrap_" JACKDAW_REGISTRY_REPLAY);
void true_records(const registry_table* table, const change_function& yield) asm("__real_" JACKDAW_REGISTRY_RECORDS);
void seen_records(const registry_table* table, const change_function& yield) asm("__wrap_" JACKDAW_REGISTRY_RECORDS);
bool true_may_change(const registry::rest_call& call) asm("__real_" JACKDAW_REGISTRY_MAY_CHANGE);
bool seen_may_change(const registry::rest_call& call) asm("__wrap_" JACKDAW_REGISTRY_MAY_CHANGE);

rest_decision seen_answer(registry::rest_interface* by, const registry_table& newest, const registry::rest_call& call,
                          timestamp_ms now, const registry::right_check& may) {
  auto decision = true_answer(by, newest, call, now, may);
  if (planted_slip == slip::unstored) decision.changes.clear();
  if (planted_slip == slip::stale_rounds) replays_skipped = decision.changes.size();
  return decision;
}

void seen_replay(registry_table* table, const registry_change& change) {
  if (replays_skipped == 0) return true_replay(table, change);
  --replays_skipped;
}

void seen_records(const registry_table* table, const change_function& yield) {
  true_records(table, [&yield](registry_change change) {
    auto* version = std::get_if<metadata::subject_version_stored>(&change.what);
    if (planted_slip == slip::revived && version != nullptr) version->is_deleted = false;
    yield(std::move(change));
  });
}

bool seen_may_change(const registry::rest_call& call) {
  return planted_slip != slip::unstored && true_may_change(call);
}

namespace {

template <slip What>
class registry_slip final : public mistake {
 public:
  registry_slip() { planted_slip = What; }
  ~registry_slip() override { planted_slip = slip::none; }
};

template <slip What>
std::unique_ptr<mistake> schema_mistake() {
  return std::make_unique<registry_slip<What>>();
}

constexpr plant schema_plants[] = {
    {"same-schema-ids", "schemas that are registered at the same time get the same id", "schemas",
     schema_mistake<slip::stale_rounds>},
    {"unstored-schemas", "any broker registers schemas by what it knows itself", "schemas",
     schema_mistake<slip::unstored>},
    {"revived-schemas", "snapshots forget which versions were deleted", "schemas", schema_mistake<slip::revived>},
};

}  // namespace

std::span<const plant> plants_of_schemas() { return schema_plants; }

}  // namespace jackdaw::sim
