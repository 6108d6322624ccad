#include "remote_snapshots.hpp"

#include <algorithm>
#include <chrono>

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "entry/remote_groups.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/restore/snapshots.hpp"
#include "member/cluster_member.hpp"
#include "partitions/tiering_activity.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration snapshot_check_interval = std::chrono::seconds(5);

struct uploaded_state {
  metadata::image_ptr image;
  std::size_t schema_bytes = 0;
  time_point at;

  // Without these changes, uploaded records would be unknown, undecodable or unprotected after a restore, or a promoted
  // topic would be a mirror again. Enabling or disabling tiering changes a config.
  bool lacks_definitions_of(const uploaded_state& next) const {
    return schema_bytes != next.schema_bytes || image->partition_count() != next.image->partition_count() ||
           !image->all_configs().is_same(next.image->all_configs()) || !image->acls().is_same(next.image->acls()) ||
           !image->credentials().is_same(next.image->credentials()) || !image->links().is_same(next.image->links()) ||
           !image->mirrors().is_same(next.image->mirrors());
  }
};

// A broker without a quorum leader may have been replaced, and its stale snapshot would become the newest.
bool can_upload_snapshot(shard_state& s) {
  const auto* node = s.metadata->raft();
  return node != nullptr && node->leader() != broker_id{} && s.metadata->is_up_to_date() &&
         s.pools().remote_marker == marker_state::present;
}

// With a partial copy of the metadata log, the groups can be slightly newer than the image. A restore tolerates that:
// it clamps offsets to the restored logs and assigns new producer IDs. Offsets and transactions always match each
// other.
task<result<void>> upload_committed_state(shard_state& s) {
  const auto image = s.metadata->committed();
  auto parts = s.metadata->state().parts().share();
  const coordinator::state_filter everything{.include_groups = true, .include_transactions = true};
  auto groups = co_await read_current_groups(s, everything);
  if (!groups) co_return fail(errc::unreachable, "the active controller did not return the offsets and transactions");
  parts.groups = std::move(*groups);
  const restore::record_source others = [&parts](const auto& yield) { parts.for_each_record(yield); };
  const auto store = s.server().remote_store;
  const auto now = s.now.wall;
  co_return co_await on_worker(s, work_class::remote_control, [&] {
    auto uploaded = restore::upload_snapshot(*store, *image, others, now);
    parts.groups = coordinator::group_table();  // too large to free on shard 0
    return uploaded;
  });
}

}  // namespace

task<> upload_snapshots(shard_state& control_shard) {
  auto& s = control_shard;
  const auto interval = duration_of_ms(s.config().remote.snapshot_interval_ms);
  const auto period = std::min(interval, snapshot_check_interval);
  say_once errors(say_once_limits{.again_after = std::chrono::minutes(1)});
  for (uploaded_state last;;) {
    co_await pause(s, period);
    auto& activity = s.partitions.tiering_counters();
    uploaded_state next{s.metadata->committed(), s.metadata->state().schemas().bytes(), s.now.steady};
    if (!s.is_let_in(*next.image) || metadata::maintenance_broker(*next.image) != s.node_id() ||
        next.image->remote_roots().empty()) {
      last = {};
      activity.snapshot_current_at.reset();
      continue;
    }
    const bool is_current = last.image && last.image->position() == next.image->position();
    if (is_current || !activity.snapshot_current_at) activity.snapshot_current_at = next.at;
    const bool is_due = !last.image || next.at - last.at >= interval || last.lacks_definitions_of(next);
    if (is_current || !is_due || !can_upload_snapshot(s)) continue;
    const auto uploaded = co_await upload_committed_state(s);
    if (uploaded) {
      activity.snapshot_current_at = next.at;
      last = std::move(next);
    } else if (uploaded.error().code != errc::closed) {
      activity.events.add<metrics::metric::remote_snapshot_errors>();
      if (errors.should_say({}, s.now.steady))
        s.log(log_level::warning, "Metadata snapshot upload failed; retrying: " + uploaded.error().detail);
    }
  }
}

}  // namespace jackdaw::broker
