#include "avro/links.hpp"

#include <fmt/format.h>

#include "avro/defaults.hpp"
#include "avro/equality.hpp"

namespace jackdaw::schema::avro {
namespace {

const type* look_up(const definitions& known, const std::string& name) {
  const auto found = known.by_name.find(name);
  return found == known.by_name.end() ? nullptr : found->second;
}

}  // namespace

void links::refer(std::string_view name, std::string_view space, const text_place& where, const type*& place) {
  if (const auto kind = kind_named(name); kind && is_primitive(*kind)) {
    place = &primitive(*kind);
    return;
  }
  std::string full = type_name(name, space).full();
  place = look_up(known_, full);
  if (place == nullptr) place = look_up(known_, std::string(name));  // one without a namespace
  if (place == nullptr) references_.push_back({std::move(full), where, &place});
}

void links::define(const type& made, const text_place& where, const type*& place) {
  const auto [defined, is_new] = known_.by_name.emplace(made.name.full(), &made);
  place = defined->second;
  if (!is_new) repetitions_.push_back({defined->second, &made, where});
}

result<void> links::resolve() {
  for (const reference& use : references_) {
    *use.place = look_up(known_, use.name);
    if (*use.place == nullptr) {
      return fail(errc::invalid_argument,
                  fmt::format("{}: unknown type '{}': define it, or add a reference to its schema", use.where.text(),
                              use.name));
    }
  }
  for (const repetition& twice : repetitions_) {
    if (!are_equal(*twice.first, *twice.again)) {
      return fail(errc::invalid_argument, fmt::format("{}: '{}' has two conflicting definitions", twice.where.text(),
                                                      twice.first->name.full()));
    }
  }
  for (const found_union& found : unions_)
    if (auto indexed = index_branches(found); !indexed) return indexed;
  check_defaults();
  return {};
}

result<void> links::index_branches(const found_union& found) {
  type& made = *found.made;
  for (std::size_t i = 0; i < made.branches.size(); ++i) {
    const type& branch = *made.branches[i];
    if (branch.kind == type_kind::union_type)
      return fail(errc::invalid_argument,
                  fmt::format("{}: a union cannot directly contain another union: merge them", found.where.text()));
    made.positions.add(branch.branch_name(), i);
    if (!is_named(branch.kind)) continue;
    made.positions_by_any_name.add(branch.name.simple(), i);
    for (const type_name& alias : branch.aliases) made.positions_by_any_name.add(alias.full(), i);
  }
  made.positions.sort();
  made.positions_by_any_name.sort();
  if (const auto name = made.positions.repeated()) {
    return fail(errc::invalid_argument, fmt::format("{}: duplicate type '{}' in union", found.where.text(), *name));
  }
  return {};
}

void links::check_defaults() {
  default_checker checker;
  for (std::size_t i = first_new_; i < known_.types.size(); ++i) {
    type& record = known_.types[i];
    for (field& checked : record.fields) {
      if (!checked.default_value) continue;
      default_checker::read_real(checked);
      if (known_.fault_if_new) continue;  // one is enough
      if (auto fits = checker.check(record, checked); !fits)
        known_.note_fault(fail(fits.error().code, text_place{&record, &checked}.text() + ": " + fits.error().detail));
    }
  }
}

}  // namespace jackdaw::schema::avro
