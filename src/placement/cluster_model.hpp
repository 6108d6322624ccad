// The cluster as the planner changes it, step by step. Everything is named by its index.
#pragma once

#include <cstddef>
#include <limits>
#include <map>
#include <span>

#include "jackdaw/placement/cluster_plan.hpp"

namespace jackdaw::placement {

// Bytes. A double is exact up to 8 PiB, and no sum of corrupt samples overflows it.
using amount = double;
std::int64_t to_integer(amount bytes);

constexpr std::size_t nowhere = std::numeric_limits<std::size_t>::max();

struct model_volume {
  bool is_known = false;
  amount capacity = 0;
  amount used = 0;      // after running moves and the steps so far
  amount draining = 0;  // still occupied by replicas that running moves will remove
  amount limit = 0;
  amount target = 0;
  bool needs_relief = false;
  // The volume takes only negligible copies. It never relieves another one, which may even be the same host volume.
  bool is_full_of_other_files = false;
  std::vector<std::size_t> disks{};
};

// The directories of one broker on one volume.
struct model_disk {
  std::size_t broker = 0;
  std::size_t volume = 0;
  bool is_open = false;
  bool is_online = false;
  amount bytes = 0;
  std::vector<std::size_t> directories{};
  std::vector<std::size_t> replicas{};
  // The disk is balanced while `bytes` is between `low` and `high`. A weight of 0 excludes it from balancing.
  amount weight = 0;
  amount low = 0;
  amount high = 0;

  amount excess(amount change = 0) const;
  amount penalty(amount change = 0) const { return weight > 0 ? excess(change) * excess(change) / weight : 0; }
  amount fill(amount change = 0) const { return weight > 0 ? (bytes + change - (low + high) / 2) / weight : 0; }
};

struct model_directory {
  const plan_directory* input = nullptr;  // null: stands for the replicas whose directory is unknown
  std::size_t disk = 0;
  bool is_open = false;
  amount bytes = 0;
};

struct model_broker {
  std::size_t rack = 0;
  bool is_open = false;
  bool must_empty = false;
  bool is_online = false;
  std::int64_t total = 0;  // replicas, except those of internal topics, which are many and small
  std::vector<std::size_t> disks{};
  std::vector<std::size_t> directories{};  // as in the input, followed by the unknown directory
};

// A position in a partition's replica list. It is vacant if `directory` is `nowhere`.
struct model_replica {
  std::size_t partition = 0;
  std::size_t directory = nowhere;
  std::size_t disk = nowhere;
  std::size_t broker = nowhere;
  amount bytes = 0;
  bool is_estimated = false;
  bool is_source = false;  // online and in sync

  bool exists() const { return directory != nowhere; }
};

struct model_partition {
  std::size_t topic = 0;
  std::size_t first = 0;  // of its positions in `replicas`
  std::size_t positions = 0;
  std::size_t wanted = 0;
  amount copy_bytes = 0;  // of a new replica, which can be as large as the largest existing one
  bool is_size_known = false;
  bool is_pinned = false;
  bool has_source = false;
  bool is_internal = false;
  bool is_movable = false;  // for goals other than `replicas`
};

struct model_topic {
  std::vector<std::size_t> replicas{};
  std::vector<std::int32_t> counts{};  // by broker; empty for small topics, which are counted on demand
};

struct model_step {
  std::size_t position = 0;
  model_replica from;
  model_replica to;
  plan_reason reason = plan_reason::replicas;
};

class cluster_model {
 public:
  // With `merges`, the steps of a partition will become one move, so a replica that returns has never left.
  cluster_model(const std::vector<plan_broker>& all_brokers, const std::vector<plan_partition>& all_partitions,
                const plan_goal& wanted, bool merges);

  // Derives the disks that need relief and the balanced ranges from the current state, as a new plan would.
  void set_targets();

  bool is_healing() const { return !goal.is_even && (goal.relieves_disks || goal.rebuilds); }
  std::span<const model_replica> of(std::size_t partition) const { return of(partition, replicas); }
  std::span<const model_replica> of(std::size_t partition, const std::vector<model_replica>& all) const {
    return {all.data() + partitions[partition].first, partitions[partition].positions};
  }
  const model_volume& volume_of(std::size_t disk) const { return volumes[disks[disk].volume]; }
  bool hosts(std::size_t partition, std::size_t broker) const;
  bool has_failed(std::size_t partition, std::size_t broker) const;
  bool must_leave(const model_replica& r) const {
    return r.exists() && (brokers[r.broker].must_empty || has_failed(r.partition, r.broker));
  }
  std::int64_t in_rack(std::size_t partition, std::size_t rack) const;
  std::int64_t count(std::size_t topic, std::size_t broker) const;
  bool can_improve_racks(std::size_t position) const;

  // The effects of moving a replica to a broker; negative values are improvements.
  std::int64_t rack_change(std::size_t position, std::size_t broker) const;
  std::int64_t count_change(std::size_t position, std::size_t broker) const;

  bool is_movable(std::size_t position) const;
  bool accepts(std::size_t position, std::size_t disk) const;     // regardless of space
  amount bytes_on(std::size_t position, std::size_t disk) const;  // the size of a copy on that disk
  amount with_reserve(amount bytes) const;
  // Whether the copy keeps the disk within its limit, after `change` bytes have been added to the volume.
  bool fits(std::size_t position, std::size_t disk, amount change = 0) const;
  // Lower goals fill a disk only up to the target, so that they never cause another relief.
  bool fits_target(std::size_t position, std::size_t disk) const;

  void move(std::size_t position, std::size_t disk, plan_reason reason);  // `nowhere` removes the replica
  void undo();

  const std::vector<plan_broker>& input_brokers;
  const std::vector<plan_partition>& input_partitions;
  const plan_goal& goal;
  std::map<broker_id, std::size_t> broker_index;
  std::vector<std::size_t> open_racks;
  bool knows_disks = false;
  bool knows_sizes = false;
  std::vector<model_volume> volumes;
  std::vector<model_disk> disks;
  std::vector<model_directory> directories;
  std::vector<model_broker> brokers;
  std::vector<model_topic> topics;
  std::vector<model_partition> partitions;
  std::vector<model_replica> replicas;
  std::vector<model_replica> original;
  std::vector<model_step> steps;

 private:
  void add_broker(const plan_broker& input, std::size_t rack, std::map<std::string, std::size_t>& volume_names);
  void add_directory(const plan_directory* input, std::size_t volume, bool is_open);
  void add_partition(const plan_partition& input, std::size_t topic);
  void add_replica(const plan_partition& input, broker_id id);
  std::size_t find_directory(std::size_t broker, const std::string& path) const;
  void finish_loading();
  void set_ranges();
  model_replica placed(std::size_t position, std::size_t disk) const;
  void account(std::size_t position, std::int32_t sign);
  void replace(std::size_t position, const model_replica& with);

  bool merges_;
  std::vector<std::size_t> index_on_disk_;
  std::vector<amount> pending_;  // by directory: bytes that running moves have yet to copy
};

}  // namespace jackdaw::placement
