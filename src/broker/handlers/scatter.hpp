// One question to many partitions: each item is worked on by the shard that owns its partition, then all come home.
#pragma once

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "context/work_turn.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Item has `topic_id` and `partition`. `work(shard_state& owner, Item&, unique_function<void()> finished)` runs on the
// owner's thread and calls `finished` there, at once or later. `done(std::vector<Item>)` runs here, items in the
// order given. Work is a plain function: it holds nothing that another thread could share.
template <class Item>
class scatter {
 public:
  using work_function = void (*)(shard_state& owner, Item& item, unique_function<void()> finished);
  using done_function = unique_function<void(std::vector<Item>)>;

  static void run(shard_state& shard, std::vector<Item> items, work_function work, done_function done) {
    if (items.empty()) return done(std::move(items));
    const std::shared_ptr<scatter> gather(new scatter(shard, std::move(items), work, std::move(done)));
    send(gather);
  }

 private:
  static constexpr std::size_t between_clocks = 16;

  struct group {
    std::vector<Item> items;
    std::vector<std::size_t> places;
    std::size_t left = 0;
  };

  scatter(shard_state& shard, std::vector<Item> items, work_function work, done_function done)
      : shard_(shard), items_(std::move(items)), work_(work), done_(std::move(done)) {}

  static void send(const std::shared_ptr<scatter>& gather) {
    auto& shard = gather->shard_;
    auto& items = gather->items_;
    std::map<shard_id, std::shared_ptr<group>> groups;
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto& g = groups[shard.owner_of(items[i].topic_id, items[i].partition)];
      if (!g) g = std::make_shared<group>();
      g->items.push_back(std::move(items[i]));
      g->places.push_back(i);
    }
    gather->groups_left_ = groups.size();
    for (auto& [owner, g] : groups) {
      shard.env.post(owner, [gather, g = std::move(g), to = shard.id(), work = gather->work_](broker::shard& s) {
        work_on(s.state(), gather, g, to, work);
      });
    }
  }

  // Works for some milliseconds at a time, so that the shard's other messages have their turn. The group belongs to the
  // items that are being worked on, then to the message that takes it home: if a stop leaves one of them undelivered,
  // the group is freed with it.
  static void work_on(shard_state& owner, const std::shared_ptr<scatter>& gather, const std::shared_ptr<group>& g,
                      shard_id to, work_function work, std::size_t begin = 0) {
    const std::size_t count = g->places.size();
    if (begin == 0) g->left = count;
    const work_turn turn(owner.env);
    for (std::size_t i = begin; i < count; ++i) {  // the last item may have sent the group home before the loop is over
      if (i != begin && i % between_clocks == 0 && turn.is_over()) {
        return owner.env.post(
            owner.id(), [gather, g, to, work, i](broker::shard& s) { work_on(s.state(), gather, g, to, work, i); });
      }
      JD_ASSERT(owner.owner_of(g->items[i].topic_id, g->items[i].partition) == owner.id(), owner.id().value());
      work(owner, g->items[i], [gather, g, &owner, to] {
        JD_ASSERT(g->left != 0, g->items.size());
        if (--g->left != 0) return;
        owner.env.post(to, [gather, g](broker::shard&) { gather->take(*g); });
      });
    }
  }

  void take(group& back) {
    JD_ASSERT(groups_left_ != 0 && back.left == 0, groups_left_, back.left);
    for (std::size_t i = 0; i < back.items.size(); ++i) {
      auto& place = items_.at(back.places[i]);
      // The item was moved away, but still has its partition's number.
      JD_ASSERT(place.partition == back.items[i].partition, place.partition.value());
      place = std::move(back.items[i]);
    }
    if (--groups_left_ != 0) return;
    auto done = std::move(done_);  // destroyed on this thread, not on the last shard that releases the gather
    done(std::move(items_));
  }

  shard_state& shard_;
  std::vector<Item> items_;
  work_function work_;
  done_function done_;
  std::size_t groups_left_ = 0;
};

}  // namespace jackdaw::broker
