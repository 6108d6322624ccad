// Disks that are full, or fail for a while.
#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "entry/shard_state.hpp"
#include "fault.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using testing::disk_operation;

constexpr option_rule disk_options[] = {fault_every,
                                        fault_odds,
                                        {"lasts", option_type::wait, "10ms-1s"},
                                        {"what", option_type::word, "any", "write sync full any"},
                                        {"where", option_type::word, "partitions", "partitions any"}};

// One disk at a time. Where a sync fails, what it should have brought to the disk is gone.
class bad_disk final : public fault {
 public:
  explicit bad_disk(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (ill_ != nullptr) return false;
    auto what = options_.word("what");
    constexpr const char* kinds[] = {"write", "sync", "full"};
    if (what == "any") what = kinds[random.below(3)];
    const bool is_everywhere = options_.word("where") == "any";
    const auto count = is_everywhere ? w.nodes().size() : w.brokers().size();
    ill_ = w.nodes()[random.below(count)].get();
    ill_->say("its disk: " + what + " fails");
    make_ill(*ill_, what, is_everywhere);
    w.struck(what == "full" ? "full disk" : "failing " + what + " of a disk");
    w.time().after(options_.wait("lasts", random), [this] { get_well(); });
    return true;
  }
  void heal(world&) override { get_well(); }

 private:
  static void make_ill(sim_node& n, const std::string& what, bool is_everywhere) {
    if (is_everywhere) n.may_fail();
    n.disks().set_fault([what, is_everywhere](disk_operation o, const std::string& path) -> std::optional<errc> {
      if (!is_everywhere && !is_of_partition(path)) return std::nullopt;
      const bool writes = o == disk_operation::write || o == disk_operation::truncate;
      const bool syncs = o == disk_operation::sync || o == disk_operation::sync_directory;
      if (what == "full") return writes ? std::optional(errc::no_space) : std::nullopt;
      return (what == "write" ? writes : syncs) ? std::optional(errc::io) : std::nullopt;
    });
  }
  static bool is_of_partition(const std::string& path) {
    return path.ends_with(".log") && path.find("__cluster_metadata") == std::string::npos;
  }
  void get_well() {
    if (auto* n = std::exchange(ill_, nullptr)) n->disks().set_fault({});
  }

  option_values options_;
  sim_node* ill_ = nullptr;
};

// A log that a node follows; nothing if the drawn one isn't.
std::optional<log_number> log_followed_by(world& w, sim_node& n, random_source& random) {
  const auto log = static_cast<log_number>(random.below(w.log_count()));
  const auto* topic = n.state(0).image->find_topic(w.topic_of(log).name);
  if (topic == nullptr) return std::nullopt;
  const auto& state = topic->partition(partition_id{w.partition_of(log).second});
  return state.leader != n.id() && state.replicas.contains(n.id()) ? std::optional(log) : std::nullopt;
}

struct batch_place {
  std::size_t begin = 0;  // in its file
  std::size_t end = 0;
};

std::vector<batch_place> batches_from(bytes_view bytes, offset first) {
  std::vector<batch_place> out;
  protocol::batch_iterator at(bytes);
  std::size_t from = 0;
  for (auto batch = at.next(); batch && *batch; batch = at.next()) {
    if ((*batch)->base_offset() >= first) out.push_back({from, at.position()});
    from = at.position();
  }
  return out;
}

constexpr option_rule rot_options[] = {fault_every, fault_odds, {"lasts", option_type::wait, "10ms-500ms"}};

// A process dies, and in what it hadn't synced of a log that it follows one bit is over when it comes back. Only where
// all replicas are in sync: the others have it.
class bit_rot final : public fault {
 public:
  explicit bit_rot(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole()) return false;
    auto& n = *w.brokers()[random.below(w.brokers().size())];
    const auto followed = log_followed_by(w, n, random);
    if (!followed) return false;
    n.crash(testing::crash_kind::process, false);
    const bool has_struck = damage(n, w.topic_of(*followed).name, w.partition_of(*followed).second, random);
    start_later(w, n, options_.wait("lasts", random));
    if (has_struck) w.struck("bit rot");
    return has_struck;
  }

 private:
  // In a batch behind the recovery point, in what its checksum covers: nothing else is looked at after a crash.
  static bool damage(sim_node& n, const std::string& topic, std::int32_t partition, random_source& random) {
    constexpr std::size_t covered_from = 21;
    const auto path = last_segment(n.disk(), n.path_of(topic, partition));
    if (path.empty()) return false;
    const auto synced = checkpoint_of(n.disk(), "/data/recovery-point-offset-checkpoint", topic, partition);
    const auto batches = batches_from(n.disk().content(path), synced);
    if (batches.empty()) return false;
    const auto [begin, end] = batches[random.below(batches.size())];
    const auto where = begin + covered_from + random.below(end - begin - covered_from);
    n.say("its disk: a bit is over at " + std::to_string(where) + " of " + path);
    n.disk().flip_bit(path, where, static_cast<unsigned>(random.below(8)));
    return true;
  }

  option_values options_;
};

