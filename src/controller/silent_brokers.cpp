#include "jackdaw/controller/silent_brokers.hpp"

#include "broker_epochs.hpp"
#include "jackdaw/controller/brokers.hpp"

namespace jackdaw::controller {

std::vector<metadata::record> leave_out_broker(const metadata::image& image, broker_id id) {
  const auto* broker = image.find_broker(id);
  if (broker == nullptr || broker->fenced || broker->shutting_down) return {};
  return {metadata::broker_changed{id, broker->epoch, false, true, true}};
}

decision<verdict> take_back_broker(const metadata::image& image, broker_id id, broker_epoch epoch) {
  const auto* broker = image.find_broker(id);
  decision<verdict> out;
  out.reply = check_epoch(broker, id, epoch);
  if (out.reply.ok() && broker->shutting_down)
    out.records.push_back(metadata::broker_changed{id, epoch, broker->fenced, false});
  return out;
}

decision<verdict> expire_session(const metadata::image& image, broker_id id, broker_epoch epoch) {
  auto out = fence_broker(image, id, epoch);
  for (auto& r : out.records) {
    // With both flags set, the shutdown would no longer count as a controlled one.
    if (auto* change = std::get_if<metadata::broker_changed>(&r)) change->unreachable = !change->shutting_down;
  }
  return out;
}

}  // namespace jackdaw::controller
