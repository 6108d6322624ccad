// AlterClusterLink and DescribeClusterLinks.
#include "cluster_links.hpp"

#include <fmt/format.h>

#include "entry/request.hpp"
#include "entry/shard_calls.hpp"
#include "failback_acls.hpp"
#include "jackdaw/link/skipped_records.hpp"
#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "link_report.hpp"
#include "link_setup.hpp"
#include "link_shards.hpp"
#include "link_sync.hpp"
#include "links_feature.hpp"
#include "promoted_topics.hpp"
#include "switchover.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using links_description = protocol::describe_cluster_links_response;

constexpr std::int32_t link_command_ms_max = 600'000;

std::string no_such_link(std::string_view name) {
  return fmt::format("Cluster link {} does not exist", link::sanitized(name));
}

result<link_command> read_link_command(const request& r, const protocol::alter_cluster_link_request& asked) {
  const auto timeout = duration_of_ms(std::clamp(asked.timeout_ms, 0, link_command_ms_max));
  link_command command{std::string(asked.name), link::action{asked.action}, asked.validate_only,
                       r.home().now.steady + timeout, asker_of(r)};
  if (asked.action < 0 || (command.what > link::action::failback && command.what != link::action::recopy))
    return fail(errc::invalid_argument, fmt::format("Unknown link action {}", asked.action));
  if (const auto named = link::check_link_name(asked.name); !named && command.what == link::action::create)
    return named.error();
  for (const auto& s : asked.settings) {
    command.settings.push_back(
        {std::string(s.key), s.value ? std::optional(std::string(as_text(*s.value))) : std::nullopt});
  }
  if (asked.topics) {
    auto pattern = link::name_pattern::compile(*asked.topics);
    if (!pattern) return pattern.error();
    command.topics = std::move(*pattern);
  }
  if (command.what == link::action::recopy && !asked.topics)
    return fail(errc::invalid_argument, "A recopy requires a topic pattern");
  command.skipped_checks = asked.skipped_checks;
  command.quiet = duration_of_ms(std::max(asked.quiet_ms, 0));
  return command;
}

task<link_result> submit_to_coordinator(shard_state& shard, link_command command) {
  if (const auto* running = links_of(shard)) {
    const auto found = running->links().find(command.name);
    if (found != running->links().end() && found->second.sync)
      co_return co_await found->second.sync->submit(std::move(command));
  }
  co_return link_failure(error_code::not_coordinator, "This broker is not the link coordinator");
}

task<link_result> change_link_state(shard_state& shard, link_identity link, const link_command* command) {
  auto request = link_request(shard, link, command->what);
  link_result out;
  co_await apply_to_ready_topics(shard, command, std::move(request), &out);
  co_return out;
}

// `image` is from before the command, because a failover replaces the state of stopped mirrors.
void complete_report(const metadata::image& image, const uuid& link_id, const link_command& command,
                     link::completeness_report& report) {
  constexpr link::action reporting[] = {link::action::alter, link::action::sync, link::action::promote,
                                        link::action::failover};
  if (std::ranges::count(reporting, command.what) == 0) return;
  add_stored_omissions(image, link_id, report);
  std::erase_if(report.entries,
                [&command](const auto& entry) { return link::names_topic(entry) && !command.selects(entry.name); });
}

