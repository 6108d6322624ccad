#include "balance_survey.hpp"

#include <algorithm>
#include <map>

#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

class balance_surveyor {
 public:
  explicit balance_surveyor(const metadata::image& image) : image_(image) {
    for (const auto& [id, broker] : image.brokers()) {
      if (is_active(image, id)) active_[id] = {is_balance_target(image, id), is_cordoned(image, id)};
    }
  }

  void add(const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
    check_health(state);
    const auto preferred = active_.find(state.replicas[0]);
    if (preferred != active_.end() && state.replicas.size() > 1) preferred->second.is_drained = false;
    if (state.is_balancing) {
      ++out_.moves_in_flight;
      if (std::ranges::any_of(state.adding_replicas, [this](broker_id id) { return is_withdrawn(id); }))
        out_.cancellations.push_back({balance_action::kind::cancel, topic.id(), p, state.partition_epoch});
    } else if (!state.adding_replicas.empty() || !state.removing_replicas.empty()) {
      out_.has_manual_reassignment = true;
    } else if (preferred != active_.end() && preferred->second.is_target && state.leader != preferred->first &&
               out_.elections.size() < balance_elections_max) {
      out_.elections.push_back({balance_action::kind::elect, topic.id(), p, state.partition_epoch});
    }
  }

  balance_survey finish() {
    using state = jackdaw::placement::plan_broker::state;
    for (const auto& [id, broker] : active_) {
      const state existing = broker.is_cordoned || broker.is_drained ? state::cordoned : state::full;
      out_.brokers.push_back(
          {id, image_.find_broker(id)->rack.value_or(""), broker.is_target ? state::serves : existing});
      if (broker.is_target) out_.targets.push_back(id);
    }
    out_.pause_reason = pause_reason();
    return std::move(out_);
  }

 private:
  struct active_broker {
    bool is_target = false;
    bool is_cordoned = false;
    bool is_drained = true;  // as `jackdaw cluster drain` leaves it: preferred leader of no replicated partition
  };

  // A broker that is unreachable for a moment keeps what it has copied until it is fenced.
  bool is_withdrawn(broker_id id) const {
    const auto* broker = image_.find_broker(id);
    return broker == nullptr || broker->fenced || is_cordoned(image_, id);
  }

  void check_health(const metadata::partition_state& state) {
    for (const broker_id id : state.replicas) {
      if (!active_.contains(id)) offline_ = id;
      if (state.lost_replicas.contains(id)) with_offline_replicas_ = id;
      if (!state.isr.contains(id) && !state.adding_replicas.contains(id)) is_under_replicated_ = true;
    }
  }

  std::string pause_reason() const {
    if (offline_) return offline_reason(*offline_);
    if (with_offline_replicas_) return broker_text(*with_offline_replicas_) + " has offline replicas";
    if (is_under_replicated_) return "partitions are under-replicated";
    return out_.has_manual_reassignment ? "a manual reassignment is in progress" : "";
  }

  const metadata::image& image_;
  std::map<broker_id, active_broker> active_;
  std::optional<broker_id> offline_;
  std::optional<broker_id> with_offline_replicas_;
  bool is_under_replicated_ = false;
  balance_survey out_;
};

}  // namespace

bool is_balance_target(const metadata::image& image, broker_id id) {
  return is_active(image, id) && image.find_broker(id)->is_new && !is_cordoned(image, id);
}

std::string broker_text(broker_id id) { return "broker " + std::to_string(id.value()); }

std::string offline_reason(broker_id id) { return broker_text(id) + " is offline"; }

std::optional<metadata::partition_state> state_after_cancellation(cluster_rules& rules, const metadata::topic& topic,
                                                                  const metadata::partition_state& state) {
  auto wanted = without_reassignment(state);
  if (leaves_records_behind(state, wanted.replicas)) return std::nullopt;
  return next_state(rules, topic, state, std::move(wanted));
}

balance_survey survey_for_balance(const metadata::image& image) {
  balance_surveyor surveyor(image);
  metadata::visit_partitions(
      image, [&](const auto& topic, partition_id p, const auto& state) { surveyor.add(topic, p, state); });
  return surveyor.finish();
}

}  // namespace jackdaw::controller
