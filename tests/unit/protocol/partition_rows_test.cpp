// The generated loops over partitions that are listed by topic.
#include "jackdaw/protocol/partition_rows.hpp"

#include <gtest/gtest.h>

#include <string>

#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"

namespace jackdaw::protocol {
namespace {

// a: 1, 1; b: 0; a: 2; c without partitions.
delete_records_request request_with_repetitions() {
  delete_records_request request;
  add_partition(request, "a", partition_id{1}).offset = offset{10};
  add_partition(request, "a", partition_id{1}).offset = offset{11};
  add_partition(request, "b", partition_id{0}).offset = offset{12};
  add_partition(request, "a", partition_id{2}).offset = offset{13};
  request.topics.emplace_back().name = "c";
  return request;
}

TEST(partition_rows, are_visited_in_the_order_of_the_request) {
  std::string visited;
  for_each_partition(request_with_repetitions(), [&](const named_partition& name, const auto& entry) {
    if (name.is_first_of_topic) visited += name.topic;
    visited += ' ' + std::to_string(name.partition.value()) + '=' + std::to_string(entry.offset.value()) + ';';
  });
  EXPECT_EQ(visited, "a 1=10; 1=11;b 0=12;a 2=13;");
}

TEST(partition_rows, of_an_answer_mirror_the_request) {
  delete_records_response response;
  answer_partitions(request_with_repetitions(), response,
                    [](auto& row, std::size_t i) { row.low_watermark = static_cast<std::int64_t>(i); });
  std::string rows;
  for (const auto& topic : response.topics) {
    rows += topic.name;
    for (const auto& row : topic.partitions)
      rows += ' ' + std::to_string(row.partition_index.value()) + '=' + std::to_string(row.low_watermark) + ';';
  }
  EXPECT_EQ(rows, "a 1=0; 1=1;b 0=2;a 2=3;c");
}

TEST(partition_rows, a_null_list_has_none_until_one_is_added) {
  elect_leaders_request request;
  request.topic_partitions.reset();
  int sum = 0;
  const auto add_up = [&sum](const named_partition&, partition_id p) { sum += p.value(); };
  for_each_partition(request, add_up);
  add_partition(request, "a", partition_id{7});
  for_each_partition(request, add_up);
  EXPECT_EQ(sum, 7);
}

}  // namespace
}  // namespace jackdaw::protocol
