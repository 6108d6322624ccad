#include "plants.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/raft/wire.hpp"
#include "lying_disk.hpp"
#include "plant_frames.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

constexpr std::string_view metadata_directory = "/data/__cluster_metadata-0";

// ---- of disks

// Syncs of files whose path has one of these in it aren't done, though they seem to be.
template <const std::string_view& Part>
class skipped_sync final : public mistake {
 public:
  std::unique_ptr<log::disk> wrap(testing::sim_disk& disk) override {
    return std::make_unique<lying_disk>(disk,
                                        [](const std::string& path) { return path.find(Part) != std::string::npos; });
  }
};

constexpr std::string_view of_votes = "quorum-state";
constexpr std::string_view of_metadata = "/__cluster_metadata-0/";
constexpr std::string_view of_topics = "/t-";
constexpr std::string_view of_journals = ".wal";

// ---- of answers

// A commit is answered when it comes, and its true answer dropped.
class early_commit final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    const auto asked = as<protocol::offset_commit_request>(frame, header);
    if (!asked || l->from < first_client) return frame;
    protocol::offset_commit_response answer;
    for (const auto& t : asked->topics) {
      auto& topic = answer.topics.emplace_back();
      topic.name = t.name;
      for (const auto& p : t.partitions) topic.partitions.emplace_back().partition_index = p.partition_index;
    }
    const auto bytes = protocol::encode_response_frame(header.correlation_id, answer, header.api_version).bytes;
    n.net().answer(*l, unsized_copy(bytes));
    return frame;
  }
};

// What members of share groups accept is taken as released.
class forgotten_acceptance final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    constexpr std::int8_t accept = 1, release = 2;
    protocol::request_header header;
    auto asked = as<protocol::share_fetch_request>(frame, header);
    if (!asked) return frame;
    for (auto& t : asked->topics) {
      for (auto& p : t.partitions) {
        for (auto& b : p.acknowledgement_batches)
          std::replace(b.acknowledge_types.begin(), b.acknowledge_types.end(), accept, release);
      }
    }
    return unsized_copy(*protocol::encode_request_frame(header, *asked));
  }
};

// ---- of nodes among each other

// A message of the quorum, as `change` makes it; the frame itself if that says no, or if it is anything else.
template <class Change>
frame_ptr changed(frame_ptr frame, Change change) {
  constexpr std::int16_t version = 0;
  if (frame->size() < 2 || load_be<std::int16_t>(frame->data()) != protocol::peer_message{}.api_key) return frame;
  auto outer = protocol::decode_message<protocol::peer_message>(frame->view(), version);
  if (!outer) return frame;
  auto inner = raft::decode_message(outer->payload);
  if (!inner || !change(*inner)) return frame;
  const auto payload = raft::encode(*inner);
  outer->payload = payload;
  return copy_of(protocol::encode_message(*outer, version));
}

// Followers are told that all they are sent is committed.
class early_apply final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    return changed(std::move(frame), [](raft::message& m) {
      auto* append = std::get_if<raft::append_request>(&m.body);
      if (append == nullptr || append->entries.empty()) return false;
      append->commit = append->entries.back().index;
      return true;
    });
  }
};

// Who has voted for one candidate, perhaps itself, says yes to the next one of that term, too.
class second_vote final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    return changed(std::move(frame), [this](raft::message& m) {
      const auto* asked = std::get_if<raft::vote_request>(&m.body);
      if (asked != nullptr && !asked->pre_vote) voted_.insert({m.from, m.term});
      auto* answer = std::get_if<raft::vote_response>(&m.body);
      if (answer == nullptr || answer->pre_vote) return false;
      if (answer->granted) voted_.insert({m.from, m.term});
      return !std::exchange(answer->granted, voted_.contains({m.from, m.term}));
    });
  }

 private:
  std::set<std::pair<broker_id, raft_term>> voted_;
};

// What a consumer still has it is taken to have given back.
class early_handover final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = as<protocol::consumer_group_heartbeat_request>(frame, header);
    if (!asked || l->from < first_client || asked->member_epoch <= 0) return frame;
    asked->topic_partitions.emplace();
    const auto bytes = protocol::encode_request_frame(header, *asked);
    return bytes ? unsized_copy(*bytes) : nullptr;
  }
};

