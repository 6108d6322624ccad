#include "jackdaw/link/completeness.hpp"

#include <gtest/gtest.h>

#include "jackdaw/protocol/messages/alter_cluster_link.hpp"

namespace jackdaw::link {
namespace {

TEST(completeness, limits_each_kind_and_groups_reasons) {
  std::vector<omission> found{{omission_kind::group, "a\nb", "denied"}};
  for (int i = 1000; i < 1300; ++i) found.push_back({omission_kind::topic, std::to_string(i), "exists"});
  completeness_report report;
  report.add(found);
  protocol::alter_cluster_link_response response;
  write_report(report, response);
  const auto received = read_report(response);
  EXPECT_EQ(received.total(), 301);
  EXPECT_EQ(grouped_lines(received),
            (std::vector<std::string>{
                "Topics 1000, 1001, 1002, 1003, 1004, 1005, 1006, 1007, 1008, 1009 and 240 more: exists",
                "Topics: 50 omissions not listed", "Group a\\u000ab: denied"}));
}

TEST(completeness, is_unknown_while_something_is_unchecked) {
  completeness_report report;
  report.age_ms = 0;
  report.add({{omission_kind::unchecked, "", "the source's ACLs"}});
  EXPECT_EQ(report.status(), "unknown");
  EXPECT_EQ(grouped_lines(report), std::vector<std::string>{"Not checked: the source's ACLs"});
  report.add({{omission_kind::topic, "audit", "exists"}});
  EXPECT_EQ(report.status(), "incomplete");
  EXPECT_EQ(report.known_omissions(), 1);
}

TEST(completeness, failed_part_keeps_its_entries_and_its_age) {
  using part = comparison::part;
  const time_point start{};
  const auto later = start + std::chrono::seconds(5);
  comparison compared;
  for (const auto of : {part::brokers, part::topics, part::access, part::schemas}) compared.record(of, {}, later);
  EXPECT_EQ(compared.report(later).status(), "unknown");
  compared.record(part::offsets, {{omission_kind::group, "billing", "denied"}}, start);
  compared.record_failure(part::offsets, {}, "timed out");
  EXPECT_EQ(compared.report(later).age_ms, 5000);
  EXPECT_EQ(grouped_lines(compared.report(later)),
            (std::vector<std::string>{"Group billing: denied", "Groups: the last attempt failed: timed out"}));
  compared.record(part::offsets, {}, later);
  EXPECT_EQ(compared.report(later).status(), "complete");
}

}  // namespace
}  // namespace jackdaw::link
