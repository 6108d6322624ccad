// AlterConfigs (all of a resource's settings anew) and IncrementalAlterConfigs (KIP-339).
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "entry/own_requests.hpp"
#include "handlers/decisions.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/records/dead_letter_queue.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using alter_change = change<protocol::alter_configs_request, std::vector<controller::altered_resource>>;
using increment_change = change<protocol::incremental_alter_configs_request, std::vector<controller::altered_resource>>;
using requested_resource = protocol::incremental_alter_configs_request::alter_configs_resource;
using replaced_resource = protocol::alter_configs_request::alter_configs_resource;

template <class Response, class Change>
void answer(Change& c) {
  Response message;
  for (const auto& resource : c.reply) {
    auto& row = message.responses.emplace_back();
    row.resource_type = resource.type;
    row.resource_name = resource.name;
    row.error_code = resource.outcome.code;
    row.error_message = sentence_of(*c.r, resource.outcome);
    if (!resource.outcome.ok()) continue;
    for (const auto& note : resource.notes) c.r->home().log(log_level::warning, resource.name + ": " + note);
  }
  c.r->respond(message);
}

// ---- loggers (KIP-412): not cluster state, each broker has its own

enum class config_operation : std::int8_t { set = 0, remove = 1, append = 2, subtract = 3 };

bool is_level(std::string_view text) {
  constexpr std::array<std::string_view, 6> levels{"FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"};
  return std::find(levels.begin(), levels.end(), text) != levels.end();
}

controller::verdict check_logger(const logger_control& control,
                                 const protocol::incremental_alter_configs_request::alterable_config& c) {
  const auto all = control.loggers();
  const bool known = std::any_of(all.begin(), all.end(), [&c](const auto& l) { return l.name == c.name; });
  if (!known) {
    std::string names;
    for (const auto& l : all) names += (names.empty() ? "" : ", ") + l.name;
    return controller::refuse(error_code::invalid_config,
                              fmt::format("Logger {} does not exist! Valid loggers: {}", c.name, names));
  }
  switch (static_cast<config_operation>(c.config_operation)) {
    case config_operation::set:
      if (is_level(c.value.value_or(""))) return {};
      return controller::refuse(
          error_code::invalid_config,
          fmt::format("Cannot set the log level of {} to {} as it is not a supported log level. Valid log levels are "
                      "DEBUG, ERROR, FATAL, INFO, TRACE, WARN",
                      c.name, c.value.value_or("null")));
    case config_operation::remove:
      if (c.name != "root") return {};
      return controller::refuse(error_code::invalid_request,
                                "Removing the log level of the root logger is not allowed");
    default:
      return controller::refuse(error_code::invalid_request,
                                fmt::format("{} operation is not allowed for the BROKER_LOGGER resource",
                                            c.config_operation == 2 ? "APPEND" : "SUBTRACT"));
  }
}

bool is_logger(const requested_resource& resource) {
  return resource.resource_type == static_cast<std::int8_t>(metadata::config_resource::broker_logger);
}

// Nothing for a resource that is no broker.
std::optional<broker_id> broker_of(std::int8_t type, std::string_view name) {
  if (type != static_cast<std::int8_t>(metadata::config_resource::broker)) return std::nullopt;
  std::int32_t id = 0;
  const auto [end, problem] = std::from_chars(name.data(), name.data() + name.size(), id);
  if (problem != std::errc{} || end != name.data() + name.size()) return std::nullopt;
  return broker_id{id};
}

// A broker takes changes of its own settings only, although the controller decides about them.
bool is_of_another_broker(std::int8_t type, std::string_view name, broker_id self) {
  return broker_of(type, name).value_or(self) != self;
}

bool is_answered_here(const requested_resource& resource, broker_id self) {
  // Any broker forwards a cordon, because the broker to decommission can be down.
  if (resource.configs.size() == 1 && resource.configs[0].name == controller::cordon_key) return is_logger(resource);
  return is_logger(resource) || is_of_another_broker(resource.resource_type, resource.resource_name, self);
}
// AlterConfigs knows no loggers.
bool is_answered_here(const replaced_resource& resource, broker_id self) {
  return is_of_another_broker(resource.resource_type, resource.resource_name, self);
}