// A process dies, and a committed batch is another one when it comes back: of the same offsets and epoch, and with a
// checksum that fits. No start and no copying notices that; the comparison of replicas does, whether the node leads by
// then or not. One such batch at a time: the other replicas are the majority, and must keep what they have.
class other_batch final : public fault {
 public:
  explicit other_batch(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole() || !is_undone(w)) return false;
    auto& n = *w.brokers()[random.below(w.brokers().size())];
    const auto log = static_cast<log_number>(random.below(w.log_count()));
    const partition_id partition{w.partition_of(log).second};
    const auto* topic = n.state(0).image->find_topic(w.topic_of(log).name);
    if (topic == nullptr) return false;
    const auto& state = topic->partition(partition);
    const auto* led = w.node(state.leader).find_log(topic->id(), partition);
    if (led == nullptr || !state.replicas.contains(n.id())) return false;
    const auto committed = led->high_watermark();
    n.crash(testing::crash_kind::process, false);
    const bool has_struck = change(n, w.topic_of(log).name, partition.value(), committed, random);
    start_later(w, n, options_.wait("lasts", random));
    if (has_struck) w.struck("other batch");
    return has_struck;
  }
  bool is_undone(world& w) override {
    if (!changed_) return true;
    if (w.time().now() < next_look_) return false;
    next_look_ = w.time().now() + std::chrono::milliseconds(100);
    const auto c = *changed_;
    for (const auto& n : w.brokers()) {
      const auto found = checksum_at(*n, c);
      if (n->id() == c.node && found == c.right) changed_.reset();
      if (n->id() == c.node || found != c.wrong) continue;
      w.violated("acknowledged records are kept", "node " + std::to_string(n->id().value()) +
                                                      " gave up what most replicas had at offset " +
                                                      std::to_string(c.first.value()) + " of " + c.topic +
                                                      " for what node " + std::to_string(c.node.value()) + " had");
    }
    return !changed_;
  }

 private:
  struct changed_batch {
    broker_id node;
    std::string topic;
    std::int32_t partition = 0;
    offset first;
    std::uint32_t right = 0;
    std::uint32_t wrong = 0;
  };

  // 0: there is no such batch now.
  static std::uint32_t checksum_at(sim_node& n, const changed_batch& c) {
    const auto bytes = bytes_of_log(n.disk(), n.path_of(c.topic, c.partition));
    const auto batches = batches_from(bytes, c.first);
    if (batches.empty()) return 0;
    const protocol::batch_view batch(bytes_view(bytes).subspan(batches.front().begin));
    return batch.base_offset() == c.first ? batch.crc() : 0;
  }

  // Its time is a millisecond later: readers get the same record.
  bool change(sim_node& n, const std::string& topic, std::int32_t partition, offset committed, random_source& random) {
    constexpr std::size_t time_at = 27, last_time_at = 35, checksum_at = 17;
    const auto path = last_segment(n.disk(), n.path_of(topic, partition));
    if (path.empty()) return false;
    auto bytes = n.disk().content(path);
    const auto all = batches_from(bytes, offset{0});
    const auto uncommitted = batches_from(bytes, committed);
    if (all.size() == uncommitted.size()) return false;
    const auto [begin, end] = all[random.below(all.size() - uncommitted.size())];
    auto* batch = bytes.data() + begin;
    const protocol::batch_view view(bytes_view(bytes).subspan(begin, end - begin));
    const auto right = view.crc();
    for (const auto at : {time_at, last_time_at}) store_be(batch + at, load_be<std::int64_t>(batch + at) + 1);
    store_be(batch + checksum_at, view.computed_crc());
    const auto file = n.disk().open(path, log::open_mode::write_existing);
    const bytes_view parts[] = {bytes_view(bytes).subspan(begin, end - begin)};
    if (!file || !(*file)->write_at(parts, begin) || !(*file)->sync()) return false;
    changed_ = {n.id(), topic, partition, view.base_offset(), right, view.crc()};
    n.say("its disk: another batch at offset " + std::to_string(view.base_offset().value()) + " of " + path);
    return true;
  }

  option_values options_;
  std::optional<changed_batch> changed_;
  duration next_look_{};
};

constexpr option_rule corruption_options[] = {
    fault_every, fault_odds, {"where", option_type::word, "any", "any synced"}};

