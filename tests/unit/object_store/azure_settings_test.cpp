#include "azure_settings.hpp"

#include "support.hpp"

namespace jackdaw::store {
namespace {

TEST(azure_metadata, retries_are_bounded_and_outlast_an_update) {
  const auto total_backoff = [](int status) {
    duration total{};
    for (int failures = 1; failures < 100; ++failures) total += azure_metadata_backoff(status, failures).value_or(0s);
    return total;
  };
  for (const int status : {200, 400, 401, 403}) EXPECT_EQ(total_backoff(status), 0s) << status;
  for (const int status : {404, 429, 500, 503}) EXPECT_EQ(total_backoff(status), 15750ms) << status;
  EXPECT_GT(total_backoff(410), 70s);
  EXPECT_LT(total_backoff(410), 90s);
}

}  // namespace
}  // namespace jackdaw::store
