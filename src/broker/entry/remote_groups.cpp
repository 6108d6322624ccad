#include "remote_groups.hpp"

#include <memory>
#include <utility>

#include "broker_calls.hpp"
#include "jackdaw/protocol/messages/fetch_group_state.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

// On shard 0. The offsets stay encoded, which takes a fraction of a table's memory.
struct remote_group_cache {
  using state_ptr = std::shared_ptr<const fetched_group_state>;
  // The latest responses without a group or topic filter.
  state_ptr led_offsets;
  state_ptr all_offsets;
  bool has_groups = false;
  bool has_transactions = false;
  time_point next_probe{};

  static remote_group_cache& on(shard_state& control_shard) {
    if (!control_shard.group_cache) control_shard.group_cache = std::make_shared<remote_group_cache>();
    return *control_shard.group_cache;
  }
  state_ptr& offsets_for(const coordinator::state_filter& filter) {
    return filter.leader == broker_id{} ? all_offsets : led_offsets;
  }
};

namespace {

// Below the console's timeout for a broker.
constexpr duration recent_offsets_timeout = std::chrono::seconds(2);
// Every Metadata request for all topics asks about the internal topics that do not exist.
constexpr duration state_probe_interval = std::chrono::seconds(2);
constexpr duration state_probe_timeout = std::chrono::milliseconds(500);

protocol::fetch_group_state_request group_state_request_for(const group_state_query& query) {
  const auto& filter = query.filter;
  protocol::fetch_group_state_request r;
  r.session_id = query.session;
  r.keep_session = query.keep_session;
  r.confirm_leadership = query.confirm_leadership;
  r.include_groups = filter.include_groups;
  r.include_offsets = filter.include_offsets;
  r.include_transactions = filter.include_transactions;
  if (filter.group) r.group = *filter.group;
  if (filter.topic) r.topic = *filter.topic;
  r.leader_id = filter.leader;
  r.partition = filter.partition;
  r.partition_count = filter.partition_count;
  return r;
}

// Even a response that comes too late for its caller serves the next one.
task<remote_group_cache::state_ptr> fetch_and_cache_offsets(shard_state& control_shard, group_state_query query) {
  auto fetched = co_await fetch_group_state(control_shard, query);
  if (!fetched) co_return nullptr;
  remote_group_cache::state_ptr state = std::make_shared<const fetched_group_state>(std::move(*fetched));
  auto& cached = remote_group_cache::on(control_shard).offsets_for(query.filter);
  if (!query.filter.group && !query.filter.topic && (!cached || cached->position <= state->position)) cached = state;
  co_return state;
}

task<> probe_group_state(shard_state& control_shard) {
  const group_state_query nothing;
  const auto fetched = co_await fetch_group_state(control_shard, nothing);
  if (!fetched) co_return;
  auto& cache = remote_group_cache::on(control_shard);
  cache.has_groups = fetched->has_groups;
  cache.has_transactions = fetched->has_transactions;
}

}  // namespace

task<std::optional<fetched_group_state>> fetch_group_state(shard_state& shard, group_state_query query) {
  if (!shard.controller.is_known()) co_return std::nullopt;
  auto message = group_state_request_for(query);
  fetched_group_state state;
  for (;; ++message.page) {
    const auto decoded = co_await call(shard, to_this_node(), message);
    if (!decoded || decoded->body.error_code != protocol::error_code::none) co_return std::nullopt;
    const auto& response = decoded->body;
    if (message.page == 0) {
      state.position = {response.metadata_index, raft_term{response.metadata_term}};
      state.session = message.session_id = response.session_id;
      state.is_incremental = response.is_incremental;
      state.has_groups = response.has_groups;
      state.has_transactions = response.has_transactions;
    }
    if (!response.payload.empty()) state.pages.emplace_back(response.payload.begin(), response.payload.end());
    if (message.page + 1 >= response.page_count) co_return state;
  }
}

task<std::optional<coordinator::group_table>> read_current_groups(shard_state& control_shard,
                                                                  coordinator::state_filter filter) {
  if (!control_shard.metadata) co_return std::nullopt;
  auto& local = control_shard.metadata->state();
  if (!local.groups().is_partial()) co_return local.groups().share();
  const auto position = local.committed()->position();
  const group_state_query query{.filter = std::move(filter), .confirm_leadership = true};
  const auto fetched = co_await fetch_group_state(control_shard, query);
  // A controller from before a quorum recovery can have a higher index, but not a higher term.
  if (!fetched || fetched->position.index < position.index || fetched->position.term < position.term)
    co_return std::nullopt;
  coordinator::group_table table;
  const bool is_valid = co_await on_worker(control_shard, group_state_workers,
                                           [&] { return replay_state(fetched->pages, table).has_value(); });
  if (!is_valid) co_return std::nullopt;
  co_return table;
}

task<coordinator::group_table> read_recent_offsets(shard_state& control_shard, coordinator::state_filter filter) {
  if (!control_shard.metadata) co_return coordinator::group_table();
  auto& local = control_shard.metadata->state();
  if (!local.groups().is_partial()) co_return local.groups().share();
  filter.include_offsets = true;
  const group_state_query query{.filter = std::move(filter)};
  using state_ptr = remote_group_cache::state_ptr;
  const auto deadline = control_shard.now.steady + recent_offsets_timeout;
  auto state = co_await wait_at_most<state_ptr>(control_shard, deadline, [&](first_of<state_ptr> done) {
    control_shard.tasks.spawn(then_call(fetch_and_cache_offsets(control_shard, query), std::move(done)));
  });
  if (!state) state = remote_group_cache::on(control_shard).offsets_for(query.filter);
  auto own = local.groups().share();
  if (!state || !own.is_partial()) co_return own;
  auto table = own.share_for_offsets();
  const bool is_valid = co_await on_worker(control_shard, group_state_workers,
                                           [&] { return replay_state(state->pages, table).has_value(); });
  if (!is_valid) co_return own;
  co_return table;
}

task<bool> has_state_for(shard_state& control_shard, coordinator::state_topic topic) {
  const auto& local = control_shard.metadata->state().groups();
  if (has_records(topic, local)) co_return true;
  if (!local.is_partial() || topic == coordinator::state_topic::shares) co_return false;
  auto& cache = remote_group_cache::on(control_shard);
  if (control_shard.now.steady >= cache.next_probe) {
    cache.next_probe = control_shard.now.steady + state_probe_interval;
    co_await wait_no_longer_than(control_shard, state_probe_timeout, probe_group_state(control_shard));
  }
  co_return topic == coordinator::state_topic::offsets ? cache.has_groups : cache.has_transactions;
}

}  // namespace jackdaw::broker
