// OffsetFetch.
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "entry/forwarding.hpp"
#include "group_lookups.hpp"
#include "handlers/ask_coordinator.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t fetch_version_top_level_error = 2;
constexpr std::int16_t fetch_version_many_groups = 8;
constexpr std::int16_t fetch_version_topic_ids = 10;

// A group, and the member that asks for its offsets. Names are views into the request.
struct group_question {
  std::string_view group;
  std::optional<std::string_view> member_id{};  // since version 9
  std::int32_t member_epoch = -1;
  bool all = false;
};

std::vector<group_question> questions_of(const protocol::offset_fetch_request& asked, std::int16_t version) {
  std::vector<group_question> all;
  if (version < fetch_version_many_groups) all.push_back({asked.group_id, {}, -1, !asked.topics});
  for (const auto& g : asked.groups) all.push_back({g.group_id, g.member_id, g.member_epoch, !g.topics});
  return all;
}

// The answer is made at home from the offsets that are committed at one moment: they survive a failure of the
// coordinator, and commits that come meanwhile don't change them.
struct committed_offsets {
  error_code error = error_code::none;
  std::vector<error_code> errors{};  // of each group that was asked for
  coordinator::group_table groups{};
  // The coordinator's image, which knows all topics of these groups: this shard's own may be older.
  metadata::image_ptr image = metadata::image::empty();
};

// Only one question may ask for all offsets of a group, so that repeated names can't make the answer grow.
std::vector<error_code> refuse_repeated(const std::vector<group_question>& asked) {
  std::vector<error_code> errors;
  std::set<std::string_view> seen_groups;
  for (const auto& q : asked) {
    const bool is_repeated = q.all && !seen_groups.insert(q.group).second;
    errors.push_back(is_repeated ? error_code::invalid_request : error_code::none);
  }
  return errors;
}

// Whether the offset belongs to this topic, not to a deleted one of the same name.
bool is_of(const coordinator::stored_offset& o, const metadata::topic* topic) {
  return o.topic_id.is_zero() || (topic && topic->id() == o.topic_id);
}

template <class Cell>
void fill(Cell& cell, partition_id p, const coordinator::stored_offset* o) {
  cell.partition_index = p;
  cell.committed_offset = o ? o->offset : offset{-1};
  cell.committed_leader_epoch = o ? o->leader_epoch : leader_epoch{-1};
  cell.metadata = o ? std::string_view(o->metadata) : std::string_view();
}

template <class TopicRow>
void refuse_partitions(TopicRow& row, const std::vector<partition_id>& partitions, error_code why) {
  for (const auto p : partitions) {
    fill(row.partitions.emplace_back(), p, nullptr);
    row.partitions.back().error_code = why;
  }
}

// Adds one group's rows: its partitions in the order asked, by topics that follow each other.
template <class Topics, class NameRow>
class row_writer {
 public:
  row_writer(const request& r, const committed_offsets& found, std::string_view group, bool must_be_stable, Topics& to,
             NameRow name_row)
      : r_(r), image_(*found.image), group_(found.groups.find(group)), to_(to), name_row_(std::move(name_row)) {
    looks_for_open_ = must_be_stable && group_ != nullptr && !group_->pending().empty();
  }

  void add_all() {
    if (group_ == nullptr) return;
    for (const auto& [key, o] : group_->offsets()) {
      turn_to(key.topic, is_allowed);
      // Offsets of new partitions are stored before the partitions exist.
      const bool is_premature = topic_ != nullptr && !topic_->has(key.partition) && o.offset == offset{0};
      if (is_allowed_ && is_of(o, topic_) && !is_premature) add({key.topic, key.partition}, &o);
    }
  }
  void add(std::string_view name, const std::vector<partition_id>& partitions) {
    turn_to(name, authorize);
    for (const auto p : partitions) {
      const coordinator::offset_key_view key{name, p};
      const auto* o = group_ ? group_->offsets().find(key) : nullptr;
      add(key, o != nullptr && is_of(*o, topic_) ? o : nullptr);
    }
  }

 private:
  // `may` logs a refusal only for topics that the client named.
  void turn_to(std::string_view name, decltype(is_allowed)& may) {
    if (name_ == name) return;
    name_ = name;
    topic_ = image_.find_topic(name);
    is_allowed_ = may(r_, acl_operation::describe, resource_type::topic, name);
    has_row_ = false;
  }
  void add(const coordinator::offset_key_view& key, const coordinator::stored_offset* o) {
    if (!has_row_) name_row_(to_.emplace_back(), key.topic, topic_);
    has_row_ = true;
    auto& cell = to_.back().partitions.emplace_back();
    if (!is_allowed_) {
      fill(cell, key.partition, nullptr);
      cell.error_code = error_code::topic_authorization_failed;
      return;
    }
    const bool is_unstable = looks_for_open_ && group_->newest_pending(key);
    fill(cell, key.partition, is_unstable ? nullptr : o);
    if (is_unstable) cell.error_code = error_code::unstable_offset_commit;
  }

