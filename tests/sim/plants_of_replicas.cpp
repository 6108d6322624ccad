// Mistakes of replication.
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "entry/shard_state.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/protocol/fetch_window.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "jackdaw/protocol/removal_mark.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

const std::string high_watermarks = "/data/replication-offset-checkpoint";

// acks=all is answered as acks=1.
class early_acknowledgement final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = as<protocol::produce_request>(frame, header);
    if (!asked || asked->acks != -1) return frame;
    asked->acks = 1;
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }
};

class forgotten_high_watermarks final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    if (disk.exists(high_watermarks)) (void)disk.remove(high_watermarks);
  }
};

// As before KIP-101: after a crash a follower cuts its log at the high watermark that it knew, and goes on from there;
// nobody asks which epoch its last record is of.
class truncation_by_high_watermark final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    if (disk.exists("/data/.kafka_cleanshutdown")) return;
    for (const auto& line : read_checkpoint(disk, high_watermarks))
      cut(disk, "/data/" + line.topic + '-' + std::to_string(line.partition), line.offset);
  }
  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = l->from < first_client ? as<protocol::fetch_request>(frame, header) : std::nullopt;
    if (!asked) return frame;
    for (auto& t : asked->topics) {
      for (auto& p : t.partitions) p.last_fetched_epoch = leader_epoch{};
    }
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }

 private:
  static void cut(testing::sim_disk& disk, const std::string& directory, offset end) {
    const auto segment = directory + "/00000000000000000000.log";
    if (!disk.exists(segment)) return;
    const auto bytes = disk.content(segment);
    protocol::batch_iterator at(bytes);
    std::size_t kept = 0;
    for (auto batch = at.next(); batch && *batch && (*batch)->next_offset() <= end; batch = at.next())
      kept = at.position();
    if (kept == bytes.size()) return;
    const auto file = disk.open(segment, log::open_mode::create);
    if (file) (void)(*file)->truncate(kept);
    if (file) (void)(*file)->sync();
  }
};

// A leader gives clients all that it has.
class read_above_high_watermark final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    const auto asked = l->from >= first_client ? as<protocol::fetch_request>(frame, header) : std::nullopt;
    if (!asked || header.api_version > 12) return frame;
    for (const auto& t : asked->topics) {
      for (const auto& p : t.partitions) {
        if (answer(n, l, header, std::string(t.topic), p)) return nullptr;
      }
    }
    return frame;
  }

 private:
  static bool answer(sim_node& n, const link_ptr& l, const protocol::request_header& header, const std::string& topic,
                     const protocol::fetch_request::fetch_partition& p) {
    const auto& zero = n.state(0);
    const auto* t = zero.image->find_topic(topic);
    if (t == nullptr) return false;
    const auto owner = zero.owner_of(t->id(), p.partition);
    const auto* hosted = n.state(owner.value()).partitions.find_open({t->id(), p.partition});
    if (hosted == nullptr || hosted->as_leading() == nullptr) return false;
    const auto end = hosted->log().log_end_offset();
    if (p.fetch_offset >= end || hosted->high_watermark() >= end) return false;
    const auto bytes = bytes_of_log(n.disk(), "/data/" + topic + '-' + std::to_string(p.partition.value()));
    protocol::batch_iterator at(bytes);
    std::size_t from = 0;
    for (auto batch = at.next(); batch && *batch && (*batch)->next_offset() <= p.fetch_offset; batch = at.next()) {
      from = at.position();
    }
    protocol::fetch_response r;
    auto& rows = r.responses.emplace_back();
    rows.topic = topic;
    auto& row = rows.partitions.emplace_back();
    row.partition_index = p.partition;
    row.high_watermark = end;
    row.records = protocol::records_view::of(bytes_view(bytes).subspan(from));
    n.net().answer(*l,
                   unsized_copy(protocol::encode_response_frame(header.correlation_id, r, header.api_version).bytes));
    return true;
  }
};

// Followers are told that their leader's log begins later than it does.
class late_log_start final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::fetch_request, protocol::fetch_response>(
        request, std::move(frame), [](const protocol::fetch_request& asked, protocol::fetch_response& told) {
          const bool is_replica = asked.replica_id.value() >= 0 || asked.replica_state.replica_id.value() >= 0;
          for (auto& t : told.responses) {
            for (auto& p : t.partitions) {
              if (is_replica && p.log_start_offset > offset{0}) p.log_start_offset = p.high_watermark;
            }
          }
        });
  }
};

// A deletion of records goes on to the end of what is committed.
class wide_deletion final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = as<protocol::delete_records_request>(frame, header);
    if (!asked) return frame;
    for (auto& t : asked->topics) {
      for (auto& p : t.partitions) p.offset = no_offset;  // "all of them"
    }
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }
};

// What topics say of how long or how much stays is cut short.
template <const std::string_view& Setting>
class short_time final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = l->from >= first_client ? as<protocol::create_topics_request>(frame, header) : std::nullopt;
    if (!asked) return frame;
    for (auto& t : asked->topics) {
      for (auto& c : t.configs) {
        if (c.name == Setting) c.value = "100";
      }
    }
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }
};

