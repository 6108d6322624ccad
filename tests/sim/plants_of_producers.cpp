// Injected bugs that lose acknowledged records without any disk fault.
#include <memory>
#include <utility>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

class duplicate_of_aborted_batch final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::produce_request, protocol::produce_response>(
        request, std::move(frame), [](const auto&, protocol::produce_response& response) {
          for (auto& topic : response.responses) {
            for (auto& partition : topic.partition_responses) {
              if (partition.error_code == protocol::error_code::unknown_producer_id)
                partition.error_code = protocol::error_code::none;
            }
          }
        });
  }
};

// The broker sees the next version of Produce, so it does not recognize KafkaJS.
class uncompared_records final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    const auto request = as<protocol::produce_request>(frame, header);
    if (!request || header.api_version != at_client) return frame;
    header.api_version = at_broker;
    return unsized_copy(*protocol::encode_request_frame(header, *request));
  }
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    protocol::request_header header;
    if (!as<protocol::produce_request>(request, header) || header.api_version != at_broker) return frame;
    const auto response = protocol::decode_response<protocol::produce_response>(frame->view(), at_broker);
    return unsized_copy(protocol::encode_response_frame(response->id, response->body, at_client).bytes);
  }

 private:
  static constexpr std::int16_t at_client = 7;
  static constexpr std::int16_t at_broker = 8;
};

// The leader never receives PrepareHandover, so the controller replaces it after a timeout.
class unprepared_handover final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    constexpr std::int16_t prepare_handover_key = 20019;
    return frame->size() >= 2 && load_be<std::int16_t>(frame->data()) == prepare_handover_key ? nullptr : frame;
  }
};

template <class Bug>
std::unique_ptr<mistake> make_producer_bug() {
  return std::make_unique<Bug>();
}

constexpr plant producer_plants[] = {
    {"duplicate-of-aborted", "a batch is acknowledged as a duplicate of an aborted one", "reused-sequences",
     make_producer_bug<duplicate_of_aborted_batch>},
    {"uncompared-records", "a KafkaJS batch is treated as a duplicate by its sequence alone", "kafkajs",
     make_producer_bug<uncompared_records>},
    {"unprepared-handover", "a planned move replaces a leader that is still appending", "handovers",
     make_producer_bug<unprepared_handover>},
};

}  // namespace

std::span<const plant> plants_of_producers() { return producer_plants; }

}  // namespace jackdaw::sim
