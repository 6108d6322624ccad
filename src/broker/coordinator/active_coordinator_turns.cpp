// Work that the coordinator does a little at a time, because a client may ask for very much.
#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>

#include "active_coordinator.hpp"
#include "context/work_turn.hpp"

namespace jackdaw::broker {

using protocol::error_code;

struct active_coordinator::turns {
  unique_function<bool()> step;
  unique_function<void(bool)> done;
};

void active_coordinator::in_turns(unique_function<bool()> step, unique_function<void(bool)> done) {
  take_turn(std::make_shared<turns>(turns{std::move(step), std::move(done)}));
}

void active_coordinator::take_turn(const std::shared_ptr<turns>& t) {
  const work_turn turn(host_.env());
  for (std::size_t i = 0; i < groups_per_turn; ++i) {
    if (!t->step()) return t->done(true);
    if (turn.is_over()) break;
  }
  host_.env().post(control_shard_id, [this, t, alive = std::weak_ptr<char>(alive_)](broker::shard&) {
    if (alive.expired()) return t->done(false);
    take_turn(t);
  });
}

void active_coordinator::remove_groups(std::vector<std::string> groups, unique_function<void(std::vector<code>)> done,
                                       const events::origin& from) {
  struct removal {
    std::vector<std::string> groups;
    unique_function<void(std::vector<code>)> done;
    std::vector<code> codes{};
    std::size_t next = 0;
    std::size_t unanswered = 1;  // proposals, and the end of the last turn

    void answered() {
      if (--unanswered == 0) done(std::move(codes));
    }
  };
  auto r = std::make_shared<removal>(removal{std::move(groups), std::move(done)});
  r->codes.assign(r->groups.size(), error_code::not_coordinator);
  const auto remove_some = [this, r, from] {
    if (r->next == r->groups.size()) return false;
    const auto first = r->next;
    r->next = std::min(first + groups_per_turn, r->groups.size());
    const std::vector<std::string> some(r->groups.begin() + static_cast<std::ptrdiff_t>(first),
                                        r->groups.begin() + static_cast<std::ptrdiff_t>(r->next));
    ++r->unanswered;
    const auto w = waiting_.add<rows_answer>([r, first, count = some.size()](const rows_answer& a) {
      // A group that was refused keeps its own code, whatever became of the others.
      for (std::size_t i = 0; i < count; ++i) {
        const auto own = i < a.rows.size() ? a.rows[i] : error_code::none;
        r->codes[first + i] = own != error_code::none ? own : a.error;
      }
      r->answered();
    });
    act(
        w, [&](auto& effects) { core_.groups.remove_groups(some, w, effects); }, &from);
    return true;
  };
  in_turns(remove_some, [r](bool) { r->answered(); });
}

void active_coordinator::start_new_partitions(std::vector<coordinator::new_partitions> topics,
                                              unique_function<void(code)> done) {
  const auto offsets = std::make_shared<coordinator::new_partition_offsets>(std::move(topics));
  in_turns([this, offsets] { return offsets->find_next_group(core_.groups); },
           [this, offsets, done = std::move(done)](bool is_active) mutable {
             if (!is_active) return done(error_code::not_coordinator);
             if (!offsets->fits_in_memory(core_.groups)) return done(error_code::policy_violation);
             store_next(offsets, std::move(done));
           });
}

// Only one step is in flight, so that commits do not queue behind all of them.
void active_coordinator::store_next(const std::shared_ptr<coordinator::new_partition_offsets>& offsets,
                                    unique_function<void(code)> done) {
  if (offsets->is_done()) return done(error_code::none);
  const auto w = waiting_.add<rows_answer>([this, offsets, done = std::move(done)](const rows_answer& a) mutable {
    if (a.error != error_code::none) return done(a.error);
    host_.env().post(control_shard_id, [this, offsets, alive = std::weak_ptr<char>(alive_),
                                        done = std::move(done)](broker::shard&) mutable {
      if (alive.expired()) return done(error_code::not_coordinator);
      store_next(offsets, std::move(done));
    });
  });
  act(w, [&](auto& effects) { offsets->propose_next(core_, w, effects); });
}

}  // namespace jackdaw::broker
