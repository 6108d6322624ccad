// Injected bugs that disable the protections against late requests and replaced controllers. The linker wraps
// raft::has_led_since (--wrap, see CMakeLists.txt).
#include <memory>
#include <utility>

#include "jackdaw/protocol/messages/envelope.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

bool skips_leadership_checks = false;  // a process has one run at a time

}  // namespace

bool real_has_led_since(const raft::raft_node& n, time_point mark) asm("__real_" JACKDAW_HAS_LED_SINCE);
bool wrapped_has_led_since(const raft::raft_node& n, time_point mark) asm("__wrap_" JACKDAW_HAS_LED_SINCE);

bool wrapped_has_led_since(const raft::raft_node& n, time_point mark) {
  return skips_leadership_checks ? n.is_leader() : real_has_led_since(n, mark);
}

namespace {

class unconfirmed_leadership final : public mistake {
 public:
  unconfirmed_leadership() { skips_leadership_checks = true; }
  ~unconfirmed_leadership() override { skips_leadership_checks = false; }
};

// Without its tagged fields, the request cannot be fenced.
template <class Request>
class unfenced final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto request = as<Request>(frame, header);
    if (!request) return frame;
    request->unknown_tags = {};
    return unsized_copy(*protocol::encode_request_frame(header, *request));
  }
};

template <class Bug>
std::unique_ptr<mistake> make_fencing_bug() {
  return std::make_unique<Bug>();
}

constexpr auto make_unfenced_envelopes = make_fencing_bug<unfenced<protocol::envelope_request>>;

constexpr plant fencing_plants[] = {
    {"unfenced-commits", "a late forwarded EndTxn ends the next transaction", "late-commits", make_unfenced_envelopes},
    {"unfenced-offsets", "a late forwarded OffsetCommit rewinds a group", "late-offsets", make_unfenced_envelopes},
    {"unfenced-admin", "a late forwarded admin request reverts a later one", "late-admin", make_unfenced_envelopes},
    {"unfenced-markers", "a late WriteTxnMarkers ends the next transaction", "late-markers",
     make_fencing_bug<unfenced<protocol::write_txn_markers_request>>},
    {"unconfirmed-leadership", "a controller responds without confirming that it still leads", "replaced-controller",
     make_fencing_bug<unconfirmed_leadership>},
};

}  // namespace

std::span<const plant> plants_of_fencing() { return fencing_plants; }

}  // namespace jackdaw::sim
