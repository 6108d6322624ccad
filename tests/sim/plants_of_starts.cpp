// Mistakes of starts: what a process believes of what it finds on its disks. Between the storage and the cluster's
// state the linker puts the function below (--wrap, see CMakeLists.txt): it does what the product does, unless a
// mistake is planted.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "files_of_logs.hpp"
#include "jackdaw/log/offset_checkpoint.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

using deleted_topics = std::set<metadata::topic_name_and_id>;
using reconciliation = storage::reconciliation;

// Of the one run that there is at a time in a process.
bool is_state_old = false;
std::map<broker_id, metadata::image> last_states;

}  // namespace

reconciliation true_reconcile(storage::data_directories* found, const metadata::image& image,
                              const deleted_topics& deleted, broker_id self, timestamp_ms now,
                              uuid unique) asm("__real_" JACKDAW_RECONCILE);
reconciliation seen_reconcile(storage::data_directories* found, const metadata::image& image,
                              const deleted_topics& deleted, broker_id self, timestamp_ms now,
                              uuid unique) asm("__wrap_" JACKDAW_RECONCILE);

reconciliation seen_reconcile(storage::data_directories* found, const metadata::image& image,
                              const deleted_topics& deleted, broker_id self, timestamp_ms now, uuid unique) {
  if (!is_state_old) return true_reconcile(found, image, deleted, self, now, unique);
  const auto last = last_states.find(self);
  auto out = true_reconcile(found, last == last_states.end() ? image : last->second, deleted, self, now, unique);
  last_states.insert_or_assign(self, image);
  return out;
}

namespace {

// Logs are compared with the state that the last process began with.
class old_state final : public mistake {
 public:
  old_state() { is_state_old = true; }
  ~old_state() override {
    is_state_old = false;
    last_states.clear();
  }
};

std::vector<std::string> data_directories(testing::sim_disk& disk) {
  std::vector<std::string> out;
  const auto all = disk.list("/");
  for (std::size_t i = 0; all && i < all->size(); ++i) {
    if ((*all)[i].name.starts_with("data")) out.push_back('/' + (*all)[i].name);
  }
  return out;
}

// Calls `f(data directory, path, log)` for each partition's directory.
template <class F>
void for_each_partition(testing::sim_disk& disk, F f) {
  for (const auto& at : data_directories(disk)) {
    const auto logs = disk.list(at);
    for (std::size_t i = 0; logs && i < logs->size(); ++i) {
      const auto path = at + '/' + (*logs)[i].name;
      if (const auto log = log_at(disk, path)) f(at, path, *log);
    }
  }
}

// A topic of that name was deleted once, so a start removes its log.
class repeated_deletions final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    for_each_partition(disk, [&](const std::string&, const std::string& path, const log_on_disk& log) {
      const auto [found, is_new] = first_.try_emplace({&disk, log::directory_name(log.name)}, log.topic_id);
      if (!is_new && found->second != log.topic_id) (void)disk.remove_all(path);
    });
  }

 private:
  std::map<std::pair<const testing::sim_disk*, std::string>, uuid> first_;
};

// After a kill a log loses its first segment, as if it were older than it is.
class lost_beginnings final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    if (disk.exists("/data/.kafka_cleanshutdown")) return;
    for_each_partition(disk, [&](const std::string&, const std::string& path, const log_on_disk&) {
      const auto all = segments_of(disk, path);
      if (all.size() > 1) (void)disk.remove(all.front());
    });
  }
};

// Where a log began once is where the log of today's topic of that name begins.
class log_starts_of_names final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    for_each_partition(disk, [&](const std::string& at, const std::string&, const log_on_disk& log) {
      auto file = log::offset_checkpoint::load(disk, at + "/log-start-offset-checkpoint", true);
      if (!file) return;
      auto& most = most_[{&disk, log.name}];
      most = std::max(most, file->find(log.name).value_or(log::checkpointed{}).value);
      if (most == offset{0}) return;
      file->set(log.name, log.topic_id, most);
      static_cast<void>(file->write_now(disk));
    });
  }

 private:
  std::map<std::pair<const testing::sim_disk*, log::topic_partition>, offset> most_;
};

// A node that doesn't find its metadata log begins a new one.
class new_metadata_log final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    constexpr const char* metadata_log = "/__cluster_metadata-0";
    const auto all = data_directories(disk);
    const bool is_there =
        std::any_of(all.begin(), all.end(), [&](const auto& at) { return disk.exists(at + metadata_log); });
    if (!is_there && !all.empty()) (void)disk.create_directories(all.front() + metadata_log);
  }
};

template <class Mistake>
std::unique_ptr<mistake> start_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant start_plants[] = {
    {"delete-by-name", "a start removes the log of a topic if there was another one of its name", "recreated",
     start_mistake<repeated_deletions>},
    {"old-state-at-start", "a start compares its logs with the state that the last one began with", "recreated",
     start_mistake<old_state>},
    {"lose-beginnings", "a killed process's logs lose their first segment", "changes", start_mistake<lost_beginnings>},
    {"log-starts-of-names", "where a log began counts for the next topic of that name", "recreated",
     start_mistake<log_starts_of_names>},
    {"new-metadata-log", "a node that doesn't find its metadata log begins a new one", "directories",
     start_mistake<new_metadata_log>},
};

}  // namespace

std::span<const plant> plants_of_starts() { return start_plants; }

}  // namespace jackdaw::sim
