// Mistakes in groups whose members assign.
#include <map>
#include <memory>
#include <span>
#include <string>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/join_group.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

// A commit of an old generation passes for one of today's.
class stale_commits final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = l->from < first_client ? std::nullopt : as<protocol::offset_commit_request>(frame, header);
    const auto newest = asked ? members_.find(std::string(asked->group_id)) : members_.end();
    if (newest == members_.end() || newest->second.generation <= asked->generation_id_or_member_epoch) return frame;
    asked->generation_id_or_member_epoch = newest->second.generation;
    asked->member_id = newest->second.id;
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::join_group_request, protocol::join_group_response>(
        request, std::move(frame),
        [this](const protocol::join_group_request& asked, const protocol::join_group_response& told) {
          if (told.error_code != protocol::error_code::none) return;
          members_[std::string(asked.group_id)] = {std::string(told.member_id), told.generation_id};
        });
  }

 private:
  struct member {
    std::string id;
    std::int32_t generation = -1;
  };
  std::map<std::string, member> members_;
};

// Now and then a coordinator doesn't know a member that has just been heard of.
class forgotten_members final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::heartbeat_request, protocol::heartbeat_response>(
        request, std::move(frame), [this](const protocol::heartbeat_request&, protocol::heartbeat_response& told) {
          if (++answers_ % 20 == 0) told.error_code = protocol::error_code::unknown_member_id;
        });
  }

 private:
  int answers_ = 0;
};

class falling_generations final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::join_group_request, protocol::join_group_response>(
        request, std::move(frame), [](const protocol::join_group_request&, protocol::join_group_response& told) {
          if (told.error_code == protocol::error_code::none) told.generation_id %= 4;
        });
  }
};

// Each node hears from the others that its own clock is right.
class unquestioned_clocks final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr&, frame_ptr frame) override {
    if (frame->size() < 2 || load_be<std::int16_t>(frame->data()) != protocol::peer_message{}.api_key) return frame;
    auto greeting = protocol::decode_message<protocol::peer_message>(frame->view(), 0);
    if (!greeting || greeting->wall_clock_ms == 0) return frame;
    greeting->wall_clock_ms = n.now().wall.value;
    return unsized_copy(protocol::encode_sized(*greeting, 0));
  }
};

template <class Mistake>
std::unique_ptr<mistake> group_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant group_plants[] = {
    {"stale-commits", "who had a partition before still commits for it", "crashes", group_mistake<stale_commits>},
    {"forget-members", "a group's coordinator forgets members that are there", "calm",
     group_mistake<forgotten_members>},
    {"falling-generations", "a group's generation begins anew", "calm", group_mistake<falling_generations>},
    {"believe-own-clock", "offsets expire by the clock of the node that coordinates, however wrong it is",
     "clocks-behind", group_mistake<unquestioned_clocks>},
};

}  // namespace

std::span<const plant> plants_of_groups() { return group_plants; }

}  // namespace jackdaw::sim