// All records have one key when they come, so that compaction keeps one of them.
class one_key final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = as<protocol::produce_request>(frame, header);
    if (!asked || l->from < first_client) return frame;
    std::vector<std::vector<std::byte>> kept;
    for (auto& t : asked->topic_data) {
      for (auto& p : t.partition_data) {
        if (!p.records) continue;
        kept.push_back(with_one_key(p.records->bytes()));
        p.records = protocol::records_view::of(kept.back());
      }
    }
    const auto bytes = protocol::encode_request_frame(header, *asked);
    return bytes ? unsized_copy(*bytes) : nullptr;
  }

 private:
  static std::vector<std::byte> with_one_key(bytes_view batch) {
    const protocol::batch_view from(batch);
    protocol::batch_options options;
    options.producer_id = from.producer_id();
    options.producer_epoch = from.producer_epoch();
    options.base_sequence = from.base_sequence();
    protocol::batch_builder builder(options);
    protocol::record_reader reader;
    if (!reader.open(from)) return {batch.begin(), batch.end()};
    constexpr std::byte key[1] = {};
    protocol::record_view record;
    for (auto more = reader.next(record); more && *more; more = reader.next(record)) {
      protocol::new_record to;
      to.timestamp = record.timestamp;
      to.key = bytes_view(key);
      to.value = record.value;
      const std::vector<protocol::record_header> headers(record.headers.begin(), record.headers.end());
      to.headers = headers;
      builder.add(to);
    }
    const auto bytes = builder.finish()->bytes();
    return {bytes.begin(), bytes.end()};
  }
};

template <class Mistake>
std::unique_ptr<mistake> made_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant plants[] = {
    {"skip-vote-sync", "the vote isn't on the disk when it leaves", "votes", made_mistake<skipped_sync<of_votes>>},
    {"vote-twice", "who has voted votes for another candidate of the same term, too", "split-votes",
     made_mistake<second_vote>},
    {"skip-metadata-sync", "entries of the metadata log aren't on the disk when they count as committed", "votes",
     made_mistake<skipped_sync<of_metadata>>},
    {"skip-log-sync", "records aren't on the disk when they are acknowledged, although the topic asks for it",
     "crashes", made_mistake<skipped_sync<of_topics>>},
    {"skip-journal-sync", "records count as durable before their journal is synced", "durable-alone",
     made_mistake<skipped_sync<of_journals>>},
    {"early-commit", "an offset commit is answered before it is replicated", "votes", made_mistake<early_commit>},
    {"forget-acceptance", "what a share group's members accept is given out again", "shares",
     made_mistake<forgotten_acceptance>},
    {"early-handover", "a group's partitions are given on before their member has given them back", "assigned",
     made_mistake<early_handover>},
    {"one-key", "records lose their keys, and compaction what they stand for", "compacted", made_mistake<one_key>},
    {"early-apply", "followers apply entries before they are committed", "five", made_mistake<early_apply>},
};

}  // namespace

std::span<const plant> all_plants() {
  static const std::vector<plant> all = [] {
    std::vector<plant> out(std::begin(plants), std::end(plants));
    for (const auto part :
         {plants_of_replicas(), plants_of_controllers(), plants_of_transactions(), plants_of_answers(),
          plants_of_starts(), plants_of_shares(), plants_of_comparisons(), plants_of_groups(), plants_of_coordinators(),
          plants_of_rights(), plants_of_schemas(), plants_of_disks(), plants_of_questions(), plants_of_networks(),
          plants_of_tiering(), plants_of_links(), plants_of_fencing(), plants_of_producers()})
      out.insert(out.end(), part.begin(), part.end());
    return out;
  }();
  return all;
}

const plant* find_plant(std::string_view name) {
  const auto all = all_plants();
  const auto found = std::find_if(all.begin(), all.end(), [&](const plant& p) { return p.name == name; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace jackdaw::sim
