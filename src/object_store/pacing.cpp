#include "pacing.hpp"

#include "text.hpp"

namespace jackdaw::store {

tier::object_source paced(const tier::object_source& source, tier::upload_pacer pace, const net::cancellation& cancel) {
  return [&source, pacer = std::move(pace), &cancel](mutable_bytes into, std::uint64_t position) -> result<void> {
    if (pacer) cancel.sleep_for(pacer(into.size(), time_point(std::chrono::steady_clock::now().time_since_epoch())));
    return cancel.is_cancelled() ? shut_down_error() : source(into, position);
  };
}

}  // namespace jackdaw::store
