#include "remote_groups.hpp"

#include <memory>
#include <tuple>
#include <utility>

#include "context/calls.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/protocol/messages/fetch_group_state.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

// The latest response for one filter. It stays encoded, which takes a fraction of a table's memory.
struct cached_offsets {
  using state_ptr = std::shared_ptr<const fetched_group_state>;
  state_ptr latest;
  time_point received_at{};
  std::uint64_t version = 0;  // of `latest`
  bool is_fetching = false;
  wait_list fetch_ended;

  std::weak_ptr<const coordinator::group_table> decoded;
  std::uint64_t decoded_version = 0;
  bool is_decoding = false;
  wait_list decoding_ended;
};

// On shard 0.
struct remote_group_cache {
  // Without a group or topic filter.
  cached_offsets led_offsets;
  cached_offsets all_offsets;
  time_point controller_lost_at{};
  std::size_t filtered_fetches = 0;  // in flight
  wait_list filtered_fetch_ended;
  bool has_groups = false;
  bool has_transactions = false;
  time_point next_probe{};

  static remote_group_cache& on(shard_state& control_shard) {
    if (!control_shard.group_cache) control_shard.group_cache = std::make_shared<remote_group_cache>();
    return *control_shard.group_cache;
  }
  cached_offsets& offsets_for(const coordinator::state_filter& filter) {
    return filter.leader == broker_id{} ? all_offsets : led_offsets;
  }
};

namespace {

// Below the console's timeout for a broker.
constexpr duration recent_offsets_timeout = std::chrono::seconds(2);
// Above the interval at which an idle broker measures lag for the console's history.
constexpr duration cached_offsets_age_max = std::chrono::minutes(5);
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
  r.only_committable = filter.only_committable;
  if (filter.group) r.group = *filter.group;
  if (filter.topic) r.topic = *filter.topic;
  r.leader_id = filter.leader;
  r.partition = filter.partition;
  r.partition_count = filter.partition_count;
  if (!query.checkpoint) return r;
  r.take_checkpoint = true;
  r.restorable_id = query.checkpoint->restorable.value();
  for (const auto& topic : query.checkpoint->backed_up_topics) r.backed_up_topics.push_back(topic);
  return r;
}

task<cached_offsets::state_ptr> fetch_selected_offsets(shard_state& control_shard, group_state_query query) {
  auto fetched = co_await fetch_group_state(control_shard, query);
  if (!fetched) co_return nullptr;
  co_return std::make_shared<const fetched_group_state>(std::move(*fetched));
}

// Each can cost the controller a scan of all offsets, which continues after its caller has given up.
task<cached_offsets::state_ptr> fetch_filtered_offsets(shard_state& control_shard, group_state_query query,
                                                       time_point deadline) {
  constexpr std::size_t in_flight_max = 4;
  auto* cache = &remote_group_cache::on(control_shard);
  while (cache->filtered_fetches == in_flight_max) {
    if (!control_shard.controller.is_known()) co_return nullptr;
    // A scan that starts later would probably finish after the deadline.
    const auto latest_start = deadline - recent_offsets_timeout / 2;
    const bool is_in_time = co_await cache->filtered_fetch_ended.wait_until(control_shard, latest_start);
    if (!is_in_time) co_return nullptr;
  }
  ++cache->filtered_fetches;
  auto state = co_await fetch_selected_offsets(control_shard, query);
  --cache->filtered_fetches;
  cache->filtered_fetch_ended.wake_all();
  co_return state;
}

// A controller from before a quorum recovery can have a higher index, but not a higher term.
bool is_older_response(const fetched_group_state& a, const fetched_group_state& b) {
  return std::tie(a.position.term, a.position.index) < std::tie(b.position.term, b.position.index);
}

// Even a response that comes too late for its callers serves the next ones.
task<> refresh_cached_offsets(shard_state& control_shard, cached_offsets* cached, group_state_query query) {
  cached->is_fetching = true;
  const auto state = co_await fetch_selected_offsets(control_shard, query);
  if (state && (!cached->latest || !is_older_response(*state, *cached->latest))) {
    cached->latest = state;
    cached->received_at = control_shard.now.steady;
    ++cached->version;
  }
  cached->is_fetching = false;
  cached->fetch_ended.wake_all();
}

bool has_recent_response(shard_state& control_shard, const cached_offsets& cached) {
  const auto lost_at = remote_group_cache::on(control_shard).controller_lost_at;
  const auto as_of = control_shard.controller.is_known() ? control_shard.now.steady : lost_at;
  return cached.latest != nullptr && as_of <= cached.received_at + cached_offsets_age_max;
}

group_table_ptr share_local_groups(shard_state& control_shard) {
  return std::make_shared<const coordinator::group_table>(control_shard.metadata->state().groups().share());
}

task<group_table_ptr> decode_fetched_offsets(shard_state& control_shard, cached_offsets::state_ptr state) {
  auto own = control_shard.metadata->state().groups().share();
  if (!own.is_partial()) co_return share_local_groups(control_shard);
  auto table = own.share_for_offsets();
  const bool is_valid = co_await on_worker(control_shard, group_state_workers,
                                           [&] { return replay_state(state->pages, table).has_value(); });
  if (!is_valid) co_return share_local_groups(control_shard);
  co_return std::make_shared<const coordinator::group_table>(std::move(table));
}

