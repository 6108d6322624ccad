#include "link_setup.hpp"

#include <fmt/format.h>

#include "access_sync.hpp"
#include "future_mirrors.hpp"
#include "link_report.hpp"

namespace jackdaw::broker {
namespace {

bool has_changed(const metadata::config_map& before, const metadata::config_map& after, std::string_view key) {
  const auto old = before.find(std::string(key));
  const auto now = after.find(std::string(key));
  return now != after.end() && (old == before.end() || old->second != now->second);
}

// Limits can be changed, and parts of a link turned off, while the source is down.
bool needs_source(const metadata::config_map& before, const metadata::config_map& after) {
  return !link::has_same_connection(before, after) || has_changed(before, after, link::key::topics) ||
         has_changed(before, after, link::key::sync_acls) || has_changed(before, after, link::key::sync_quotas);
}

task<result<void>> check_topic_permissions(source_client* source, const std::vector<std::string>* topics) {
  if (topics->empty()) co_return result<void>();
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  request.topics.emplace();
  for (const auto& name : *topics) request.topics->emplace_back().name = name;
  const auto response = co_await call(to_source(*source), request);
  if (!response) co_return response.error();
  const auto denied = link::unreadable_topics(response->body);
  if (denied.empty()) co_return result<void>();
  co_return fail(
      errc::invalid_argument,
      fmt::format("The link's user lacks READ or DESCRIBE_CONFIGS on these source topics: {}. Grant both, or "
                  "exclude the topics with --exclude-topics.",
                  some_names(denied)));
}

task<link_result> check_source(shard_context& shard, source_client* source, uuid link_id, const link_command* command) {
  auto cluster = co_await source->fetch_metadata(nullptr);
  if (!cluster) co_return source_failure(cluster.error().detail);
  const auto selection = co_await select_source_topics(shard, source, link_id, &*cluster);
  if (!selection) co_return source_failure(selection.error().detail);
  auto checked = co_await check_topic_permissions(source, &selection->added);
  if (checked) checked = co_await check_access_permissions(source);
  if (!checked) co_return source_failure(checked.error().detail);
  link_result out;
  const auto partitions_of = [&cluster](const std::string& name) {
    return static_cast<std::int32_t>(cluster->find(name)->partitions.size());
  };
  for (const auto& name : selection->added) out.topics.push_back({name, {}, partitions_of(name)});
  for (const auto& [name, reason] : selection->skipped)
    out.topics.push_back({name, {link::topic_outcome::rejected, reason}, partitions_of(name)});
  if (out.topics.empty() && link_id.is_zero())
    out.warnings.emplace_back("No source topic matches yet. The link sees only topics that its user may describe.");
  co_await preview_omissions(shard, source, link_id, command, &*cluster, &out);
  co_return out;
}

}  // namespace

task<link_result> set_up_link(shard_context& shard, std::shared_ptr<const metadata::cluster_link> current,
                              const link_command* command) {
  const metadata::cluster_link before = current ? *current : metadata::cluster_link();
  const auto stored = link::changed_settings(before.settings, command->settings);
  const auto settings = link::parse_settings(stored);
  if (!settings) co_return link_failure(protocol::error_code::invalid_config, settings.error().detail);
  if (const auto enforced = check_local_authorizer(shard, before.settings, *settings); !enforced)
    co_return link_failure(protocol::error_code::invalid_config, enforced.error().detail);
  source_client source(shard, *settings, before.source_cluster_id, std::make_shared<link_limits>());
  link_result out;
  if (!current || command->validate_only || needs_source(before.settings, stored))
    out = co_await check_source(shard, &source, before.id, command);
  if (!out.outcome.ok()) co_return out;
  if (const auto old = link::parse_settings(before.settings); !old || old->registry != settings->registry) {
    const auto schemas = co_await sync_schemas(shard, settings->registry, true);
    if (!schemas) co_return source_failure(schemas.error().detail);
  }
  out.source_cluster_id = source.cluster_id();
  const link_identity identity{command->name, before.id};
  auto request = link_request(shard, identity, command->what);
  request.validate_only = command->validate_only;
  request.source_cluster_id = source.cluster_id();
  for (const auto& [key, value] : stored) request.settings.push_back({key, as_bytes(value), {}});
  for (const auto& [key, value] : before.settings) request.previous_settings.push_back({key, as_bytes(value), {}});
  const auto verdicts = co_await update_link(shard, command->sender, std::move(request));
  out.outcome = verdicts.whole;
  co_return out;
}

}  // namespace jackdaw::broker