controller::verdict refuse_another(broker_id self, std::string_view name) {
  return controller::refuse(error_code::invalid_request,
                            fmt::format("Unexpected broker id, expected {}, but received {}", self.value(), name));
}

std::string level_of_logger(const logger_control& control, std::string_view name) {
  for (const auto& logger : control.loggers()) {
    if (logger.name == name) return logger.level;
  }
  return {};
}

controller::verdict alter_here(const request& r, const replaced_resource& resource, bool) {
  return refuse_another(r.home().node_id(), resource.resource_name);
}

controller::verdict alter_here(const request& r, const requested_resource& resource, bool validate_only) {
  auto& shard = r.home();
  if (resource.resource_name != std::to_string(shard.node_id().value()))
    return refuse_another(shard.node_id(), resource.resource_name);
  const auto& control = shard.options.server->loggers;
  if (!control) return {};
  for (const auto& c : resource.configs) {
    if (auto refused = check_logger(*control, c); !refused.ok()) return refused;
  }
  if (validate_only) return {};
  for (const auto& c : resource.configs) {
    events::event changed(events::event_type::config_changed);
    changed.with("resource", "broker-logger").with("key", c.name).with("old", level_of_logger(*control, c.name));
    if (static_cast<config_operation>(c.config_operation) == config_operation::set) {
      control->set_level(c.name, c.value.value_or(""));
    } else {
      control->unset_level(c.name);
    }
    shard.report_event(changed.with("new", level_of_logger(*control, c.name)).with(origin_of(r)));
  }
  return {};
}

// ---- keys and certificates of listeners: only this broker can read their files

using decision_on_configs = controller::decision<std::vector<controller::altered_resource>>;

decision_on_configs dry_run(const shard_state& shard, const protocol::alter_configs_request& asked) {
  return controller::alter_configs(*shard.image, asked, shard.config());
}
decision_on_configs dry_run(const shard_state& shard, const protocol::incremental_alter_configs_request& asked) {
  return controller::incremental_alter_configs(*shard.image, asked, shard.config());
}

// dynamic_config::tls after the request; nothing if that changes none of it.
template <class Request>
std::optional<config_map> changed_tls(const shard_state& shard, Request asked) {
  asked.validate_only = false;
  const auto self = std::to_string(shard.node_id().value());
  auto own = shard.image->configs(metadata::config_resource::broker, self);
  for (const auto& record : dry_run(shard, asked).records) {
    const auto* c = std::get_if<metadata::config_changed>(&record);
    if (c == nullptr || c->type != metadata::config_resource::broker || c->name != self) continue;
    if (c->value) own.insert_or_assign(c->key, *c->value);
    if (!c->value) own.erase(c->key);
  }
  auto layers = layers_for_broker(*shard.image, shard.config());
  layers.dynamic_broker = &own;
  auto tls = effective_dynamic_config(layers).tls;
  return tls == shard.dynamic.tls ? std::nullopt : std::optional(std::move(tls));
}

controller::verdict check_tls(const server_info& server, const config_map& tls) {
  const auto usable = server.check_tls(tls);
  if (usable) return {};
  return controller::refuse(error_code::invalid_request,
                            fmt::format("{}. The listener keeps its current TLS keys. Make sure that broker {} can "
                                        "read and decrypt the new ones, then retry",
                                        usable.error().detail, server.config.node_id.value()));
}

template <class Resource>
bool names_tls(const Resource& resource, broker_id self) {
  return broker_of(resource.resource_type, resource.resource_name) == self &&
         std::any_of(resource.configs.begin(), resource.configs.end(),
                     [](const auto& c) { return controller::key_without_listener(c.name).starts_with("ssl."); });
}

// The resources that this broker answers for; the controller answers for the others.
struct own_part {
  broker_id self;
  controller::verdict on_tls;  // why this broker's own settings are refused

  template <class Resource>
  bool has(const Resource& resource) const {
    return is_answered_here(resource, self) || is_refused(resource);
  }
  template <class Resource>
  bool is_refused(const Resource& resource) const {
    return !on_tls.ok() && broker_of(resource.resource_type, resource.resource_name) == self;
  }
};

