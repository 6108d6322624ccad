// DescribeShareGroupOffsets, AlterShareGroupOffsets, DeleteShareGroupOffsets (KIP-932, KIP-1226): how far share groups
// are, and how many records are before them.
#include <algorithm>
#include <map>
#include <set>

#include "context/calls.hpp"
#include "entry/group_coordinators.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/groups/group_answers.hpp"
#include "handlers/known_partitions.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/alter_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/delete_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/describe_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::rows_answer;
using metadata::share_partition_change;
using protocol::describe_share_group_offsets_request;
using protocol::error_code;

constexpr std::int64_t latest_timestamp = -1;

struct share_progress_of_group {
  std::string group;
  std::vector<share_partition_change> partitions;  // batches left out
};

struct shares_progress {
  error_code error = error_code::none;
  std::vector<share_progress_of_group> groups;
  // The coordinator's image, which knows all topics of these groups: this shard's own may be older.
  metadata::image_ptr image = metadata::image::empty();
};

shares_progress look_up_shares(const coordinator::group_table& table,
                               const describe_share_group_offsets_request& asked) {
  shares_progress all;
  for (const auto& g : asked.groups) {
    auto& out = all.groups.emplace_back();
    out.group = g.group_id;
    const auto* state = coordinator::stored_as<coordinator::stored_share_group>(table.find(g.group_id));
    if (state == nullptr) continue;
    for (const auto& [key, p] : state->partitions()) {
      auto& copy = out.partitions.emplace_back();
      copy.topic = p->topic;
      copy.partition = p->partition;
      copy.leader_epoch = p->leader_epoch;
      copy.start = p->start;
      copy.complete_count = p->complete_count;
    }
  }
  return all;
}

// Where logs end, for readers of one isolation level.
using log_end_map = std::map<partition_key, offset>;

struct offsets_description {
  request_ptr r;
  describe_share_group_offsets_request asked;
  shares_progress found;
  log_end_map ends[2];  // read_uncommitted, read_committed
};

bool reads_committed(const shard_state& shard, const std::string& group) {
  return shares_of(shard).partitions.config_of(group).read_committed;
}

void fill_partition(
    const offsets_description& d, const share_progress_of_group& g, const share_partition_change& p,
    protocol::describe_share_group_offsets_response::describe_share_group_offsets_response_partition& row) {
  row.partition_index = p.partition;
  // As with Kafka, a group's start offset is unknown until the group has made progress in the partition.
  const bool is_known = p.complete_count != untouched;
  row.start_offset = is_known ? p.start : no_offset;
  row.leader_epoch = leader_epoch{std::max(p.leader_epoch.value(), 0)};
  const auto& ends = d.ends[reads_committed(d.r->home(), g.group) ? 1 : 0];
  const auto end = ends.find({p.topic, p.partition});
  if (row.start_offset.value() >= 0 && end != ends.end()) row.lag = end->second - p.start - p.complete_count;
}

// All partitions that the group has, of topics that the client may see.
void describe_all(const offsets_description& d, const share_progress_of_group& g,
                  protocol::describe_share_group_offsets_response::describe_share_group_offsets_response_group& row) {
  for (const auto& p : g.partitions) {
    const auto* topic = d.found.image->find_topic(p.topic);
    if (topic == nullptr || !topic->has(p.partition)) continue;
    if (!is_allowed(*d.r, acl_operation::describe, resource_type::topic, topic->name())) continue;
    if (row.topics.empty() || row.topics.back().topic_id != p.topic) {
      auto& t = row.topics.emplace_back();
      t.topic_id = p.topic;
      t.topic_name = topic->name();
    }
    fill_partition(d, g, p, row.topics.back().partitions.emplace_back());
  }
}

void answer_described(const offsets_description& d) {
  protocol::describe_share_group_offsets_response message;
  const auto& image = *d.found.image;
  for (std::size_t i = 0; i < d.asked.groups.size(); ++i) {
    const auto& asked = d.asked.groups[i];
    auto& row = message.groups.emplace_back();
    row.group_id = asked.group_id;
    row.error_code = d.found.error;
    if (d.found.error != error_code::none) continue;
    const auto& g = d.found.groups[i];
    if (!asked.topics) {
      describe_all(d, g, row);
      continue;
    }
    for (const auto& t : *asked.topics) {
      const auto* topic = image.find_topic(t.topic_name);
      auto& to = row.topics.emplace_back();
      to.topic_name = t.topic_name;
      const bool may_see = authorize(*d.r, acl_operation::describe, resource_type::topic, t.topic_name);
      if (topic != nullptr && may_see) to.topic_id = topic->id();
      for (const auto wanted : t.partitions) {
        // The group's partitions are sorted by topic id and number.
        const partition_key key{to.topic_id, wanted};
        const auto p = std::lower_bound(g.partitions.begin(), g.partitions.end(), key,
                                        [](const auto& known, const partition_key& k) {
                                          return partition_key{known.topic, known.partition} < k;
                                        });
        auto& cell = to.partitions.emplace_back();
        cell.partition_index = wanted;
        cell.start_offset = no_offset;
        if (!may_see) {
          cell.error_code = error_code::topic_authorization_failed;
          continue;
        }
        const bool is_known = p != g.partitions.end() && partition_key{p->topic, p->partition} == key;
        if (is_known) fill_partition(d, g, *p, cell);
      }
    }
  }
  d.r->respond(message);
}

