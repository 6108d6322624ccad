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
  // The negation of `unknown` is unknown. Among the first three, `and` is the minimum and `or` is the maximum. An
  // `error` stops the evaluation.
  enum class truth : std::uint8_t { no, unknown, yes, error };
  using predicate = std::function<truth(const boost::json::object&)>;

  enum class dialect : std::uint8_t {
    strimzi,  // tests/golden/strimzi has the results
    strict    // a comparison of different types is unknown, and never an error
  };
  enum class absent_claim : std::uint8_t { is_null, is_unknown };

  // Fails for syntax that is not implemented. Strimzi's dialect also rejects forms that it does not evaluate as
  // written.
  static result<claim_filter> parse(std::string_view text, dialect rules = dialect::strimzi,
                                    absent_claim absent = absent_claim::is_null);
  const std::string& text() const noexcept { return text_; }
  // How the filter may differ from its author's intent, and the fix. Can be empty.
  const std::string& warning() const noexcept { return warning_; }
  bool accepts(const boost::json::object& claims) const { return test_(claims) == truth::yes; }

 private:
  claim_filter(std::string_view text, predicate test, std::string warning)
      : text_(text), test_(std::move(test)), warning_(std::move(warning)) {}

  std::string text_;
  predicate test_;
  std::string warning_;
};

}  // namespace jackdaw::security
