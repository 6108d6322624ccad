// Brokers that are fenced, unfenced, and shut down.
#include "broker_epochs.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/walks.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "partition_change.hpp"
#include "partition_visits.hpp"

namespace jackdaw::controller {
namespace {

using metadata::partition_state;
using protocol::error_code;

class unfencing {
 public:
  unfencing(const metadata::image& image, const broker_config& config, broker_id id)
      : image_(image), id_(id), rules_(image, config) {}

  std::vector<metadata::record> decide(broker_epoch epoch) {
    const auto outlived = [this](const partition_state& s) { return is_outlived(s); };
    // If the changes are too many for one decision, the broker stays fenced, and the next try has fewer left.
    if (!change(outlived)) return std::move(records_);
    records_.clear();
    rules_.count_as_active(id_);
    records_.push_back(metadata::broker_changed{id_, epoch, false, false});
    change([this](const partition_state& s) { return is_outlived(s) || waits_for_leader(s); }, outlived);
    return std::move(records_);
  }

 private:
  // The state counts this broker as leader, in sync or eligible, which was true only before its process ended unclean.
  bool is_outlived(const partition_state& s) const {
    if (s.leader == id_ && (rules_.has_unclean_end(id_) || !rules_.has_log(s, id_))) return true;
    return (s.isr.contains(id_) || s.elr.contains(id_)) && rules_.is_distrusted(s, id_);
  }
  bool waits_for_leader(const partition_state& s) const {
    return s.replicas.contains(id_) && !rules_.can_serve(s, s.leader);
  }

  template <class Concerns>
  bool change(Concerns concerns) {
    return change(concerns, [](const partition_state&) { return false; });
  }
  // False if there are more changes than one decision may have. Changes for which `must` holds are in it in any case.
  template <class Concerns, class Must>
  bool change(Concerns concerns, Must must) {
    bool is_all = true;
    const auto changes_max = walk_limits{}.changes;
    // The walk that follows updates the unallocated partitions.
    visit_allocated_partitions(image_, [&](const metadata::topic& topic, partition_id p, const partition_state& state) {
      if (!concerns(state)) return;
      const bool has_room = records_.size() < changes_max;
      if (!has_room && !must(state)) {
        is_all = false;
        return;
      }
      if (auto next = in_line(rules_, topic, state))
        records_.push_back(metadata::partition_changed{topic.id(), p, std::move(*next)});
    });
    return is_all;
  }

  const metadata::image& image_;
  broker_id id_;
  cluster_rules rules_;
  std::vector<metadata::record> records_;
};

}  // namespace

decision<verdict> unfence_broker(const metadata::image& image, const broker_config& config, broker_id id,
                                 broker_epoch epoch) {
  decision<verdict> out;
  const auto* broker = image.find_broker(id);
  out.reply = check_epoch(broker, id, epoch);
  if (!out.reply.ok() || !broker->fenced) return out;
  if (broker->shutting_down) {
    out.reply = refuse(error_code::invalid_request,
                       "Broker " + std::to_string(id.value()) +
                           " is in controlled shutdown and must register again before it can be unfenced.");
    return out;
  }
  out.records = unfencing(image, config, id).decide(epoch);
  return out;
}

decision<verdict> fence_broker(const metadata::image& image, broker_id id, broker_epoch epoch) {
  decision<verdict> out;
  const auto* broker = image.find_broker(id);
  out.reply = check_epoch(broker, id, epoch);
  // An unreachable broker is not shutting down, and may be unfenced without registering again.
  if (out.reply.ok() && !broker->fenced)
    out.records.push_back(metadata::broker_changed{id, epoch, true, broker->shutting_down && !broker->unreachable});
  return out;
}

decision<verdict> begin_shutdown(const metadata::image& image, broker_id id, broker_epoch epoch, bool has_full_copy) {
  decision<verdict> out;
  const auto* broker = image.find_broker(id);
  out.reply = check_epoch(broker, id, epoch);
  if (out.reply.ok() && (!broker->shutting_down || broker->unreachable))
    out.records.push_back(metadata::broker_changed{id, epoch, broker->fenced, true, false, has_full_copy});
  return out;
}

}  // namespace jackdaw::controller
