#include "topic_sync.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "access_updates.hpp"
#include "future_mirrors.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/link/config_translation.hpp"
#include "recopy.hpp"
#include "withheld_mirrors.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int8_t topic_config_resource = 2;
// A topic's configs take about 2 KiB in a response.
constexpr std::size_t configs_per_request = 250;
constexpr std::size_t configs_per_round = 1000;

// A listing of all topics also omits those that the link may not describe, so only a request by name proves a deletion.
task<result<link::source_metadata>> read_source_topics(const link_session* session) {
  auto source = co_await session->source.fetch_metadata(nullptr);
  if (!source) co_return source;
  std::vector<std::string> missing;
  for (const auto& [name, local] : link::topics_of_link(*session->shard.image, session->link.id)) {
    if (local.mirror->state == metadata::mirror_state::mirroring && source->find(name) == nullptr)
      missing.emplace_back(name);
  }
  if (missing.empty()) co_return source;
  auto named = co_await session->source.fetch_metadata(&missing);
  if (!named) co_return named;
  source->topics.merge(named->topics);
  co_return source;
}

using translations = std::map<std::string, result<link::translated_configs>, std::less<>>;

const metadata::config_map* find_configs(const translations& configs, std::string_view topic) {
  const auto found = configs.find(topic);
  return found != configs.end() && found->second ? &found->second->configs : nullptr;
}

config_layers local_config_layers(const shard_context* shard, std::string_view topic) {
  if (shard == nullptr) return {};
  const auto& image = *shard->image;
  return {.resource = &image.configs(metadata::config_resource::topic, topic),
          .dynamic_default = &image.configs(metadata::config_resource::broker, metadata::default_broker_resource),
          .static_broker = &shard->config().settings};
}

// Without a shard, it assumes Jackdaw's built-in defaults.
task<result<translations>> translate_source_configs(const shard_context* shard, source_client* source,
                                                    std::vector<std::string> topics, broker_id broker) {
  translations out;
  for (const auto& name : topics) out.emplace(name, fail(errc::not_found, "the source did not return the configs"));
  for (std::size_t first = 0; first < topics.size(); first += configs_per_request) {
    protocol::describe_configs_request request;
    for (std::size_t i = first; i < std::min(first + configs_per_request, topics.size()); ++i)
      request.resources.push_back({topic_config_resource, topics[i], std::nullopt, {}});
    const auto response = co_await call(to_source(*source, broker), request);
    if (!response && response.error().code == errc::unsupported && !source->features().describes_configs) {
      // The report has one entry for all topics: see link::omissions_of().
      for (auto& [name, own] : out) own = link::translated_configs{link::configs_that_keep_records(), {}};
      break;
    }
    if (!response) co_return response.error();
    for (const auto& row : response->body.results) {
      const auto found = out.find(row.resource_name);
      if (found == out.end()) continue;
      found->second = link::translate_configs(row, local_config_layers(shard, found->first));
      if (row.error_code != protocol::error_code::none)
        found->second = fail(errc::not_found, link::source_error("DescribeConfigs", row.error_code));
    }
  }
  co_return out;
}

// A principal that may describe the source's topic sees the reason, so it must not name another topic.
std::string update_failure_reason(const controller::verdict& v) {
  auto reason = describe_verdict(v);
  if (v.code != protocol::error_code::invalid_topic_exception || reason.find("collides with") == std::string::npos)
    return reason;
  return "its name collides with an existing topic, whose name differs only in '.' and '_'";
}

}  // namespace

task<result<source_configs>> describe_source_configs(source_client* source, std::vector<std::string> topics,
                                                     broker_id broker) {
  const auto translated = co_await translate_source_configs(nullptr, source, std::move(topics), broker);
  if (!translated) co_return translated.error();
  source_configs out;
  for (const auto& [name, own] : *translated) {
    if (own) {
      out.emplace(name, own->configs);
    } else {
      out.emplace(name, own.error());
    }
  }
  co_return out;
}

std::string topic_sync::error() const {
  return failed_.empty() ? "" : fmt::format("topic {}: {}", failed_.begin()->first, failed_.begin()->second);
}

std::vector<std::string> topic_sync::topics_to_describe(const link_session& session, const link_command* complete) {
  std::vector<std::string> names;
  for (const auto& [name, local] : link::topics_of_link(*session.shard.image, session.link.id)) {
    if (local.mirror->state != metadata::mirror_state::mirroring) continue;
    const bool is_due = name > last_described_ && names.size() < configs_per_round;
    if (complete != nullptr ? complete->selects(name) : is_due) names.emplace_back(name);
  }
  if (complete == nullptr) last_described_ = names.size() < configs_per_round ? std::string() : names.back();
  return names;
}

