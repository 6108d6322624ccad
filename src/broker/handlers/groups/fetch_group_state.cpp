// FetchGroupState, on the active controller (docs/development/formats/metadata.md).
#include "jackdaw/protocol/messages/fetch_group_state.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

#include "entry/checkpoint_source.hpp"
#include "entry/remote_groups.hpp"
#include "entry/request_checks.hpp"
#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"
#include "member/cluster_member.hpp"
#include "statistics/statistics_view.hpp"

namespace jackdaw::broker {

// On shard 0. A session is one result: its pages until the last is fetched, and the table that it was selected from if
// the broker will request the later changes.
struct group_state_sessions {
  struct session {
    coordinator::state_filter filter;
    coordinator::state_pages pages;
    std::optional<coordinator::group_table> table;
    time_point expires;
  };
  std::map<uuid, session> by_id;
  std::uint64_t last_id = 0;
  std::uint32_t checkpoints = 0;
  bool is_expiring = false;
  // Selections in progress. Scans are counted separately, so that monitoring cannot lock out the internal topics.
  std::size_t scans = 0;
  std::size_t other_selections = 0;
};

namespace {

using group_state_request = protocol::fetch_group_state_request;

// A broker has up to six scans in flight, and one selection for each partition that it follows.
constexpr std::size_t group_state_scans_max = 128;
constexpr std::size_t group_state_selections_max = 256;

// Whether the selection visits the offsets of all groups.
bool scans_all_offsets(const group_state_request& r) {
  return (r.include_groups || r.include_offsets) && !r.group && r.partition_count <= 0;
}

struct group_state_page {
  protocol::fetch_group_state_response response;
  std::vector<std::byte> payload;
  std::string checkpoint_error;