task<link_result> run_link_command(shard_state& shard, const link_command* command) {
  const auto image = shard.image;
  const auto* found = image->links().find(command->name);
  const auto current = found != nullptr ? *found : nullptr;
  if (command->what == link::action::create) {
    if (current)
      co_return link_failure(error_code::duplicate_resource,
                             fmt::format("Cluster link {} already exists", command->name));
    co_return co_await run_until(shard, command->deadline, set_up_link(shard, nullptr, command));
  }
  if (!current) co_return link_failure(error_code::resource_not_found, no_such_link(command->name));
  const link_identity identity{command->name, current->id};
  link_result out;
  switch (command->what) {
    case link::action::alter:
      out = co_await run_until(shard, command->deadline, set_up_link(shard, current, command));
      break;
    case link::action::failover: out = co_await fail_over_mirrors(shard, identity, command); break;
    case link::action::sync:
    case link::action::promote:
    case link::action::failback:
    case link::action::recopy:
      out = co_await on_shard(shard, link_sync_shard(shard.shard_count()),
                              [&](shard_state& there) { return submit_to_coordinator(there, *command); });
      break;
    default: out = co_await change_link_state(shard, identity, command);
  }
  if (command->what == link::action::remove && out.outcome.ok())
    out.warnings = co_await compare_for_deletion(shard, current.get(), command);
  out.source_cluster_id = current->source_cluster_id;
  complete_report(*image, current->id, *command, out.report);
  co_return out;
}

void add_link_rows(const metadata::image& image, const std::optional<std::string>& name, const link_progress& progress,
                   links_description& out) {
  for (const auto& [link_name, stored] : image.links()) {
    if (name.value_or(link_name) != link_name) continue;
    auto& row = out.links.emplace_back();
    row.name = link_name;
    row.source_cluster_id = stored->source_cluster_id;
    row.is_paused = stored->is_paused;
    for (const auto& [key, value] : stored->settings)
      row.settings.push_back({key, link::is_secret(key) ? std::nullopt : std::optional<std::string_view>(value), {}});
    if (const auto sync = progress.syncs.find(link_name); sync != progress.syncs.end())
      add_sync_status(row, sync->second);
  }
}

void add_skip_rows(const metadata::mirror_topic& mirror, link::detail_level detail,
                   links_description::mirror_description& out) {
  for (std::int32_t p = 0; p < std::ssize(mirror.skips) && detail != link::detail_level::this_broker; ++p) {
    const auto s = mirror.skips_of(partition_id{p});
    if (s.offsets > 0 || (s.is_recorded() && detail == link::detail_level::partitions))
      out.skips.push_back({p, s.offsets, s.first, s.end, s.at.value, {}});
  }
}

void add_mirror_rows(request& r, const metadata::image& image, const std::optional<std::string>& name,
                     link::detail_level detail, const link_progress& progress, links_description& out) {
  for (const auto& [id, mirror] : image.mirrors()) {
    if (name && mirror->link_id != image.find_link(*name)->id) continue;
    const auto& topic = *image.find_topic(id);
    auto& row = out.mirrors.emplace_back();
    row.name = topic.name();
    row.link = mirror->link;
    row.source_cluster_id = mirror->source_cluster_id;
    row.topic_id = id;
    row.source_topic_id = mirror->source_topic_id;
    row.state = static_cast<std::int8_t>(mirror->state);
    row.detail = mirror->detail;
    row.promoted_epoch = mirror->promoted_epoch;
    row.partition_count = topic.partition_count();
    add_skip_rows(*mirror, detail, row);
    const auto found = progress.mirrors.find(id);
    if (found == progress.mirrors.end() || !mirror->is_read_only()) continue;
    auto lag = link::lag_of(found->second);
    row.lag_records = lag.records;
    row.lag_ms = lag.ms;
    row.unknown_partitions = lag.unknown_partitions;
    row.fetch_error = r.keep(std::move(lag.error));
    for (std::size_t i = 0; i < found->second.size() && detail >= link::detail_level::partitions; ++i) {
      const auto& p = found->second[i];
      if (detail == link::detail_level::partitions || p.leader != broker_id{}) row.partitions.push_back(to_row(i, p));
    }
  }
}

// The reasons of the other kinds can name any topic, group or principal, so such entries are only counted.
void hide_omissions(const request& r, link::completeness_report& report) {
  for (auto& entry : std::exchange(report.entries, {})) {
    if (link::names_topic(entry) && is_allowed(r, acl_operation::describe, resource_type::topic, entry.name)) {
      report.entries.push_back(std::move(entry));
    } else {
      report.count_unlisted(entry.kind, 1);
    }
  }
}

