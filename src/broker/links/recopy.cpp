#include "recopy.hpp"

#include <fmt/format.h>

#include <set>

#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "recopy_offsets.hpp"

namespace jackdaw::broker {
namespace {

using recopy_obstacles = std::map<std::string, std::string>;

// Nothing is discarded unless the source can replace it.
link::topic_verdict recopy_verdict(const link::linked_topic& local, const link::source_topic* theirs) {
  const auto reject = [](const char* why) { return link::topic_verdict{link::topic_outcome::rejected, why}; };
  if (theirs == nullptr || !theirs->is_usable())
    return reject("the source does not have the topic, or the link's user may not describe it");
  using enum metadata::mirror_state;
  const auto state = local.mirror->state;
  // Without topic IDs, only the deletion shows that the source's topic is a new one.
  const bool has_returned = state == source_deleted && local.mirror->source_topic_id.is_zero();
  if (state == source_recreated || has_returned || !theirs->may_be(local.mirror->source_topic_id))
    return reject(
        "the source has a new topic, to which the committed offsets do not apply. Delete the mirror instead.");
  if (std::ssize(theirs->partitions) < local.topic->partition_count())
    return reject("the source has fewer partitions than the mirror");
  return {link::topic_outcome::ready, is_stopped(state) ? "" : "the mirror is not stopped"};
}

link::topic_verdict deleted_topic_verdict(const link_session& session, const link::source_metadata& source,
                                          std::string_view name) {
  std::string why = "it was deleted after its promotion";
  if (!session.source.settings().topics.matches(name)) {
    why += ", and is not mirrored until the link's --topics and --exclude-topics select it";
  } else if (source.find(name) == nullptr) {
    why += ", and is not mirrored until the source has it";
  }
  return {link::topic_outcome::ready, std::move(why)};
}

// Adds the topics for which the broker does not confirm an empty log in the current leader epoch.
task<> confirm_empty_replicas(shard_context& shard, broker_id replica, protocol::list_offsets_request request,
                              recopy_obstacles* obstacles) {
  request.replica_id = broker_id{-2};  // followers respond too, with the log end offset
  std::map<std::string, std::size_t> empty;
  // Waiting for an offline broker would delay every round, and so the offsets of all other mirrors.
  const auto* broker = shard.image->find_broker(replica);
  if (broker != nullptr && !broker->fenced) {
    const auto response = co_await call(shard, to_broker(replica), request);
    for (std::size_t i = 0; response && i < response->body.topics.size(); ++i) {
      const auto& row = response->body.topics[i];
      for (const auto& p : row.partitions) {
        if (p.error_code == protocol::error_code::none && p.offset == offset{0}) ++empty[std::string(row.name)];
      }
    }
  }
  for (const auto& row : request.topics) {
    if (empty[std::string(row.name)] == row.partitions.size()) continue;
    (*obstacles)[std::string(row.name)] = fmt::format(
        "the recopy waits for broker {} to quarantine its replicas. If it is offline, start it or reassign them.",
        replica.value());
  }
}

}  // namespace

task<link_result> start_recopy(const link_session* session, const link_command* command) {
  const auto source = co_await session->source.fetch_metadata(nullptr);
  if (!source) co_return source_failure(source.error().detail);
  const auto image = session->shard.image;
  link_result out;
  auto request = session->request(link::action::recopy);
  for (const auto& [name, local] : link::topics_of_link(*image, session->link.id)) {
    if (!local.mirror->is_read_only() || !command->selects(name)) continue;
    out.topics.push_back(
        {std::string(name), recopy_verdict(local, source->find(name)), local.topic->partition_count()});
    if (out.topics.back().verdict.outcome == link::topic_outcome::ready)
      request.mirrors.push_back(link::update_of(link::mirror_change::discard, *local.topic));
  }
  for (const auto name : link::deleted_topics_of(*image, session->link.id)) {
    if (!command->selects(name) || image->find_topic(name) != nullptr) continue;
    out.topics.push_back({std::string(name), deleted_topic_verdict(*session, *source, name)});
    auto& update = request.mirrors.emplace_back();
    update.name = name;
    update.change = static_cast<std::int8_t>(link::mirror_change::create);
  }
  if (out.topics.empty()) co_return source_failure("No mirror topic or deleted topic of this link matches --topics");
  // The controller decides each topic separately, so all are validated first.
  auto validation = request;
  validation.validate_only = true;
  co_await apply_to_ready_topics(session->shard, command, std::move(validation), &out);
  const auto is_ready = [&out] {
    return out.outcome.ok() && !out.has(link::topic_outcome::rejected) && !out.has(link::topic_outcome::waiting);
  };
  if (!is_ready()) co_return out;
  const auto rewinds = co_await find_offset_rewinds(session, image.get(), &*source, &out);
  co_await plan_group_rewinds(session, &rewinds, &out);
  if (!is_ready() || command->validate_only) co_return out;
  // Only the old copy shows where the logs diverge, so the controller stores the divergences when it discards the copy.
  for (auto& update : request.mirrors) {
    const auto found = rewinds.find(update.name);
    if (found == rewinds.end()) continue;
    for (const auto& r : found->second.rewinds) update.divergences.push_back({partition_id{r.index}, r.end_offset, {}});
  }
  co_await apply_to_ready_topics(session->shard, command, std::move(request), &out);
  co_return out;
}

task<std::map<std::string, std::string>> continue_recopies(const link_session* session) {
  const auto image = session->shard.image;
  auto request = session->request(link::action::recopy);
  std::map<broker_id, protocol::list_offsets_request> checks;
  for (const auto& [id, mirror] : image->mirrors()) {
    if (mirror->link_id != session->link.id || mirror->state != metadata::mirror_state::recopying) continue;
    const auto& topic = *image->find_topic(id);
    request.mirrors.push_back(link::update_of(link::mirror_change::restart, topic));
    request.mirrors.back().fork_epoch = mirror->fork_epoch;
    for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
      const auto& state = topic.partition(partition_id{p});
      for (const broker_id replica : state.replicas) {
        auto& row = protocol::add_partition(checks[replica], topic.name(), partition_id{p});
        row.current_leader_epoch = state.leader_epoch;
        row.timestamp = -1;
      }
    }
  }
  recopy_obstacles obstacles;
  if (request.mirrors.empty()) co_return obstacles;
  std::vector<task<>> parts;
  for (const auto& [replica, check] : checks)
    parts.push_back(confirm_empty_replicas(session->shard, replica, check, &obstacles));
  co_await when_all(std::move(parts));
  for (const auto& update : request.mirrors) {
    const std::string name(update.name);
    if (obstacles.contains(name)) continue;
    const auto reason = co_await rewind_to_divergences(session, update.topic_id, image->find_mirror(update.topic_id));
    if (reason) obstacles[name] = *reason;
  }
  std::erase_if(request.mirrors, [&obstacles](const auto& u) { return obstacles.contains(std::string(u.name)); });
  // After a failure, the next round tries again.
  if (!request.mirrors.empty()) co_await update_link(session->shard, asker(), std::move(request));
  co_return obstacles;
}

}  // namespace jackdaw::broker
