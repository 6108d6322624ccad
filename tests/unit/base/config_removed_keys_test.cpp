#include <gmock/gmock.h>

#include "config_support.hpp"
#include "jackdaw/base/unenforced_settings.hpp"

namespace jackdaw {
namespace {

using ::testing::HasSubstr;

TEST(config_removed_keys, are_rejected_with_their_replacement) {
  const auto has_replacement = HasSubstr("Set jackdaw.memory.requests.bytes instead");
  EXPECT_THAT(problems(file("jackdaw.memory.shard.bytes=1048576")), has_replacement);
  EXPECT_THAT(why_unenforced_if_dynamic("jackdaw.memory.shard.bytes", "1048576").value_or(""), has_replacement);
  config_input in;
  in.environment = {{"KAFKA_JACKDAW_CONFIG_ACCEPT_CHANGES", "true"}};
  EXPECT_THAT(problems(in), HasSubstr("KAFKA_JACKDAW_CONFIG_ACCEPT_CHANGES: Setting was removed"));
}

}  // namespace
}  // namespace jackdaw