void complete_reports(const request& r, const metadata::image& image, const std::optional<std::string>& name,
                      link_progress& progress) {
  const bool sees_all = is_allowed(r, acl_operation::alter, resource_type::cluster, metadata::cluster_resource);
  for (const auto& [link_name, stored] : image.links()) {
    if (name.value_or(link_name) != link_name) continue;
    auto& report = progress.syncs[link_name].report;
    add_stored_omissions(image, stored->id, report);
    add_fetch_failures(image, stored->id, progress.mirrors, report);
    if (!sees_all) hide_omissions(r, report);
  }
}

// Whoever may manage links sees all of their topics. Error texts can name topics and groups, too.
void hide_undescribable_topics(const request& r, links_description& out) {
  if (is_allowed(r, acl_operation::alter, resource_type::cluster, metadata::cluster_resource)) return;
  const auto is_hidden = [&r](const auto& row) {
    return !is_allowed(r, acl_operation::describe, resource_type::topic, row.name);
  };
  std::erase_if(out.mirrors, is_hidden);
  for (auto& row : out.links) {
    std::erase_if(row.skipped_topics, is_hidden);
    if (!row.sync_error.empty()) row.sync_error = "failing; the details require ALTER on the cluster";
  }
}

}  // namespace

task<> handle_alter_cluster_link(request_ptr r) {
  protocol::alter_cluster_link_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  const auto command = read_link_command(*r, asked);
  link_result out;
  if (command) {
    out = co_await run_link_command(shard, &*command);
  } else {
    out = link_failure(error_code::invalid_config, command.error().detail);
  }
  protocol::alter_cluster_link_response response;
  response.error_code = out.outcome.code;
  response.error_message = out.outcome.message;
  response.coordinator_id = metadata::link_coordinator(*shard.image);
  response.source_cluster_id = out.source_cluster_id;
  for (const auto& t : out.topics) {
    response.topics.push_back({t.name,
                               static_cast<std::int8_t>(t.verdict.outcome),
                               t.verdict.message,
                               t.partitions,
                               t.lag.records,
                               t.lag.ms,
                               t.lag.open_transactions,
                               {}});
  }
  response.warnings.assign(out.warnings.begin(), out.warnings.end());
  link::write_report(out.report, response);
  r->respond(response);
}

task<> handle_describe_cluster_links(request_ptr r) {
  protocol::describe_cluster_links_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  const auto detail = link::detail_level{asked.detail};
  const std::optional<std::string> name(asked.name);
  links_description response;
  const auto needed =
      detail == link::detail_level::this_broker ? acl_operation::cluster_action : acl_operation::describe;
  if (!authorize(*r, needed, resource_type::cluster, metadata::cluster_resource)) {
    response.error_code = error_code::cluster_authorization_failed;
    co_return r->respond(response);
  }
  link_progress progress;
  if (detail == link::detail_level::this_broker) {
    progress = co_await progress_of_broker(shard, name, asked.only_mirrors);
  } else if (detail > link::detail_level::metadata && !shard.image->links().empty()) {
    progress = co_await progress_of_cluster(shard, name);
  }
  const auto image = shard.image;
  if (name && image->find_link(*name) == nullptr) {
    response.error_code = error_code::resource_not_found;
    response.error_message = r->keep(no_such_link(*name));
    co_return r->respond(response);
  }
  response.coordinator_id = metadata::link_coordinator(*image);
  response.unreachable_brokers = progress.unreachable_brokers;
  if (detail > link::detail_level::metadata && detail != link::detail_level::this_broker)
    complete_reports(*r, *image, name, progress);
  if (!asked.only_mirrors) add_link_rows(*image, name, progress, response);
  if (asked.include_deleted_acls) add_deleted_acls(*image, response);
  add_mirror_rows(*r, *image, name, detail, progress, response);
  if (detail != link::detail_level::this_broker) hide_undescribable_topics(*r, response);
  r->respond(response);
}

}  // namespace jackdaw::broker