template <class Response, class Request>
void answer_with_rest(request& r, const Request& asked, const own_part& own, Response message) {
  for (const auto& resource : asked.resources) {
    if (!own.has(resource)) continue;
    const auto outcome = own.is_refused(resource) ? own.on_tls : alter_here(r, resource, asked.validate_only);
    auto& row = message.responses.emplace_back();
    row.resource_type = resource.resource_type;
    row.resource_name = resource.resource_name;
    row.error_code = outcome.code;
    row.error_message = sentence_of(r, outcome);
  }
  r.respond(message);
}

// Alters the resources that only this broker can alter, and answers for them and, as the controller did, for the
// others. First a worker reads the key files that the request names for listeners of this broker.
template <class Request>
task<> alter_here_and_rest(request_ptr r, Request asked) {
  auto& shard = r->home();
  own_part own{shard.node_id(), {}};
  const auto tls = shard.server().check_tls ? changed_tls(shard, asked) : std::nullopt;
  const auto server = shard.options.server;
  if (tls) own.on_tls = co_await on_worker(shard, work_class::bulk, [&] { return check_tls(*server, *tls); });
  auto rest = asked;
  std::erase_if(rest.resources, [&own](const auto& resource) { return own.has(resource); });
  if (rest.resources.empty()) co_return answer_with_rest(*r, asked, own, typename Request::response());
  const auto client = asker_of(*r);
  auto response = co_await call(shard, to_this_node(client), with_version(r->version(), rest));
  if (!response) co_return r->close_connection(to_string(response.error()));
  answer_with_rest(*r, asked, own, std::move(response->body));
}

template <class Request>
bool has_part_here(const request& r) {
  Request asked;
  if (!r.peek(asked)) return false;
  const auto self = r.home().node_id();
  const bool is_checked = r.is_addressed_here() && r.home().server().check_tls;
  return std::any_of(asked.resources.begin(), asked.resources.end(), [self, is_checked](const auto& resource) {
    return is_answered_here(resource, self) || (is_checked && names_tls(resource, self));
  });
}

// A request that another broker passed on, or that came by a controller's listener, may be about any broker.
bool is_for_brokers(const request& r) {
  const auto* client = r.client();
  return client != nullptr && !client->is_for_controller && r.is_addressed_here();
}

}  // namespace

bool has_part_for_this_broker(const request& r) {
  return r.api().key == protocol::api_key::alter_configs
             ? has_part_here<protocol::alter_configs_request>(r)
             : has_part_here<protocol::incremental_alter_configs_request>(r);
}

void handle_alter_configs(request_ptr r) {
  guard_queues<protocol::alter_configs_request>(*r);
  auto c = decode_change<alter_change>(std::move(r));
  if (!c) return;
  if (is_for_brokers(*c->r) && has_part_for_this_broker(*c->r)) {
    auto& shard = c->r->home();
    return shard.tasks.spawn(alter_here_and_rest(std::move(c->r), std::move(c->asked)));
  }
  run_change(
      std::move(c),
      [](alter_change& it, const metadata::image& image, random_source&) {
        return controller::alter_configs(image, it.asked, it.config());
      },
      answer<protocol::alter_configs_response, alter_change>);
}

void handle_incremental_alter_configs(request_ptr r) {
  guard_queues<protocol::incremental_alter_configs_request>(*r);
  auto c = decode_change<increment_change>(std::move(r));
  if (!c) return;
  const auto& all = c->asked.resources;
  if (std::any_of(all.begin(), all.end(), is_logger) || (is_for_brokers(*c->r) && has_part_for_this_broker(*c->r))) {
    auto& shard = c->r->home();
    return shard.tasks.spawn(alter_here_and_rest(std::move(c->r), std::move(c->asked)));
  }
  run_change(
      std::move(c),
      [](increment_change& it, const metadata::image& image, random_source&) {
        return controller::incremental_alter_configs(image, it.asked, it.config());
      },
      answer<protocol::incremental_alter_configs_response, increment_change>);
}

}  // namespace jackdaw::broker
