// The metadata log on a disk that crashes, fills up and fails.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>

#include "jackdaw/metadata/image_builder.hpp"
#include "quorum/raft_log.hpp"
#include "quorum/raft_snapshot.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::broker::raft_log_tests {

using raft::entry;
using testing::crash_kind;
using testing::sim_disk;

inline const std::string directory = "/data/__cluster_metadata-0";
inline constexpr timestamp_ms now{1'700'000'000'000};

inline entry make(std::int64_t index, std::int64_t term, std::string_view text = "x",
                  raft::entry_kind kind = raft::entry_kind::data) {
  return {raft_index{index}, raft_term{term}, kind, raft::make_payload(as_bytes(text))};
}

inline metadata::image_ptr some_image(std::int64_t index, std::int64_t term) {
  metadata::image_builder b(metadata::image::empty());
  for (std::uint64_t t = 1; t <= 700; ++t) {
    EXPECT_TRUE(b.apply(metadata::topic_created{"topic-" + std::to_string(t), {t, t}}));
    metadata::partition_state s;
    s.replicas = s.isr = {broker_id{1}};
    s.leader = broker_id{1};
    EXPECT_TRUE(b.apply(metadata::partition_created{{t, t}, partition_id{0}, s}));
  }
  return b.finish({raft_index{index}, raft_term{term}}).after;
}

class raft_log_test : public ::testing::Test {
 protected:
  raft_log_test() {
    voters_.voters.push_back({broker_id{1}, {1, 2}, "host", 9093});
    EXPECT_TRUE(disk_.create_directories("/data"));
    EXPECT_TRUE(disk_.sync_directory("/"));
    open();
  }

  raft_log::open_options options() const { return {directory, false, segment_bytes_, now, voters_, {8, 9}}; }
  // As at the start of a process.
  void open() {
    log_.reset();
    found_ = {};
    auto opened = raft_log::open(disk_, options(), found_);
    ASSERT_TRUE(opened) << to_string(opened.error());
    log_ = std::move(*opened);
  }
  void crash(crash_kind kind) {
    disk_.crash(kind);
    open();
  }
  result<void> write(std::vector<entry> entries, std::optional<raft::hard_state> state = {}) {
    raft::ready r;
    r.append = std::move(entries);
    r.hard_state = state;
    return log_->write(r, now);
  }
  result<void> finish_truncation(result<raft_log::truncation_job> job) {
    if (!job) return job.error();
    const auto outcome = job->run();
    if (auto done = log_->truncation_done(std::move(*job), outcome); !done) return done;
    return log_->write_rest(now);
  }
  result<void> run_truncation() { return finish_truncation(log_->prepare_truncation({})); }
  void sync() {
    const auto job = log_->prepare_sync();
    ASSERT_TRUE(job.run(disk_));
    log_->sync_done(job);
  }
  raft_index last() const { return found_.state.log.last_index(); }
  std::string text(std::int64_t index) {
    const auto read = log_->entries(raft_index{index}, raft_index{index}, 1);
    if (!read || read->empty()) return read ? "nothing" : to_string(read.error());
    return std::string(as_text(read->front().bytes()));
  }

  std::size_t segments() {
    const auto entries = disk_.list(directory);
    return static_cast<std::size_t>(
        std::count_if(entries->begin(), entries->end(), [](const auto& e) { return e.name.ends_with(".log"); }));
  }

  sim_disk disk_{5};
  std::int32_t segment_bytes_ = 1 << 20;
  raft::voter_set voters_;
  raft_log::restored found_;
  std::unique_ptr<raft_log> log_;
};

}  // namespace jackdaw::broker::raft_log_tests