// A table of all offsets can take hundreds of megabytes, so callers share it and decode one at a time.
task<group_table_ptr> decode_cached_offsets(shard_state& control_shard, cached_offsets* cached) {
  const auto wanted = cached->version;
  for (;;) {
    if (cached->decoded_version >= wanted) {
      if (auto shared = cached->decoded.lock()) co_return shared;
    }
    if (!cached->is_decoding) break;
    co_await cached->decoding_ended.wait();
  }
  cached->is_decoding = true;
  const auto version = cached->version;
  auto table = co_await decode_fetched_offsets(control_shard, cached->latest);
  cached->decoded = table;
  cached->decoded_version = version;
  cached->is_decoding = false;
  cached->decoding_ended.wake_all();
  co_return table;
}

task<> probe_group_state(shard_state& control_shard) {
  const group_state_query nothing;
  const auto fetched = co_await fetch_group_state(control_shard, nothing);
  if (!fetched) co_return;
  auto& cache = remote_group_cache::on(control_shard);
  cache.has_groups = fetched->has_groups;
  cache.has_transactions = fetched->has_transactions;
}

result<void> decode_fetched_checkpoint(fetched_group_state state, fetched_checkpoint& out) {
  if (state.checkpoint_pages > state.pages.size()) return fail(errc::corrupt, "the response lacks pages");
  std::vector<std::byte> frames;
  for (std::size_t i = 0; i < state.checkpoint_pages; ++i, state.pages.pop_back())
    frames.insert(frames.end(), state.pages.back().begin(), state.pages.back().end());
  auto cut = tier::decode_checkpoint(frames, "the controller's response");
  if (!cut) return cut.error();
  out.cut = std::move(*cut);
  const auto replayed = replay_state(state.pages, out.groups);
  return replayed ? result<void>() : result<void>(replayed.error());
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
      state.checkpoint_pages = static_cast<std::size_t>(response.checkpoint_pages);
      state.checkpoint_error = response.checkpoint_error;
      message.backed_up_topics.clear();
    }
    if (!response.payload.empty()) state.pages.emplace_back(response.payload.begin(), response.payload.end());
    if (message.page + 1 >= response.page_count) co_return state;
  }
}

task<std::optional<coordinator::group_table>> read_current_groups(shard_state& control_shard,
                                                                  coordinator::state_filter filter) {
  if (!control_shard.metadata) co_return std::nullopt;
  auto& local = control_shard.metadata->state();
  // A leader can have replicated the records of a transaction that its own copy does not list yet.
  if (!local.groups().is_partial() && !filter.only_committable) co_return local.groups().share();
  const auto position = local.committed()->position();
  const group_state_query query{.filter = std::move(filter), .confirm_leadership = true};
  const auto fetched = co_await fetch_group_state(control_shard, query);
  // The state must be from this node's log, and at least as new as its image.
  if (!fetched || fetched->position.index < position.index || fetched->position.term < position.term ||
      recovery_generation(fetched->position.term) != recovery_generation(position.term))
    co_return std::nullopt;
  coordinator::group_table table;
  const bool is_valid = co_await on_worker(control_shard, group_state_workers,
                                           [&] { return replay_state(fetched->pages, table).has_value(); });
  if (!is_valid) co_return std::nullopt;
  co_return table;
}

task<result<fetched_checkpoint>> fetch_checkpoint(shard_state& control_shard, checkpoint_query checkpoint) {
  const auto position = control_shard.metadata->committed()->position();
  const group_state_query query{.filter = {.include_groups = true, .include_transactions = true},
                                .checkpoint = std::move(checkpoint)};
  auto fetched = co_await fetch_group_state(control_shard, query);
  if (fetched && !fetched->checkpoint_error.empty()) co_return fail(errc::unreachable, fetched->checkpoint_error);
  if (!fetched || fetched->position.index < position.index || fetched->position.term < position.term)
    co_return fail(errc::unreachable, "the active controller did not return a checkpoint");
  fetched_checkpoint out;
  const auto decoded = co_await on_worker(control_shard, group_state_workers,
                                          [&] { return decode_fetched_checkpoint(std::move(*fetched), out); });
  if (!decoded) co_return decoded.error();
  co_return std::move(out);
}

task<group_table_ptr> read_recent_offsets(shard_state& control_shard, coordinator::state_filter filter) {
  if (!control_shard.metadata) co_return std::make_shared<const coordinator::group_table>();
  auto& local = control_shard.metadata->state();
  if (!local.groups().is_partial()) co_return share_local_groups(control_shard);
  filter.include_offsets = true;
  const group_state_query query{.filter = std::move(filter)};
  auto* cached = &remote_group_cache::on(control_shard).offsets_for(query.filter);
  const auto deadline = control_shard.now.steady + recent_offsets_timeout;
  if (query.filter.group || query.filter.topic) {
    using state_ptr = cached_offsets::state_ptr;
    const auto state = co_await wait_at_most<state_ptr>(control_shard, deadline, [&](first_of<state_ptr> done) {
      control_shard.tasks.spawn(then_call(fetch_filtered_offsets(control_shard, query, deadline), std::move(done)));
    });
    if (state) co_return co_await decode_fetched_offsets(control_shard, state);
  } else {
    if (!cached->is_fetching) control_shard.tasks.spawn(refresh_cached_offsets(control_shard, cached, query));
    // Without an active controller, the fetch has already ended.
    if (cached->is_fetching) co_await cached->fetch_ended.wait_until(control_shard, deadline);
  }
  if (!local.groups().is_partial() || !has_recent_response(control_shard, *cached))
    co_return share_local_groups(control_shard);
  co_return co_await decode_cached_offsets(control_shard, cached);
}

void note_controller_lost(shard_state& control_shard) {
  remote_group_cache::on(control_shard).controller_lost_at = control_shard.now.steady;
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
