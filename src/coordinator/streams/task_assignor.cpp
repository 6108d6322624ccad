#include "task_assignor.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "jackdaw/base/assert.hpp"
#include "topology.hpp"

namespace jackdaw::coordinator {
namespace {

using metadata::held_task;
using metadata::streams_task;
using metadata::task_list;
using metadata::task_role;

constexpr std::size_t no_member = SIZE_MAX;

struct assigned_copy {
  std::size_t member = no_member;
  task_role role = task_role::standby;
};

struct task_place {
  streams_task id;
  std::int32_t since_epoch = 0;
  bool has_state = false;
  bool is_warming_up = false;          // at some member
  std::size_t owner = no_member;       // the member that runs it now
  std::vector<std::size_t> holders{};  // members that have it now, in any role
  std::size_t active = no_member;      // the member that is to run it
  std::vector<assigned_copy> copies{};
};

struct member_slot {
  std::size_t process = 0;
  std::size_t actives = 0;
  std::size_t copies = 0;
  std::size_t load() const noexcept { return actives + copies; }
};

class task_assignor {
 public:
  explicit task_assignor(const task_assignor_input& in) : in_(in), slots_(in.members.size()) {
    add_processes();
    add_tasks();
    add_holders();
  }

  std::vector<task_list> run() {
    if (slots_.empty()) return {};
    for (std::size_t i = 0; i < slots_.size(); ++i) by_actives_.emplace(0, i);
    floor_ = tasks_.size() / slots_.size();
    extra_ = tasks_.size() % slots_.size();
    keep_actives();
    for (auto& t : tasks_) {
      if (t.active == no_member) give(t, nearest_to_state(t));
    }
    for (auto& t : tasks_) {
      if (t.active == no_member) give(t, least_loaded(t));
    }
    for (std::int32_t i = 0; i < in_.standby_replicas; ++i) add_standbys();
    hold_back_cold_moves();
    return lists();
  }

 private:
  // ---- what there is

  void add_processes() {
    std::map<std::string_view, std::size_t> known;
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      const auto& m = *in_.members[i].member;
      // A member that names no process has one of its own.
      const std::string_view process = m.process_id.empty() ? std::string_view(m.member_id) : m.process_id;
      slots_[i].process = known.emplace(process, known.size()).first->second;
      of_process_.resize(known.size());
      of_process_[slots_[i].process].push_back(i);
    }
  }
  void add_tasks() {
    for (const auto& size : in_.sizes) {
      const auto* s = find_subtopology(in_.topology, size.id);
      JD_ASSERT(s != nullptr, size.id);
      for (std::int32_t p = 0; p < size.tasks; ++p)
        tasks_.push_back({{size.id, partition_id{p}}, s->since_epoch, !s->changelogs.empty()});
    }
  }
  task_place* find(const streams_task& id) {
    const auto at = std::lower_bound(tasks_.begin(), tasks_.end(), id,
                                     [](const task_place& t, const streams_task& i) { return t.id < i; });
    return at != tasks_.end() && at->id == id ? &*at : nullptr;
  }
  void add_holders() {
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      const auto& m = *in_.members[i].member;
      // A static member that is away has closed its tasks, and is to get them again.
      if (m.epoch == away_epoch) {
        add_held(i, m.target);
      } else {
        add_held(i, m.assigned);
        add_held(i, m.to_revoke);
        for (const auto& h : m.assigned) {
          auto* t = h.role == task_role::warmup ? find(h.id) : nullptr;
          if (t != nullptr) t->is_warming_up = true;
        }
      }
    }
  }
  void add_held(std::size_t member, const task_list& held) {
    for (const auto& h : held) {
      auto* t = find(h.id);
      if (t == nullptr || !may_run(member, *t)) continue;
      if (t->holders.empty() || t->holders.back() != member) t->holders.push_back(member);
      if (h.role == task_role::active && t->owner == no_member) t->owner = member;
    }
  }