constexpr std::string_view of_records = "retention.ms";
constexpr std::string_view of_log_size = "retention.bytes";

// Leaders report that compaction has removed no tombstone or marker. Without any mark, followers would assume removals.
class hidden_removals final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::fetch_request, protocol::fetch_response>(
        request, std::move(frame), [](const auto&, protocol::fetch_response& response) {
          static const auto nothing_removed = protocol::removal_mark{offset{0}, 1}.encode();
          for (auto& topic : response.responses) {
            for (auto& partition : topic.partitions) {
              partition.unknown_tags = {};
              partition.unknown_tags.add({protocol::removal_mark_tag, nothing_removed});
            }
          }
        });
  }
};

using follower_offsets = std::map<std::tuple<broker_id, broker_id, uuid, partition_id>, offset>;  // leader first

// Leaders take each acknowledgement for one of all the records that they have sent.
class counted_unacknowledged_rows final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto request = as<protocol::fetch_request>(frame, header);
    if (!request) return frame;
    protocol::entry_values orders(request->unknown_tags);
    for (auto& t : request->topics) {
      for (auto& p : t.partitions) {
        auto& sent = sent_[{n.id(), request->replica_state.replica_id, t.topic_id, p.partition}];
        if (!orders.next(protocol::fetch_order{}).only_acknowledges) sent = p.fetch_offset;
        p.fetch_offset = std::max(p.fetch_offset, sent);
      }
    }
    return unsized_copy(*protocol::encode_request_frame(header, *request));
  }
  frame_ptr answered(sim_node& n, const frame_ptr& request, frame_ptr frame) override {
    const auto note = [&](const protocol::fetch_request& from, const protocol::fetch_response& response) {
      for (const auto& t : response.responses) {
        for (const auto& p : t.partitions) {
          protocol::batch_iterator batches(p.records ? p.records->bytes() : bytes_view{});
          for (auto batch = batches.next(); batch && *batch; batch = batches.next())
            sent_[{n.id(), from.replica_state.replica_id, t.topic_id, p.partition_index}] = (*batch)->next_offset();
        }
      }
    };
    return changed_answer<protocol::fetch_request, protocol::fetch_response>(request, std::move(frame), note);
  }

 private:
  follower_offsets sent_;
};

// A follower's cursor does not move back when the follower truncates its log.
class stale_cursor final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto request = l->from < first_client ? as<protocol::fetch_request>(frame, header) : std::nullopt;
    if (!request) return frame;
    for (auto& t : request->topics) {
      for (auto& p : t.partitions) {
        auto& at = cursors_[{n.id(), request->replica_state.replica_id, t.topic_id, p.partition}];
        p.fetch_offset = at = std::max(at, p.fetch_offset);
      }
    }
    return unsized_copy(*protocol::encode_request_frame(header, *request));
  }

 private:
  follower_offsets cursors_;
};

template <class Mistake>
std::unique_ptr<mistake> made_replica_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant replica_plants[] = {
    {"early-acknowledgement", "acks=all is acknowledged before it is replicated", "replicas",
     made_replica_mistake<early_acknowledgement>},
    {"count-unacknowledged-rows", "records count as replicated when the leader has sent them", "distant",
     made_replica_mistake<counted_unacknowledged_rows>},
    {"stale-cursor", "a follower is served from the offset that it had before a truncation", "distant",
     made_replica_mistake<stale_cursor>},
    {"forget-high-watermark", "the checkpoint of high watermarks is gone after a restart", "outages",
     made_replica_mistake<forgotten_high_watermarks>},
    {"truncate-by-high-watermark", "followers cut their logs by the high watermark instead of by epochs", "replicas",
     made_replica_mistake<truncation_by_high_watermark>},
    {"read-above-high-watermark", "readers get records that aren't committed", "replicas",
     made_replica_mistake<read_above_high_watermark>},
    {"tell-late-log-start", "followers of a log that lost its first records throw away all of theirs", "recreated",
     made_replica_mistake<late_log_start>},
    {"delete-all-records", "who deletes some records deletes all", "recreated", made_replica_mistake<wide_deletion>},
    {"short-retention", "records go by time sooner than their topic says", "retention",
     made_replica_mistake<short_time<of_records>>},
    {"small-retention", "retention keeps fewer bytes than retention.bytes", "link-aged",
     made_replica_mistake<short_time<of_log_size>>},
    {"hide-removed-tombstones", "a replica that missed a tombstone keeps the deleted key", "absent-tombstones",
     made_replica_mistake<hidden_removals>},
    {"hide-removed-markers", "a replica that missed a marker keeps its transaction open", "absent-markers",
     made_replica_mistake<hidden_removals>},
};

}  // namespace

std::span<const plant> plants_of_replicas() { return replica_plants; }

}  // namespace jackdaw::sim