  const request& r_;
  const metadata::image& image_;
  const coordinator::group_entry* group_;
  Topics& to_;
  NameRow name_row_;
  bool looks_for_open_ = false;
  std::optional<std::string_view> name_{};
  const metadata::topic* topic_ = nullptr;  // null: no topic has that name
  bool is_allowed_ = true;
  bool has_row_ = false;
};

// Before version 8: one group. An error of it, up to version 1, is told for each partition.
void answer_one(request& r, const protocol::offset_fetch_request& asked, const committed_offsets& found) {
  protocol::offset_fetch_response message;
  message.error_code = found.errors.front();
  if (message.error_code == error_code::none) {
    row_writer rows(r, found, asked.group_id, asked.require_stable, message.topics,
                    [](auto& row, std::string_view name, const auto*) { row.name = name; });
    if (!asked.topics) rows.add_all();
    if (asked.topics) {
      for (const auto& t : *asked.topics) rows.add(t.name, t.partition_indexes);
    }
  } else if (r.version() < fetch_version_top_level_error && asked.topics) {
    for (const auto& t : *asked.topics) {
      auto& row = message.topics.emplace_back();
      row.name = t.name;
      refuse_partitions(row, t.partition_indexes, message.error_code);
    }
  }
  r.respond(message);
}

using group_row = protocol::offset_fetch_response::offset_fetch_response_group;
using topics_asked = std::vector<protocol::offset_fetch_request::offset_fetch_request_topics>;

// Topics with known ids come first.
void add_by_id(const committed_offsets& found, const topics_asked& asked, group_row& to, auto& rows) {
  for (const auto& t : asked) {
    if (const auto* topic = found.image->find_topic(t.topic_id)) rows.add(topic->name(), t.partition_indexes);
  }
  for (const auto& t : asked) {
    if (found.image->find_topic(t.topic_id)) continue;
    auto& unknown = to.topics.emplace_back();
    unknown.topic_id = t.topic_id;
    refuse_partitions(unknown, t.partition_indexes, error_code::unknown_topic_id);
  }
}

void answer_many(request& r, const protocol::offset_fetch_request& asked, const committed_offsets& found) {
  JD_ASSERT(found.errors.size() == asked.groups.size(), found.errors.size(), asked.groups.size());
  protocol::offset_fetch_response message;
  for (std::size_t i = 0; i < asked.groups.size(); ++i) {
    const auto& g = asked.groups[i];
    auto& row = message.groups.emplace_back();
    row.group_id = g.group_id;
    row.error_code = found.errors[i];
    if (row.error_code != error_code::none) continue;
    row_writer rows(r, found, g.group_id, asked.require_stable, row.topics,
                    [](auto& topic_row, std::string_view name, const auto* topic) {
                      topic_row.name = name;
                      if (topic) topic_row.topic_id = topic->id();
                    });
    if (!g.topics) {
      rows.add_all();
    } else if (r.version() >= fetch_version_topic_ids) {
      add_by_id(found, *g.topics, row, rows);
    } else {
      for (const auto& t : *g.topics) rows.add(t.name, t.partition_indexes);
    }
  }
  r.respond(message);
}

}  // namespace

void handle_offset_fetch(request_ptr r) {
  // This broker is stopping: the end of the connection, a moment later, sends the client to another one.
  // NOT_COORDINATOR would, too, but librdkafka can't handle it in this answer: its admin client crashes, its consumer
  // never reads the partition.
  if (r->is_refused() && r->home().forwarding->has_stopped()) return r->respond_nothing();
  protocol::offset_fetch_request asked;
  if (!r->decode(asked)) return;
  ask_coordinator<committed_offsets>(
      std::move(r),
      [asked](active_coordinator& host, request& it, auto done) mutable {
        host.confirm(
            [&host, questions = questions_of(asked, it.version()), done = std::move(done)](error_code outcome) mutable {
              committed_offsets found;
              found.error = outcome;
              if (outcome != error_code::none) return done(std::move(found));
              found.errors = refuse_repeated(questions);
              look_up_each(
                  host, std::move(found), std::move(questions),
                  [&host, i = std::size_t{0}](committed_offsets& to, const group_question& q) mutable {
                    auto& error = to.errors[i++];
                    if (error == error_code::none) {
                      error = check_fetch(host.groups(), q.group, q.member_id, q.member_epoch);
                    }
                  },
                  [&host, done = std::move(done)](committed_offsets checked) mutable {
                    if (checked.error == error_code::none) {
                      checked.groups = host.committed_now();
                      checked.image = host.groups().around().image;
                    }
                    done(std::move(checked));
                  });
            });
      },
      [asked](request& it, committed_offsets& found) {
        if (found.error != error_code::none) {
          found.errors.assign(questions_of(asked, it.version()).size(), found.error);
        }
        if (it.version() < fetch_version_many_groups) return answer_one(it, asked, found);
        answer_many(it, asked, found);
      });
}

}  // namespace jackdaw::broker
