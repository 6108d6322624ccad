// The cluster link metrics of a shard. None requires a request to a source or to another broker.
#include <array>

#include "cluster_links.hpp"
#include "link_sync.hpp"
#include "links_feature.hpp"
#include "metrics/chosen_samples.hpp"
#include "mirror_fetcher.hpp"

namespace jackdaw::broker {
namespace {

void add_fetcher_metrics(const shard_context& shard, const std::string& name, const mirror_fetcher& fetcher,
                         chosen_samples& out) {
  struct lag {
    double records = 0;
    duration time{};
    double skipped = 0;
  };
  std::map<uuid, lag> topics;
  std::int64_t failing = 0;
  fetcher.partitions().for_each_status(shard.now.steady, [&](const link::fetch_status& s) {
    if (!s.is_active) return;
    auto& sum = topics[s.key.topic];
    if (s.mirror_end != no_offset && s.source_end > s.mirror_end)
      sum.records += static_cast<double>(s.source_end - s.mirror_end);
    sum.time = std::max(sum.time, s.lag);
    const auto* mirror = shard.image->find_mirror(s.key.topic);
    if (mirror != nullptr) sum.skipped += static_cast<double>(mirror->skips_of(s.key.partition).offsets);
    failing += s.error.empty() ? 0 : 1;
  });
  for (const auto& [id, sum] : topics) {
    const auto labels = out.keep({name, fetcher.partitions().name_of(id)});
    out.add(metric::link_lag_records, sum.records, labels);
    out.add(metric::link_lag_seconds, std::chrono::duration<double>(sum.time).count(), labels);
    out.add(metric::link_skipped_offsets, sum.skipped, labels);
  }
  out.add(metric::link_failing_partitions, failing, out.keep({name}));
}

void add_coordinator_metrics(const shard_context& shard, const std::string& name,
                             const cluster_links::link_parts& parts, chosen_samples& out) {
  using metadata::mirror_state;
  std::array<std::int64_t, static_cast<std::size_t>(mirror_state::recopying) + 1> counts{};
  for (const auto& [id, mirror] : shard.image->mirrors()) {
    if (mirror->link_id == parts.stored->id) ++counts.at(static_cast<std::size_t>(mirror->state));
  }
  for (std::size_t i = 0; i < counts.size(); ++i)
    out.add(metric::link_mirrors, counts[i], out.keep({name, std::string_view(name_of(static_cast<mirror_state>(i)))}));
  const auto labels = out.keep({name});
  out.add(metric::link_paused, parts.stored->is_paused, labels);
  if (!parts.stored->is_paused)
    out.add(metric::link_sync_age, std::chrono::duration<double>(parts.sync->time_without_sync()).count(), labels);
}

}  // namespace

task<> links_feature::add_metrics(chosen_samples* out) {
  if (!links_) co_return;
  for (const auto& [name, parts] : links_->links()) {
    out->add(metric::link_received_bytes, parts.received_bytes, out->keep({name}));
    if (parts.fetcher && !parts.stored->is_paused) add_fetcher_metrics(shard_, name, *parts.fetcher, *out);
    if (parts.sync) add_coordinator_metrics(shard_, name, parts, *out);
  }
}

}  // namespace jackdaw::broker
