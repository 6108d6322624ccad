// Promotion and failover.
#include "switchover.hpp"

#include <fmt/format.h>

#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "link_progress.hpp"
#include "link_report.hpp"
#include "promotion_checks.hpp"
#include "recopy_offsets.hpp"
#include "source_offsets.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;

// By name. The results of a command are in the same order.
using selected_mirrors = std::map<std::string_view, link::linked_topic>;

selected_mirrors select_mirrors(const metadata::image& image, const uuid& link, const link_command& command) {
  auto selected = link::topics_of_link(image, link);
  std::erase_if(selected, [&command](const auto& entry) { return !command.selects(entry.first); });
  return selected;
}

link_result no_matching_mirror(const link_command& command) {
  return link_failure(
      protocol::error_code::invalid_request,
      fmt::format("No mirror topic matches. To list them, run: jackdaw link describe {}", command.name));
}

std::span<const link::partition_progress> progress_of(const link_progress& all, const link::linked_topic& local) {
  const auto found = all.mirrors.find(local.topic->id());
  return found != all.mirrors.end() ? std::span(found->second) : std::span<const link::partition_progress>();
}

// The high watermarks are stored, so that the source can be compared with them after the copied records have expired.
void add_switches(protocol::update_cluster_link_request& request, link::mirror_change change,
                  const selected_mirrors& selected, const link_progress& progress, const link_result& results) {
  for (const auto& topic : results.topics) {
    if (topic.verdict.outcome != topic_outcome::ready) continue;
    const auto& local = selected.at(topic.name);
    auto& update = request.mirrors.emplace_back(link::update_of(change, *local.topic));
    const auto partitions = progress_of(progress, local);
    const bool is_recopying = local.mirror->state == metadata::mirror_state::recopying;
    for (std::int32_t p = 0; p < std::ssize(partitions); ++p) {
      const auto end = is_recopying ? offset{0} : partitions[static_cast<std::size_t>(p)].high_watermark;
      if (end != no_offset) update.checkpoints.push_back({partition_id{p}, end, request.now_ms, 0, false, {}});
    }
  }
}

// A promotion in another cluster can have fenced this one.
void warn_of_local_fences(const metadata::image& image, link_result& out) {
  std::vector<std::string> fenced;
  for (const auto& topic : out.topics) {
    if (image.acls().find(link::fence_of(topic.name)) != nullptr) fenced.push_back(topic.name);
  }
  if (fenced.empty()) return;
  out.warnings.push_back(
      "An ACL in this cluster denies WRITE to User:* on these topics. Remove it for producers to "
      "write here: " +
      some_names(fenced));
}

// The link cannot tell whether the source opens a resource that has lost its last ACL.
void warn_of_placeholder_acls(const metadata::image& image, link_result& out) {
  std::vector<std::string> closed;
  for (const auto& entry : controller::placeholders_without_grants(image)) {
    closed.push_back(fmt::format("{} {}{}", security::word_of(entry.type), entry.name,
                                 entry.pattern == metadata::pattern_type::prefixed ? " (prefix)" : ""));
  }
  if (closed.empty()) return;
  out.warnings.push_back(
      "A DENY ACL for User:jackdaw-link-placeholder keeps allow.everyone.if.no.acl.found from applying to these "
      "resources. If the source allows everyone to use them, add an ALLOW ACL here: " +
      some_names(closed));
}

// While such a mirror caught up behind a fence, neither cluster would accept writes.
bool is_far_behind(const topic_result& topic) {
  constexpr std::int64_t lag_max_ms = 2000;
  return topic.verdict.outcome == topic_outcome::waiting &&
         (!topic.lag.error.empty() || topic.lag.unknown_partitions > 0 || topic.lag.ms > lag_max_ms);
}

// The completeness report that lists the held groups does not survive a restart.
void warn_of_held_groups(const metadata::image& image, const uuid& link, link_result& out) {
  std::vector<std::string> stopped;
  for (const auto& [name, local] : select_mirrors(image, link, link_command{})) {
    const auto state = local.mirror->state;
    if (local.mirror->is_read_only() && state != metadata::mirror_state::mirroring &&
        state != metadata::mirror_state::source_deleted)
      stopped.emplace_back(name);
  }
  if (stopped.empty()) return;
  out.warnings.push_back(
      "Groups can reprocess all records since these mirrors stopped, because their offsets were held: " +
      some_names(stopped));
}

