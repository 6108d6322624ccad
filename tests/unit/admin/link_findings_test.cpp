#include "jackdaw/admin/link_findings.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

using metadata::mirror_state;

class link_findings : public testing::Test {
 protected:
  link_findings() { listing.links.emplace_back().name = "dr"; }

  mirror_description& add(std::string topic, mirror_state state = mirror_state::mirroring, std::int64_t lag_ms = 0) {
    auto& mirror = listing.mirrors.emplace_back();
    mirror.topic = std::move(topic);
    mirror.link = "dr";
    mirror.state = state;
    mirror.lag_ms = lag_ms;
    return mirror;
  }

  std::vector<std::string> titles() const {
    std::vector<std::string> out;
    for (const auto& problem : link_problems(listing)) out.push_back(problem.found.what);
    return out;
  }

  link_listing listing;
};

TEST_F(link_findings, ignores_brief_and_unknown_lag_and_promoted_topics) {
  add("brief", mirror_state::mirroring, 300'000);
  add("unknown", mirror_state::mirroring, -1);
  add("moved", mirror_state::promoted, 900'000).fetch_error = "stale";
  EXPECT_EQ(titles(), std::vector<std::string>{});
}

TEST_F(link_findings, counts_each_mirror_for_its_worst_problem) {
  add("a", mirror_state::source_deleted, 900'000);
  add("b", mirror_state::source_deleted);
  add("c", mirror_state::source_expired).fetch_error = "stale";
  add("d", mirror_state::mirroring, 900'000).fetch_error = "connection refused";
  add("e", mirror_state::mirroring, 400'000);
  add("f", mirror_state::mirroring, 600'000).lag_records = 42;
  ASSERT_EQ(titles(), (std::vector<std::string>{
                          "2 mirrors of link dr stopped (topic a and 1 more)", "1 mirror of link dr stopped (topic c)",
                          "1 mirror of link dr cannot fetch (topic d)", "2 mirrors of link dr far behind"}));
  const auto problems = link_problems(listing);
  EXPECT_EQ(problems[2].found.why, "connection refused");
  EXPECT_EQ(problems[3].found.why, "topic f is 10 minutes and 42 records behind the source");
}

TEST_F(link_findings, paused_link_is_reported_only_with_unpromoted_mirrors) {
  listing.links[0].is_paused = true;
  listing.links[0].sync_error = "stale";
  add("moved", mirror_state::promoted);
  EXPECT_EQ(titles(), std::vector<std::string>{});
  add("behind", mirror_state::mirroring, 900'000);
  ASSERT_EQ(titles(), std::vector<std::string>{"Link dr is paused"});
  EXPECT_EQ(link_problems(listing)[0].severity, finding_severity::info);
}

TEST_F(link_findings, suggests_deleting_a_failing_link_only_without_unpromoted_mirrors) {
  listing.links[0].sync_error = "connection refused";
  add("moved", mirror_state::promoted);
  add("of-another-link").link = "other";
  EXPECT_TRUE(link_problems(listing).at(0).found.way_out.ends_with("jackdaw link delete dr"));
  add("current");
  EXPECT_EQ(link_problems(listing).at(0).found.way_out.find("delete"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::admin
