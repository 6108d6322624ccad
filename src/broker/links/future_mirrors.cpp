#include "future_mirrors.hpp"

#include <utility>

#include "jackdaw/protocol/messages/describe_cluster_links.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration future_mirrors_timeout = std::chrono::seconds(5);
constexpr duration future_mirrors_interval = std::chrono::milliseconds(200);
// After a timeout, automatic topic creation does not wait for that source.
constexpr duration future_mirrors_backoff = std::chrono::seconds(10);

}  // namespace

task<result<void>> mark_mirrors_of_this_cluster(shard_context& shard, source_client* source,
                                                link::source_metadata* topics) {
  protocol::describe_cluster_links_request request;
  request.detail = static_cast<std::int8_t>(link::detail_level::metadata);
  request.only_mirrors = true;
  const auto response = co_await call(to_source(*source), request);
  // Only Jackdaw supports the request, and only Jackdaw has mirror topics.
  if (!response && response.error().code == errc::unsupported) co_return result<void>();
  if (!response) co_return response.error();
  const auto code = response->body.error_code;
  // Mirroring does not require DESCRIBE on the source cluster.
  if (code != protocol::error_code::none && code != protocol::error_code::cluster_authorization_failed)
    co_return fail(errc::busy, link::source_error("DescribeClusterLinks", code));
  for (const auto& mirror : response->body.mirrors) {
    const auto found = topics->topics.find(mirror.name);
    if (found == topics->topics.end() || mirror.source_cluster_id != shard.image->cluster_id()) continue;
    found->second.mirrors_this_cluster = metadata::mirror_state{mirror.state} != metadata::mirror_state::promoted;
    found->second.promoted_epoch = mirror.promoted_epoch;
  }
  co_return result<void>();
}

task<result<link::topic_selection>> select_source_topics(shard_context& shard, source_client* source, uuid link_id,
                                                         link::source_metadata* topics) {
  auto selection = link::select_topics(*shard.image, link_id, source->settings().topics, *topics);
  if (selection.added.empty()) co_return selection;
  const auto marked = co_await mark_mirrors_of_this_cluster(shard, source, topics);
  if (!marked) co_return marked.error();
  co_return link::select_topics(*shard.image, link_id, source->settings().topics, *topics);
}

struct future_mirrors::query {
  uuid link_id;
  std::string source_cluster_id;
  link::settings settings;
  std::vector<std::string> names;
  std::vector<std::string> selected;
  bool is_done = false;
  wait_list done;

  void finish() {
    is_done = true;
    done.wake_all();
  }
};

task<> future_mirrors::remove_from(std::vector<std::string>* names) {
  const auto image = shard_.image;
  std::vector<std::shared_ptr<query>> queries;
  for (const auto& [name, stored] : image->links()) {
    if (auto joined = join_query(*stored, *names)) queries.push_back(std::move(joined));
  }
  for (const auto& joined : queries) {
    while (!joined->is_done) co_await joined->done.wait();
    for (const auto& name : joined->selected) std::erase(*names, name);
  }
}

std::shared_ptr<future_mirrors::query> future_mirrors::join_query(const metadata::cluster_link& stored,
                                                                  const std::vector<std::string>& names) {
  if (stored.is_paused) return nullptr;
  const auto settings = link::parse_settings(stored.settings);
  if (!settings) return nullptr;
  auto matching = names;
  std::erase_if(matching, [&settings](const std::string& name) { return !settings->topics.matches(name); });
  if (matching.empty()) return nullptr;
  const auto [entry, was_idle] = busy_.try_emplace(stored.id);
  auto& state = entry->second;
  if (state.has_timed_out) return nullptr;
  if (!state.next) state.next = std::make_shared<query>();
  auto joined = state.next;
  joined->link_id = stored.id;
  joined->source_cluster_id = stored.source_cluster_id;
  joined->settings = *settings;
  joined->names.insert(joined->names.end(), matching.begin(), matching.end());
  if (was_idle) shard_.tasks.spawn(run_queries(stored.id));
  return joined;
}

task<> future_mirrors::run_queries(uuid link_id) {
  auto& state = busy_.at(link_id);
  while (state.next) {
    const auto current = std::exchange(state.next, nullptr);
    // The link's own rounds report a source that fails.
    const auto ended = co_await run_until(shard_, shard_.now.steady + future_mirrors_timeout, run_query(current));
    state.has_timed_out = ended.outcome.code == protocol::error_code::request_timed_out;
    if (state.has_timed_out && state.next) std::exchange(state.next, nullptr)->finish();
    current->finish();
    const duration delay = state.has_timed_out ? future_mirrors_backoff : future_mirrors_interval;
    co_await pause(shard_, delay);
    state.has_timed_out = false;
  }
  busy_.erase(link_id);
}

task<link_result> future_mirrors::run_query(std::shared_ptr<query> current) {
  source_client source(shard_, current->settings, current->source_cluster_id, std::make_shared<link_limits>());
  auto topics = co_await source.fetch_metadata(&current->names);
  if (!topics) co_return source_failure(topics.error().detail);
  auto selection = co_await select_source_topics(shard_, &source, current->link_id, &*topics);
  if (!selection) co_return source_failure(selection.error().detail);
  current->selected = std::move(selection->added);
  co_return link_result();
}

}  // namespace jackdaw::broker