class promotion {
 public:
  promotion(const link_session& session, const link_command& command, metadata::image_ptr image)
      : session_(session),
        command_(command),
        image_(std::move(image)),
        selected_(select_mirrors(*image_, session.link.id, command)) {}

  task<link_result> run(const link::source_metadata* source, sync_parts* parts) {
    select(parts->topics);
    if (wait_for_new_topics(*source, parts->topics)) co_return std::move(out_);
    if (out_.topics.empty()) co_return no_matching_mirror(command_);
    if (out_.has(topic_outcome::rejected) || !out_.has(topic_outcome::ready)) co_return std::move(out_);
    if (command_.fences()) co_await fence(source, parts);
    if (!out_.outcome.ok()) co_return std::move(out_);
    const auto ends = co_await read_ends(source);
    co_await compare_with(&ends);
    if (auto unchecked = link::unchecked_in_promotion(session_.source.features()); !unchecked.empty())
      out_.warnings.push_back(std::move(unchecked));
    if (!command_.skips(link::promotion_check::deleted_records) && out_.has(topic_outcome::ready))
      co_await check_log_starts(&session_, image_.get(), &ends, &out_);
    if (command_.validate_only || is_ready()) co_await check_source_is_primary(&session_, &command_, &out_);
    if (command_.validate_only || is_ready()) co_await sync_once_more(source, parts);
    if (!is_ready()) co_return std::move(out_);
    co_await check_unchanged(source, &ends);
    if (!is_ready()) co_return std::move(out_);
    auto request = session_.request(link::action::update_mirrors);
    add_switches(request, link::mirror_change::promote, selected_, progress_, out_);
    co_await apply_to_ready_topics(session_.shard, &command_, std::move(request), &out_);
    co_return std::move(out_);
  }

 private:
  bool is_ready() const { return !out_.has(topic_outcome::waiting) && !out_.has(topic_outcome::rejected); }

  void select(const topic_sync& topics) {
    for (const auto& [name, local] : selected_) {
      auto verdict = link::state_verdict(*local.mirror);
      // An outdated retention config could delete records as soon as the topic is promoted.
      const auto failure = topics.failed().find(std::string(name));
      if (verdict.outcome == topic_outcome::ready && failure != topics.failed().end())
        verdict = {topic_outcome::waiting, "cannot copy the configs or partitions: " + failure->second};
      out_.topics.push_back({std::string(name), std::move(verdict), local.topic->partition_count()});
    }
    std::vector<std::string> left_behind;
    for (const auto& [name, reason] : topics.skipped()) {
      if (command_.selects(name)) left_behind.push_back(name);
    }
    if (!left_behind.empty())
      out_.warnings.push_back("These source topics match, but are not mirrored: " + some_names(left_behind));
    warn_of_local_fences(*image_, out_);
    warn_of_placeholder_acls(*session_.shard.image, out_);
  }

  task<> fence(const link::source_metadata* source, sync_parts* parts) {
    const auto missing = co_await plan_fences(&session_.source, &out_);
    if (command_.validate_only || out_.has(topic_outcome::rejected) || !out_.has(topic_outcome::ready)) co_return;
    if (!missing.empty()) {
      // A promotion that another check rejects must not stop the source's producers.
      auto dry_run = command_;
      dry_run.validate_only = true;
      promotion plan(session_, dry_run, image_);
      auto planned = co_await plan.run(source, parts);
      if (!planned.outcome.ok() || planned.has(topic_outcome::rejected)) {
        out_.outcome = std::move(planned.outcome);
        out_.topics = std::move(planned.topics);
        co_return;
      }
      if (std::ranges::any_of(planned.topics, is_far_behind)) {
        out_.topics = std::move(planned.topics);
        out_.hold_ready_topics({topic_outcome::waiting, "the source is fenced when all mirrors have caught up"});
        co_return;
      }
    }
    co_await fence_ready_topics(&session_, source, &missing, &out_);
  }

