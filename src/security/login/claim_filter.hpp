// A JSONPath filter expression over the claims of a token, as in Strimzi's oauth.custom.claim.check.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/base/result.hpp"

namespace jackdaw::security {

// Immutable.
class claim_filter {
 public:
  // Three-valued logic: a comparison of mismatched types is unknown, and so is its negation. In this order, `and` is
  // the minimum and `or` is the maximum.
  enum class truth : std::uint8_t { no, unknown, yes };
  using predicate = std::function<truth(const boost::json::object&)>;

  enum class absent_claim : std::uint8_t { is_null, is_unknown };

  // Fails for all syntax that is not implemented.
  static result<claim_filter> parse(std::string_view text, absent_claim absent = absent_claim::is_null);
  const std::string& text() const noexcept { return text_; }
  bool accepts(const boost::json::object& claims) const { return test_(claims) == truth::yes; }

 private:
  claim_filter(std::string_view text, predicate test) : text_(text), test_(std::move(test)) {}

  std::string text_;
  predicate test_;
};

}  // namespace jackdaw::security
