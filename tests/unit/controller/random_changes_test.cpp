// Random brokers that come, go, stop, and partitions that are moved and elected, against a model of who has every
// record that was acknowledged.
#include <algorithm>
#include <map>
#include <set>

#include "acknowledged_model.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "partition_steps.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

using metadata::partition_state;
using partition_key = std::pair<uuid, partition_id>;

constexpr int broker_count = 5;

class random_cluster : public walking_cluster {
 public:
  explicit random_cluster(std::uint64_t seed) : random_(seed), keeps_eligible_(seed % 2 == 0) {
    brokers(broker_count);
    if (keeps_eligible_) eligible_replicas();
    using metadata::config_resource;
    config(config_resource::broker, "", "min.insync.replicas", "1");
    topic("safe", 3, {broker_id(1), broker_id(2), broker_id(3)});
    config(config_resource::topic, "safe", "min.insync.replicas", "2");
    topic("usual", 2, {broker_id(2), broker_id(3), broker_id(4)});
    topic("risky", 2, {broker_id(3), broker_id(4)});
    config(config_resource::topic, "risky", "unclean.leader.election.enable", "true");
    topic("alone", 2, {broker_id(5)});
    for (const char* name : {"safe", "usual", "risky", "alone"}) {
      auto first = state(name);
      first.is_unallocated = true;
      change(name, first);
    }
    for (const auto& [id, t] : image().topics()) {
      for (int p = 0; p < t->partition_count(); ++p)
        model_[{id, partition_id(p)}].full = set_of(t->partition(partition_id(p)).isr);
    }
  }

  void step() {
    is_unclean_meant_ = false;
    reported_.clear();
    switch (random_.below(13)) {
      case 0: return register_again(any_broker(), random_.one_in(2));
      case 1: return take(fence_broker(image(), any_broker(), epoch(last_)).records);
      case 2:
      case 3: return unfence(any_broker());
      case 4: return take(begin_shutdown(image(), any_broker(), epoch(last_)).records);
      case 5:
      case 6:
      case 7: return change_isr();
      case 8: return elect();
      case 9: return move();
      case 10: return random_.one_in(3) ? change_min() : balance();
      case 11: return lose_or_find();
      default: return random_.one_in(4) ? forget() : walk_some();
    }
  }

  // Finds a wrongly eligible replica even if no election follows.
  void check_eligible() const {
    for (const auto& [key, model] : model_) {
      const auto& s = *image().find_partition(key.first, key.second);
      for (const broker_id id : s.elr) {
        // A fenced broker loses its eligibility when it is unfenced after an unclean shutdown.
        if (model.lost.contains(id) && !is_active(image(), id)) continue;
        EXPECT_TRUE(model.full.contains(id)) << id.value() << " is eligible in " << text(s);
      }
    }
  }

  void walk_to_the_end() {
    at_ = {};
    do {
      walk_some();
    } while (at_ != walk_cursor{});
    check_in_line();
    EXPECT_TRUE(reconcile_partitions(image(), config_, {}).records.empty()) << "a second walk has nothing to do";
  }

 private:
  broker_id any_broker() { return last_ = broker_id(1 + static_cast<std::int32_t>(random_.below(broker_count))); }
  broker_epoch epoch(broker_id id) const {
    const auto* b = image().find_broker(id);
    return b == nullptr ? broker_epoch{} : b->epoch;
  }
  std::pair<std::string, partition_id> any_partition() {
    static constexpr const char* names[] = {"safe", "usual", "risky", "alone"};
    const std::string name = names[random_.below(4)];
    const auto count = static_cast<std::uint64_t>(image().find_topic(name)->partition_count());
    return {name, partition_id(static_cast<std::int32_t>(random_.below(count)))};
  }
  std::size_t min_of(const metadata::topic& t, const partition_state& s) const {
    const auto& own = image().configs(metadata::config_resource::topic, t.name());
    const auto& all = image().configs(metadata::config_resource::broker, "");
    const auto at = own.find("min.insync.replicas");
    const std::string& value = at != own.end() ? at->second : all.find("min.insync.replicas")->second;
    return std::min<std::size_t>(std::stoul(value), s.replicas.size() - s.adding_replicas.size());
  }

  // ---- what happens