task<result<link::source_metadata>> topic_sync::run(const link_session* session, const link_command* complete,
                                                    access_sync* access) {
  std::map<std::string, std::string> recopying;
  if (!session->is_dry_run) recopying = co_await continue_recopies(session);
  auto source = co_await read_source_topics(session);
  if (!source) co_return source;
  auto selected = co_await select_source_topics(session->shard, &session->source, session->link.id, &*source);
  if (!selected) co_return selected.error();
  auto& selection = *selected;
  auto names = topics_to_describe(*session, complete);
  names.insert(names.end(), selection.added.begin(), selection.added.end());
  const auto configs =
      co_await translate_source_configs(&session->shard, &session->source, std::move(names), source_client::any_broker);
  if (!configs) co_return configs.error();
  failed_.clear();
  skipped_ = std::move(selection.skipped);
  const auto image = session->shard.image;
  std::vector<link::mirror_update> updates;
  for (const auto& [name, local] : link::topics_of_link(*image, session->link.id)) {
    const auto* theirs = source->find(name);
    if (theirs == nullptr) continue;
    if (auto update = link::next_update(*image, local, *theirs, find_configs(*configs, name)))
      updates.push_back(std::move(*update));
    if (const auto own = configs->find(name); own != configs->end() && !own->second && theirs->is_usable())
      failed_[std::string(name)] = own->second.error().detail;
  }
  std::vector<link::mirror_update> creations;
  for (const auto& name : selection.added) {
    if (const auto& own = configs->at(name)) {
      creations.push_back(
          link::update_from_source(link::mirror_change::create, name, *source->find(name), &own->configs));
    } else {
      failed_[name] = skipped_[name] = own.error().detail;
    }
  }
  if (!session->is_dry_run) co_await send_updates(session, std::move(updates));
  if (!session->is_dry_run) co_await create_mirrors(session, std::move(creations), access);
  for (const auto& [name, own] : *configs) {
    config_notes_.erase(name);
    if (own && !failed_.contains(name)) config_notes_[name] = own->notes;
  }
  list_omissions(*session, selection.added, recopying);
  co_return source;
}

// `added` is sorted.
void topic_sync::list_omissions(const link_session& session, const std::vector<std::string>& added,
                                const std::map<std::string, std::string>& recopying) {
  using link::omission_kind;
  const auto& image = *session.shard.image;
  std::erase_if(config_notes_, [&](const auto& entry) {
    if (skipped_.contains(entry.first)) return true;
    const auto* topic = image.find_topic(entry.first);
    return topic != nullptr ? !metadata::is_read_only_mirror(image, topic->id())
                            : !std::ranges::binary_search(added, entry.first);
  });
  omissions_.clear();
  for (const auto& [name, reason] : skipped_) omissions_.push_back({omission_kind::topic, name, reason});
  for (const auto& [name, reason] : recopying) omissions_.push_back({omission_kind::records, name, reason});
  for (const auto& [name, reason] : failed_) {
    if (!skipped_.contains(name))
      omissions_.push_back({omission_kind::config, name, "its configs or partitions are not synchronized: " + reason});
  }
  for (const auto& [name, notes] : config_notes_) {
    for (const auto& note : notes) omissions_.push_back({omission_kind::config, name, note});
  }
  std::size_t unchecked = 0;
  for (const auto& [name, local] : link::topics_of_link(image, session.link.id)) {
    const bool is_checked = config_notes_.contains(name) || failed_.contains(std::string(name));
    if (local.mirror->state == metadata::mirror_state::mirroring && !is_checked) ++unchecked;
  }
  if (unchecked > 0) {
    omissions_.push_back({omission_kind::unchecked, "",
                          fmt::format("the configs of {}. To compare them now, run: jackdaw link sync {}",
                                      counted(unchecked, "mirror"), session.link.name)});
  }
}

task<> topic_sync::create_mirrors(const link_session* session, std::vector<link::mirror_update> creations,
                                  access_sync* access) {
  std::vector<std::string> names;
  result<void> checked;
  if (session->source.settings().syncs_acls) {
    // A topic that cannot become a mirror must not change which ACLs follow the source.
    co_await send_updates(session, creations, true);
    std::erase_if(creations, [this](const auto& update) { return failed_.contains(std::string(update.name)); });
    const auto exposed = co_await find_mirrors_with_revoked_grants(session, &creations);
    if (exposed) {
      skipped_.insert(exposed->begin(), exposed->end());
      std::erase_if(creations, [&exposed](const auto& update) { return exposed->contains(std::string(update.name)); });
    } else {
      checked = exposed.error();
    }
    for (const auto& update : creations) names.emplace_back(update.name);
  }
  auto prepared = co_await access->prepare_mirrors(session, names);
  if (prepared) prepared = checked;
  if (!prepared) {
    // A standby that lacks a topic loses it in a disaster, so only those that could be exposed wait.
    const auto withheld =
        controller::accessible_topic_names(*session->shard.image, names, session->shard.access.is_open_without_acls);
    const auto reason = fmt::format(
        "cannot copy its ACLs: {}. This cluster could allow access that the source denies. Fix the error, or stop "
        "copying ACLs with: jackdaw link alter {} --reset acls",
        prepared.error().detail, session->link.name);
    for (const auto name : withheld) failed_[std::string(name)] = skipped_[std::string(name)] = reason;
    std::erase_if(creations, [&withheld](const auto& update) { return withheld.contains(update.name); });
  }
  co_await send_updates(session, std::move(creations));
}

task<> topic_sync::send_updates(const link_session* session, std::vector<link::mirror_update> updates,
                                bool validate_only) {
  const auto requests =
      link::split_updates(*session->shard.image, std::move(updates), controller::partitions_per_request_max);
  for (const auto& part : requests) {
    auto request = session->request(link::action::update_mirrors);
    request.mirrors = part;
    request.validate_only = validate_only;
    const auto verdicts = co_await update_link(session->shard, asker(), std::move(request));
    for (std::size_t i = 0; i < part.size(); ++i) {
      const auto& update = part[i];
      const auto& v = verdicts.mirrors[i];
      if (v.ok()) continue;
      failed_[std::string(update.name)] = update_failure_reason(v);
      if (update.change == static_cast<std::int8_t>(link::mirror_change::create))
        skipped_[std::string(update.name)] = update_failure_reason(v);
    }
  }
}

}  // namespace jackdaw::broker
