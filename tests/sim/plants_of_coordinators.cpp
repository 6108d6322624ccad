// Mistakes of a coordinator that takes its own node for a broker, and for the only one. The linker puts the functions
// below between the broker and its cores (--wrap, see CMakeLists.txt): they do what the product does, unless a mistake
// is planted.
#include <memory>

#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/coordinator/offsets/merged_commits.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

// Of the one run that there is at a time in a process.
bool are_settings_left_out = false;
bool are_ids_left_out = false;
bool are_all_offsets_unchanged = false;

using id_decision = controller::decision<controller::producer_ids>;
using commit_span = std::span<const metadata::offsets_committed* const>;

}  // namespace

config_map true_settings_of_brokers(const metadata::image& image) asm("__real_" JACKDAW_SETTINGS_OF_BROKERS);
config_map seen_settings_of_brokers(const metadata::image& image) asm("__wrap_" JACKDAW_SETTINGS_OF_BROKERS);
id_decision true_coordinator_ids(const metadata::image& image) asm("__real_" JACKDAW_COORDINATOR_IDS);
id_decision seen_coordinator_ids(const metadata::image& image) asm("__wrap_" JACKDAW_COORDINATOR_IDS);
std::vector<metadata::record> real_merge_commits(commit_span commits, const coordinator::group_table* before) asm(
    "__real_" JACKDAW_MERGE_COMMITS);
std::vector<metadata::record> wrapped_merge_commits(commit_span commits, const coordinator::group_table* before) asm(
    "__wrap_" JACKDAW_MERGE_COMMITS);

config_map seen_settings_of_brokers(const metadata::image& image) {
  return are_settings_left_out ? config_map() : true_settings_of_brokers(image);
}

id_decision seen_coordinator_ids(const metadata::image& image) {
  auto given = true_coordinator_ids(image);
  if (are_ids_left_out) given.records.clear();
  return given;
}

std::vector<metadata::record> wrapped_merge_commits(commit_span commits, const coordinator::group_table* before) {
  auto records = real_merge_commits(commits, before);
  if (!are_all_offsets_unchanged || before == nullptr) return records;
  for (auto& r : records) {
    auto& commit = std::get<metadata::offsets_committed>(r);
    const auto* group = before->find(commit.group);
    if (group == nullptr) continue;
    for (auto& o : commit.offsets)
      o.is_unchanged = group->offsets().find(coordinator::offset_key_view{o.topic, o.partition}) != nullptr;
  }
  return records;
}

namespace {

class unchanged_offsets final : public mistake {
 public:
  unchanged_offsets() { are_all_offsets_unchanged = true; }
  ~unchanged_offsets() override { are_all_offsets_unchanged = false; }
};

class ignored_settings final : public mistake {
 public:
  ignored_settings() { are_settings_left_out = true; }
  ~ignored_settings() override { are_settings_left_out = false; }
};

class unstored_ids final : public mistake {
 public:
  unstored_ids() { are_ids_left_out = true; }
  ~unstored_ids() override { are_ids_left_out = false; }
};

// Leaders on other nodes seem to have written their markers.
class markers_at_home final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    const auto asked = as<protocol::write_txn_markers_request>(frame, header);
    if (!asked) return frame;
    protocol::write_txn_markers_response answer;
    for (const auto& m : asked->markers) {
      auto& marker = answer.markers.emplace_back();
      marker.producer_id = m.producer_id;
      for (const auto& t : m.topics) {
        auto& topic = marker.topics.emplace_back();
        topic.name = t.name;
        for (const auto p : t.partition_indexes) topic.partitions.emplace_back().partition_index = p;
      }
    }
    const auto bytes = protocol::encode_response_frame(header.correlation_id, answer, header.api_version).bytes;
    n.net().answer(*l, unsized_copy(bytes));
    return nullptr;
  }
};

template <class Mistake>
std::unique_ptr<mistake> coordinator_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant coordinator_plants[] = {
    {"markers-at-home", "transaction markers only reach partitions that the coordinating node leads", "transactions",
     coordinator_mistake<markers_at_home>},
    {"ignore-brokers-settings", "what the brokers' files say of groups and transactions counts for nothing", "limits",
     coordinator_mistake<ignored_settings>},
    {"forget-coordinators-ids", "producer ids that a coordinator took are given again by the next one", "transactions",
     coordinator_mistake<unstored_ids>},
    {"unchanged-offsets", "a new offset is replicated as unchanged, so only the active controller has it", "five",
     coordinator_mistake<unchanged_offsets>},
};

}  // namespace

std::span<const plant> plants_of_coordinators() { return coordinator_plants; }

}  // namespace jackdaw::sim
