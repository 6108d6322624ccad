#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

std::int64_t wall_clock_ms() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

std::map<broker_id, result<net::raw_reply>> fan_out_frames(net::client& client, const std::vector<broker_id>& brokers,
                                                           protocol::api_key key, const frame_encoder& encode) {
  std::map<broker_id, result<net::raw_reply>> frames;
  std::size_t pending = brokers.size();
  for (const broker_id broker : brokers) {
    net::raw_request request;
    request.key = key;
    request.encode = [&encode, broker](std::int16_t version, correlation_id id) { return encode(broker, version, id); };
    request.done = [&frames, &pending, broker](result<net::raw_reply> frame) {
      frames.emplace(broker, std::move(frame));
      --pending;
    };
    client.send(std::move(request), broker);
  }
  while (pending != 0) client.poll(retry_pause);
  return frames;
}

}  // namespace jackdaw::admin
