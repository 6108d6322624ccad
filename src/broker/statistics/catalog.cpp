#include "catalog.hpp"

#include <map>
#include <utility>

#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

// As in Kafka, replicas that a reassignment is adding do not count.
std::size_t settled_replicas(const metadata::partition_state& p) {
  return p.replicas.size() - p.adding_replicas.size();
}

statistics_response::topic_entry catalog_entry(const metadata::topic& topic) {
  statistics_response::topic_entry row;
  row.name = topic.name();
  row.topic_id = topic.id();
  row.is_internal = controller::is_internal_topic(topic.name());
  row.partitions = topic.partition_count();
  for (std::int32_t i = 0; i < row.partitions; ++i) {
    const auto& p = topic.partition(partition_id{i});
    if (i == 0) row.replication_factor = static_cast<std::int32_t>(settled_replicas(p));
    if (!p.is_unallocated) ++row.allocated;
    if (p.leader.value() < 0) {
      ++row.offline;
    } else if (p.isr.size() < settled_replicas(p)) {
      ++row.under_replicated;
    }
  }
  return row;
}

std::size_t stored_member_count(const coordinator::group_entry& group) {
  if (const auto* kind = group.kind()) return std::visit([](const auto& s) { return s.members().size(); }, kind->state);
  return group.stored() != nullptr ? group.stored()->members.size() : 0;
}

void add_to_catalog(const statistics_view& view, const statistics_view::group& group, statistics_response& out) {
  statistics_response::group_entry row;
  std::size_t previous = view.topics.size();
  view.for_each_offset(group, [&](std::size_t topic, partition_id id, const read_progress&) {
    if (!view.topics[topic]->partition(id).is_unallocated) ++row.allocated;
    if (std::exchange(previous, topic) == topic) return;
    ++row.topics;
    if (view.query.include_topics) ++out.topics[topic].groups;
  });
  if (!view.query.include_groups || (view.query.topic && row.topics == 0)) return;
  const auto names = coordinator::names_of(group.entry);
  row.name = group.name;
  row.type = names.type;
  row.protocol_type = names.protocol_type;
  row.members = static_cast<std::int32_t>(stored_member_count(*group.entry));
  out.groups.push_back(std::move(row));
}

void add_broker_loads(const statistics_view& view, statistics_response& out) {
  std::map<broker_id, statistics_response::broker_load> loads;
  for (const auto* topic : view.topics) {
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      const auto& p = topic->partition(partition_id{i});
      for (const broker_id id : p.replicas) {
        auto& load = loads[id];
        ++load.replicas;
        if (id == p.leader) ++load.leaders;
      }
    }
  }
  for (const auto& [id, load] : loads) out.loads.emplace_back(load).broker = id;
}

// Counts unhealthy partitions by symptom, and keeps one example of each.
class degraded_counter {
 public:
  degraded_counter(const statistics_view& view, statistics_response& out) : view_(view), out_(out) {}

  void add(const metadata::topic& topic) {
    const bool has_own = !view_.image->configs(metadata::config_resource::topic, topic.name()).empty();
    const auto configured = has_own ? min_isr_of(topic.name()) : default_min_isr_;
    for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
      const auto& p = topic.partition(partition_id{i});
      const auto min_isr = resolve_min_isr(configured, p.replication_factor());
      const bool has_spare = p.isr.size() < 2 || std::cmp_greater(p.isr.size(), min_isr);
      if (has_spare && p.isr.size() == p.replicas.size() && p.leader == p.replicas[0]) continue;
      set_symptom(p, min_isr);
      const auto [known, is_new] = rows_.try_emplace(symptom_, out_.degraded.size());
      if (is_new) add_example(topic, partition_id{i}, min_isr);
      auto& row = out_.degraded[known->second];
      ++row.count;
      auto& others = row.other_topics;
      if (others.size() < other_topics_max && (others.empty() ? row.topic : others.back()) != topic.name())
        others.emplace_back(topic.name());
    }
  }

 private:
  static constexpr std::size_t detailed_symptoms_max = 1000;
  static constexpr std::size_t other_topics_max = 4;

  std::int32_t min_isr_of(std::string_view topic) const {
    return controller::min_isr_setting(*view_.image, layers_for_topic(*view_.image, view_.server->config, topic));
  }

  void set_symptom(const metadata::partition_state& p, std::int32_t min_isr) {
    const std::int64_t leadership = p.leader.value() < 0 ? 0 : p.leader == p.replicas[0] ? 1 : 2;
    symptom_ = {leadership,
                static_cast<std::int64_t>(p.effective_min_isr(min_isr)),
                std::ssize(p.replicas),
                std::ssize(p.isr),
                std::ssize(p.adding_replicas),
                std::ssize(p.lost_replicas)};
    if (rows_.size() >= detailed_symptoms_max) return;
    for (const broker_id id : p.replicas) {
      if (leadership == 0 || !p.isr.contains(id)) symptom_.push_back(id.value());
    }
  }

  void add_example(const metadata::topic& topic, partition_id id, std::int32_t min_isr) {
    const auto copy = [](const metadata::broker_list& ids) { return std::vector(ids.begin(), ids.end()); };
    const auto& p = topic.partition(id);
    auto& row = out_.degraded.emplace_back();
    row.topic = topic.name();
    row.partition = id;
    row.leader = p.leader;
    row.min_in_sync = min_isr;
    row.replicas = copy(p.replicas);
    row.in_sync = copy(p.isr);
    row.offline = copy(p.lost_replicas);
    row.eligible = copy(p.elr);
    row.last_known_eligible = copy(p.leader == broker_id{} ? p.last_known_elr : metadata::broker_list{});
    row.adding = copy(p.adding_replicas);
  }

  const statistics_view& view_;
  statistics_response& out_;
  std::int32_t default_min_isr_ = min_isr_of("");
  std::vector<std::int64_t> symptom_;
  std::map<std::vector<std::int64_t>, std::size_t> rows_;
};

}  // namespace

void add_catalog(const statistics_view& view, statistics_response& out) {
  out.cluster_id = view.image->cluster_id();
  for (const auto& [id, b] : view.image->brokers()) (b->fenced ? out.fenced_brokers : out.live_brokers).push_back(id);
  if (view.query.include_topics) {
    out.topics.reserve(view.topics.size());
    for (const auto* topic : view.topics) out.topics.push_back(catalog_entry(*topic));
  }
  for (const auto& group : view.groups) add_to_catalog(view, group, out);
  if (view.query.include_loads) add_broker_loads(view, out);
  if (!view.query.include_health) return;
  degraded_counter degraded(view, out);
  // Application topics make better examples than internal ones.
  for (const bool internal : {false, true}) {
    for (const auto* topic : view.topics) {
      if (controller::is_internal_topic(topic->name()) == internal) degraded.add(*topic);
    }
  }
}

}  // namespace jackdaw::broker
