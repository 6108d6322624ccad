#include "jackdaw/coordinator/streams/streams_settings.hpp"

#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::coordinator {

streams_settings streams_settings_of(const std::string& group, const metadata::image& image,
                                     const config_map* brokers) {
  using metadata::config_resource;
  const config_layers layers{
      .resource = &image.configs(config_resource::group, group),
      .dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource),
      .static_broker = brokers};
  constexpr auto scope = config_scope::group;
  streams_settings s;
  s.session_timeout_ms = setting<std::int32_t>(scope, "streams.session.timeout.ms", layers);
  s.heartbeat_interval_ms = setting_if_set<std::int32_t>(scope, "streams.heartbeat.interval.ms", layers);
  s.initial_rebalance_delay_ms = setting<std::int32_t>(scope, "streams.initial.rebalance.delay.ms", layers);
  s.assignment_interval_ms = setting_if_set<std::int32_t>(scope, "streams.assignment.interval.ms", layers);
  s.standby_replicas = setting<std::int32_t>(scope, "streams.num.standby.replicas", layers);
  s.warmup_replicas = setting<std::int32_t>(scope, "streams.num.warmup.replicas", layers);
  s.acceptable_recovery_lag = setting<std::int64_t>(scope, "streams.acceptable.recovery.lag", layers);
  s.task_offset_interval_ms = setting<std::int32_t>(scope, "streams.task.offset.interval.ms", layers);
  s.rack_tags = setting<config_list>(scope, "streams.rack.aware.assignment.tags", layers);
  s.max_size = setting<std::int32_t>(config_scope::broker, "group.streams.max.size", layers);
  return s;
}

}  // namespace jackdaw::coordinator
