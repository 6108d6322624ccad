// What Java does to the output of Kafka's tools, where scripts compare whole lines. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace jackdaw::cli {

// The place of an ASCII key in a HashMap with that many buckets, a power of two: the order in which maps are printed.
std::uint32_t java_bucket_of(std::string_view key, std::uint32_t buckets) noexcept;

// "100.0", "0.5", "2.0E7".
std::string java_text_of(double value);

}  // namespace jackdaw::cli
