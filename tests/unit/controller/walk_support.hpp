// A cluster whose partitions are brought in line after each thing that happens to a broker.
#pragma once

#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/controller/walks.hpp"
#include "support.hpp"

namespace jackdaw::controller {

class walking_cluster : public cluster {
 public:
  // All steps; returns how many records each yielded, without those that yielded none.
  std::vector<std::size_t> walk(const walk_limits& limits = {}) {
    std::vector<std::size_t> yielded;
    walk_cursor at;
    for (int step = 0;; ++step) {
      const auto decided = reconcile_partitions(image(), config_, at, limits);
      EXPECT_LE(decided.records.size(), limits.changes);
      if (!decided.records.empty()) yielded.push_back(decided.records.size());
      apply(decided.records);
      if (!decided.reply.next) return yielded;
      at = *decided.reply.next;
      if (step > 100'000) {
        ADD_FAILURE() << "the walk doesn't end";
        return yielded;
      }
    }
  }
  walking_cluster& fence(std::int32_t id) {
    apply(fence_broker(image(), broker_id(id), epoch_of(id)).records);
    return settle();
  }
  walking_cluster& unfence(std::int32_t id) {
    apply(unfence_broker(image(), config_, broker_id(id), epoch_of(id)).records);
    return settle();
  }
  // A walk, and what follows where the longest log is to lead.
  walking_cluster& settle() {
    walk();
    log_extents found;
    for (const auto& which : partitions_to_measure(image(), config_, 1000)) {
      for (const auto& [broker, extent] : extents_) {
        if (image().find_partition(which.first, which.second)->replicas.contains(broker)) found[which][broker] = extent;
      }
    }
    return apply_all(elect_longest(image(), config_, found).records);
  }
  // Its process comes back; it closed its logs if it is `clean`. `disk` is what its data directory has for an id.
  walking_cluster& restart(std::int32_t id, bool clean, std::uint64_t disk = 1) {
    registration r;
    r.id = broker_id(id);
    r.incarnation = uuid{8, ++incarnations_};
    if (clean) r.previous_epoch = epoch_of(id);
    r.directories = {uuid{9, disk}};
    r.features = features_of_registration();
    apply(register_broker(image(), r, broker_epoch(static_cast<std::int64_t>(1000 + incarnations_)), false).records);
    walk();
    return *this;
  }

  broker_config config_;
  replica_extents extents_;  // of every partition

 private:
  walking_cluster& apply_all(const std::vector<metadata::record>& records) {
    apply(records);
    return *this;
  }
  std::uint64_t incarnations_ = 0;
};

// "leader 1 isr 1,2 elr 3 last 4 recovering": what a partition's state says, without what is empty.
inline std::string text(const metadata::partition_state& s) {
  std::string out = "leader " + std::to_string(s.leader.value());
  const auto add = [&out](const char* name, const metadata::broker_list& list) {
    for (std::size_t i = 0; i < list.size(); ++i)
      out += (i == 0 ? std::string(" ") + name + " " : ",") + std::to_string(list[i].value());
  };
  add("isr", s.isr);
  add("elr", s.elr);
  add("last", s.last_known_elr);
  return s.leader_recovering ? out + " recovering" : out;
}

}  // namespace jackdaw::controller
