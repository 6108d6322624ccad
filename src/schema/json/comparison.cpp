#include "json/comparison.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "json/matching.hpp"

namespace jackdaw::schema::json_schema {
namespace {

// Of schemas within schemas, references followed. What is deeper counts as incompatible.
constexpr std::size_t comparison_depth_max = 1000;
// Pairs that are looked at, which takes a second at most; what isn't decided then counts as incompatible. A schema of
// the largest size has fewer parts; only alternatives that are all held against each other may need more.
constexpr std::size_t comparison_steps_max = 1 << 20;
// What is only looked up by its name or value costs less than a pair.
constexpr std::size_t look_ups_per_step = 16;

// Alternatives of the same text are one.
std::vector<facet> without_repetitions(std::vector<facet> parts, const facet& combination) {
  if (combination.is_implied) return parts;
  std::unordered_set<std::uint64_t> known;
  const auto& nodes = combination.kind == facet_kind::all_of   ? combination.node->combined->all_of
                      : combination.kind == facet_kind::any_of ? combination.node->combined->any_of
                                                               : combination.node->combined->one_of;
  std::vector<facet> kept;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (known.insert(nodes[i]->fingerprint).second) kept.push_back(parts[i]);
  return kept;
}

// Confluent's way: any combination may become alternatives, and one schema alone may be in any combination.
bool may_become(const facet& writer, std::size_t writer_count, const facet& reader, std::size_t reader_count) noexcept {
  if (writer.kind == reader.kind || reader.kind == facet_kind::any_of) return true;
  if (writer_count == 1 && (reader_count == 1 || reader.kind == facet_kind::one_of)) return true;
  return reader_count == 1 && writer.kind == facet_kind::all_of;
}

// Connect's converter writes a decimal as a number or as base64, and reads both.
bool is_decimal_in_other_format(const facet& writer, const facet& reader) noexcept {
  const auto is_decimal = [](const facet& one) {
    return (one.kind == facet_kind::number || one.kind == facet_kind::string) && one.node->is_connect_bytes;
  };
  return writer.kind != reader.kind && is_decimal(writer) && is_decimal(reader);
}

// A type with `enum` is a combination of two keywords. Since draft 2019-09 Confluent sees one schema in it, too, which
// may become one of several alternatives.
bool is_enumeration_among_alternatives(const facet& writer, const facet& reader) noexcept {
  return writer.kind == facet_kind::all_of && writer.is_implied && writer.node->permitted &&
         writer.node->is_since_2019 && reader.kind == facet_kind::any_of;
}

}  // namespace

std::vector<difference> comparison::run(const schema_node& writer, const schema_node& reader) {
  compare(&writer, &reader);
  return found_.take();
}

std::size_t comparison::pair_hash::operator()(const facet_pair& pair) const noexcept {
  const auto hash = [](const facet& one) {
    return std::hash<node_ptr>{}(one.node) * 64 + static_cast<std::size_t>(one.kind) * 4 + (one.is_integer ? 2 : 0) +
           (one.is_implied ? 1 : 0);
  };
  return hash(pair.writer) * 0x9e3779b97f4a7c15U + hash(pair.reader);
}

bool comparison::is_exhausted() const noexcept {
  return depth_ >= comparison_depth_max || steps_ >= comparison_steps_max;
}

void comparison::look_up(std::size_t count) noexcept { steps_ += count / look_ups_per_step; }

void comparison::compare(const facet& writer, const facet& reader) {
  if (found_.is_done()) return;
  if (is_exhausted()) return found_.add("TYPE_CHANGED");
  if (is_readable(writer, reader)) return;
  // Each pair is explained once, wherever else it is.
  if (!found_.is_asking() && !explained_.insert(facet_pair{writer, reader}).second) return;
  if (found_.is_asking()) return found_.add("TYPE_CHANGED");
  ++depth_;
  compare_facets(writer, reader);
  --depth_;
}

bool comparison::is_readable(const facet& writer, const facet& reader) {
  ++steps_;
  if (is_exhausted()) return false;
  const facet_pair pair{writer, reader};
  const auto [known, is_new] = answers_.try_emplace(pair, answer{true, depth_});
  answer& entry = known->second;
  if (!is_new) {
    granted_depth_ = std::min(granted_depth_, entry.depth);
    return entry.is_readable;
  }
  const std::size_t outer_granted = std::exchange(granted_depth_, is_settled);
  const std::size_t first_provisional = provisional_.size();
  bool differs = false;
  {
    const differences::question question(found_);
    ++depth_;
    compare_facets(writer, reader);
    --depth_;
    differs = question.found_one();
  }
  conclude(pair, entry, !differs, first_provisional);
  granted_depth_ = std::min(outer_granted, entry.depth);
  return !differs;
}

void comparison::conclude(const facet_pair& pair, answer& entry, bool is_readable, std::size_t first_provisional) {
  const bool holds_alone = granted_depth_ >= depth_;
  entry = {is_readable, !is_readable || holds_alone ? is_settled : granted_depth_};
  if (is_readable && !holds_alone) {
    provisional_.push_back(pair);
    return;
  }
  for (std::size_t i = first_provisional; i < provisional_.size(); ++i) {
    if (is_readable) {
      answers_.at(provisional_[i]).depth = is_settled;
    } else {
      answers_.erase(provisional_[i]);
    }
  }
  provisional_.resize(first_provisional);
}

void comparison::compare_facets(const facet& writer, const facet& reader) {
  if (is_decimal_in_other_format(writer, reader)) return;
  if (writer.is_combination() != reader.is_combination() && fits_a_part(writer, reader)) return;
  if (writer.is_combination() && reader.is_combination()) return compare_combinations(writer, reader);
  if (writer.kind == reader.kind) return compare_same_kind(writer, reader);
  if (writer.kind != facet_kind::nothing && reader.kind != facet_kind::anything) found_.add("TYPE_CHANGED");
}

void comparison::compare_same_kind(const facet& writer, const facet& reader) {
  static const string_rules any_string{};
  static const number_rules any_number{};
  static const array_rules any_array{};
  static const object_rules any_object{};
  const auto rules = [](const auto& group, const auto& none) -> const auto& { return group ? *group : none; };
  const schema_node& from = *writer.node;
  const schema_node& to = *reader.node;
  switch (writer.kind) {
    case facet_kind::string: return compare_strings(rules(from.strings, any_string), rules(to.strings, any_string));
    case facet_kind::number:
      if (reader.is_integer && !writer.is_integer) found_.add("TYPE_NARROWED");
      return compare_numbers(rules(from.numbers, any_number), rules(to.numbers, any_number));
    case facet_kind::array: return compare_arrays(rules(from.arrays, any_array), rules(to.arrays, any_array));
    case facet_kind::object: return compare_objects(rules(from.objects, any_object), rules(to.objects, any_object));
    case facet_kind::enumeration: return compare_permitted(*from.permitted, *to.permitted);
    case facet_kind::constant:
      if (!is_equal(from.constant->root(), to.constant->root())) found_.add("ENUM_ARRAY_CHANGED", "const");
      return;
    case facet_kind::negation: return compare_negations(*from.combined, *to.combined);
    default: return;  // nothing to compare, or, of conditions, nothing that Confluent compares
  }
}

// One schema may become one of several alternatives, and of several that all hold, one is enough.
bool comparison::fits_a_part(const facet& writer, const facet& reader) {
  const facet& combination = writer.is_combination() ? writer : reader;
  const std::vector<facet> parts = parts_of(combination);
  look_up(parts.size());
  const bool is_one_enough = writer.is_combination() == (combination.kind == facet_kind::all_of);
  if (parts.size() != 1 && !is_one_enough) return false;
  return std::any_of(parts.begin(), parts.end(), [&](const facet& part) {
    return writer.is_combination() ? is_readable(part, reader) : is_readable(writer, part);
  });
}

void comparison::compare_combinations(const facet& writer, const facet& reader) {
  std::vector<facet> from = parts_of(writer);
  std::vector<facet> to = parts_of(reader);
  look_up(from.size() + to.size());
  const auto reads_writer = [&](const facet& alternative) { return is_readable(writer, alternative); };
  if (is_enumeration_among_alternatives(writer, reader) && std::any_of(to.begin(), to.end(), reads_writer)) return;
  if (!may_become(writer, from.size(), reader, to.size())) return found_.add("COMBINED_TYPE_CHANGED");
  from = without_repetitions(std::move(from), writer);
  to = without_repetitions(std::move(to), reader);
  if (from.size() < to.size() && reader.kind == facet_kind::all_of) found_.add("PRODUCT_TYPE_EXTENDED");
  if (from.size() > to.size() && writer.kind != facet_kind::all_of) found_.add("SUM_TYPE_NARROWED");
  if (!found_.is_done() && !do_parts_fit(from, to)) found_.add("COMBINED_TYPE_SUBSCHEMAS_CHANGED");
}

// Each part of the side that has fewer needs one of the other side for itself.
bool comparison::do_parts_fit(const std::vector<facet>& writer, const std::vector<facet>& reader) {
  const bool has_writer_fewer = writer.size() <= reader.size();
  const std::vector<facet>& few = has_writer_fewer ? writer : reader;
  const std::vector<facet>& many = has_writer_fewer ? reader : writer;
  // Most parts stay as they are: then nothing else needs to be tried.
  std::unordered_multimap<std::uint64_t, std::size_t> by_fingerprint;
  for (std::size_t i = 0; i < many.size(); ++i) by_fingerprint.emplace(many[i].node->fingerprint, i);
  std::vector<std::size_t> likely;
  for (const facet& part : few) {
    const auto same = by_fingerprint.find(part.node->fingerprint);
    likely.push_back(same == by_fingerprint.end() ? many.size() : same->second);
  }
  return can_match_all(likely, many.size(), [&](std::size_t one, std::size_t other) {
    return has_writer_fewer ? is_readable(few[one], many[other]) : is_readable(many[other], few[one]);
  });
}

void comparison::compare_negations(const combinations& writer, const combinations& reader) {
  // The reader must exclude no more, so what it excludes has to be within what the writer does.
  if (!is_readable(facet_of(reader.negated), facet_of(writer.negated))) found_.add("NOT_TYPE_EXTENDED", "not");
}

void comparison::compare_permitted(const value_set& writer, const value_set& reader) {
  look_up(writer.size() + reader.size());
  if (reader.contains_all(writer)) return;
  found_.add(writer.contains_all(reader) ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED", "enum");
}

}  // namespace jackdaw::schema::json_schema
