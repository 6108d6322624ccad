#include "promoted_topics.hpp"

#include <algorithm>

#include "future_mirrors.hpp"
#include "jackdaw/link/source_only_records.hpp"
#include "mirror_epochs.hpp"
#include "source_offsets.hpp"

namespace jackdaw::broker {
namespace {

using promoted_findings = std::map<uuid, std::vector<link::omission>>;
using promoted_by_name = std::map<std::string_view, link::linked_topic>;

// The source of a link that is being deleted may have been shut down.
constexpr duration last_comparison_timeout = std::chrono::seconds(5);

promoted_by_name promoted_topics_of(const metadata::image& image, const uuid& link_id) {
  promoted_by_name out;
  for (const auto& [id, mirror] : image.mirrors()) {
    if (mirror->link_id != link_id || mirror->is_read_only()) continue;
    const auto* topic = image.find_topic(id);
    out.emplace(topic->name(), link::linked_topic{topic, mirror.get()});
  }
  return out;
}

local_epoch_ends::key_type last_mirrored_epoch(const link::linked_topic& local, partition_id partition) {
  return {local.topic->id(), partition, local.mirror->promoted_epoch + -1};
}

// The stored end offsets are lower bounds, so the logs are queried only where the source has more.
task<> refine_copied_ends(shard_context& shard, const promoted_by_name* topics, const source_partition_list* listed,
                          std::vector<link::promoted_partition>* partitions) {
  local_epoch_ends ends;
  for (std::size_t i = 0; i < listed->size(); ++i) {
    if ((*partitions)[i].source.end > (*partitions)[i].copied_end)
      ends.try_emplace(last_mirrored_epoch(topics->at((*listed)[i].topic), (*listed)[i].index));
  }
  co_await find_local_epoch_ends(shard, &ends);
  for (std::size_t i = 0; i < listed->size(); ++i) {
    const auto found = ends.find(last_mirrored_epoch(topics->at((*listed)[i].topic), (*listed)[i].index));
    // A log whose mirrored records have expired returns the requested epoch, with its log start offset.
    if (found != ends.end() && found->second.epoch < std::get<2>(found->first))
      (*partitions)[i].copied_end = std::max((*partitions)[i].copied_end, found->second.end);
  }
}

task<promoted_findings> compare_end_offsets(const link_session* session, const promoted_by_name* topics,
                                            const link::source_metadata* source) {
  promoted_findings out;
  source_partition_list listed;
  for (const auto& [name, local] : *topics) {
    auto& entries = out[local.topic->id()];
    const auto* theirs = source->find(name);
    if (theirs != nullptr && theirs->is_usable()) {
      add_partitions(listed, std::string(name), *theirs);
    } else if (theirs == nullptr || theirs->error == protocol::error_code::none) {
      entries.push_back(link::not_compared(name, "the source did not describe the topic"));
    } else if (theirs->error != protocol::error_code::unknown_topic_or_partition) {
      entries.push_back(link::not_compared(name, link::source_error("Metadata", theirs->error)));
    }
  }
  const auto offsets = co_await list_source_offsets(&session->source, &listed, offset_kinds::start_and_end);
  std::vector<link::promoted_partition> partitions;
  partitions.reserve(listed.size());
  for (std::size_t i = 0; i < listed.size(); ++i)
    partitions.push_back({offsets[i], link::end_at_promotion(*topics->at(listed[i].topic).mirror, listed[i].index)});
  co_await refine_copied_ends(session->shard, topics, &listed, &partitions);
  for (std::size_t first = 0; first < listed.size();) {
    const auto& name = listed[first].topic;
    const auto& local = topics->at(name);
    const auto& theirs = *source->find(name);
    const auto own = std::span(partitions).subspan(first, theirs.partitions.size());
    if (!theirs.may_be(local.mirror->source_topic_id)) {
      for (auto& p : own) p.copied_end = offset{0};  // the topic was re-created
    }
    out[local.topic->id()] = link::source_only_records(name, own);
    first += own.size();
  }
  co_return out;
}

// After a failback, the source's later records are copies of this cluster's.
void ignore_failed_back_topics(const promoted_by_name& topics, const link::source_metadata& source,
                               promoted_findings& found) {
  for (const auto& [name, local] : topics) {
    const auto* theirs = source.find(name);
    auto& entries = found[local.topic->id()];
    if (theirs == nullptr || entries.empty()) continue;
    if (theirs->mirrors_this_cluster) {
      entries.clear();
    } else if (theirs->promoted_epoch > local.mirror->promoted_epoch) {
      entries = {link::not_compared(name, "the source is the primary again; to follow it, use jackdaw link failback")};
    }
  }
}

task<result<promoted_findings>> compare_promoted(const link_session* session, const promoted_by_name* topics) {
  if (topics->empty()) co_return promoted_findings();
  // By name, because a listing of all topics does not tell a deleted topic from a hidden one.
  std::vector<std::string> names;
  for (const auto& [name, local] : *topics) names.emplace_back(name);
  auto source = co_await session->source.fetch_metadata(&names);
  if (!source) co_return source.error();
  auto found = co_await compare_end_offsets(session, topics, &*source);
  if (std::ranges::all_of(found, [](const auto& entry) { return entry.second.empty(); })) co_return found;
  const auto marked = co_await mark_mirrors_of_this_cluster(session->shard, &session->source, &*source);
  if (!marked) co_return marked.error();
  ignore_failed_back_topics(*topics, *source, found);
  co_return found;
}

task<link_result> compare_once(const link_session* session, promoted_topics* into) {
  co_await into->compare(session);
  co_return link_result();
}

}  // namespace

task<> promoted_topics::compare(const link_session* session) {
  const auto sequence = ++started_;
  const auto image = session->shard.image;
  const auto topics = promoted_topics_of(*image, session->link.id);
  auto found = co_await compare_promoted(session, &topics);
  if (sequence < finished_) co_return;
  finished_ = sequence;
  if (found) {
    found_ = std::move(*found);
    co_return;
  }
  for (const auto& [name, local] : topics) {
    auto& entries = found_[local.topic->id()];
    std::erase_if(entries, [](const auto& entry) { return entry.kind == link::omission_kind::unchecked; });
    entries.push_back(link::not_compared(name, found.error().detail));
  }
}

std::vector<link::omission> promoted_topics::omissions(const metadata::image& image) const {
  std::vector<link::omission> out;
  for (const auto& [id, entries] : found_) {
    const auto* mirror = image.find_mirror(id);
    if (mirror != nullptr && !mirror->is_read_only()) out.insert(out.end(), entries.begin(), entries.end());
  }
  return out;
}

std::vector<link::omission> promoted_topics::not_yet_compared(const metadata::image& image, const uuid& link_id) const {
  std::vector<link::omission> out;
  for (const auto& [name, local] : promoted_topics_of(image, link_id)) {
    if (!found_.contains(local.topic->id())) out.push_back(link::not_compared(name, "the source has not responded"));
  }
  return out;
}

task<std::vector<std::string>> compare_for_deletion(shard_context& shard, const metadata::cluster_link* deleted,
                                                    const link_command* command) {
  promoted_topics compared;
  if (const auto settings = link::parse_settings(deleted->settings)) {
    source_client source(shard, *settings, deleted->source_cluster_id, std::make_shared<link_limits>());
    const link_session session{shard, {command->name, deleted->id}, source};
    const auto deadline = std::min(command->deadline, shard.now.steady + last_comparison_timeout);
    co_await run_until(shard, deadline, compare_once(&session, &compared));
  }
  link::completeness_report report;
  report.add(compared.omissions(*shard.image));
  report.add(compared.not_yet_compared(*shard.image, deleted->id));
  co_return link::grouped_lines(report);
}

}  // namespace jackdaw::broker