// Asks for the ends of the logs in which the groups of this isolation level have a start offset.
task<> find_log_ends(shard_state& shard, offsets_description* d, std::int8_t level) {
  std::set<std::pair<std::string_view, partition_id>> wanted;
  for (const auto& g : d->found.groups) {
    if (reads_committed(shard, g.group) != (level == 1)) continue;
    for (const auto& p : g.partitions) {
      const auto* topic = shard.image->find_topic(p.topic);
      if (topic != nullptr && p.start.value() >= 0) wanted.emplace(topic->name(), p.partition);
    }
  }
  if (wanted.empty()) co_return;
  protocol::list_offsets_request question;
  question.replica_id = broker_id{-1};
  question.isolation_level = level;
  for (const auto& [name, p] : wanted) protocol::add_partition(question, name, p).timestamp = latest_timestamp;
  // Any broker asks the leaders; the one that clients take for the coordinator serves.
  const auto to = coordinator_of(*shard.image, coordinator::state_topic::offsets, d->found.groups.front().group)
                      .value_or(broker_id{});
  const auto answer = co_await call(shard, to_broker(to), question);
  if (!answer) co_return;
  for (const auto& t : answer->body.topics) {
    const auto* topic = shard.image->find_topic(t.name);
    for (const auto& p : t.partitions) {
      if (topic != nullptr && p.error_code == error_code::none)
        d->ends[level][{topic->id(), p.partition_index}] = p.offset;
    }
  }
}

task<> answer_with_lags(shard_state& shard, offsets_description d) {
  std::vector<task<>> levels;
  levels.push_back(find_log_ends(shard, &d, 0));
  levels.push_back(find_log_ends(shard, &d, 1));
  co_await when_all(std::move(levels));
  answer_described(d);
}

}  // namespace

void handle_describe_share_group_offsets(request_ptr r) {
  describe_share_group_offsets_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.groups, [](const auto& g) { return g.group_id; });
  ask_coordinator<shares_progress>(
      std::move(r),
      [asked](active_coordinator& groups, request&, auto done) mutable {
        auto found = look_up_shares(groups.groups().committed(), asked);
        found.image = groups.groups().around().image;
        done(std::move(found));
      },
      [asked](request_ptr it, shares_progress& found) {
        auto& shard = it->home();
        shard.tasks.spawn(answer_with_lags(shard, {std::move(it), asked, std::move(found), {}}));
      });
}

// ---- AlterShareGroupOffsets

namespace {

constexpr const char* no_such_partition = "This server does not host this topic-partition.";

const char* sentence_of_group(error_code code) {
  if (code == error_code::non_empty_group) return "The group is not empty.";
  return code == error_code::group_id_not_found ? "The share group does not exist." : nullptr;
}

template <class Message>
void refuse_group(Message& message, error_code code) {
  message.error_code = code;
  if (const auto* why = sentence_of_group(code)) message.error_message = why;
}

}  // namespace

void handle_alter_share_group_offsets(request_ptr r) {
  protocol::alter_share_group_offsets_request asked;
  if (!r->decode(asked)) return;
  const auto image = r->home().image;
  std::vector<coordinator::share_offset> offsets;
  known_partitions partitions;
  partitions.find(asked, *image, false, [&offsets](const metadata::topic& topic, const auto& entry) {
    offsets.push_back({topic.id(), entry.partition_index, std::max(entry.start_offset, no_offset)});
  });
  ask_of<&coordinator::group_coordinator::share, rows_answer>(
      std::move(r),
      [group = std::string(asked.group_id), offsets = std::move(offsets)](
          coordinator::share_requests& shares, coordinator::waiter w, now_t now, auto& effects) mutable {
        shares.alter_offsets(group, offsets, w, now, effects);
      },
      [asked, image, partitions = std::move(partitions)](request& it, const rows_answer& a) {
        protocol::alter_share_group_offsets_response message;
        refuse_group(message, a.error);
        if (a.error == error_code::none)
          partitions.answer(asked, message, [](std::size_t) { return error_code::none; });
        for (auto& to : message.responses) {
          if (const auto* topic = image->find_topic(to.topic_name)) to.topic_id = topic->id();
          for (auto& row : to.partitions) {
            if (row.error_code != error_code::none) row.error_message = no_such_partition;
          }
        }
        it.respond(message);
      },
      request_role::admin);
}

// ---- DeleteShareGroupOffsets

void handle_delete_share_group_offsets(request_ptr r) {
  protocol::delete_share_group_offsets_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.topics, [](const auto& t) { return t.topic_name; });
  const auto image = r->home().image;
  std::vector<uuid> topics;
  for (const auto& t : asked.topics) {
    if (const auto* topic = image->find_topic(t.topic_name)) topics.push_back(topic->id());
  }
  ask_of<&coordinator::group_coordinator::share, rows_answer>(
      std::move(r),
      [group = std::string(asked.group_id), topics = std::move(topics)](
          coordinator::share_requests& shares, coordinator::waiter w, now_t, auto& effects) mutable {
        shares.remove_offsets(group, topics, w, effects);
      },
      [asked, image](request& it, const rows_answer& a) {
        protocol::delete_share_group_offsets_response message;
        refuse_group(message, a.error);
        std::size_t at = 0;
        for (const auto& t : asked.topics) {
          if (a.error != error_code::none) break;
          const auto* topic = image->find_topic(t.topic_name);
          auto& to = message.responses.emplace_back();
          to.topic_name = t.topic_name;
          if (topic != nullptr) to.topic_id = topic->id();
          to.error_code = topic == nullptr ? error_code::unknown_topic_or_partition : a.rows.at(at++);
          if (to.error_code == error_code::none) continue;
          to.error_message = topic == nullptr ? no_such_partition : "There is no offset information to delete.";
        }
        it.respond(message);
      },
      request_role::admin);
}

}  // namespace jackdaw::broker