  // This shard's image may not yet have the mirrors that were just created.
  bool wait_for_new_topics(const link::source_metadata& source, const topic_sync& topics) {
    const auto known = out_.topics.size();
    const auto selection = link::select_topics(*image_, session_.link.id, session_.source.settings().topics, source);
    for (const auto& name : selection.added) {
      if (command_.selects(name) && !topics.skipped().contains(name))
        out_.topics.push_back({name, {topic_outcome::waiting, "the mirror is being created"}});
    }
    return out_.topics.size() > known;
  }

  task<source_ends> read_ends(const link::source_metadata* source) {
    source_partition_list partitions;
    for (const auto& [name, local] : selected_) {
      const auto* theirs = source->find(name);
      if (local.mirror->is_read_only() && theirs != nullptr && theirs->may_be(local.mirror->source_topic_id))
        add_partitions(partitions, std::string(name), *theirs);
    }
    const auto found = co_await list_source_offsets(&session_.source, &partitions, offset_kinds::for_promotion);
    source_ends ends;
    for (std::size_t i = 0; i < partitions.size(); ++i) ends[partitions[i].topic].push_back(found[i]);
    co_return ends;
  }

  static std::span<const link::source_offsets> ends_of(const source_ends& ends, std::string_view topic) {
    const auto found = ends.find(topic);
    return found != ends.end() ? std::span(found->second) : std::span<const link::source_offsets>();
  }

  task<> compare_with(const source_ends* ends) {
    progress_ = co_await progress_of_mirrors(session_.shard, session_.link.name);
    for (auto& topic : out_.topics) {
      const auto& local = selected_.at(topic.name);
      const auto partitions = progress_of(progress_, local);
      topic.lag = link::lag_of(partitions);
      if (topic.verdict.outcome == topic_outcome::ready)
        topic.verdict = link::promotion_verdict(partitions, ends_of(*ends, topic.name), command_.quiet);
      // Without the source's last stable offset, the mirror's own shows an open transaction.
      if (topic.verdict.outcome == topic_outcome::ready && topic.lag.open_transactions > 0 &&
          !session_.source.features().has_last_stable_offset)
        topic.verdict = {topic_outcome::waiting, "a transaction is open at the source"};
    }
  }

  task<> sync_once_more(const link::source_metadata* source, sync_parts* parts) {
    const auto schemas = co_await sync_schemas(session_.shard, session_.source.settings().registry, false);
    if (!schemas)
      out_.hold_ready_topics({topic_outcome::waiting, "cannot copy the schemas: " + schemas.error().detail});
    const auto access = co_await parts->access.run(&session_);
    if (!access)
      out_.hold_ready_topics({topic_outcome::waiting, "cannot copy ACLs or quotas: " + access.error().detail});
    if (access) parts->access.check_promotion(session_, command_, out_);
    if (std::ranges::any_of(selected_,
                            [](const auto& entry) { return !entry.second.mirror->failback_forks().empty(); }))
      parts->access.warn_of_local_acls(session_, out_);
    const auto synced = co_await parts->offsets.run(&session_, source, &parts->topics, &command_);
    if (!synced.error.empty()) out_.hold_ready_topics({topic_outcome::waiting, "cannot copy offsets: " + synced.error});
    check_group_offsets(synced, command_, out_);
    if (!synced.unchecked.empty()) {
      out_.warnings.push_back(
          "There are too many groups and partitions to find every pending transactional offset commit. Promote fewer "
          "topics at a time, or make sure that these groups have stopped: " +
          some_names(synced.unchecked));
    }
    if (!synced.active_at_source.empty()) {
      out_.warnings.push_back(
          "These groups still have members at the source. Offsets that they commit after the "
          "promotion are not copied: " +
          some_names(synced.active_at_source));
    }
    if (!synced.active_here.empty()) {
      out_.warnings.push_back("These groups have members or commits here, so they keep their local offsets: " +
                              some_names(synced.active_here));
    }
  }

