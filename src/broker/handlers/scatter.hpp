// One question to many partitions: each item is worked on, in place, by the shard that owns its partition. An item has
// `topic_id` and `partition`. The work is a plain function, so it holds nothing that two threads could share.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "context/work_turn.hpp"
#include "entry/shard_calls.hpp"

namespace jackdaw::broker {

template <class Item>
std::map<shard_id, std::vector<Item*>> by_owner(const shard_state& shard, std::vector<Item>& items) {
  std::map<shard_id, std::vector<Item*>> owned;
  for (auto& item : items) owned[shard.owner_of(item.topic_id, item.partition)].push_back(&item);
  return owned;
}

// Calls `work(owner, item, finished)` for each item, without waiting for the item before, and `done` once all have
// finished. Works for some milliseconds at a time, so that the shard's other messages have their turn.
template <class Item, class Work>
void begin_items(shard_state& owner, std::vector<Item*> items, Work work, unique_function<void()> done) {
  struct batch {
    std::vector<Item*> items;
    Work work;
    unique_function<void()> done;
    std::size_t finished = 0;

    static void begin_from(std::size_t first, shard_state& shard, const std::shared_ptr<batch>& b) {
      constexpr std::size_t between_clocks = 16;
      const work_turn turn(shard.env);
      for (std::size_t i = first; i < b->items.size(); ++i) {
        if (i != first && i % between_clocks == 0 && turn.is_over())
          return shard.env.post(shard.id(), [i, b](broker::shard& s) { begin_from(i, s.state(), b); });
        b->work(shard, *b->items[i], [b] {
          JD_ASSERT(b->finished < b->items.size(), b->finished);
          if (++b->finished == b->items.size()) b->done();
        });
      }
    }
  };
  batch::begin_from(0, owner, std::make_shared<batch>(batch{std::move(items), work, std::move(done)}));
}

// Not a function pointer: GCC 16 crashes on one in a coroutine's frame if `Item` is in an unnamed namespace.
template <class Item>
using item_work = std::type_identity_t<std::reference_wrapper<task<>(shard_state& owner, Item*)>>;

template <class Item>
task<> work_on_owned(shard_state& owner, std::vector<Item*> items, item_work<Item> work) {
  const auto spawn = [work](shard_state& shard, Item& item, unique_function<void()> finished) {
    shard.tasks.spawn(work(shard, &item), [finished = std::move(finished)](bool has_finished) mutable {
      if (has_finished) finished();
    });
  };
  co_await wait_for([&](resumer<> done) { begin_items(owner, std::move(items), spawn, std::move(done)); });
}

// Runs `work` for all items side by side, each on its partition's owner.
template <class Item>
task<> on_owners(shard_state& shard, std::vector<Item>* items, item_work<Item> work) {
  auto owned = by_owner(shard, *items);
  std::vector<task<>> parts;
  for (auto& group : owned) {
    const auto call = [&group, work](shard_state& owner) { return work_on_owned(owner, group.second, work); };
    parts.push_back(task_on_shard(shard, group.first, call));
  }
  co_await when_all(std::move(parts));
}

// on_owners() by callbacks, for hot paths (markers, acknowledgements): a task for each item costs allocations.
template <class Item>
struct scatter {
  using work_function = void (*)(shard_state& owner, Item& item, unique_function<void()> finished);

  // `done` runs on this shard, with the items in the order given.
  static void run(shard_state& shard, std::vector<Item> items, work_function work,
                  unique_function<void(std::vector<Item>)> done) {
    if (items.empty()) return done(std::move(items));
    const auto all = std::make_shared<scatter>(scatter{std::move(items), std::move(done), work, shard.id()});
    auto owned = by_owner(shard, all->items);
    all->owners_left = owned.size();
    for (auto& group : owned) {
      shard.env.post(group.first, [all, own = std::move(group.second)](broker::shard& s) mutable {
        begin_items(s.state(), std::move(own), all->work, [all, &env = s.state().env] {
          env.post(all->home, [all](broker::shard&) {
            // The callback is destroyed here, not on the last shard that releases `all`.
            if (--all->owners_left == 0) std::exchange(all->done, nullptr)(std::move(all->items));
          });
        });
      });
    }
  }

  std::vector<Item> items;
  unique_function<void(std::vector<Item>)> done;
  work_function work;
  shard_id home;
  std::size_t owners_left = 0;
};

}  // namespace jackdaw::broker