  static group_state_page failure(protocol::error_code code) {
    group_state_page page;
    page.response.error_code = code;
    return page;
  }
};

coordinator::state_filter state_filter_of(const group_state_request& r) {
  coordinator::state_filter filter;
  filter.include_groups = r.include_groups;
  filter.include_offsets = r.include_offsets;
  filter.include_transactions = r.include_transactions;
  if (r.group) filter.group.emplace(*r.group);
  if (r.topic) filter.topic.emplace(*r.topic);
  filter.leader = r.leader_id;
  filter.partition = r.partition;
  filter.partition_count = r.partition_count;
  filter.only_committable = r.only_committable;
  return filter;
}

// A table keeps the old version of every offset that has changed since, so a worker frees it.
task<> expire_group_state_sessions(shard_state& control_shard) {
  auto& sessions = *control_shard.group_sessions;
  while (!sessions.by_id.empty()) {
    co_await pause(control_shard, std::chrono::seconds(1));
    decltype(sessions.by_id) expired;
    for (auto at = sessions.by_id.begin(); at != sessions.by_id.end();) {
      const auto current = at++;
      if (current->second.expires <= control_shard.now.steady) expired.insert(sessions.by_id.extract(current));
    }
    if (!expired.empty()) co_await on_worker(control_shard, group_state_workers, [&] { expired.clear(); });
  }
  sessions.is_expiring = false;
}

group_state_page take_group_state_page(shard_state& control_shard, const uuid& id, std::int32_t number) {
  auto& sessions = control_shard.group_sessions->by_id;
  const auto found = sessions.find(id);
  if (found == sessions.end()) return group_state_page::failure(protocol::error_code::fetch_session_id_not_found);
  auto& session = found->second;
  const auto count = static_cast<std::int32_t>(session.pages.size());
  if (number < 0 || (number > 0 && number >= count))
    return group_state_page::failure(protocol::error_code::invalid_request);
  group_state_page page;
  page.response.session_id = id;
  page.response.page_count = count;
  if (number < count) page.payload = session.pages[static_cast<std::size_t>(number)];
  session.expires = control_shard.now.steady + group_state_session_timeout;
  if (number + 1 < count) return page;
  session.pages.clear();
  if (!session.table) sessions.erase(found);
  return page;
}

// Returns page 0.
group_state_page add_group_state_session(shard_state& control_shard, group_state_sessions::session session,
                                         const metadata::log_position& position) {
  auto& sessions = *control_shard.group_sessions;
  // No other process may have a session with this ID.
  const auto& process = control_shard.server().incarnation;
  const uuid id{process.high, process.low + ++sessions.last_id};
  sessions.by_id.emplace(id, std::move(session));
  auto page = take_group_state_page(control_shard, id, 0);
  if (!std::exchange(sessions.is_expiring, true)) control_shard.tasks.spawn(expire_group_state_sessions(control_shard));
  page.response.metadata_index = position.index;
  page.response.metadata_term = position.term.value();
  return page;
}

task<group_state_page> open_checkpoint_session(shard_state& control_shard, const group_state_request* r) {
  if (control_shard.checkpoints == nullptr) co_return group_state_page::failure(protocol::error_code::invalid_request);
  checkpoint_order order{++control_shard.group_sessions->checkpoints,
                         tier::checkpoint_id{r->restorable_id},
                         {r->backed_up_topics.begin(), r->backed_up_topics.end()}};
  std::ranges::sort(order.backed_up_topics);
  auto captured = co_await control_shard.checkpoints->take_checkpoint(std::move(order));
  if (!captured) {
    group_state_page abandoned;
    abandoned.checkpoint_error = captured.error().detail;
    co_return abandoned;
  }
  group_state_sessions::session next;
  next.filter = state_filter_of(*r);
  co_await on_worker(control_shard, statistics_workers, [&] {
    const auto groups = std::move(captured->groups);  // too large to free on shard 0
    const coordinator::state_source from{groups, *captured->image};
    next.pages = encode_state(from, next.filter, nullptr);
  });
  std::ranges::move(captured->samples, std::back_inserter(next.pages));
  auto page = add_group_state_session(control_shard, std::move(next), captured->image->position());
  page.response.checkpoint_pages = static_cast<std::int32_t>(captured->samples.size());
  co_return page;
}

task<group_state_page> open_group_state_session(shard_state& control_shard, const group_state_request* r) {
  auto& sessions = *control_shard.group_sessions;
  const bool is_scan = scans_all_offsets(*r);
  const bool selects_any = r->include_groups || r->include_offsets || r->include_transactions;
  auto& in_progress = is_scan ? sessions.scans : sessions.other_selections;
  if (selects_any && in_progress >= (is_scan ? group_state_scans_max : group_state_selections_max))
    co_return group_state_page::failure(protocol::error_code::coordinator_load_in_progress);
  auto& state = control_shard.metadata->state();
  const auto image = state.committed();
  group_state_sessions::session next;
  next.filter = state_filter_of(*r);
  next.table = state.groups().share();
  const bool has_groups = has_records(coordinator::state_topic::offsets, *next.table);
  const bool has_transactions = has_records(coordinator::state_topic::transactions, *next.table);
  auto previous = sessions.by_id.extract(r->session_id);
  const bool is_incremental =
      previous && previous.mapped().table && previous.mapped().filter == next.filter && !r->include_offsets;
  if (selects_any || previous) {
    const auto workers = is_scan ? statistics_workers : group_state_workers;
    ++in_progress;
    co_await on_worker(control_shard, workers, [&] {
      const coordinator::state_source from{*next.table, *image};
      next.pages = encode_state(from, next.filter, is_incremental ? &*previous.mapped().table : nullptr);
      if (previous) previous.mapped().table.reset();
      if (!r->keep_session) next.table.reset();
    });
    --in_progress;
  } else {
    next.table.reset();
  }
  auto page = add_group_state_session(control_shard, std::move(next), image->position());
  page.response.is_incremental = is_incremental;
  page.response.has_groups = has_groups;
  page.response.has_transactions = has_transactions;
  co_return page;
}

task<group_state_page> read_group_state_page(shard_state& control_shard, const group_state_request* r) {
  if (!control_shard.group_sessions) control_shard.group_sessions = std::make_shared<group_state_sessions>();
  if (r->page != 0) co_return take_group_state_page(control_shard, r->session_id, r->page);
  bool is_confirmed = true;
  if (r->confirm_leadership) is_confirmed = co_await is_leadership_confirmed(control_shard);
  if (!is_confirmed || control_shard.groups() == nullptr || control_shard.metadata->state().groups().is_partial())
    co_return group_state_page::failure(protocol::error_code::not_coordinator);
  if (r->take_checkpoint) co_return co_await open_checkpoint_session(control_shard, r);
  co_return co_await open_group_state_session(control_shard, r);
}

}  // namespace

task<> handle_fetch_group_state(request_ptr r) {
  group_state_request message;
  if (!r->decode(message)) co_return;
  auto page = group_state_page::failure(protocol::error_code::not_coordinator);
  if (!r->is_refused()) {
    page = co_await on_shard(r->home(), control_shard_id,
                             [&](shard_state& there) { return read_group_state_page(there, &message); });
  }
  if (page.response.error_code == protocol::error_code::not_coordinator && r->can_requeue())
    co_return request::requeue(std::move(r));
  page.response.payload = page.payload;
  page.response.checkpoint_error = page.checkpoint_error;
  r->respond(page.response);
}

}  // namespace jackdaw::broker
