#include "partition_transitions.hpp"

#include <algorithm>

#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "value_lists.hpp"

namespace jackdaw::broker {
namespace {

using events::event_type;
using metadata::broker_list;

std::string list_brokers(const broker_list& brokers, const broker_list& except = {}) {
  std::string list;
  for (const broker_id id : brokers) {
    if (id != broker_id{} && !except.contains(id)) append_to_list(list, std::to_string(id.value()));
  }
  return list;
}

// "0-3,7".
std::string list_ranges(std::vector<partition_id> partitions) {
  constexpr std::size_t bytes_max = 200;
  std::sort(partitions.begin(), partitions.end());
  std::string list;
  for (std::size_t first = 0, last = 0; first < partitions.size(); first = ++last) {
    if (list.size() > bytes_max) return list + ",...";
    while (last + 1 < partitions.size() && partitions[last + 1].value() == partitions[last].value() + 1) ++last;
    append_to_list(list, std::to_string(partitions[first].value()));
    if (last != first) list += '-' + std::to_string(partitions[last].value());
  }
  return list;
}

std::pair<std::string_view, std::string_view> field_names(event_type type) {
  switch (type) {
    case event_type::reassignment_started:
    case event_type::reassignment_completed:
    case event_type::reassignment_cancelled: return {"old_replicas", "new_replicas"};
    case event_type::isr_shrunk:
    case event_type::isr_expanded: return {"removed", "added"};
    case event_type::under_min_isr:
    case event_type::min_isr_restored: return {"min_isr", "isr_size"};
    default: return {"old_leader", "new_leader"};
  }
}

bool is_reassigning(const metadata::partition_state& s) {
  return !s.adding_replicas.empty() || !s.removing_replicas.empty();
}

}  // namespace

void partition_transitions::add(const metadata::partition_changed& change) {
  const auto& image = before_.image;

  if (topic_ == nullptr || topic_->id() != change.topic) {
    topic_ = image.find_topic(change.topic);
    if (topic_ == nullptr) return;
    const config_layers layers{
        .resource = &image.configs(metadata::config_resource::topic, topic_->name()),
        .dynamic_default = &image.configs(metadata::config_resource::broker, metadata::default_broker_resource),
        .static_broker = &before_.static_config};
    min_isr_ = static_cast<std::size_t>(controller::min_isr_setting(image, layers));
    stores_records_ = !coordinator::find_state_topic(topic_->name());
  }
  if (!topic_->has(change.partition)) return;
  const auto& old = topic_->partition(change.partition);
  comparison_ = &by_old_state_[&old];
  if (comparison_->now == nullptr || comparison_->min_isr != min_isr_ ||
      comparison_->stores_records != stores_records_ || *comparison_->now != change.state) {
    *comparison_ = {&change.state, min_isr_, stores_records_, {}};
    compare_replicas(old, change.state);
    compare_leaders(old, change.state);
    compare_isr(old, change.state);
  }
  for (auto* topics : comparison_->transitions) {
    if (topics->empty() || topics->back().topic != topic_) topics->push_back({topic_, {}});
    topics->back().partitions.push_back(change.partition);
  }
}

void partition_transitions::note(event_type type, std::string previous, std::string next, std::string_view reason) {
  comparison_->transitions.push_back(&found_[{type, std::move(previous), std::move(next), reason}]);
}

void partition_transitions::compare_replicas(const state& old, const state& now) {
  if (old.replicas == now.replicas && old.removing_replicas == now.removing_replicas &&
      old.adding_replicas == now.adding_replicas)
    return;
  auto source = list_brokers(old.replicas, old.adding_replicas);
  auto target = list_brokers(now.replicas, now.removing_replicas);
  const auto type = is_reassigning(now) ? event_type::reassignment_started
                    : source == target  ? event_type::reassignment_cancelled
                                        : event_type::reassignment_completed;
  note(type, std::move(source), std::move(target));
}

void partition_transitions::compare_leaders(const state& old, const state& now) {
  if (old.leader == now.leader) return;
  const auto note_leaders = [&](event_type type, std::string_view reason) {
    note(type, list_brokers({old.leader}), list_brokers({now.leader}), reason);
  };
  if (now.leader == broker_id{})
    return note_leaders(event_type::partition_offline, why_unavailable(old.leader, now, {}));
  const bool was_complete = old.isr.contains(now.leader) || old.elr.contains(now.leader);
  if (controller::is_elected_uncleanly(now) && !was_complete && now.replicas.size() > 1 && stores_records_)
    note_leaders(event_type::unclean_election, "the new leader may lack acknowledged records");
  if (old.leader == broker_id{}) return note_leaders(event_type::partition_online, {});
  const auto* planned = now.leader == now.replicas[0] ? "preferred leader election" : "";
  note_leaders(event_type::leader_changed, why_unavailable(old.leader, now, planned));
}

void partition_transitions::compare_isr(const state& old, const state& now) {
  for (const broker_id id : old.isr) {
    if (!now.isr.contains(id))
      note(event_type::isr_shrunk, list_brokers({id}), {}, why_unavailable(id, now, "replica lagging"));
  }
  if (auto added = list_brokers(now.isr, old.isr); !added.empty()) note(event_type::isr_expanded, {}, std::move(added));
  // With a minimum of one, these would only repeat that the partition is offline or online.
  const auto minimum = resolve_min_isr(static_cast<std::int32_t>(min_isr_),
                                       std::max(old.replication_factor(), now.replication_factor()));
  if (is_under_min_isr(old) == is_under_min_isr(now) || minimum == 1) return;
  note(is_under_min_isr(now) ? event_type::under_min_isr : event_type::min_isr_restored, std::to_string(minimum),
       std::to_string(now.isr.size()));
}

bool partition_transitions::is_under_min_isr(const state& s) const noexcept {
  return s.isr.size() < controller::required_isr(s, static_cast<std::int32_t>(min_isr_));
}

std::string_view partition_transitions::why_unavailable(broker_id id, const state& now,
                                                        std::string_view otherwise) const {
  if (!now.replicas.contains(id)) return "reassignment";
  const auto* b = before_.image.find_broker(id);
  if (b == nullptr) return "broker unregistered";
  if (b->shutting_down && before_.is_stopping(*b)) return "controlled shutdown";
  if (b->fenced) return "broker fenced";
  // A controller that started after the announcement can't tell which.
  if (b->shutting_down) return "broker stopping or unreachable";
  if (now.lost_replicas.contains(id)) return "replica offline";
  return b->is_excluded() ? "broker excluded" : otherwise;
}

void partition_transitions::append_events(events::event_list& out) const {
  for (const auto& [what, topics] : found_) {
    const auto finish = [&change = what](events::event& e, std::int64_t partitions) {
      const auto names = field_names(change.type);
      e.with("partition_count", partitions).with_optional(names.first, change.previous);
      e.with_optional(names.second, change.next).with_optional("reason", change.reason);
    };
    if (topics.size() > topics_max) {
      std::int64_t partitions = 0;
      for (const auto& t : topics) partitions += std::ssize(t.partitions);
      finish(out.emplace_back(what.type).with("topic_count", std::ssize(topics)), partitions);
      continue;
    }
    for (const auto& t : topics) {
      auto& e = out.emplace_back(what.type).with("topic", t.topic->name());
      finish(e.with("partitions", list_ranges(t.partitions)), std::ssize(t.partitions));
    }
  }
}

}  // namespace jackdaw::broker
