// Logs that are shorter after a crash of all nodes, without any trace in their files.
#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "fault.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/log/marker_lookup.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule shortened_log_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "10ms-1s"}};

std::string directory_of_log(world& w, sim_node& n, log_number log) {
  return n.path_of(w.topic_of(log).name, w.partition_of(log).second);
}

void kill_all_nodes(world& w, random_source& random, const option_values& options) {
  for (auto& n : w.nodes()) {
    n->crash(testing::crash_kind::process, false);
    start_later(w, *n, options.wait("lasts", random));
  }
}

// One strike copies the logs of a running broker, and the next restores them.
class restored_copy final : public fault {
 public:
  explicit restored_copy(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole()) return false;
    if (node_ == nullptr) {
      node_ = w.brokers()[random.below(w.brokers().size())].get();
      for (log_number log = 0; log < w.log_count(); ++log) copy(directory_of_log(w, *node_, log));
      return true;
    }
    kill_all_nodes(w, random, options_);
    auto& disk = std::exchange(node_, nullptr)->disk();
    for (const auto& [directory, files] : std::exchange(directories_, {})) {
      const auto entries = disk.list(directory).value();
      for (const auto& entry : entries) {
        if (!files.contains(entry.name)) disk.remove(directory + '/' + entry.name).value();
      }
      for (const auto& [name, content] : files) log::replace_file(disk, directory + '/' + name, content, true).value();
    }
    w.struck("restored copy");
    return true;
  }

 private:
  void copy(const std::string& directory) {
    const auto entries = node_->disk().list(directory);
    if (!entries || !log_at(node_->disk(), directory)) return;
    for (const auto& entry : *entries)
      directories_[directory][entry.name] = node_->disk().content(directory + '/' + entry.name);
  }

  option_values options_;
  sim_node* node_ = nullptr;
  std::map<std::string, std::map<std::string, std::vector<std::byte>>> directories_;
};

struct last_abort_marker {
  offset at;
  std::size_t position = 0;
  bool operator==(const last_abort_marker&) const = default;
};

std::optional<last_abort_marker> find_last_abort_marker(const std::vector<std::byte>& segment) {
  std::optional<last_abort_marker> found;
  protocol::batch_iterator batches(segment);
  for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
    found.reset();
    if (!(*batch)->is_control()) continue;
    if (const auto marker = log::read_marker(**batch); marker && *marker && (*marker)->commits == false)
      found = last_abort_marker{(*batch)->base_offset(), batches.position() - (*batch)->size_bytes()};
  }
  return found;
}

// All replicas lose an abort marker at the end of a log. The leader must replace it, so consumers can see no
// difference.
class lost_abort_markers final : public fault {
 public:
  explicit lost_abort_markers(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole()) return false;
    const auto log = static_cast<log_number>(random.below(w.log_count()));
    std::optional<last_abort_marker> marker;
    for (const auto& n : w.brokers()) {
      const auto path = last_segment(n->disk(), directory_of_log(w, *n, log));
      const auto own = path.empty() ? std::nullopt : find_last_abort_marker(n->disk().content(path));
      if (!own || own != marker.value_or(*own) || is_checkpointed(w, *n, log, own->at)) return false;
      marker = own;
    }
    kill_all_nodes(w, random, options_);
    for (const auto& n : w.brokers()) {
      const auto path = last_segment(n->disk(), directory_of_log(w, *n, log));
      n->disk().open(path, log::open_mode::write_existing).value()->truncate(marker->position).value();
    }
    w.struck("lost marker");
    return true;
  }

 private:
  static bool is_checkpointed(world& w, sim_node& n, log_number log, offset at) {
    return std::ranges::any_of(std::array{"/data/recovery-point", "/data/replication"}, [&](const std::string& name) {
      return checkpoint_of(n.disk(), name + "-offset-checkpoint", w.topic_of(log).name, w.partition_of(log).second) >
             at;
    });
  }

  option_values options_;
};

}  // namespace

std::span<const fault_kind> copy_faults() {
  static const fault_kind kinds[] = {
      {{"restored_copy", shortened_log_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<restored_copy>(o); }},
      {{"lost_markers", shortened_log_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<lost_abort_markers>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
