// A share group's settings as a whole.
#include "jackdaw/base/config_share.hpp"

#include <algorithm>
#include <string_view>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/iso_8601.hpp"

namespace jackdaw {
namespace {

std::int32_t bounded(const std::string& name, const config_layers& layers) {
  const auto least = setting<std::int32_t>(config_scope::broker, "group.share.min." + name, layers);
  const auto most = setting<std::int32_t>(config_scope::broker, "group.share.max." + name, layers);
  return std::clamp(setting<std::int32_t>(config_scope::group, "share." + name, layers), least, std::max(least, most));
}

share_start start_of(const std::string& text) {
  constexpr std::string_view prefix = "by_duration:";
  if (text == "earliest") return {share_start::kind::earliest, 0};
  if (!text.starts_with(prefix)) return {share_start::kind::latest, 0};
  constexpr std::int64_t ms_max = 9'000'000'000'000'000'000;
  const auto parsed = parse_iso_duration(std::string_view(text).substr(prefix.size()), iso_syntax::argument);
  JD_ASSERT(parsed.has_value(), text);  // setting() returns only valid values.
  return {share_start::kind::since, std::min(iso_duration_ms(*parsed).value_or(ms_max), ms_max)};
}

}  // namespace

share_config effective_share_config(const config_layers& layers) {
  share_config c;
  c.heartbeat_interval_ms = bounded("heartbeat.interval.ms", layers);
  c.session_timeout_ms = bounded("session.timeout.ms", layers);
  c.max_size = setting<std::int32_t>(config_scope::broker, "group.share.max.size", layers);
  c.record_lock_duration_ms = bounded("record.lock.duration.ms", layers);
  c.delivery_count_limit = bounded("delivery.count.limit", layers);
  c.partition_max_record_locks = bounded("partition.max.record.locks", layers);
  c.renew_acknowledge_enable = setting<bool>(config_scope::group, "share.renew.acknowledge.enable", layers);
  c.read_committed = setting<std::string>(config_scope::group, "share.isolation.level", layers) == "read_committed";
  c.start = start_of(setting<std::string>(config_scope::group, "share.auto.offset.reset", layers));
  c.dead_letter_topic = setting<std::string>(config_scope::group, "errors.deadletterqueue.topic.name", layers);
  c.copy_dead_letters = setting<bool>(config_scope::group, "errors.deadletterqueue.copy.record.enable", layers);
  return c;
}

}  // namespace jackdaw
