#include "json/differences.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::schema::json_schema {
namespace {

// Schemas that refer to each other lead to longer paths than their text is: steps beyond are left out.
constexpr std::size_t path_bytes_max = 64 << 10;

struct explanation {
  std::string_view kind_end;
  std::string_view sentence;  // after the path; {reader} and {writer} stand for the schemas
};

// The first that fits counts.
constexpr explanation explanations[] = {
    {"_ADDED_TO_OPEN_CONTENT_MODEL",
     "is constrained in the {reader} schema, but the {writer} schema allows any value there"},
    {"_ADDED_TO_UNOPEN_CONTENT_MODEL", "is required by the {reader} schema but not defined in the {writer} schema"},
    {"_REMOVED_FROM_CLOSED_CONTENT_MODEL",
     "is defined only in the {writer} schema, and the {reader} schema has a closed content model"},
    {"_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
     "is defined only in the {writer} schema, and is incompatible with the additional properties or items that the "
     "{reader} schema allows"},
    {"_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
     "is defined only in the {reader} schema, and is incompatible with the additional properties or items that the "
     "{writer} schema allows"},
    {"REQUIRED_ATTRIBUTE_ADDED", "is required by the {reader} schema, and optional in the {writer} schema"},
    {"COMBINED_TYPE_SUBSCHEMAS_CHANGED", "has subschemas with no compatible counterpart in the {reader} schema"},
    {"COMBINED_TYPE_CHANGED", "combines subschemas differently in the {reader} schema than in the {writer} schema"},
    {"PRODUCT_TYPE_EXTENDED", "must match more subschemas in the {reader} schema than in the {writer} schema"},
    {"SUM_TYPE_NARROWED", "has fewer alternatives in the {reader} schema than in the {writer} schema"},
    {"NOT_TYPE_EXTENDED", "excludes more in the {reader} schema than in the {writer} schema"},
    {"TYPE_CHANGED", "has a different type in the {reader} schema than in the {writer} schema"},
    {"TYPE_NARROWED", "must be an integer in the {reader} schema, but not in the {writer} schema"},
    {"_REMOVED", "allows additional properties or items in the {writer} schema, but not in the {reader} schema"},
    {"_ADDED", "constrains the {reader} schema, but not the {writer} schema"},
    {"", "is more restrictive in the {reader} schema than in the {writer} schema"},
};

std::string_view explanation_of(std::string_view kind) noexcept {
  const auto* found = std::find_if(std::begin(explanations), std::end(explanations),
                                   [&](const explanation& known) { return kind.ends_with(known.kind_end); });
  return found->sentence;
}

}  // namespace

void differences::add(std::string_view kind, std::string_view keyword) {
  has_any_ = true;
  if (is_done()) return;
  const place here(*this, keyword);
  const std::string path = path_.empty() ? "#/" : "#" + path_;
  std::string description = fmt::format("'{}' ", path).append(explanation_of(kind));
  found_.add({std::string(kind), path, std::move(description)});
}

differences::place::place(differences& all, std::string_view step) : all_(all), outer_length_(all.path_.size()) {
  if (!all.is_asking_ && !step.empty() && all.path_.size() < path_bytes_max) all.path_.append("/").append(step);
}
differences::place::~place() { all_.path_.resize(outer_length_); }

differences::question::question(differences& all) noexcept
    : all_(all), was_asking_(std::exchange(all.is_asking_, true)), had_any_(std::exchange(all.has_any_, false)) {}
differences::question::~question() {
  all_.is_asking_ = was_asking_;
  all_.has_any_ = had_any_;
}

}  // namespace jackdaw::schema::json_schema
