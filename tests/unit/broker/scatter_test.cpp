// Work on many partitions, each on the shard that owns it.
#include "handlers/scatter.hpp"

#include "test_broker.hpp"

namespace jackdaw::broker {
namespace {

struct scattered_item {
  uuid topic_id;
  partition_id partition;
  std::optional<shard_id> worked_on_by{};
};

task<> note_shard_after_pause(shard_state& owner, scattered_item* item) {
  co_await pause(owner, std::chrono::milliseconds(10));
  item->worked_on_by = owner.id();
}

TEST(on_owners, items_wait_side_by_side_on_their_owners) {
  std::vector<scattered_item> items;
  for (std::int32_t p = 0; p < 40; ++p) items.push_back({uuid{}, partition_id{p}});
  bool is_done = false;
  testing::test_broker b;
  auto& home = b.state(0);
  home.tasks.spawn(on_owners(home, &items, note_shard_after_pause), [&](bool has_finished) { is_done = has_finished; });
  b.run();
  EXPECT_FALSE(is_done);
  b.advance(10);
  EXPECT_TRUE(is_done);
  for (const auto& item : items) EXPECT_TRUE(item.worked_on_by == home.owner_of(item.topic_id, item.partition));
}

}  // namespace
}  // namespace jackdaw::broker