  void register_again(broker_id id, bool clean) {
    const bool was_known = image().find_broker(id) != nullptr;
    registration r;
    r.features = features_of_registration();
    r.id = id;
    r.incarnation = uuid{6, ++epochs_};
    if (clean) r.previous_epoch = epoch(id);
    auto decided = register_broker(image(), r, broker_epoch(static_cast<std::int64_t>(10'000 + epochs_)), false);
    // The model has no disks: every broker returns with all its logs.
    std::get<metadata::broker_registered>(decided.records.at(0)).missing_directories.clear();
    take(decided.records);
    if (!clean) {
      for (auto& [key, partition] : model_) {
        const auto& s = *image().find_partition(key.first, key.second);
        if (s.leader == id && !s.is_unallocated) partition.outlived = id;
      }
    }
    // Without eligible replicas Kafka trusts whoever comes back.
    if (clean || !was_known || !keeps_eligible_) return;
    for (auto& [key, partition] : model_) {
      const auto& s = *image().find_partition(key.first, key.second);
      if (s.replicas.size() == 1 || !s.replicas.contains(id)) continue;
      partition.lost.insert(id);
      partition.full.erase(id);
    }
  }

  void unfence(broker_id id) {
    take(unfence_broker(image(), config_, id, epoch(id)).records);
    if (!is_active(image(), id)) return;
    for (const auto& [key, partition] : model_) {
      if (image().find_partition(key.first, key.second)->leader != id) continue;
      EXPECT_NE(partition.outlived, id) << "it leads in the epoch in which its earlier process lost records";
    }
  }

  void forget() { take(unregister_broker(image(), config_, any_broker()).records); }

  void change_isr() {
    const auto [name, p] = any_partition();
    const auto s = state(name, p.value());
    if (s.leader == broker_id{} || image().find_broker(s.leader) == nullptr) return;
    protocol::alter_partition_request asked;
    asked.broker_id = s.leader;
    asked.broker_epoch = epoch(s.leader);
    auto& t = asked.topics.emplace_back();
    t.topic_id = id_of(name);
    auto& row = t.partitions.emplace_back();
    row.partition_index = p;
    row.leader_epoch = s.leader_epoch;
    row.partition_epoch = s.partition_epoch.value();
    for (const broker_id id : s.replicas) {
      const bool is_there = image().find_broker(id) != nullptr && !image().find_broker(id)->fenced;
      if (id != s.leader && (!is_there || random_.one_in(3))) continue;
      auto& b = row.new_isr_with_epochs.emplace_back();
      b.broker_id = id;
      b.broker_epoch = epoch(id);
      if (!s.isr.contains(id)) reported_.insert(id);
    }
    take(alter_partition(image(), asked, config_).records);
  }

  // A broker can't use its replica, or can again: it may lack records then.
  void lose_or_find() {
    const auto [name, p] = any_partition();
    const auto before = state(name, p.value());
    const broker_id id = before.replicas[random_.below(before.replicas.size())];
    // After a metadata restore, a broker can report a log of an unallocated partition.
    const bool has_old_log = before.is_unallocated && random_.one_in(2);
    const bool is_lost = !has_old_log && !before.lost_replicas.contains(id);
    protocol::assign_replicas_to_dirs_request asked;
    asked.broker_id = id;
    asked.broker_epoch = epoch(id);
    auto& d = asked.directories.emplace_back();
    if (is_lost) d.id = lost_directory;
    if (has_old_log) d.id = uuid{7, 7};
    auto& t = d.topics.emplace_back();
    t.topic_id = id_of(name);
    t.partitions.emplace_back().partition_index = p;
    take(assign_replicas(image(), asked, config_).records);
    const auto& after = state(name, p.value());
    if (has_old_log && !after.is_unallocated) model_[{id_of(name), p}] = {{id}, {}, {}};
    // The last one is what it is: nobody has more.
    if (!is_lost || !after.lost_replicas.contains(id) || after.isr.empty() || after.isr.contains(id)) return;
    auto& model = model_[{id_of(name), p}];
    model.lost.insert(id);
    model.full.erase(id);
  }

  void elect() {
    const auto [name, p] = any_partition();
    protocol::elect_leaders_request asked;
    is_unclean_meant_ = random_.one_in(6);
    asked.election_type = is_unclean_meant_ ? 1 : 0;
    auto& t = asked.topic_partitions->emplace_back();
    t.topic = name;
    t.partitions = {p};
    take(elect_leaders(image(), asked, config_).records);
  }

  void move() {
    const auto [name, p] = any_partition();
    protocol::alter_partition_reassignments_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = name;
    auto& row = t.partitions.emplace_back();
    row.partition_index = p;
    std::set<broker_id> wanted;
    while (wanted.size() < state(name, p.value()).replicas.size() && wanted.size() < 3) wanted.insert(any_broker());
    if (!random_.one_in(3)) row.replicas.emplace(wanted.begin(), wanted.end());
    take(alter_reassignments(image(), asked, config_).records);
  }

  void change_min() {
    protocol::incremental_alter_configs_request asked;
    auto& r = asked.resources.emplace_back();
    const bool all = random_.one_in(2);
    r.resource_type = all ? 4 : 2;
    r.resource_name = all ? "" : "safe";
    auto& c = r.configs.emplace_back();
    c.name = "min.insync.replicas";
    const std::string value = std::to_string(1 + random_.below(3));
    c.value = value;
    take(incremental_alter_configs(image(), asked, config_).records);
  }

  void balance() { take(balance_leaders(image(), config_, {}, {.changes = 2}).records); }

  // One step of a walk that is under way; other things happen between its steps.
  void walk_some() {
    const auto decided = reconcile_partitions(image(), config_, at_, {.changes = 2, .partitions = 4});
    at_ = decided.reply.next.value_or(walk_cursor{});
    take(decided.records);
  }

  // ---- what must hold

  void take(const std::vector<metadata::record>& decided) {
    for (const auto& r : decided) {
      const auto* changed = std::get_if<metadata::partition_changed>(&r);
      if (changed == nullptr) {
        apply({r});
        continue;
      }
      const auto before = *image().find_partition(changed->topic, changed->partition);
      apply({r});
      check_change(*image().find_topic(changed->topic), changed->partition, before);
    }
    // A lower min.insync.replicas lets a leader acknowledge records without any change of its partition.
    for (auto& [key, model] : model_) {
      const auto& t = *image().find_topic(key.first);
      const auto& s = t.partition(key.second);
      if (s.is_unallocated || s.leader == broker_id{} || s.isr.size() < min_of(t, s)) continue;
      std::erase_if(model.full, [&](broker_id id) { return !s.isr.contains(id); });
    }
  }

  void check_change(const metadata::topic& t, partition_id p, const partition_state& before) {
    const auto& after = t.partition(p);
    const std::string what = t.name() + "-" + std::to_string(p.value()) + ": " + text(before) + " -> " + text(after);
    check_step(before, after);
    const bool lost_replicas = !without(before.replicas, after.replicas).empty();
    auto& model = model_[{t.id(), p}];
    if (before.is_unallocated) {
      // The log is empty, and stays without acknowledged records while the ISR is below the minimum.
      model = {set_of(after.isr.size() < min_of(t, after) ? after.replicas : after.isr), {}, {}};
      return;
    }
    // What a replica fetched before it lost records counts no more.
    const bool is_one_back = after.leader != broker_id{} && after.lost_replicas.size() < before.lost_replicas.size();
    // One that led before its process ended unclean leads again, in a new epoch.
    const bool leads_again = after.leader == before.leader && after.leader != broker_id{} &&
                             (after.leader_recovering || model.outlived == after.leader) && !lost_replicas &&
                             after.leader_epoch != before.leader_epoch && !is_one_back;
    EXPECT_TRUE(!leads_again || !keeps_eligible_ || model.lost.contains(after.leader) || after.replicas.size() == 1)
        << what;
    if (after.leader_epoch != before.leader_epoch) model.outlived = {};
    const bool has_new_epoch = after.leader != before.leader || lost_replicas || leads_again || is_one_back;
    EXPECT_EQ(after.leader_epoch, has_new_epoch ? before.leader_epoch + 1 : before.leader_epoch) << what;
    for (const broker_id id : reported_) model.joined(id);
    const bool has_new_leader = leads_again || (after.leader != before.leader && after.leader != broker_id{});
    const bool is_unclean = has_new_leader && !before.isr.contains(after.leader) &&
                            !before.elr.contains(after.leader) && !reported_.contains(after.leader);
    const bool last_led = before.last_known_elr.contains(after.leader) || before.leader == after.leader;
    const bool is_allowed = is_unclean_meant_ || t.name() == "risky" || last_led;
    EXPECT_TRUE(!is_unclean || (is_allowed && after.leader_recovering && after.isr.size() == 1)) << what;
    if (has_new_leader && !after.leader_recovering) {
      EXPECT_TRUE(model.full.contains(after.leader)) << what;
    }
    // It was in sync or eligible, and is elected as one of whom that isn't sure any more.
    const bool is_distrusted = has_new_leader && after.leader_recovering && model.lost.contains(after.leader);
    model.follow(before, after, is_unclean || is_distrusted, min_of(t, after));
  }

  void check_in_line() const {
    bool is_anybody_there = false;
    for (const auto& [id, b] : image().brokers()) is_anybody_there |= is_active(image(), id);
    if (!is_anybody_there) return;
    for (const auto& [id, t] : image().topics()) {
      for (int p = 0; p < t->partition_count(); ++p) {
        const auto& s = t->partition(partition_id(p));
        const auto active = [&](broker_id b) { return is_active(image(), b) && !s.lost_replicas.contains(b); };
        if (std::none_of(s.isr.begin(), s.isr.end(), active)) continue;
        EXPECT_TRUE(active(s.leader)) << t->name() << p << ": " << text(s);
        EXPECT_TRUE(std::all_of(s.isr.begin(), s.isr.end(), active)) << t->name() << p << ": " << text(s);
      }
    }
  }

  random_source random_;
  bool keeps_eligible_;
  bool is_unclean_meant_ = false;
  std::set<broker_id> reported_;  // by the leader, as in sync now
  std::uint64_t epochs_ = 0;
  broker_id last_;
  walk_cursor at_;
  std::map<partition_key, acknowledged> model_;
};

class random_changes : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(random_changes, never_elect_somebody_who_lacks_what_was_acknowledged) {
  SCOPED_TRACE("seed " + std::to_string(GetParam()));
  random_cluster c(GetParam());
  for (int i = 0; i < 600 && !HasFailure(); ++i) {
    c.step();
    c.check_eligible();
    if (i % 20 == 19) c.walk_to_the_end();
  }
}

INSTANTIATE_TEST_SUITE_P(seeds, random_changes, ::testing::Range<std::uint64_t>(1, 61));

}  // namespace
}  // namespace jackdaw::controller
