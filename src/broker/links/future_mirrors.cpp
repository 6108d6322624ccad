#include "future_mirrors.hpp"

#include "jackdaw/protocol/messages/describe_cluster_links.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration future_mirrors_timeout = std::chrono::seconds(5);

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
    if (found == topics->topics.end()) continue;
    found->second.mirrors_this_cluster = mirror.source_cluster_id == shard.image->cluster_id() &&
                                         metadata::mirror_state{mirror.state} != metadata::mirror_state::promoted;
  }
  co_return result<void>();
}

task<link_result> remove_mirrors_of_link(shard_context& shard, const metadata::cluster_link* stored,
                                         std::vector<std::string>* names) {
  const auto settings = link::parse_settings(stored->settings);
  if (!settings) co_return source_failure(settings.error().detail);
  std::vector<std::string> matching;
  for (const auto& name : *names) {
    if (settings->topics.matches(name)) matching.push_back(name);
  }
  if (matching.empty()) co_return link_result();
  source_client source(shard, *settings, stored->source_cluster_id, std::make_shared<link_limits>());
  auto topics = co_await source.fetch_metadata(&matching);
  if (!topics) co_return source_failure(topics.error().detail);
  const auto selection = co_await select_source_topics(shard, &source, stored->id, &*topics);
  if (!selection) co_return source_failure(selection.error().detail);
  for (const auto& name : selection->added) std::erase(*names, name);
  co_return link_result();
}

}  // namespace

task<result<link::topic_selection>> select_source_topics(shard_context& shard, source_client* source, uuid link_id,
                                                         link::source_metadata* topics) {
  auto selection = link::select_topics(*shard.image, link_id, source->settings().topics, *topics);
  if (selection.added.empty()) co_return selection;
  const auto marked = co_await mark_mirrors_of_this_cluster(shard, source, topics);
  if (!marked) co_return marked.error();
  co_return link::select_topics(*shard.image, link_id, source->settings().topics, *topics);
}

task<> remove_future_mirrors(shard_context& shard, std::vector<std::string>* names) {
  const auto image = shard.image;
  for (const auto& [name, stored] : image->links()) {
    if (stored->is_paused) continue;
    // The link's own rounds report a source that fails.
    co_await run_until(shard, shard.now.steady + future_mirrors_timeout,
                       remove_mirrors_of_link(shard, stored.get(), names));
  }
}

}  // namespace jackdaw::broker
