// Mistakes that the simulator plants, to show that its checkers find them. The product knows nothing of these: they
// change what passes between a node and its disk, its clients and other nodes, or between a broker and its cores.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "facts.hpp"
#include "jackdaw/log/disk.hpp"
#include "network.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::sim {

class sim_node;

class mistake {
 public:
  virtual ~mistake() = default;
  // Overrides for every node.
  virtual std::vector<std::string> settings() const { return {}; }
  // Bugs of the connections between nodes, which transport/ injects.
  virtual bool forgets_addresses() const { return false; }
  virtual bool cancels_bootstrap_handshakes() const { return false; }
  // Quorum recovery ignores the brokers' metadata logs.
  virtual bool recovers_from_voter() const { return false; }
  // What a node sees of its disk; null: the disk itself.
  virtual std::unique_ptr<log::disk> wrap(testing::sim_disk&) { return nullptr; }
  // Before a process looks at its disk.
  virtual void before_start(testing::sim_disk&) {}
  // A request has come to a node. What is handed to it instead; null: nothing, it was dealt with.
  virtual frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) { return frame; }
  // A node answers a request. What leaves instead.
  virtual frame_ptr answered(sim_node&, const frame_ptr& /*request*/, frame_ptr frame) { return frame; }
};

struct plant {
  std::string_view name;
  std::string_view what;      // in words
  std::string_view scenario;  // that shows it soonest
  std::unique_ptr<mistake> (*make)();
};

// What controllers have decided of fenced replicas since the last call, with or without a mistake.
std::vector<fenced_let_in> take_fenced_let_in();

std::span<const plant> all_plants();
std::span<const plant> plants_of_answers();
std::span<const plant> plants_of_comparisons();
std::span<const plant> plants_of_starts();
std::span<const plant> plants_of_disks();
std::span<const plant> plants_of_producers();
std::span<const plant> plants_of_questions();
std::span<const plant> plants_of_replicas();
std::span<const plant> plants_of_controllers();
std::span<const plant> plants_of_coordinators();
std::span<const plant> plants_of_fencing();
std::span<const plant> plants_of_groups();
std::span<const plant> plants_of_links();
std::span<const plant> plants_of_networks();
std::span<const plant> plants_of_shares();
std::span<const plant> plants_of_rights();
std::span<const plant> plants_of_schemas();
std::span<const plant> plants_of_transactions();
std::span<const plant> plants_of_tiering();
// Null: there is none of that name.
const plant* find_plant(std::string_view name);

}  // namespace jackdaw::sim
