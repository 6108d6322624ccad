// The logs of a shard that wait for a worker to open or create them.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/offset_checkpoint.hpp"

namespace jackdaw::broker {

class partition;

using open_outcome = basic_result<partition*, partition_problem>;
using opened_function = unique_function<void(open_outcome)>;

// Which logs of one shard wait to be opened, in which order, and the callbacks that wait for them. Logs that a request
// needs come first, then logs that only have to be checked.
class opening_queue {
 public:
  bool contains(const partition_key& key) const { return openings_.contains(key) || is_held_back(key); }
  bool is_empty() const noexcept { return openings_.empty(); }

  // Another log still has the partition's name: its own isn't opened or made before let_in(), which returns the
  // callbacks that waited; nothing if the partition isn't held back.
  void hold_back(const partition_key& key) { held_back_.try_emplace(key); }
  bool is_held_back(const partition_key& key) const { return held_back_.contains(key); }
  std::optional<std::vector<opened_function>> let_in(const partition_key& key);

  // `then` comes back from finished(), drop(), let_in() or give_up(), whose caller calls it.
  void ask(const partition_key& key, opened_function then);
  void ask_in_background(const partition_key& key);
  // The same, but recovery doesn't count this log.
  void ask_quietly(const partition_key& key);
  // The log is new, and is made at once together with others, however many logs are being opened. It must not be in the
  // queue yet.
  void begin_making(const partition_key& key);
  // Whether next() would return a log that a request needs, or any log.
  bool has_urgent() { return skip_stale(urgent_); }
  bool has_next() { return has_urgent() || skip_stale(background_); }
  // The next log to open.
  std::optional<partition_key> next();
  // Undoes next().
  void postpone(const partition_key& key);
  // May include logs that are already open.
  std::size_t background_size() const noexcept { return background_.size(); }

  struct removed_log {
    log::topic_partition name;
    std::optional<std::size_t> directory;
  };
  struct ended {
    std::vector<opened_function> waiting;  // in the order in which they asked
    std::unique_ptr<removed_log> dropped;  // if the partition was removed meanwhile
    bool was_in_background = false;
  };
  // The opening that next() or begin_making() began has ended.
  ended finished(const partition_key& key);
  // The partition was removed. Returns the callbacks that waited; a running opening ends by finished().
  std::vector<opened_function> drop(const partition_key& key, removed_log log);
  bool is_dropped(const partition_key& key) const;
  // Forgets the openings that aren't running. Returns the callbacks that waited for them.
  std::vector<opened_function> give_up();

 private:
  struct opening {
    std::vector<opened_function> waiting;
    std::unique_ptr<removed_log> dropped;
    bool is_running = false;
    bool is_in_background = false;
  };
  bool skip_stale(std::deque<partition_key>& from);

  std::unordered_map<partition_key, opening, partition_key_hash> openings_;
  std::unordered_map<partition_key, std::vector<opened_function>, partition_key_hash> held_back_;
  std::deque<partition_key> urgent_;
  std::deque<partition_key> background_;  // may name keys that are urgent, running or gone
};

}  // namespace jackdaw::broker
