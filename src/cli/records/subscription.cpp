#include "subscription.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "jackdaw/admin/offsets.hpp"
#include "kit/java_pattern.hpp"

namespace jackdaw::cli {

subscription::subscription(context& ctx, const reading_options& options) : ctx_(ctx), options_(options) {
  if (options.pattern) pattern_ = compile_java_pattern(*options.pattern);
}

bool subscription::is_wanted(const net::topic_metadata& topic) const {
  if (!pattern_) return std::ranges::count(options_.member.topics, topic.name) != 0;
  return (!topic.is_internal || options_.matches_internal_topics) && RE2::FullMatch(topic.name, *pattern_);
}

void subscription::wait_for(const std::string& what) {
  if (std::exchange(awaited_, what) != what) ctx_.note("waiting for " + what);
  next_refresh_ = net::client::clock::now() + retry_pause;
}

void subscription::refresh() {
  if (net::client::clock::now() < next_refresh_) return;
  auto& client = ctx_.client();
  const auto names = pattern_ ? std::nullopt : std::optional(options_.member.topics);
  if (const auto fresh = client.refresh_metadata(names, options_.may_create_topics); !fresh) {
    if (fresh.error().code != errc::closed && fresh.error().code != errc::timed_out) throw failure(fresh.error());
    return wait_for("a broker: " + fresh.error().detail);
  }
  next_refresh_ = net::client::clock::now() + options_.metadata_age_max;
  is_known_ = true;
  partitions_.clear();
  for (const auto& [name, topic] : client.metadata().topics()) {
    if (!is_wanted(topic)) continue;
    if (topic.error != protocol::error_code::none && !is_retriable(topic.error))
      throw refused("topic '" + name + "'", topic.error);
    auto all = all_partitions(topic);
    if (options_.partition) std::erase_if(all, [this](partition_id p) { return p != *options_.partition; });
    if (!all.empty()) {
      partitions_[name] = std::move(all);
    } else {
      const auto part = options_.partition ? " partition " + std::to_string(options_.partition->value()) : "";
      wait_for("topic '" + name + "'" + part + ", which does not exist yet");
    }
  }
}

std::vector<std::string> subscription::topics() const {
  if (!pattern_) return options_.member.topics;
  std::vector<std::string> names;
  for (const auto& [name, unused] : partitions_) names.push_back(name);
  return names;
}

bool may_pass(const failure& why) noexcept {
  return why.code == protocol::error_code::none ? why.status != exit_status::usage : is_retriable(why.code);
}

}  // namespace jackdaw::cli
