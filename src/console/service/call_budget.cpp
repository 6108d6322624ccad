#include "call_budget.hpp"

#include <algorithm>

namespace jackdaw::console {

api_error call_budget::shortage(std::size_t bytes) const {
  if (bytes > limit_ - std::min(limit_, memory_->size()))
    return {413,
            "The request needs more memory than the console has. Request less data, or increase "
            "jackdaw.memory.console.bytes"};
  return {429, "Console busy: other requests are using its memory (jackdaw.memory.console.bytes). Retry later"};
}

void call_budget::reserve(std::size_t bytes) {
  if (!memory_->try_add(bytes)) throw shortage(bytes);
}

bool call_budget::charge_response(std::size_t wire_bytes) {
  constexpr std::size_t expansion = 6;  // the frame, the decoded message and the rows that are built from it
  if (memory_->try_add(wire_bytes * expansion) || effect_ == route_effect::change) return true;
  rejection_ = shortage(wire_bytes * expansion);
  return false;
}

http::response call_budget::finish(http::response response) {
  if (rejection_) return to_response(*rejection_);
  memory_->shrink_to(response.body.size());
  response.lease = memory_;
  return response;
}

}  // namespace jackdaw::console
