// Operators of a cluster that was started from copied or older disks. Neither retries a request: each decides again
// from the cluster's state.
#include <algorithm>
#include <initializer_list>
#include <memory>
#include <optional>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "tiering/tiering_pools.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

class periodic_operator : public workload {
 public:
  periodic_operator(world& w, const scenario_line& line)
      : world_(w),
        options_(line.options),
        random_(w.source(static_cast<std::uint64_t>(line.number) * 1000)),
        client_(w.time(), w.net(), w.next_client()) {}

  void start() override {
    world_.time().after(options_.wait("every", random_), [this] {
      act();
      start();
    });
  }

 protected:
  static constexpr std::int32_t timeout_ms = 1'500;
  static constexpr auto response_max = std::chrono::seconds(2);
  using config_change = std::pair<std::string_view, std::optional<std::string_view>>;  // no value: deleted

  virtual void act() = 0;

  void count(const char* what, protocol::error_code code) {
    world_.told().say(0, world_.time().now(), std::string(what) + ": " + std::string(protocol::name_of(code)));
    if (code == protocol::error_code::none) world_.struck(what);
  }

  void alter_configs(const char* what, metadata::config_resource type, std::string_view name,
                     std::initializer_list<config_change> changes) {
    protocol::incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(type);
    resource.resource_name = name;
    for (const auto& [key, value] : changes) {
      auto& config = resource.configs.emplace_back();
      config.name = key;
      config.config_operation = value ? 0 : 1;
      config.value = value;
    }
    using response = protocol::incremental_alter_configs_response;
    client_.call<response>(world_.any_broker(random_), 1, request, response_max, [this, what](const response* r) {
      if (r != nullptr) count(what, r->responses.at(0).error_code);
    });
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
};

constexpr option_rule destroy_options[] = {{"every", option_type::wait, "100ms-500ms"},
                                           {"deletes", option_type::percent, "5%"}};

// Does everything that makes a cluster delete remote objects.
class topic_destroyer final : public periodic_operator {
 public:
  using periodic_operator::periodic_operator;
  void finish() override { is_finished_ = true; }
  bool is_finished() const override { return is_finished_; }
  bool is_writer() const override { return true; }
  std::string what_is_left() const override { return {}; }

 private:
  void act() override {
    const auto image = world_.newest_image();
    std::vector<const metadata::topic*> topics;
    for (const auto& [id, topic] : image->topics()) topics.push_back(&*topic);
    if (is_finished_ || topics.empty()) return;
    const auto& topic = *topics[random_.below(topics.size())];
    if (options_.happens("deletes", random_)) return random_.one_in(3) ? disable_tiering(topic) : delete_topic(topic);
    if (!random_.one_in(4)) return delete_records(topic);
    alter_configs("destroy: retention shortened", metadata::config_resource::topic, topic.name(),
                  {{"retention.ms", "500"}});
  }

  void disable_tiering(const metadata::topic& topic) {
    alter_configs("destroy: tiering disabled", metadata::config_resource::topic, topic.name(),
                  {{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}});
  }

  void delete_records(const metadata::topic& topic) {
    const partition_id p{static_cast<std::int32_t>(span_of{0, topic.partition_count() - 1}.draw(random_))};
    const auto leader = topic.partition(p).leader;
    if (leader == broker_id{}) return;
    protocol::delete_records_request request;
    request.timeout_ms = timeout_ms;
    auto& entry = request.topics.emplace_back();
    entry.name = topic.name();
    entry.partitions.push_back({p, offset{-1}, {}});  // up to the high watermark
    using response = protocol::delete_records_response;
    client_.call<response>(leader, 2, request, response_max, [this](const response* r) {
      if (r != nullptr) count("destroy: records deleted", r->topics.at(0).partitions.at(0).error_code);
    });
  }

  void delete_topic(const metadata::topic& topic) {
    protocol::delete_topics_request request;
    request.timeout_ms = timeout_ms;
    request.topics.emplace_back().topic_id = topic.id();
    using response = protocol::delete_topics_response;
    client_.call<response>(world_.any_broker(random_), 6, request, response_max, [this](const response* r) {
      if (r != nullptr) count("destroy: topic deleted", r->responses.at(0).error_code);
    });
  }

  bool is_finished_ = false;
};

constexpr option_rule move_root_options[] = {{"every", option_type::wait, "300ms-2s"},
                                             {"takes_over", option_type::percent, "0%"}};

// Follows "Copies of a cluster" in the manual.
class root_mover final : public periodic_operator {
 public:
  root_mover(world& w, const scenario_line& line)
      : periodic_operator(w, line), takes_over_(options_.happens("takes_over", random_)) {}
  void finish() override {}
  bool is_finished() const override { return all_report(broker::owner_state::owned) && !needs_takeover(); }
  std::string what_is_left() const override {
    return needs_takeover() ? "the inherited roots are not taken over" : "a broker does not own the root";
  }

 private:
  // One broker's report can also mean that it is cut off.
  bool all_report(broker::owner_state state) const {
    return std::ranges::all_of(world_.brokers(), [state](const auto& n) {
      return n->is_serving() && broker::tiering_pools_of(n->state(0)).remote_owner == state;
    });
  }
  // Only the original's operator dismisses one.
  std::string listed_dispute() const {
    if (world_.layout().is_copy || !all_report(broker::owner_state::owned)) return {};
    for (const auto& n : world_.brokers()) {
      auto key = broker::tiering_pools_of(n->state(0)).remote_root.lock()->dispute;
      if (!key.empty() && key != n->state(0).dynamic.remote.dismissed_dispute) return key;
    }
    return {};
  }
  bool needs_takeover() const {
    const auto& image = *world_.newest_image();
    return takes_over_ && image.remote_roots().size() > 1 && !image.claim().owns_inherited;
  }

  void act() override {
    constexpr std::string_view read_only = "jackdaw.remote.storage.read.only.root";
    const auto image = world_.newest_image();
    if (!image || image->remote_roots().empty()) return;
    if (all_report(broker::owner_state::other)) {
      // The brokers may not have applied the newest root yet.
      const auto& root = world_.brokers().front()->state(0).image->remote_roots().back();
      alter_configs("root: read.only.root set", metadata::config_resource::broker, "", {{read_only, root}});
    } else if (const auto dispute = listed_dispute(); !dispute.empty()) {
      alter_configs("root: dispute dismissed", metadata::config_resource::broker, "",
                    {{"jackdaw.remote.storage.dismissed.dispute", dispute}});
    } else if (needs_takeover() && all_report(broker::owner_state::owned)) {
      alter_configs("root: delete.inherited set", metadata::config_resource::broker, "",
                    {{read_only, std::nullopt}, {"jackdaw.remote.storage.delete.inherited", "true"}});
    }
  }

  bool takes_over_;
};

template <class Operator>
std::unique_ptr<workload> make_operator(world& w, const scenario_line& line) {
  return std::make_unique<Operator>(w, line);
}

}  // namespace

const workload_kind destroy_workload{{"destroy", destroy_options}, make_operator<topic_destroyer>};
const workload_kind move_root_workload{{"move_root", move_root_options}, make_operator<root_mover>};

}  // namespace jackdaw::sim
