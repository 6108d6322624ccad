// OffsetCommit, OffsetDelete.

#include "entry/forwarding.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/commit_errors.hpp"
#include "handlers/known_partitions.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_delete.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::offset_key;
using coordinator::rows_answer;
using protocol::error_code;

constexpr std::int16_t commit_version_absent_groups = 9;
constexpr std::int16_t commit_version_topic_ids = 10;

struct commit_work {
  protocol::offset_commit_request asked;
  known_partitions partitions;
};

// Only existing partitions get offsets.
coordinator::commit_request to_core(request& r, commit_work& work) {
  coordinator::commit_request c;
  c.group = work.asked.group_id;
  c.member_id = work.asked.member_id;
  if (work.asked.group_instance_id) c.instance_id = std::string(*work.asked.group_instance_id);
  c.generation = work.asked.generation_id_or_member_epoch;
  c.retention_ms = work.asked.retention_time_ms;
  c.knows_absent_groups = r.version() >= commit_version_absent_groups;
  const bool by_id = r.version() >= commit_version_topic_ids;
  if (!work.asked.topics.empty()) c.offsets.reserve(work.asked.topics.front().partitions.size());
  work.partitions.find(work.asked, *r.home().image, by_id, [&c](const metadata::topic& topic, const auto& entry) {
    c.offsets.push_back(offset_to_commit(topic, entry));
  });
  return c;
}

// Consumers that assign their own partitions have no member ID, and can share a group and a client ID.
void fence_commit(request& r, const coordinator::commit_request& commit) {
  if (!commit.member_id.empty())
    return fence_by_member(r, fence_rule::exclusive, "commit", commit.group, commit.member_id);
  const auto client = fence_key_of(r, "partition", commit.group, r.client_id());
  r.fencing().keys.reserve(commit.offsets.size());
  for (const auto& o : commit.offsets)
    fence_by(r, fence_rule::exclusive, mix_hash(mix_hash(client, o.topic), o.partition));
}

void answer_commit(request& r, const commit_work& work, const rows_answer& a) {
  protocol::offset_commit_response response;
  const auto committed =
      work.partitions.answer(work.asked, response, [&a](std::size_t n) { return error_of_row(a, n); });
  // A code for each offset that was committed, and for no other.
  JD_ASSERT(a.error != error_code::none || committed == a.rows.size(), committed, a.rows.size());
  r.respond(response);
}

// After NOT_COORDINATOR for a commit, clients suspend their heartbeats to look for another coordinator. If they find
// this broker again, librdkafka can keep reconnecting until its session expires, even after the outage has ended.
bool should_retry_commit_here(const shard_state& shard, bool is_member) {
  const auto& outage = shard.forwarding->outage();
  if (outage.status().verdict != outage_verdict::unconfirmed)
    return outage.status().verdict == outage_verdict::confirmed;
  // There may be another coordinator, but a member's rejected heartbeats already make it look for one.
  return is_member && outage.since().has_value();
}

}  // namespace

void handle_offset_commit(request_ptr r) {
  commit_work work;
  if (!r->decode(work.asked)) return;
  auto core = to_core(*r, work);
  if (core.offsets.empty()) return answer_commit(*r, work, {});
  if (r->is_refused() && should_retry_commit_here(r->home(), !core.member_id.empty()))
    return answer_commit(*r, work, {error_code::coordinator_load_in_progress, {}});
  if (r->timeout().has_expired) return answer_commit(*r, work, {commit_timeout_error(*r), {}});
  fence_commit(*r, core);
  const auto submitted = r->home().now.steady;
  ask_coordinator<rows_answer>(
      std::move(r),
      [core = std::move(core)](active_coordinator& groups, request& it, auto done) mutable {
        groups.commit(std::move(core), std::move(done), origin_of(it));
      },
      [work = std::move(work), submitted](request& it, const rows_answer& a) {
        const auto now = it.home().now.steady;
        if (a.error == error_code::none) it.home().forwarding->group_latency().record(now - submitted, now);
        answer_commit(it, work, a);
      });
}

// ---- OffsetDelete

namespace {

void answer_delete(request& r, const protocol::offset_delete_request& asked, const known_partitions& partitions,
                   const rows_answer& a) {
  protocol::offset_delete_response response;
  response.error_code = a.error;
  if (a.error == error_code::none) partitions.answer(asked, response, [&a](std::size_t n) { return a.rows.at(n); });
  r.respond(response);
}

}  // namespace

void handle_offset_delete(request_ptr r) {
  protocol::offset_delete_request asked;
  if (!r->decode(asked)) return;
  if (asked.group_id.empty()) return answer_delete(*r, asked, {}, {error_code::invalid_group_id, {}});
  std::vector<offset_key> keys;
  known_partitions partitions;
  partitions.find(asked, *r->home().image, false, [&keys](const metadata::topic& topic, const auto& entry) {
    keys.push_back({std::string(topic.name()), entry.partition_index});
  });
  ask_coordinator<rows_answer>(
      std::move(r),
      [group = std::string(asked.group_id), keys = std::move(keys)](active_coordinator& groups, request& it,
                                                                    auto done) mutable {
        groups.remove_offsets(group, keys, std::move(done), origin_of(it));
      },
      [asked, partitions = std::move(partitions)](request& it, const rows_answer& a) {
        answer_delete(it, asked, partitions, a);
      });
}

}  // namespace jackdaw::broker