  // Both checks share one round trip.
  task<> check_unchanged(const link::source_metadata* source, const source_ends* before) {
    std::vector<task<>> checks;
    checks.push_back(check_same_ends(source, before));
    checks.push_back(check_same_topics(source, before));
    co_await when_all(std::move(checks));
  }

  task<> check_same_ends(const link::source_metadata* source, const source_ends* before) {
    const auto after = co_await read_ends(source);
    // Retention moves some log start offset of a large source all the time. A deletion that is concurrent with the
    // promotion counts as one after it.
    const auto is_same = [](const link::source_offsets& a, const link::source_offsets& b) {
      return a.end == b.end && a.last_stable == b.last_stable;
    };
    for (auto& topic : out_.topics) {
      if (!std::ranges::equal(ends_of(*before, topic.name), ends_of(after, topic.name), is_same))
        topic.verdict = {topic_outcome::waiting, "the source's end offsets changed during the promotion"};
    }
  }

  // An isolated former leader would keep returning its old end offset, so the leader epochs must be the same too.
  task<> check_same_topics(const link::source_metadata* source, const source_ends* ends) {
    std::vector<std::string> names;
    for (const auto& [name, offsets] : *ends) names.push_back(name);
    const auto current = co_await session_.source.fetch_metadata(&names);
    if (!current) co_return out_.hold_ready_topics({topic_outcome::waiting, current.error().detail});
    // Old sources have no epochs.
    const auto term = [](const link::source_partition& p) { return std::pair(p.epoch, p.leader); };
    for (auto& topic : out_.topics) {
      if (topic.verdict.outcome != topic_outcome::ready) continue;
      const auto* before = source->find(topic.name);
      const auto* after = current->find(topic.name);
      if (after == nullptr || !after->may_be(before->id) ||
          !std::ranges::equal(before->partitions, after->partitions, {}, term, term))
        topic.verdict = {topic_outcome::waiting, "the source's partitions or leaders changed during the promotion"};
    }
  }

  const link_session& session_;
  const link_command& command_;
  metadata::image_ptr image_;
  selected_mirrors selected_;
  link_progress progress_;
  link_result out_;
};

}  // namespace

task<link_result> promote_mirrors(const link_session* session, sync_parts* parts, const link_command* command) {
  const auto source = co_await parts->topics.run(session, command, &parts->access);
  if (!source) {
    co_return link_failure(
        protocol::error_code::coordinator_not_available,
        fmt::format("{}. If the source is lost, run: jackdaw link failover {}", source.error().detail, command->name));
  }
  promotion attempt(*session, *command, session->shard.image);
  co_return co_await attempt.run(&*source, parts);
}

task<link_result> fail_over_mirrors(shard_context& shard, link_identity link, const link_command* command) {
  const auto progress = co_await progress_of_cluster(shard, link.name);
  const auto image = shard.image;
  const auto selected = select_mirrors(*image, link.id, *command);
  if (selected.empty() && command->topics) co_return no_matching_mirror(*command);
  link_result out;
  for (const auto& [name, local] : selected) {
    out.topics.push_back({std::string(name), link::failover_verdict(*local.mirror), local.topic->partition_count(),
                          link::lag_of(progress_of(progress, local))});
  }
  if (std::ranges::any_of(out.topics, [](const auto& t) { return t.lag.unknown_partitions > 0; }))
    out.warnings.emplace_back("The lag of some partitions is unknown, so more records may be missing.");
  if (const auto sync = progress.syncs.find(link.name); sync != progress.syncs.end()) out.report = sync->second.report;
  add_fetch_failures(*image, link.id, progress.mirrors, out.report);
  warn_of_local_fences(*image, out);
  warn_of_placeholder_acls(*image, out);
  warn_of_held_groups(*image, link.id, out);
  co_await rewind_before_failover(shard, link, &progress.mirrors, command->validate_only, &out);
  if (!out.outcome.ok()) co_return out;
  auto request = link_request(shard, link, command->topics ? link::action::update_mirrors : link::action::failover);
  add_switches(request, link::mirror_change::fail_over, selected, progress, out);
  co_await apply_to_ready_topics(shard, command, std::move(request), &out);
  co_return out;
}

}  // namespace jackdaw::broker
