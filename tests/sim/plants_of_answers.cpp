// Mistakes in what clients are told of offsets.
#include <algorithm>
#include <map>
#include <tuple>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "member/cluster_member.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

template <class Change>
frame_ptr changed_offsets(const frame_ptr& request, frame_ptr frame, Change change) {
  using asked_type = protocol::list_offsets_request;
  using told_type = protocol::list_offsets_response;
  return changed_answer<asked_type, told_type>(
      request, std::move(frame), [&](const asked_type& asked, told_type& told) {
        for (std::size_t t = 0; t < told.topics.size(); ++t) {
          for (std::size_t p = 0; p < told.topics[t].partitions.size(); ++p) {
            auto& row = told.topics[t].partitions[p];
            if (row.error_code == error_code::none)
              change(std::string(told.topics[t].name), asked.topics[t].partitions[p].timestamp, row);
          }
        }
      });
}

// By time the record after the right one is named.
class next_offset final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_offsets(request, std::move(frame), [](const std::string&, std::int64_t time, auto& row) {
      if (time >= 0 && row.offset > offset{0}) row.offset = row.offset + 1;
    });
  }
};

// Who asks by time is told that there is nothing where the answer would be the last record.
class forgotten_last_record final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_offsets(request, std::move(frame), [this](const std::string& topic, std::int64_t time, auto& row) {
      auto& last = last_[{topic, row.partition_index}];
      if (time < 0) last = std::max(last, row.offset);
      if (time >= 0 && row.offset + 5 > last) row.offset = no_offset;
    });
  }

 private:
  std::map<std::pair<std::string, partition_id>, offset> last_;
};

// The end of a log is told as it was when somebody asked first.
class first_end final : public mistake {
 public:
  frame_ptr answered(sim_node& n, const frame_ptr& request, frame_ptr frame) override {
    return changed_offsets(request, std::move(frame), [&](const std::string& topic, std::int64_t time, auto& row) {
      constexpr std::int64_t latest = -1;
      if (time != latest) return;
      row.offset = ends_.try_emplace({n.id(), n.life(), topic, row.partition_index}, row.offset).first->second;
    });
  }

 private:
  std::map<std::tuple<broker_id, std::uint64_t, std::string, partition_id>, offset> ends_;
};

// Where records were deleted the log begins one later than it does.
class late_beginning final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_offsets(request, std::move(frame), [](const std::string&, std::int64_t time, auto& row) {
      constexpr std::int64_t earliest = -2;
      if (time == earliest && row.offset > offset{0}) row.offset = row.offset + 1;
    });
  }
};

// Committed offsets are told as none.
frame_ptr without_offsets(const frame_ptr& request, frame_ptr frame) {
  const auto forget = [](auto& topics) {
    for (auto& t : topics) {
      for (auto& p : t.partitions) {
        p.error_code = error_code::none;
        p.committed_offset = no_offset;
      }
    }
  };
  return changed_answer<protocol::offset_fetch_request, protocol::offset_fetch_response>(
      request, std::move(frame), [&](const auto&, protocol::offset_fetch_response& told) {
        forget(told.topics);
        for (auto& g : told.groups) forget(g.topics);
      });
}

// A node that has just started knows of none.
class early_offsets final : public mistake {
 public:
  frame_ptr answered(sim_node& n, const frame_ptr& request, frame_ptr frame) override {
    const bool is_early = n.served_for() < std::chrono::milliseconds(300) && n.life() > 1;
    return is_early ? without_offsets(request, std::move(frame)) : frame;
  }
};

// Nor does one that has just been elected.
class offsets_of_new_controllers final : public mistake {
 public:
  frame_ptr answered(sim_node& n, const frame_ptr& request, frame_ptr frame) override {
    const auto* raft = n.state(0).metadata ? n.state(0).metadata->raft() : nullptr;
    if (raft == nullptr || !raft->is_leader()) return frame;
    const auto [first, is_new] = elected_.try_emplace({n.id(), raft->term()}, n.now().steady);
    const bool is_early = n.now().steady - first->second < std::chrono::milliseconds(100);
    return is_early ? without_offsets(request, std::move(frame)) : frame;
  }

 private:
  std::map<std::pair<broker_id, raft_term>, time_point> elected_;
};

template <class Mistake>
std::unique_ptr<mistake> answer_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant answer_plants[] = {
    {"next-offset-by-time", "an offset by time is that of the record after the right one", "recreated",
     answer_mistake<next_offset>},
    {"no-last-record-by-time", "the last records aren't found by their time", "recreated",
     answer_mistake<forgotten_last_record>},
    {"first-end", "a log's end is told as it was when somebody asked first", "recreated", answer_mistake<first_end>},
    {"late-beginning", "after a deletion of records a log begins one later than it should", "recreated",
     answer_mistake<late_beginning>},
    {"no-offsets-after-start", "a node that has just started tells of no committed offsets", "votes",
     answer_mistake<early_offsets>},
    {"no-offsets-after-election", "a new controller tells of no committed offsets", "votes",
     answer_mistake<offsets_of_new_controllers>},
};

}  // namespace

std::span<const plant> plants_of_answers() { return answer_plants; }

}  // namespace jackdaw::sim
