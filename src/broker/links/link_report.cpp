#include "link_report.hpp"

#include <fmt/format.h>

#include <set>

#include "jackdaw/link/skipped_records.hpp"
#include "jackdaw/registry/topic_view.hpp"

namespace jackdaw::broker {
namespace {

using compared_part = link::comparison::part;

constexpr auto leader_check_timeout = std::chrono::seconds(5);
constexpr std::size_t checked_leaders_max = 256;

std::set<broker_id> leaders_of_selected_topics(const link_session& session, const link::source_metadata& source) {
  const auto& image = *session.shard.image;
  const auto selection = link::select_topics(image, session.link.id, session.source.settings().topics, source);
  std::vector<std::string_view> names(selection.added.begin(), selection.added.end());
  for (const auto& [name, local] : link::topics_of_link(image, session.link.id)) {
    if (local.mirror->state == metadata::mirror_state::mirroring) names.push_back(name);
  }
  std::set<broker_id> leaders;
  for (const auto name : names) {
    const auto* topic = source.find(name);
    if (topic == nullptr) continue;
    for (const auto& partition : topic->partitions) {
      if (source.brokers.contains(partition.leader)) leaders.insert(partition.leader);
    }
  }
  return leaders;
}

task<link_result> connect_to_leader(source_client* source, broker_id leader) {
  const auto version = co_await source->negotiate(leader, protocol::api_key::fetch);
  if (!version) co_return source_failure(version.error().detail);
  co_return link_result();
}

task<> check_leader(const link_session* session, broker_id leader, link::source_endpoint at,
                    std::vector<link::omission>* out) {
  const auto deadline = session->shard.now.steady + leader_check_timeout;
  const auto tried = co_await run_until(session->shard, deadline, connect_to_leader(&session->source, leader));
  if (tried.outcome.ok()) co_return;
  const bool is_timeout = tried.outcome.code == protocol::error_code::request_timed_out;
  out->push_back({link::omission_kind::source, fmt::format("broker {}", leader.value()),
                  fmt::format("cannot connect to its advertised address {} ({}), so the partitions that it leads are "
                              "not copied. Check advertised.listeners at the source, DNS and firewalls",
                              to_string(at), is_timeout ? "timed out" : describe_verdict(tried.outcome))});
}

task<> compare_offsets_and_access(const link_session* session, const link::source_metadata* source, sync_parts* parts,
                                  const link_command* command, link::comparison* into, std::string* first_error) {
  const auto offsets = co_await parts->offsets.run(session, source, &parts->topics, command);
  if (offsets.error.empty()) {
    into->record(compared_part::offsets, parts->offsets.omissions(), session->shard.now.steady);
  } else {
    into->record_failure(compared_part::offsets, parts->offsets.omissions(), offsets.error);
  }
  const auto access = co_await parts->access.run(session);
  if (access) {
    into->record(compared_part::access, parts->access.omissions(), session->shard.now.steady);
  } else {
    into->record_failure(compared_part::access, parts->access.omissions(), access.error().detail);
  }
  if (first_error->empty()) *first_error = access ? offsets.error : access.error().detail;
}

task<> compare_brokers(const link_session* session, const link::source_metadata* source, link::comparison* into) {
  const auto leaders = leaders_of_selected_topics(*session, *source);
  std::vector<link::omission> found;
  if (leaders.size() > checked_leaders_max) {
    found.push_back({link::omission_kind::source,
                     {},
                     fmt::format("only {} of {} brokers were checked", checked_leaders_max, leaders.size())});
  }
  std::vector<task<>> checks;
  for (const auto leader : leaders) {
    if (checks.size() < checked_leaders_max)
      checks.push_back(check_leader(session, leader, source->brokers.at(leader), &found));
  }
  co_await when_all(std::move(checks));
  for (auto& entry : link::omissions_of(session->source.features())) found.push_back(std::move(entry));
  into->record(compared_part::brokers, std::move(found), session->shard.now.steady);
}

std::vector<link::omission> unlinked_schemas(const link::settings& settings, const link::source_metadata& source) {
  if (!settings.registry.url.empty() || source.find(registry::schemas_topic) == nullptr) return {};
  return {{link::omission_kind::schema,
           {},
           "the source has a _schemas topic, which is never mirrored. To copy its schemas, set --schema-registry URL"}};
}

task<link_result> run_dry_round(const link_session* session, const link_command* command, link::comparison* into) {
  sync_parts parts;
  const auto source = co_await parts.topics.run(session, command, &parts.access);
  if (!source) co_return source_failure(source.error().detail);
  co_await finish_round(session, &*source, &parts, nullptr, into);
  link_result out;
  for (const auto& [name, reason] : parts.topics.skipped())
    out.topics.push_back({name, {link::topic_outcome::rejected, reason}});
  co_return out;
}

// A comparison that does not finish makes the report unknown, but the settings are still valid.
task<> compare_in_dry_run(const link_session* session, const link_command* command, link::comparison* into,
                          link_result* out) {
  const auto now = session->shard.now.steady;
  const auto deadline = now + (command->deadline - now) * 3 / 4;  // the rest is for the registry and the controller
  const auto round = co_await run_until(session->shard, deadline, run_dry_round(session, command, into));
  if (!round.outcome.ok())
    out->warnings.push_back("The comparison with the source did not finish: " + describe_verdict(round.outcome));
  if (!session->source.settings().registry.url.empty())
    out->warnings.emplace_back("A dry run does not compare schemas. Conflicts appear in: jackdaw link describe");
  for (auto& topic : out->topics) {
    const auto skipped = std::ranges::lower_bound(round.topics, topic.name, {}, &topic_result::name);
    if (skipped != round.topics.end() && skipped->name == topic.name) topic.verdict = skipped->verdict;
  }
}

}  // namespace

task<std::string> finish_round(const link_session* session, const link::source_metadata* source, sync_parts* parts,
                               const link_command* command, link::comparison* into) {
  auto first_error = parts->topics.error();
  into->record(compared_part::topics, parts->topics.omissions(), session->shard.now.steady);
  if (session->source.settings().registry.url.empty())
    into->record(compared_part::schemas, unlinked_schemas(session->source.settings(), *source),
                 session->shard.now.steady);
  std::vector<task<>> steps;
  steps.push_back(compare_offsets_and_access(session, source, parts, command, into, &first_error));
  steps.push_back(compare_brokers(session, source, into));
  co_await when_all(std::move(steps));
  co_return first_error;
}

task<> preview_omissions(shard_context& shard, source_client* client, uuid link_id, const link_command* command,
                         const link::source_metadata* source, link_result* out) {
  const link_session session{shard, {command->name, link_id}, *client, true};
  link::comparison found;
  if (command->validate_only) {
    co_await compare_in_dry_run(&session, command, &found, out);
  } else {
    co_await compare_brokers(&session, source, &found);
    auto known = unlinked_schemas(client->settings(), *source);
    for (const auto& topic : out->topics) {
      if (topic.verdict.outcome == link::topic_outcome::rejected)
        known.push_back({link::omission_kind::topic, topic.name, topic.verdict.message});
    }
    found.replace_entries(compared_part::topics, std::move(known));
  }
  out->report = found.report(shard.now.steady);
}

void add_stored_omissions(const metadata::image& image, const uuid& link_id, link::completeness_report& report) {
  std::vector<link::omission> found;
  for (const auto& [name, local] : link::topics_of_link(image, link_id)) {
    for (auto& entry : link::skipped_records(name, *local.mirror)) found.push_back(std::move(entry));
    if (local.mirror->state == metadata::mirror_state::recopying) {
      found.push_back({link::omission_kind::records, std::string(name), "the topic is being copied again"});
    } else if (is_stopped(local.mirror->state)) {
      found.push_back({link::omission_kind::records, std::string(name),
                       fmt::format("the mirror is stopped ({}), so it lacks later records and group offsets. To list "
                                   "the fixes, run: jackdaw link describe {}",
                                   name_of(local.mirror->state), local.mirror->link)});
    }
  }
  report.add(std::move(found));
}

void add_fetch_failures(const metadata::image& image, const uuid& link_id, const link::mirror_progress& progress,
                        link::completeness_report& report) {
  std::vector<link::omission> found;
  for (const auto& [id, partitions] : progress) {
    const auto* mirror = image.find_mirror(id);
    if (mirror == nullptr || mirror->link_id != link_id || mirror->state != metadata::mirror_state::mirroring) continue;
    if (std::ranges::all_of(partitions, [](const auto& p) { return p.error.empty(); })) continue;
    found.push_back(
        {link::omission_kind::records, std::string(image.find_topic(id)->name()),
         "fetching fails, so later records are not copied. For the error, run: jackdaw link describe " + mirror->link});
  }
  report.add(std::move(found));
}

}  // namespace jackdaw::broker
