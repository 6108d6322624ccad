// Three nodes that replicate the partitions of a topic, and what tests do with them.
#pragma once

#include <cstdlib>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cluster_client.hpp"
#include "entry/metadata_submit.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::testing {

using metadata::broker_list;
using protocol::error_code;

inline std::uint64_t replication_seeds() {
  const char* wanted = std::getenv("JACKDAW_SEEDS");
  return wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 10;
}

struct written_by {
  producer_id id{};
  producer_epoch epoch{};
  std::int32_t sequence = -1;
  int records = 1;
};

class replication_test : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  static constexpr broker_id n1{1}, n2{2}, n3{3};
  using produced = std::shared_ptr<cluster_answer<protocol::produce_response>>;
  using settings = std::vector<std::pair<std::string, std::string>>;

  explicit replication_test(std::vector<std::string> of_brokers = {"replica.lag.time.max.ms=3000"})
      : random(GetParam() * 7919), cluster(GetParam(), 3, std::move(of_brokers)), client(cluster) {}

  // ---- the cluster
  std::optional<broker_id> controller() {
    for (const auto id : cluster.ids()) {
      if (cluster.is_up(id) && cluster.state(id).metadata->is_active_controller()) return id;
    }
    return std::nullopt;
  }
  void start_all() {
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([this] {
      const auto ids = cluster.ids();
      return std::all_of(ids.begin(), ids.end(), [this](broker_id id) { return cluster.is_ready(id); });
    }));
  }
  void kill(broker_id id, crash_kind kind = crash_kind::process, bool noticed = true) {
    cluster.kill(id, kind, noticed);
    client.forget(id);
  }
  // Until it is committed, by whoever can.
  void submit(broker::decide_function decide) {
    auto shared = std::make_shared<broker::decide_function>(std::move(decide));
    bool is_done = false;
    bool is_asked = false;
    const bool ended = cluster.run_until([&] {
      if (is_done) return true;
      const auto at = controller();
      if (is_asked || !at) return false;
      is_asked = true;
      cluster.state(*at).metadata->submit(
          [shared](const metadata::image& image, random_source& r) { return (*shared)(image, r); },
          [&](const result<void>& outcome) {
            is_done = bool(outcome);
            is_asked = false;
          });
      return false;
    });
    ASSERT_TRUE(ended) << "nobody could decide";
  }
  void make_topic(int partitions, const settings& of_topic = {}) {
    submit([=, this](const metadata::image&, random_source&) {
      std::vector<metadata::record> out{metadata::topic_created{"t", topic}};
      for (int i = 0; i < partitions; ++i) {
        metadata::partition_state s;
        s.replicas = s.isr = broker_list{n1, n2, n3};
        s.leader = n1;
        out.emplace_back(metadata::partition_created{topic, partition_id{i}, s});
      }
      for (const auto& [key, value] : of_topic)
        out.emplace_back(metadata::config_changed{metadata::config_resource::topic, "t", key, value});
      return out;
    });
  }
  // What the controller would decide for a partition.
  void decide(std::function<void(metadata::partition_state&)> change, std::int32_t partition = 0) {
    submit([=, this](const metadata::image& image, random_source&) {
      auto state = *image.find_partition(topic, partition_id{partition});
      change(state);
      ++state.partition_epoch;
      return std::vector<metadata::record>{metadata::partition_changed{topic, partition_id{partition}, state}};
    });
  }
  void elect(broker_id leader, std::int32_t partition = 0) {
    decide(
        [leader](auto& s) {
          s.leader = leader;
          ++s.leader_epoch;
        },
        partition);
  }
  const metadata::partition_state* state_at(broker_id id, std::int32_t partition = 0) {
    auto& there = cluster.state(id, shard_of(partition));
    return there.image->find_partition(topic, partition_id{partition});
  }
  bool has_isr(broker_id at, std::set<broker_id> isr) {
    const auto* s = state_at(at);
    return s != nullptr && std::set<broker_id>(s->isr.begin(), s->isr.end()) == isr;
  }

  // ---- partitions
  std::uint32_t shard_of(std::int32_t partition) {
    for (const auto id : cluster.ids()) {
      if (cluster.is_up(id)) return cluster.state(id).owner_of(topic, partition_id{partition}).value();
    }
    return 0;
  }
  // Null unless its log is open there.
  broker::partition* at(broker_id id, std::int32_t partition = 0) {
    if (!cluster.is_up(id)) return nullptr;
    return cluster.state(id, shard_of(partition)).partitions.find_open({topic, partition_id{partition}});
  }
  // For reading without side effects, and for changes that the partition must not know of.
  log::partition_log& log_at(broker_id id, std::int32_t partition = 0) {
    return const_cast<log::partition_log&>(at(id, partition)->log());
  }
  offset end_at(broker_id id, std::int32_t partition = 0) {
    const auto* p = at(id, partition);
    return p == nullptr ? no_offset : p->log().log_end_offset();
  }
  offset high_watermark_at(broker_id id, std::int32_t partition = 0) {
    const auto* p = at(id, partition);
    return p == nullptr ? no_offset : p->high_watermark();
  }
  bool all_have(offset end, std::int32_t partition = 0) {
    for (const auto id : cluster.ids()) {
      if (end_at(id, partition) != end || high_watermark_at(id, partition) != end) return false;
    }
    return true;
  }
  bool leads(broker_id id, std::int32_t partition = 0) {
    auto* p = at(id, partition);
    return p != nullptr && p->as_leading() != nullptr;
  }

  // ---- clients
  std::vector<std::byte> batch(broker_id to, const std::string& value, const written_by& by = {}) {
    protocol::batch_options how;
    how.producer_id = by.id;
    how.producer_epoch = by.epoch;
    how.base_sequence = by.sequence;
    protocol::batch_builder builder(how);
    protocol::new_record record;
    record.timestamp = cluster.wall_clock(to);
    record.value = as_bytes(value);
    for (int i = 0; i < by.records; ++i) builder.add(record);
    const auto made = builder.finish();
    EXPECT_TRUE(made);
    return {made->bytes().begin(), made->bytes().end()};
  }
  produced send(broker_id to, const std::string& value, std::int16_t acks = -1, const written_by& by = {},
                std::int32_t partition = 0, std::int16_t version = 12) {
    const auto records = batch(to, value, by);
    protocol::produce_request asked;
    asked.acks = acks;
    asked.timeout_ms = 30'000;
    auto& t = asked.topic_data.emplace_back();
    t.name = "t";
    auto& p = t.partition_data.emplace_back();
    p.index = partition_id{partition};
    p.records = protocol::records_view::of(records);
    return client.send<protocol::produce_response>(to, shard_of(partition), version, asked);
  }
  static auto row_of(const produced& answer) {
    EXPECT_TRUE(answer->arrived);
    return answer->arrived ? answer->body.responses.at(0).partition_responses.at(0)
                           : protocol::produce_response::partition_produce_response{};
  }
  // Sends and waits.
  auto write(broker_id to, const std::string& value, std::int16_t acks = -1, const written_by& by = {}) {
    const auto answer = send(to, value, acks, by);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    return row_of(answer);
  }
  auto delete_before(broker_id leader, std::int64_t before, duration at_most = std::chrono::seconds(30)) {
    protocol::delete_records_request asked;
    asked.timeout_ms =
        static_cast<std::int32_t>(std::chrono::duration_cast<std::chrono::milliseconds>(at_most).count());
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().offset = offset{before};
    return client.send<protocol::delete_records_response>(leader, shard_of(0), 2, asked);
  }
  // "offset/epoch:value" of all records that a log has.
  std::vector<std::string> content_at(broker_id id, std::int32_t partition = 0) {
    std::vector<std::string> out;
    auto* p = at(id, partition);
    if (p == nullptr) return {"not open"};
    auto& log = log_at(id, partition);
    for (offset from = log.log_start_offset(); from < log.log_end_offset();) {
      const auto bytes = read_at(log, from);
      if (bytes.empty()) return {"cannot be read"};
      protocol::batch_iterator batches(bytes);
      while (true) {
        const auto b = batches.next();
        if (!b || !*b) break;
        protocol::record_reader reader;
        EXPECT_TRUE(reader.open(**b));
        for (protocol::record_view r; *reader.next(r);) {
          out.push_back(std::to_string(r.offset.value()) + "/" + std::to_string((*b)->leader_epoch().value()) + ":" +
                        std::string(as_text(*r.value)));
        }
        from = (*b)->next_offset();
      }
    }
    return out;
  }
  static std::vector<std::byte> read_at(log::partition_log& log, offset from) {
    auto got = log.read(from, 1 << 20, log.log_end_offset(), true);
    if (!got) return {};
    log::read_slice slice;
    if (got->cold) {
      auto read = got->cold->run();
      if (!read) return {};
      slice = std::move(*read);
    } else {
      slice = std::move(got->slice);
    }
    std::vector<std::byte> bytes(slice.size_bytes);
    if (!slice.file || !slice.file->read_at(bytes, slice.position)) return {};
    return bytes;
  }

  random_source random;
  test_cluster cluster;
  cluster_client client;
  const uuid topic{11, 22};
};

}  // namespace jackdaw::testing
