// Import sessions that exchange messages in one thread. Each part is a label, and a snapshot lists the labels used.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/migration/import_session.hpp"

namespace jackdaw::migration::import_test {

inline std::vector<std::byte> bytes_of(std::string_view text) {
  const auto view = as_bytes(text);
  return {view.begin(), view.end()};
}

inline initial_controller voter(int id) { return {broker_id{id}, {"node", static_cast<std::uint16_t>(id)}, {}}; }

struct test_node final : staged_log, part_assembler {
  result<void> clear() override {
    snapshot.clear();
    manifest.clear();
    return {};
  }
  result<metadata::log_position> write_snapshot(const uuid&, const std::vector<initial_controller>& voters,
                                                std::vector<metadata::record> records) override {
    snapshot = std::get<metadata::cluster_created>(records.front()).cluster_id + " voters";
    for (const auto& v : voters) snapshot += fmt::format(" {}", v.id.value());
    return metadata::log_position{raft_index{1}, raft_term{1}};
  }
  result<snapshot_chunk> read_snapshot(const metadata::log_position&, std::uint64_t position,
                                       std::size_t max_bytes) override {
    return snapshot_chunk{bytes_of(snapshot.substr(position, max_bytes)), position + max_bytes >= snapshot.size()};
  }
  result<void> append_snapshot(const metadata::log_position&, std::uint64_t position, bytes_view content,
                               bool) override {
    EXPECT_EQ(position, snapshot.size());
    snapshot += as_text(content);
    return {};
  }
  result<void> write_manifest(bytes_view bytes) override {
    manifest = as_text(bytes);
    return {};
  }
  result<std::vector<std::byte>> read_manifest() override { return bytes_of(manifest); }

  result<std::vector<std::byte>> read_local(const part_info& part) override { return bytes_of(label(part)); }
  result<std::vector<internal_partition>> internal_partitions(bytes_view) override {
    return std::vector<internal_partition>{{"__consumer_offsets", {0, 2}, partition_id{0}, eligible}};
  }
  result<assembled_cluster> assemble(bytes_view metadata_part, std::vector<collected_part> state,
                                     const std::vector<node_inventory>&) override {
    std::string labels(as_text(metadata_part));
    for (const auto& part : state) labels += " " + std::string(as_text(part.content));
    return assembled_cluster{{metadata::cluster_created{labels}}, found};
  }

  std::string label(const part_info& part) const {
    return fmt::format("{}@node{}", part.end.end_offset.value(), options.self.inventory.node.value());
  }
  // As a conversion after Kafka has run, which discards the staged log.
  void convert(int metadata_end, int offsets_end, int metadata_epoch = 1) {
    const auto make = [this](const char* topic, std::uint64_t topic_id, int epoch, int end) {
      part_info part{topic, {0, topic_id}, partition_id{0}, {leader_epoch{epoch}, offset{end}}};
      part.size_bytes = label(part).size();
      part.crc = crc32c(as_bytes(label(part)));
      return part;
    };
    options.self.inventory.metadata = make("__cluster_metadata", 1, metadata_epoch, metadata_end);
    options.self.inventory.state = {make("__consumer_offsets", 2, 1, offsets_end)};
    static_cast<void>(clear());
  }

  import_session_options options;
  std::vector<broker_id> eligible{broker_id{1}, broker_id{2}, broker_id{3}};
  findings found;
  std::string snapshot;
  std::string manifest;
  std::unique_ptr<import_session> session;
  bool has_cut_over = false;
  std::string failure;
  std::string warnings;
};

// Nodes 1 to 3 are voters and brokers. Node 4 is only a broker.
class import_cluster : public ::testing::Test {
 protected:
  import_cluster() {
    for (int id = 1; id <= 4; ++id) {
      auto& n = nodes[id];
      auto& self = n.options.self;
      self.inventory.cluster_id = "cluster";
      self.inventory.node = broker_id{id};
      self.inventory.metadata_directory = {1, static_cast<std::uint64_t>(id)};
      self.inventory.is_broker = true;
      self.inventory.is_controller = id != 4;
      if (id != 4) self.controller_address = voter(id).at;
      self.replica_hosts = {broker_id{1}, broker_id{2}, broker_id{3}, broker_id{4}};
      n.options.static_voters = {voter(1), voter(2), voter(3)};
      n.options.chunk_bytes = 5;
      n.options.warn = [&n](const std::string& line) { n.warnings += line; };
      n.convert(100, 10);
    }
  }

  void start(const std::vector<int>& ids) {
    for (const int id : ids) {
      auto& n = nodes.at(id);
      n.options.random_seed = ++starts;
      if (!n.has_cut_over) n.session = std::make_unique<import_session>(n.options, n, n, now);
    }
  }

  void poll(test_node& n, std::size_t index, bool loses_response) {
    const int id = n.session->controllers()[index].port;
    auto& peer = nodes.at(id);
    if (!peer.session && !peer.has_cut_over) return n.session->on_request_failed(index, "no response");
    const auto started_voters =
        std::ranges::count_if(nodes, [](const auto& e) { return e.first != 4 && e.second.has_cut_over; });
    const auto response = peer.has_cut_over ? *describe_completed_import(broker_id{id}, started_voters >= 2, peer)
                                            : peer.session->handle_request(*n.session->make_request(index), now);
    if (loses_response) return n.session->on_request_failed(index, "no response");
    if (const auto handled = n.session->on_response(index, response); !handled) {
      n.failure = handled.error().detail;
      n.session.reset();
    }
  }

  void step(test_node& n, bool loses_responses = false) {
    now += std::chrono::milliseconds(25);
    if (n.session && n.session->advance(now)) {
      n.has_cut_over = true;
      n.session.reset();
    }
    for (std::size_t i = 0; n.session && i < n.session->controllers().size(); ++i) poll(n, i, loses_responses);
  }

  void run(int rounds = 80) {
    for (int round = 0; round < rounds; ++round) {
      for (auto& [id, n] : nodes) step(n);
    }
  }

  void expect_imported(const std::vector<int>& ids, const std::string& snapshot) {
    for (const int id : ids) {
      EXPECT_TRUE(nodes.at(id).has_cut_over) << id;
      EXPECT_EQ(nodes.at(id).snapshot, snapshot) << id;
      EXPECT_EQ(nodes.at(id).manifest, nodes.at(ids.front()).manifest) << id;
    }
  }

  void expect_waiting(const std::vector<int>& ids, const std::string& text) {
    for (const int id : ids) {
      ASSERT_TRUE(nodes.at(id).session) << id;
      const auto status = nodes.at(id).session->status();
      const auto line = status.reason + ". " + status.advice;
      EXPECT_NE(line.find(text), std::string::npos) << id << ": " << line;
    }
  }

  std::map<int, test_node> nodes;
  time_point now;
  std::uint64_t starts = 0;
};

}  // namespace jackdaw::migration::import_test
