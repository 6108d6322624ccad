// A share group's settings as a whole.
#include "jackdaw/base/config_share.hpp"

#include <algorithm>
#include <string_view>

#include "jackdaw/base/config_lookup.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

std::int32_t bounded(const std::string& name, const config_layers& layers) {
  const auto least = setting<std::int32_t>(config_scope::broker, "group.share.min." + name, layers);
  const auto most = setting<std::int32_t>(config_scope::broker, "group.share.max." + name, layers);
  return std::clamp(setting<std::int32_t>(config_scope::group, "share." + name, layers), least, std::max(least, most));
}

// The whole milliseconds of a duration PnDTnHnMn.nS, which was checked when it was set.
std::int64_t iso_duration_ms(std::string_view s) {
  std::int64_t sum = 0;
  for (std::size_t at = 0; at < s.size();) {
    const auto end = s.find_first_not_of("0123456789.", at);
    if (end == at) {  // P, T
      ++at;
      continue;
    }
    if (end == std::string_view::npos) break;
    const auto number = config_text::to_number<double>(s.substr(at, end - at)).value_or(0);
    const double unit_ms = s[end] == 'D' ? 86'400'000 : s[end] == 'H' ? 3'600'000 : s[end] == 'M' ? 60'000 : 1000;
    constexpr double most = 9e18;
    sum = static_cast<std::int64_t>(std::min(most, static_cast<double>(sum) + number * unit_ms));
    at = end + 1;
  }
  return sum;
}

share_start start_of(const std::string& text) {
  constexpr std::string_view prefix = "by_duration:";
  if (text == "earliest") return {share_start::kind::earliest, 0};
  if (!text.starts_with(prefix)) return {share_start::kind::latest, 0};
  return {share_start::kind::since, iso_duration_ms(std::string_view(text).substr(prefix.size()))};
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
