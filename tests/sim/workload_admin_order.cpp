// An admin client that creates, reconfigures and deletes one topic name, and retries each request through other
// brokers. The committed metadata must pass through its changes in order.
#include <fmt/format.h>

#include <memory>
#include <string>

#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "workload_stepwise.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr option_rule admin_order_options[] = {{"every", option_type::wait, "20ms-200ms"},
                                               {"deletes", option_type::percent, "30%"},
                                               {"request_timeout", option_type::wait, "2s"}};

// Changes are numbered. A creation or a configuration change stores its number in the topic's configuration.
class admin_order final : public stepwise {
 public:
  admin_order(world& w, const scenario_line& line) : stepwise(w, line), topic_(fmt::format("ordered-{}", line.number)) {
    request_timeout_ = options_.wait("request_timeout", random_);
  }
  void start() override {
    stepwise::start();
    watch();
  }
  std::string what_is_left() const override { return describe_change() + " does not succeed"; }

 private:
  enum class change : std::uint8_t { create, configure, remove };
  static constexpr std::string_view number_config = "max.message.bytes";

  std::string describe_change() const {
    const auto* api = change_ == change::create   ? "CreateTopics"
                      : change_ == change::remove ? "DeleteTopics"
                                                  : "IncrementalAlterConfigs";
    return fmt::format("change {} of topic {} ({})", number_, topic_, api);
  }

  void next() override {
    ++number_;
    if (change_ == change::remove) {
      change_ = change::create;
    } else {
      change_ = options_.happens("deletes", random_) ? change::remove : change::configure;
    }
    if (change_ == change::remove) last_deletion_ = number_;
    is_retry_ = false;
    send();
  }
  void send() {
    const auto value = std::to_string(number_);
    if (change_ == change::create) return send_create(value);
    if (change_ == change::configure) return send_configure(value);
    protocol::delete_topics_request request;
    request.topic_names = {topic_};
    request.timeout_ms = 2'000;
    ask<protocol::delete_topics_response>(5, request, [this](const auto* r) {
      on_response(r == nullptr ? error_code::network_exception : r->responses.at(0).error_code);
    });
  }
  void send_create(const std::string& value) {
    protocol::create_topics_request request;
    auto& topic = request.topics.emplace_back();
    topic.name = topic_;
    topic.num_partitions = 1;
    topic.replication_factor = 1;
    topic.configs.push_back({number_config, value, {}});
    request.timeout_ms = 2'000;
    ask<protocol::create_topics_response>(5, request, [this](const auto* r) {
      on_response(r == nullptr ? error_code::network_exception : r->topics.at(0).error_code);
    });
  }
  void send_configure(const std::string& value) {
    protocol::incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 2;  // TOPIC
    resource.resource_name = topic_;
    auto& config = resource.configs.emplace_back();
    config.name = number_config;
    config.config_operation = 0;  // SET
    config.value = value;
    ask<protocol::incremental_alter_configs_response>(1, request, [this](const auto* r) {
      on_response(r == nullptr ? error_code::network_exception : r->responses.at(0).error_code);
    });
  }

  void on_response(error_code code) {
    world_.told().say(0, world_.time().now(), fmt::format("{}: {}", describe_change(), protocol::name_of(code)));
    const bool is_conflict = code == error_code::topic_already_exists || code == error_code::unknown_topic_or_partition;
    if (code != error_code::none && !is_conflict) {
      is_retry_ = true;
      return again([this] { send(); });
    }
    if (is_conflict && (!is_retry_ || change_ == change::configure)) return report_stale_response(code);
    await_commit(code, world_.time().now() + std::chrono::seconds(20));
  }
  // If the controller has crashed since it responded, no node may know yet that the change is committed.
  void await_commit(error_code code, duration deadline) {
    check_order();
    if (applied_ == number_) return done();
    if (world_.time().now() >= deadline) return report_stale_response(code);
    again([this, code, deadline] { await_commit(code, deadline); });
  }
  void report_stale_response(error_code code) {
    world_.violated("admin responses are current", fmt::format("{} got {}, but the last committed change is {}",
                                                               describe_change(), protocol::name_of(code), applied_));
  }

  void watch() {
    check_order();
    world_.time().after(std::chrono::milliseconds(10), [this] { watch(); });
  }
  void check_order() {
    world_.remember_newest_image();
    const auto& image = *world_.newest_image();
    const auto& configs = image.configs(metadata::config_resource::topic, topic_);
    const auto found = configs.find(std::string(number_config));
    const int current = found == configs.end() ? last_deletion_ : std::stoi(found->second);
    if (current < applied_) {
      world_.violated("admin requests take effect in order",
                      fmt::format("change {} of topic {} took effect after change {}", current, topic_, applied_));
    }
    applied_ = current;
  }

  std::string topic_;
  change change_ = change::remove;
  int number_ = 0;         // of the last change that was sent
  int last_deletion_ = 0;  // that was sent
  int applied_ = 0;
  bool is_retry_ = false;
};

}  // namespace

const workload_kind admin_order_workload{{"admin_order", admin_order_options},
                                         [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                           return std::make_unique<admin_order>(w, line);
                                         }};

}  // namespace jackdaw::sim