// One committed batch is corrupt on one replica, and another on all the others. The fault reports them as a scrub
// would, and is undone only when every replica has both again.
class corrupt_batches final : public fault {
 public:
  explicit corrupt_batches(const option_values& o) : is_only_synced_(o.word("where") == "synced") {}
  bool strike(world& w, random_source& random) override {
    if (!w.is_whole() || !is_undone(w)) return false;
    log_ = static_cast<log_number>(random.below(w.log_count()));
    offset end{INT64_MAX};
    for (const auto& n : w.brokers()) {
      const auto* p = partition_on(w, *n);
      end = std::min(end, p != nullptr ? p->high_watermark() : offset{0});
      if (is_only_synced_) end = std::min(end, recovery_point(w, *n));
    }
    if (end < offset{2}) return false;
    const auto draw = [&] {
      return offset{0} + static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end.value())));
    };
    const auto single = find(w, *w.brokers().front(), draw());
    const auto shared = find(w, *w.brokers().front(), draw());
    if (!single || !shared || single->first == shared->first) return false;
    const auto* chosen = w.brokers()[random.below(w.brokers().size())].get();
    for (const auto& n : w.brokers()) corrupt(w, *n, n.get() == chosen ? single->first : shared->first, random);
    batches_ = {*single, *shared};
    w.struck("corrupt batches");
    next_look_ = {};
    static_cast<void>(is_undone(w));
    return true;
  }
  bool is_undone(world& w) override {
    if (batches_.empty() || w.time().now() < next_look_) return batches_.empty();
    next_look_ = w.time().now() + std::chrono::seconds(1);
    bool are_intact = true;
    for (const auto& n : w.brokers()) {
      for (const auto& original : batches_) {
        const auto now = find(w, *n, original.first);
        are_intact = are_intact && now && now->is_intact && now->crc == original.crc;
        if (auto* p = partition_on(w, *n); p != nullptr && now && !now->is_intact) p->report_corrupt(original.first);
      }
    }
    if (are_intact) {
      batches_.clear();
      flips_.clear();
    }
    return are_intact;
  }
  void revert_injected_bits(const sim_node& n, mutable_bytes log) const override {
    for (const auto& flip : flips_) {
      const auto found = flip.node == n.id() ? std::ranges::search(log, flip.corrupt_batch).begin() : log.end();
      if (found != log.end()) found[static_cast<std::ptrdiff_t>(flip.at)] ^= std::byte{1};
    }
  }

 private:
  struct stored_batch {
    std::string path;
    batch_place place;
    offset first;
    std::uint32_t crc = 0;
    bool is_intact = false;
  };
  struct flipped_bit {
    broker_id node;
    std::vector<std::byte> corrupt_batch;
    std::size_t at = 0;  // in the batch
  };

  broker::partition* partition_on(world& w, sim_node& n) const {
    if (!n.is_up()) return nullptr;
    const auto* topic = n.state(0).image->find_topic(w.topic_of(log_).name);
    const partition_id partition{w.partition_of(log_).second};
    // The simulator looks at logs only through const pointers.
    return topic != nullptr ? const_cast<broker::partition*>(n.find_log(topic->id(), partition)) : nullptr;
  }
  // After a power failure, recovery treats a corrupt batch after this offset as a torn write.
  offset recovery_point(world& w, sim_node& n) const {
    return checkpoint_of(n.disk(), "/data/recovery-point-offset-checkpoint", w.topic_of(log_).name,
                         w.partition_of(log_).second);
  }
  std::optional<stored_batch> find(world& w, sim_node& n, offset from) const {
    for (const auto& path : segments_of(n.disk(), n.path_of(w.topic_of(log_).name, w.partition_of(log_).second))) {
      const auto bytes = n.disk().content(path);
      for (const auto place : batches_from(bytes, offset{0})) {
        const protocol::batch_view batch(bytes_view(bytes).subspan(place.begin, place.end - place.begin));
        if (batch.base_offset() <= from && from <= batch.last_offset())
          return stored_batch{path, place, batch.base_offset(), batch.crc(), batch.crc() == batch.computed_crc()};
      }
    }
    return std::nullopt;
  }
  // Not in the header, by which find() identifies the batch.
  void corrupt(world& w, sim_node& n, offset first, random_source& random) {
    const auto batch = find(w, n, first);
    if (!batch) return;
    const std::size_t records = batch->place.begin + protocol::batch_header_bytes;
    n.say("its disk: the batch at offset " + std::to_string(first.value()) + " of " + batch->path + " is corrupt");
    const std::size_t at = records + random.below(batch->place.end - records);
    n.disk().flip_bit(batch->path, at, 0);
    const auto content = n.disk().content(batch->path);
    const auto bytes = bytes_view(content).subspan(batch->place.begin, batch->place.end - batch->place.begin);
    flips_.push_back({n.id(), {bytes.begin(), bytes.end()}, at - batch->place.begin});
  }

  bool is_only_synced_;
  log_number log_ = 0;
  std::vector<stored_batch> batches_;
  std::vector<flipped_bit> flips_;  // empty before the final check, which waits for is_undone()
  duration next_look_{};
};

template <class Fault>
std::unique_ptr<fault> made_disk(const option_values& o) {
  return std::make_unique<Fault>(o);
}

}  // namespace

std::span<const fault_kind> disk_faults() {
  static const fault_kind kinds[] = {{{"bad_disk", disk_options}, made_disk<bad_disk>},
                                     {{"bit_rot", rot_options}, made_disk<bit_rot>},
                                     {{"corrupt_batches", corruption_options}, made_disk<corrupt_batches>},
                                     {{"other_batch", rot_options}, made_disk<other_batch>}};
  return kinds;
}

}  // namespace jackdaw::sim
