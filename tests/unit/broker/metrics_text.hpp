// What a test broker tells Prometheus.
#pragma once

#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "jackdaw/metrics/exposition.hpp"
#include "metrics/node_metrics.hpp"
#include "test_broker.hpp"

namespace jackdaw::testing {

using metric_lines = std::vector<std::string>;

inline metrics::samples gather_metrics(test_broker& b, const metrics::name_choice& chosen = {}) {
  broker::finish_metrics finish;
  metrics::consumer_rates paces;
  b.running_node().gather_metrics(chosen, [&finish](auto left) { finish = std::move(left); });
  b.run();
  EXPECT_TRUE(finish);
  return finish ? finish(paces) : metrics::samples{};
}

// The series of these families, sorted: which shard has which partition is no matter of the test's.
inline metric_lines told_metrics(test_broker& b, const metric_lines& names) {
  const metrics::name_choice chosen(names);
  std::istringstream text(metrics::write(gather_metrics(b, chosen), metrics::exposition_format::text, chosen));
  metric_lines all;
  for (std::string line; std::getline(text, line);) {
    if (!line.starts_with('#')) all.push_back(line);
  }
  std::sort(all.begin(), all.end());
  return all;
}

}  // namespace jackdaw::testing
