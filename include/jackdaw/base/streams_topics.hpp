// Kafka Streams marks its internal topics only by their names.
#pragma once

#include <string_view>

namespace jackdaw {

// Streams purges these. Those of foreign-key joins have names of their own.
constexpr bool is_repartition_topic(std::string_view name) noexcept {
  return name.ends_with("-repartition") || name.ends_with("-subscription-registration-topic") ||
         name.ends_with("-subscription-response-topic") ||
         (name.ends_with("-topic") && name.find("-KTABLE-FK-JOIN-SUBSCRIPTION-") != std::string_view::npos);
}

constexpr bool is_streams_internal_topic(std::string_view name) noexcept {
  return name.ends_with("-changelog") || is_repartition_topic(name);
}

}  // namespace jackdaw
