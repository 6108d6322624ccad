// A fetcher with one mirror partition, and a source whose responses the test writes.
#pragma once

#include <gtest/gtest.h>

#include "jackdaw/link/fetch_state.hpp"
#include "jackdaw/protocol/removal_mark.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::link::fetch_state_test {

using metadata::mirror_state;
using protocol::error_code;
using std::chrono::seconds;

inline constexpr broker_id source_leader{1};
inline constexpr uuid source_id{7, 7};
inline constexpr mirror_key key{{1, 1}, partition_id{0}};

inline const mirror_source compacted{"orders", source_id, true, false, std::chrono::hours(24)};

inline const mirror_source short_retention{"orders", source_id, true, false, std::chrono::minutes(1)};

inline timestamp_ms hours_ago(std::int64_t hours) { return {(1000 - hours) * 3'600'000}; }

inline std::vector<std::byte> batch_at(std::int64_t base, int count, std::int32_t epoch = 3) {
  protocol::batch_options options;
  options.base_offset = offset{base};
  options.leader_epoch = leader_epoch{epoch};
  return testing::make_batch(count, "v", 1000, options);
}

class link_fetching : public ::testing::Test {
 protected:
  link_fetching() {
    state_.add(key, {"orders", source_id, true}, now_);
    state_.take_due(now_);
    mirror_ends_at(10);
    source_has(source_id, leader_epoch{3});
    fetch_effects none;
    state_.on_tail({key, "orders", source_id, offset{10}, leader_epoch{3}, no_offset, false, source_leader},
                   tail_match::same, none, now_);
  }

  offset known_start_{0};  // the source's log start offset, as the owner reports it
  void mirror_ends_at(std::int64_t end, bool is_backlogged = false) {
    const offset at{end};
    const leader_epoch last{end == 0 ? -1 : 3};
    state_.on_outcome(
        key, {mirror_position{leader_epoch{1003}, offset{0}, at, at, at, last, is_backlogged, known_start_}}, now_);
  }
  void source_has(const uuid& id, leader_epoch epoch) {
    metadata_.brokers[source_leader] = {"source", 9092};
    metadata_.topics["orders"] = {error_code::none, id, 1, {{source_leader, epoch}}};
    state_.on_metadata(metadata_);
  }
  // A response with one row, which has `records_` and this high watermark.
  protocol::fetch_response::partition_data& row(std::int64_t high_watermark) {
    response_ = {};
    response_.session_id = 5;
    response_.responses.emplace_back().topic_id = source_id;
    auto& data = response_.responses[0].partitions.emplace_back();
    data.partition_index = key.partition;
    data.high_watermark = offset{high_watermark};
    data.log_start_offset = offset{0};
    data.records = protocol::records_view::of(records_);
    return data;
  }
  fetch_effects fetch() {
    request_ = state_.next_request(source_leader, 1 << 20, now_);
    auto effects = state_.on_response(source_leader, response_, now_);
    for (const auto& check : effects.tails) state_.on_tail(check, tail_, effects, now_);
    for (auto& gap : std::exchange(effects.gaps, {})) {
      missed_markers markers(gap.write.batches, gap.write.from, gap.write.source_log_start, open_);
      // The source has nothing before the fetched batches.
      if (markers.next_probe()) {
        EXPECT_TRUE(markers.on_probe(*gap.on_probe(response_)));
      }
      gap.described_retention = described_retention_;
      state_.plan_recount(gap, history_);
      if (gap.recount) {
        gap.recount->on_probe(still_at_source_);
        gap.recount->on_probe(records_);
      }
      state_.on_gap(gap, history_, markers, effects, now_);
    }
    return effects;
  }
  void resume(const mirror_source& source) {
    state_.add(key, {"orders", source_id, false, true}, now_);
    state_.add(key, source, now_);
    state_.take_due(now_);
    source_has(source_id, leader_epoch{3});
    fetch();  // forgets the partition
  }
  // A gap at the mirror's end, in a topic with a delete.retention.ms of one day.
  fetch_effects fetch_gap(const mirror_source& source = compacted) {
    state_.add(key, source, now_);
    records_ = batch_at(11, 4);
    row(15);
    return fetch();
  }
  // The same from a Jackdaw source whose removal mark is not above the mirror's end.
  fetch_effects fetch_confirmed_gap(protocol::removal_mark mark = {}) {
    state_.add(key, compacted, now_);
    records_ = batch_at(11, 4);
    mark_ = mark.encode();
    row(15).unknown_tags.add({protocol::removal_mark_tag, mark_});
    return fetch();
  }
  void catch_up() {
    row(10);
    fetch();
  }
  void copy_from_start() {
    mirror_ends_at(0);
    records_ = batch_at(0, 10);
    row(15);
    fetch();
    mirror_ends_at(10);
  }
  std::optional<metadata::mirror_checkpoint> checkpoint() const {
    std::optional<metadata::mirror_checkpoint> out;
    state_.for_each_checkpoint(now_, history_.now, [&out](const auto&, const auto& c) { out = c; });
    return out;
  }
  fetch_status status() const {
    fetch_status out{};
    state_.for_each_status(now_, [&out](const fetch_status& s) { out = s; });
    return out;
  }
  // The leader's response to the pending checks has this log start offset.
  fetch_effects confirm_start(std::int64_t start, error_code error = error_code::none) {
    auto& data = row(1000);
    data.log_start_offset = offset{start};
    data.error_code = error;
    fetch_effects out;
    const auto checks = state_.take_start_checks(source_leader, now_);
    const auto entries = current_leader_entries(checks, response_, metadata_);
    for (std::size_t i = 0; i < checks.size(); ++i) state_.on_start(checks[i], entries[i], {}, out, now_);
    return out;
  }
  std::optional<mirror_stop> out_of_range(std::int64_t start, std::int64_t end) {
    auto stop = list_range(start, end);
    confirm_start(start);
    return stop;
  }
  std::optional<mirror_stop> list_range(std::int64_t start, std::int64_t end) {
    row(-1).error_code = error_code::offset_out_of_range;
    return state_.on_range(key, fetch().out_of_range.at(0).second, offset{start}, offset{end}, now_);
  }

  time_point now_ = time_point{} + seconds(100);
  fetch_state state_;
  source_metadata metadata_;
  tail_match tail_ = tail_match::unknown;
  std::vector<open_transaction> open_;
  mirror_history history_{hours_ago(0), hours_ago(0)};
  std::optional<duration> described_retention_;
  std::vector<std::byte> still_at_source_;  // before `records_`
  std::vector<std::byte> records_;
  protocol::removal_mark::encoded mark_{};
  protocol::fetch_request request_;
  protocol::fetch_response response_;
};

}  // namespace jackdaw::link::fetch_state_test
