#include "views_feature.hpp"

#include <memory>
#include <utility>

#include "entry/remote_groups.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/base/assert.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

constinit const feature_definition views_feature::definition{
    .attach = [](shard_state& shard) { shard.features.add<views_feature>(shard); }};

views_feature::views_feature(shard_state& shard) : writer(shard, shard.partitions, *this), shard_(shard) {
  shard.internal.emplace(internal_topics{writer});
}

task<state_report> views_feature::next_report() {
  return task_on_shard(shard_, control_shard_id, [to = shard_.id()](shard_state& control_shard) {
    JD_ASSERT(control_shard.metadata != nullptr, to.value());
    auto& state = control_shard.metadata->state();
    state_report report;
    report.changed = state.take_changed(to);
    report.image = state.committed();
    report.position = report.image->position().index;
    report.is_partial = state.groups().is_partial();
    if (report.changed.are_any())
      report.state = std::make_shared<const coordinator::group_table>(state.groups().share());
    if (report.changed.are_all || !report.changed.schemas.empty())
      report.schemas = std::make_shared<const registry::registry_table>(state.schemas().share());
    return report;
  });
}

static_assert(2 * internal_topic_writer::idle_fetch_interval < group_state_session_timeout);

task<std::optional<state_report>> views_feature::fetch_report(state_report previous, coordinator::state_filter filter,
                                                              bool is_awaited) {
  const group_state_query query{std::move(filter), is_awaited, true, previous.session};
  const auto fetched = co_await fetch_group_state(shard_, query);
  if (!fetched || (fetched->is_incremental && previous.state == nullptr)) co_return std::nullopt;
  // A worker may still be comparing the previous table, and share() keeps that unchanged.
  auto table = fetched->is_incremental ? coordinator::group_table(*previous.state).share() : coordinator::group_table();
  state_report report;
  if (!fetched->pages.empty()) {
    auto changed = co_await on_worker(shard_, group_state_workers, [&] { return replay_state(fetched->pages, table); });
    if (!changed) co_return std::nullopt;
    if (fetched->is_incremental) report.changed = std::move(*changed);
  }
  report.changed.are_all = !fetched->is_incremental;
  report.state = std::make_shared<const coordinator::group_table>(std::move(table));
  report.position = fetched->position.index;
  report.session = fetched->session;
  co_return report;
}

void views_feature::leave() {
  shard_.env.post(control_shard_id, [reader = shard_.id()](broker::shard& s) {
    if (s.state().metadata) s.state().metadata->state().leave(reader);
  });
}

}  // namespace jackdaw::broker
