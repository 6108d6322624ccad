#include "jackdaw/link/switchover.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::link {
namespace {

std::string why_wait(const partition_progress& local, const source_offsets& source, duration quiet) {
  if (source.end == no_offset || source.last_stable == no_offset) return "the source did not return its end offset";
  if (local.high_watermark == no_offset) return "the mirror has no leader that responds";
  if (!local.error.empty()) return local.error;
  if (local.source_end == no_offset) return "the mirror has not fetched from the source yet";
  if (local.source_end != source.end) return "the source is still receiving or replicating writes";
  if (duration_of_ms(local.idle_ms) < quiet) {
    return fmt::format("the source received writes in the last {} ms",
                       std::chrono::duration_cast<std::chrono::milliseconds>(quiet).count());
  }
  if (source.last_stable < source.end)
    return fmt::format("a transaction is open at the source since offset {}", source.last_stable.value());
  if (local.log_end != source.end) return "the mirror is still copying records";
  return local.high_watermark == source.end ? "" : "the mirror's followers are still copying records";
}

}  // namespace

topic_lag lag_of(std::span<const partition_progress> partitions) {
  topic_lag out;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const auto& p = partitions[i];
    if (out.error.empty() && !p.error.empty()) out.error = fmt::format("partition {}: {}", i, p.error);
    out.open_transactions += p.last_stable < p.high_watermark ? 1 : 0;
    out.ms = std::max(out.ms, p.lag_ms);
    if (p.source_end == no_offset || p.log_end == no_offset) {
      ++out.unknown_partitions;
      continue;
    }
    const auto sum = std::max<std::int64_t>(out.records, 0);
    out.records = sum + std::clamp<std::int64_t>(p.source_end - p.log_end, 0, INT64_MAX - sum);
  }
  return out;
}

topic_verdict state_verdict(const metadata::mirror_topic& mirror) {
  if (!mirror.is_read_only()) return {topic_outcome::done, "already promoted"};
  if (mirror.state == metadata::mirror_state::recopying)
    return {topic_outcome::waiting, "the topic is being copied again"};
  if (is_stopped(mirror.state)) {
    return {topic_outcome::rejected,
            fmt::format("the mirror has stopped ({}: {}). For the options, run: jackdaw link describe {}",
                        name_of(mirror.state), mirror.detail, mirror.link)};
  }
  return {};
}

topic_verdict failover_verdict(const metadata::mirror_topic& mirror) {
  if (mirror.state == metadata::mirror_state::recopying) {
    return {topic_outcome::ready,
            "a recopy has begun, so partitions may be empty. Their records are in quarantine (jackdaw log orphans)."};
  }
  if (!is_stopped(mirror.state)) return state_verdict(mirror);
  return {topic_outcome::ready, fmt::format("the mirror had stopped ({}: {})", name_of(mirror.state), mirror.detail)};
}

topic_verdict promotion_verdict(std::span<const partition_progress> local, std::span<const source_offsets> source,
                                duration quiet) {
  if (source.empty()) return {topic_outcome::waiting, "the source's metadata lacks the topic"};
  if (source.size() != local.size()) {
    return {topic_outcome::waiting,
            fmt::format("the source has {} partitions, but the mirror has {}", source.size(), local.size())};
  }
  for (std::size_t i = 0; i < local.size(); ++i) {
    if (const auto why = why_wait(local[i], source[i], quiet); !why.empty())
      return {topic_outcome::waiting, fmt::format("partition {}: {}", i, why)};
  }
  return {};
}

topic_acls::topic_acls(std::vector<metadata::acl> all) : sorted_(std::move(all)) { std::ranges::sort(sorted_); }

bool topic_acls::has_fence(std::string_view topic) const {
  return std::ranges::binary_search(sorted_, fence_of(topic));
}

bool topic_acls::has_resource(metadata::pattern_type pattern, std::string_view name) const {
  const auto resource_of = [](const metadata::acl& a) {
    return std::tuple(a.type, a.pattern, std::string_view(a.name));
  };
  return std::ranges::binary_search(sorted_, std::tuple(metadata::resource_type::topic, pattern, name), {},
                                    resource_of);
}

bool topic_acls::has_any(std::string_view topic) const {
  using metadata::pattern_type;
  for (std::size_t length = 1; length <= topic.size(); ++length) {
    if (has_resource(pattern_type::prefixed, topic.substr(0, length))) return true;
  }
  return has_resource(pattern_type::literal, topic) || has_resource(pattern_type::literal, metadata::any_name);
}

// With allow.everyone.if.no.acl.found, a topic's first ACL denies everything that it does not allow.
topic_verdict fence_verdict(const topic_acls& acls, std::string_view topic) {
  if (acls.has_any(topic)) return {};
  return {topic_outcome::rejected,
          "the topic has no ACL at the source, so a fence would also block its consumers and this link. Add ACLs that "
          "allow them, or stop the producers and promote with --no-fence."};
}

std::optional<topic_verdict> failback_verdict(const metadata::image& image, const metadata::topic& local,
                                              const uuid& link, const std::optional<source_origin>& origin) {
  const auto* mirror = image.find_mirror(local.id());
  if (mirror != nullptr && mirror->is_read_only() && mirror->link_id == link)
    return topic_verdict{topic_outcome::done, "already a mirror"};
  if (!origin || origin->cluster_id != image.cluster_id() || origin->topic_id != local.id()) return std::nullopt;
  if (origin->state != metadata::mirror_state::promoted) {
    return topic_verdict{topic_outcome::rejected,
                         "the source's topic is still a mirror of this one. Promote it or fail over there first."};
  }
  if (mirror != nullptr && !mirror->is_read_only() && mirror->promoted_epoch > origin->promoted_epoch) {
    return topic_verdict{
        topic_outcome::rejected,
        "the topic was promoted here last, so this cluster is its primary. Run the failback on the other cluster."};
  }
  if (origin->promoted_epoch < leader_epoch{1})
    return topic_verdict{topic_outcome::rejected, "the source returned an invalid leader epoch"};
  return topic_verdict{};
}

std::optional<metadata::fork_point> fork_point_of(const metadata::fork_point& before_promotion,
                                                  const source_offsets& source) {
  if (before_promotion.end < offset{0} || source.start < offset{0} || before_promotion.end > source.end)
    return std::nullopt;
  // The source forgets epochs with their records, and then returns its log start offset instead of the real fork.
  if (before_promotion.end <= source.start) return metadata::fork_point{leader_epoch{}, offset{0}};
  return before_promotion;
}

}  // namespace jackdaw::link
