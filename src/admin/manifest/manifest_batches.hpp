// Splits the entries of a large manifest into requests.
#pragma once

#include <cstddef>
#include <vector>

namespace jackdaw::admin {

// Kafka's controller rejects a request that produces more than 10,000 records. `records_of` estimates them.
template <class Entries, class Records>
auto manifest_batches(const Entries& entries, const Records& records_of) {
  constexpr std::size_t entries_max = 500;
  constexpr std::size_t records_max = 5000;
  std::vector<std::vector<typename Entries::value_type>> batches;
  std::size_t records = 0;
  for (const auto& entry : entries) {
    const std::size_t added = records_of(entry);
    if (batches.empty() || batches.back().size() == entries_max || records + added > records_max) {
      batches.emplace_back();
      records = 0;
    }
    batches.back().push_back(entry);
    records += added;
  }
  return batches;
}

template <class Entries>
auto manifest_batches(const Entries& entries) {
  return manifest_batches(entries, [](const auto&) { return std::size_t{1}; });
}

}  // namespace jackdaw::admin