  bool may_run(std::size_t member, const task_place& t) const {
    return in_.members[member].member->topology_epoch >= t.since_epoch;
  }
  bool has_room(std::size_t member) const {
    return slots_[member].actives < floor_ || (slots_[member].actives == floor_ && extra_ > 0);
  }
  void give(task_place& t, std::size_t member) {
    if (member == no_member) return;
    t.active = member;
    by_actives_.erase({slots_[member].actives, member});
    if (++slots_[member].actives == floor_ + 1 && extra_ > 0) --extra_;
    by_actives_.emplace(slots_[member].actives, member);
  }

  // ---- which member runs which task

  // Where a member has too many tasks, those that warm up at other members go first. The tasks that stay are of all
  // subtopologies, since some subtopologies are more work than others.
  void keep_actives() {
    std::vector<std::vector<task_place*>> owned(slots_.size());
    for (auto& t : tasks_) {
      if (t.owner != no_member) owned[t.owner].push_back(&t);
    }
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      std::sort(owned[i].begin(), owned[i].end(), [](const task_place* a, const task_place* b) {
        return std::tie(a->is_warming_up, a->id.partition, a->id) < std::tie(b->is_warming_up, b->id.partition, b->id);
      });
      for (auto* t : owned[i]) {
        if (has_room(i)) give(*t, i);
      }
    }
  }

  std::size_t nearest_to_state(const task_place& t) const {
    std::size_t best = no_member;
    for (const auto h : t.holders) {
      for (const auto i : of_process_[slots_[h].process]) {
        if (!has_room(i) || !may_run(i, t)) continue;
        if (best == no_member || score(i, t) < score(best, t)) best = i;
      }
    }
    return best;
  }
  // Members that have caught up come first, then those with the fewest active tasks.
  std::tuple<bool, std::size_t> score(std::size_t member, const task_place& t) const {
    return {!is_hot(member, t), slots_[member].actives};
  }
  std::size_t least_loaded(const task_place& t) const {
    const auto found =
        std::find_if(by_actives_.begin(), by_actives_.end(), [&](const auto& m) { return may_run(m.second, t); });
    return found == by_actives_.end() ? no_member : found->second;
  }

  // ---- copies of state

  bool is_taken(const task_place& t, std::size_t process) const {
    return (t.active != no_member && slots_[t.active].process == process) ||
           std::any_of(t.copies.begin(), t.copies.end(),
                       [&](const assigned_copy& c) { return slots_[c.member].process == process; });
  }
  // How many of the rack tags, in which copies are to differ, have the same value where the task is already.
  std::size_t tags_in_common(const task_place& t, std::size_t member) const {
    std::size_t same = 0;
    const auto compare = [&](std::size_t other) {
      for (const auto& tag : in_.rack_tags) same += value_of(member, tag) == value_of(other, tag) ? 1 : 0;
    };
    if (in_.rack_tags.empty()) return 0;
    compare(t.active);
    for (const auto& c : t.copies) compare(c.member);
    return same;
  }
  std::string_view value_of(std::size_t member, std::string_view tag) const {
    for (const auto& [key, value] : in_.members[member].member->client_tags) {
      if (key == tag) return value;
    }
    return {};
  }

  void add_standbys() {
    const auto with_state = std::count_if(tasks_.begin(), tasks_.end(), [](const auto& t) { return t.has_state; });
    copies_max_ += (static_cast<std::size_t>(with_state) + slots_.size() - 1) / slots_.size();
    by_load_.clear();
    for (std::size_t i = 0; i < slots_.size(); ++i) by_load_.emplace(slots_[i].load(), i);
    // Members that have a copy keep it, before new places are looked for.
    for (const bool only_holders : {true, false}) {
      for (auto& t : tasks_) {
        if (!t.has_state || t.active == no_member || t.copies.size() == round_ + 1) continue;
        const auto place = only_holders ? holder_for_copy(t) : place_for_copy(t);
        if (place == no_member) continue;
        t.copies.push_back({place, task_role::standby});
        by_load_.erase({slots_[place].load(), place});
        ++slots_[place].copies;
        by_load_.emplace(slots_[place].load(), place);
      }
    }
    ++round_;
  }
  bool may_have_copy(std::size_t member, const task_place& t) const {
    return may_run(member, t) && !is_taken(t, slots_[member].process);
  }
  std::size_t holder_for_copy(const task_place& t) const {
    std::size_t best = no_member;
    std::tuple<std::size_t, std::size_t> best_score;
    for (const auto i : t.holders) {
      if (slots_[i].copies >= copies_max_ || !may_have_copy(i, t)) continue;
      const std::tuple score{tags_in_common(t, i), slots_[i].load()};
      if (best == no_member || score < best_score) std::tie(best, best_score) = std::tuple(i, score);
    }
    return best;
  }
  std::size_t place_for_copy(const task_place& t) const {
    if (t.copies.size() + 1 >= of_process_.size()) return no_member;  // each process has one
    std::size_t best = no_member;
    std::size_t fewest_tags = 0;
    for (const auto& [load, i] : by_load_) {
      if (!may_have_copy(i, t)) continue;
      const auto tags = tags_in_common(t, i);
      if (best == no_member || tags < fewest_tags) std::tie(best, fewest_tags) = std::tuple(i, tags);
      if (fewest_tags == 0) break;
    }
    return best;
  }

  // ---- moves

  bool has_caught_up(std::size_t member, const task_place& t) const {
    const auto& tasks = in_.members[member].caught_up;
    return std::binary_search(tasks.begin(), tasks.end(), t.id);
  }
  // Whether the member's process could go on with the task at once.
  bool is_hot(std::size_t member, const task_place& t) const {
    return std::any_of(t.holders.begin(), t.holders.end(), [&](std::size_t h) {
      return slots_[h].process == slots_[member].process && (h == t.owner || has_caught_up(h, t));
    });
  }
  bool is_cold_move(const task_place& t) const {
    if (!t.has_state || t.owner == no_member || t.active == no_member || in_.warmup_replicas == 0) return false;
    return slots_[t.owner].process != slots_[t.active].process && in_.members[t.active].can_warm_up &&
           !is_hot(t.active, t);
  }
  void hold_back_cold_moves() {
    std::int32_t left = in_.warmup_replicas;
    for (const bool only_begun : {true, false}) {
      for (auto& t : tasks_) {
        if (!is_cold_move(t)) continue;
        const auto next = t.active;
        const bool has_begun = std::find(t.holders.begin(), t.holders.end(), next) != t.holders.end();
        if (only_begun && !has_begun) continue;
        t.active = t.owner;
        // A standby may have been planned for the process where the task stays: it goes to the next owner instead.
        const auto beside = std::find_if(t.copies.begin(), t.copies.end(), [&](const assigned_copy& c) {
          return slots_[c.member].process == slots_[t.owner].process;
        });
        if (beside != t.copies.end()) {
          *beside = {next, task_role::standby};
        } else if (has_begun || left > 0) {
          t.copies.push_back({next, task_role::warmup});
          --left;
        }
      }
    }
  }

  std::vector<task_list> lists() const {
    std::vector<task_list> out(slots_.size());
    for (const auto& t : tasks_) {
      if (t.active != no_member) out[t.active].push_back({t.id, task_role::active, 0});
      for (const auto& c : t.copies) out[c.member].push_back({t.id, c.role, 0});
    }
    return out;
  }

  const task_assignor_input& in_;
  std::vector<member_slot> slots_;
  std::vector<task_place> tasks_;                     // ascending ids
  std::vector<std::vector<std::size_t>> of_process_;  // members, ascending
  // Members in the order of their loads, so that the next place is found without a look at all members.
  std::set<std::pair<std::size_t, std::size_t>> by_actives_;
  std::set<std::pair<std::size_t, std::size_t>> by_load_;
  std::size_t floor_ = 0;
  std::size_t extra_ = 0;  // members that may have one more
  std::size_t copies_max_ = 0;
  std::size_t round_ = 0;
};

}  // namespace

std::vector<task_list> assign_tasks(const task_assignor_input& in) { return task_assignor(in).run(); }

}  // namespace jackdaw::coordinator
