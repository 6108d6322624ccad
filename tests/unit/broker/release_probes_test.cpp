// Only a response of 0.4.0 rejects a node, and a probe without a response delays it briefly.
#include "quorum/release_probes.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {
namespace {

using std::chrono::seconds;

const release_probes::process_id probed_process{broker_id{1}, uuid{1, 1}};

TEST(release_probes, restore_topic_versions_show_the_release_of_a_broker) {
  protocol::api_versions_response response;
  EXPECT_EQ(probe_result_of(response), probe_result::unknown);
  auto& api = response.api_keys.emplace_back();
  api.api_key = std::to_underlying(protocol::api_key::restore_topic);
  EXPECT_EQ(probe_result_of(response), probe_result::outdated);
  api.max_version = 1;
  EXPECT_EQ(probe_result_of(response), probe_result::supported);
}

TEST(release_probes, configs_show_the_release_of_a_controller_unless_access_is_denied) {
  protocol::describe_configs_response response;
  auto& resource = response.results.emplace_back();
  EXPECT_EQ(probe_result_of(response), probe_result::unknown);
  resource.configs.emplace_back().name = "node.id";
  EXPECT_EQ(probe_result_of(response), probe_result::outdated);
  resource.configs.emplace_back().name = "jackdaw.writeback.pacing.enable";
  EXPECT_EQ(probe_result_of(response), probe_result::supported);
  resource.configs.pop_back();
  resource.error_code = protocol::error_code::cluster_authorization_failed;
  EXPECT_EQ(probe_result_of(response), probe_result::unknown);
}

TEST(release_probes, a_process_with_a_protocol_number_is_not_probed) {
  EXPECT_FALSE(release_probes().try_begin(probed_process, probe_kind::broker, {}));
}

TEST(release_probes, an_unanswered_probe_is_pending_for_two_seconds) {
  release_probes probes;
  const time_point start{};
  probes.add(probed_process);
  ASSERT_TRUE(probes.try_begin(probed_process, probe_kind::controller, start));
  EXPECT_EQ(probes.result_of(probed_process, probe_kind::controller, start + seconds(1)), probe_result::pending);
  EXPECT_EQ(probes.result_of(probed_process, probe_kind::controller, start + seconds(2)), probe_result::unknown);
  EXPECT_TRUE(probes.try_begin(probed_process, probe_kind::broker, start)) << "a held probe blocks no other";
}

TEST(release_probes, a_restarted_node_does_not_wait_if_its_previous_probe_was_unanswered) {
  release_probes probes;
  const release_probes::process_id restarted{broker_id{1}, uuid{2, 2}};
  for (const auto& process : {probed_process, restarted}) {
    probes.add(process);
    ASSERT_TRUE(probes.try_begin(process, probe_kind::broker, {}));
  }
  EXPECT_EQ(probes.result_of(restarted, probe_kind::broker, {}), probe_result::unknown);
}

TEST(release_probes, failures_are_unknown_and_end_after_three_attempts) {
  release_probes probes;
  probes.add(probed_process);
  int attempts = 0;
  for (time_point now{}; now < time_point{} + seconds(60); now += seconds(1)) {
    if (!probes.try_begin(probed_process, probe_kind::broker, now)) continue;
    ++attempts;
    probes.end(probed_process, probe_kind::broker, probe_result::unknown);
    EXPECT_EQ(probes.result_of(probed_process, probe_kind::broker, now), probe_result::unknown);
  }
  EXPECT_EQ(attempts, 3);
}

TEST(release_probes, a_result_applies_only_to_its_process) {
  release_probes probes;
  const release_probes::process_id restarted{broker_id{1}, uuid{2, 2}};
  for (const auto& process : {probed_process, restarted}) probes.add(process);
  ASSERT_TRUE(probes.try_begin(probed_process, probe_kind::broker, {}));
  probes.end(probed_process, probe_kind::broker, probe_result::outdated);
  EXPECT_EQ(probes.result_of(probed_process, probe_kind::controller, {}), probe_result::outdated);
  EXPECT_EQ(probes.result_of(restarted, probe_kind::broker, {}), probe_result::unknown);
}

}  // namespace
}  // namespace jackdaw::broker
