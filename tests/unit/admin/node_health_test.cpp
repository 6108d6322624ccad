#include "jackdaw/admin/node_health.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <regex>
#include <sstream>
#include <vector>

#include "jackdaw/admin/health_findings.hpp"
#include "jackdaw/admin/node_problems.hpp"
#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/base/counted.hpp"
#include "support/source_path.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t day_ms = 86'400'000;

TEST(node_health, a_disk_is_told_of_from_four_fifths_on) {
  EXPECT_FALSE(disk_nearly_full(broker_id{2}, "/data", 1000, 200));
  EXPECT_FALSE(disk_nearly_full(broker_id{2}, "/data", -1, -1)) << "a broker too old to say";
  const auto full = disk_nearly_full(broker_id{2}, "/data", 1000, 90);
  ASSERT_TRUE(full);
  EXPECT_EQ(full->found.what, "Disk nearly full: /data on broker 2 is 91% full");
  EXPECT_FALSE(std::regex_search(full->found.way_out, std::regex(" retention\\.|delete"))) << "deletes remote records";
}

TEST(node_health, the_fix_for_another_owner_names_the_root) {
  EXPECT_TRUE(remote_root_not_owned("abc").found.way_out.ends_with("jackdaw.remote.storage.read.only.root=abc"));
}

TEST(node_health, a_hint_that_needs_action_is_a_warning_in_the_console) {
  const auto severity_of = [](node_problem problem) {
    problem.broker = broker_id{1};
    return finding_from(problem).severity;
  };
  EXPECT_TRUE(severity_of(remote_root_undecided("abc")) == finding_severity::warning);
  EXPECT_TRUE(severity_of(remote_deletions_postponed()) == finding_severity::info);
}

TEST(node_health, a_certificate_is_told_of_in_its_last_month) {
  const timestamp_ms now{1'000 * day_ms};
  EXPECT_FALSE(certificate_ends(broker_id{1}, "TLS", timestamp_ms{now.value + 31 * day_ms}, now));
  const auto ends = certificate_ends(broker_id{1}, "TLS", timestamp_ms{now.value + 12 * day_ms}, now);
  ASSERT_TRUE(ends);
  EXPECT_EQ(ends->found.what, "TLS certificate of listener TLS on broker 1 expires in 12 days");
}

TEST(node_health, brokers_that_differ_in_a_setting_of_groups_are_named) {
  const std::string key = "offsets.retention.minutes";
  EXPECT_FALSE(settings_differ(key, {{broker_id{1}, "10080"}, {broker_id{2}, "10080"}}));
  const auto differ =
      settings_differ(key, {{broker_id{1}, "525600"}, {broker_id{2}, "10080"}, {broker_id{3}, "525600"}});
  ASSERT_TRUE(differ);
  EXPECT_EQ(differ->found.what,
            "Configuration mismatch between brokers for offsets.retention.minutes: 10080 on 2; 525600 on 1, 3");
}

TEST(node_health, reports_an_empty_broker_only_if_balancing_would_fill_it) {
  const broker_id one{1}, two{2};
  EXPECT_TRUE(placement_problems({{one, 1}, {two, 0}}, {}).empty());
  EXPECT_STREQ(placement_problems({{one, 2}, {two, 0}}, {}).at(0).name, "broker_empty");
  EXPECT_STREQ(placement_problems({{one, 2}, {two, 0}}, {two}).at(0).name, "broker_cordoned");
}

TEST(node_health, reports_only_repeated_pauses) {
  EXPECT_FALSE(broker_pausing(broker_id{3}, 2, 30'000));
  const auto problem = broker_pausing(broker_id{3}, 3, 2010);
  ASSERT_TRUE(problem);
  EXPECT_EQ(problem->found.what, "Broker 3 paused 3 times in the last 5 minutes, for up to 2010 ms");
}

// What an alert's summary may look like once Prometheus has filled it in.
std::regex pattern_of(std::string summary) {
  summary = std::regex_replace(summary, std::regex(R"(\{\{ if [^}]*\}\}[^{]*\{\{ else \}\})"), "");
  summary = std::regex_replace(summary, std::regex(R"([.()\[\]])"), "\\$&");
  summary = std::regex_replace(summary, std::regex(R"(\{\{[^}]*\}\})"), ".*");
  return std::regex(summary + ".*");
}

std::vector<std::regex> summaries_of_alerts() {
  std::ifstream file(jackdaw::testing::source_path("config/monitoring/alerts.yml"));
  std::stringstream text;
  text << file.rdbuf();
  const std::string rules = text.str();
  const std::regex summary(R"re(summary: (?:"([^"]*)"|>-\n((?: {12}.*\n)+)|(.*)))re");
  std::vector<std::regex> out;
  for (std::sregex_iterator at(rules.begin(), rules.end(), summary), end; at != end; ++at) {
    const std::string folded = std::regex_replace((*at)[2].str(), std::regex("\n? {12}|\n$"), " ");
    const auto first = folded.find_first_not_of(' ');
    const auto last = folded.find_last_not_of(' ');
    const auto lines = first == std::string::npos ? "" : folded.substr(first, last - first + 1);
    out.push_back(pattern_of((*at)[1].str() + lines + (*at)[3].str()));
  }
  return out;
}

TEST(node_health, alerts_say_what_cluster_explain_says) {
  using problem = partition_finding::kind;
  const timestamp_ms now{1'000 * day_ms};
  std::vector<std::string> told{
      broker_down(broker_id{3}).found.what,
      directory_failed(broker_id{3}, "/data").found.what,
      disk_nearly_full(broker_id{3}, "/data", 100, 5)->found.what,
      disk_slow_or_saturated(broker_id{3}, {.directory = "/data", .is_slow = true}).found.what,
      disk_slow_or_saturated(broker_id{3}, {.directory = "/data", .is_saturated = true}).found.what,
      certificate_ends(broker_id{3}, "TLS", timestamp_ms{now.value + day_ms}, now)->found.what};
  sick_brokers sick;
  sick.slow = {{broker_id{1}, broker_id{3}}};
  told.push_back(sick_broker_problems(sick).at(0).found.what);
  for (const auto kind : {problem::offline, problem::below_min_in_sync, problem::at_min_in_sync,
                          problem::under_replicated, problem::not_preferred}) {
    told.push_back(counted(2, "partition") + ' ' + words_for(kind));
  }
  const auto alerts = summaries_of_alerts();
  ASSERT_GT(alerts.size(), told.size());
  for (const auto& sentence : told) {
    EXPECT_TRUE(std::any_of(alerts.begin(), alerts.end(),
                            [&](const std::regex& alert) { return std::regex_match(sentence, alert); }))
        << "no alert in config/monitoring/alerts.yml says: " << sentence;
  }
}

}  // namespace
}  // namespace jackdaw::admin
