// Logs that are compacted, and the records that are left.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/log/compaction.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {

struct keyed_record {
  std::int64_t at = 0;
  std::string key;
  std::optional<std::string> value;  // nothing: the key is deleted
  std::int64_t timestamp = 0;
  bool operator==(const keyed_record&) const = default;
};

class compaction_fixture : public log_fixture {
 protected:
  using key_and_value = std::pair<std::string, std::optional<std::string>>;

  compaction_fixture() {
    config.cleanup_compact = true;
    config.cleanup_delete = false;
    config.min_cleanable_dirty_ratio = 0;
    config.delete_retention_ms = 1000;
    reconfigure();
  }

  static std::vector<std::byte> batch_of(const std::vector<key_and_value>& records,
                                         protocol::batch_options options = {}, std::int64_t timestamp = 1000) {
    protocol::batch_builder builder(options);
    for (const auto& [key, value] : records) {
      protocol::new_record record;
      record.timestamp = {timestamp++};
      record.key = as_bytes(key);
      if (value) record.value = as_bytes(*value);
      builder.add(record);
    }
    const auto batch = builder.finish();
    return {batch->bytes().begin(), batch->bytes().end()};
  }
  // Must work; returns the base offset.
  std::int64_t write(const std::vector<key_and_value>& records, protocol::batch_options options = {}) {
    const auto out = append(batch_of(records, options), append_origin::client, write_epoch);
    EXPECT_TRUE(out.ok()) << name_of(out.error) << ' ' << out.message;
    return out.base_offset.value();
  }
  void end_transaction(std::int64_t producer, bool commit, std::int16_t epoch = 0) {
    const auto out = append(make_marker(producer, epoch, commit), append_origin::coordinator, write_epoch);
    EXPECT_TRUE(out.ok()) << out.message;
    log->high_watermark_moved(log->log_end_offset());
  }
  void roll() { ASSERT_TRUE(log->roll(now)); }

  cleanable_range look() {
    log_survey survey(*log, log->log_end_offset(), now);
    EXPECT_TRUE(survey.run(disk));
    survey.tell(*log);
    return survey.range();
  }
  // The first of the new segments is in the log, and the directory doesn't know.
  std::optional<compaction_job> begin_compaction() {
    auto job = compaction_job::prepare(*log, look(), limits, now);
    while (true) {
      const auto next = job.run(disk, step_bytes);
      EXPECT_TRUE(next) << to_string(next.error());
      if (!next || *next == compaction_job::step::done) return std::nullopt;
      if (*next == compaction_job::step::more) continue;
      EXPECT_TRUE(job.put_into(*log));
      log->check();
      return job;
    }
  }
  result<void> place_segment() {
    auto removal = log->prepare_removal(now);
    auto removed = removal.run(disk);
    log->removal_done(std::move(removal));
    log->check();
    return removed;
  }
  // All of it, as a broker does it; what it stopped at.
  result<void> try_compact() {
    const auto range = look();
    if (range.from == range.to) return {};
    auto job = compaction_job::prepare(*log, range, limits, now);
    auto outcome = go_on(job);
    job.clear(disk);
    totals = job.so_far();
    return outcome;
  }
  result<void> go_on(compaction_job& job) {
    while (true) {
      auto next = job.run(disk, step_bytes);
      if (!next) return next.error();
      if (*next == compaction_job::step::more) continue;
      if (*next == compaction_job::step::done) break;
      if (!job.put_into(*log)) return fail(errc::busy, "the log has changed");
      if (auto placed = place_segment(); !placed) return placed;
    }
    job.finish(*log);
    return {};
  }
  // Everything but the last segment, which is a new one.
  void compact() {
    roll();
    flush();
    auto done = try_compact();
    ASSERT_TRUE(done) << to_string(done.error());
  }

  // As a consumer sees it, who leaves out what is aborted and what only brokers read.
  std::vector<keyed_record> contents() {
    std::vector<keyed_record> all;
    const auto aborted = *log->find_aborted(log->log_start_offset()).run(log->log_end_offset());
    for (const auto& batch : batches()) {
      const protocol::batch_view view(batch);
      if (view.is_control() || is_aborted(view, aborted)) continue;
      EXPECT_TRUE(scratch.reader.open(view));
      protocol::record_view r;
      while (scratch.reader.next(r).value()) {
        std::optional<std::string> value;
        if (r.value) value = std::string(as_text(*r.value));
        all.push_back({r.offset.value(), std::string(as_text(r.key.value_or(bytes_view{}))), value, r.timestamp.value});
      }
    }
    return all;
  }
  static bool is_aborted(const protocol::batch_view& batch, const std::vector<aborted_transaction>& aborted) {
    return batch.is_transactional() && std::any_of(aborted.begin(), aborted.end(), [&](const auto& a) {
             return a.id == batch.producer_id() && a.first_offset <= batch.base_offset() &&
                    batch.base_offset() < a.last_offset;
           });
  }
  // Every batch of the log, read slice by slice.
  std::vector<std::vector<std::byte>> batches() {
    std::vector<std::vector<std::byte>> all;
    for (offset at = log->log_start_offset(); at < log->log_end_offset();) {
      const auto bytes = bytes_of(read(at.value(), 3000));
      protocol::batch_iterator in_slice(bytes);
      const offset before = at;
      while (auto next = in_slice.next()) {
        if (!*next) break;
        EXPECT_TRUE(protocol::validate(**next));
        EXPECT_GE((*next)->base_offset(), at == log->log_start_offset() ? offset{0} : at) << "offsets must rise";
        at = (*next)->next_offset();
        all.emplace_back((*next)->bytes().begin(), (*next)->bytes().end());
      }
      if (at == before && ends_in_gap) break;
      if (at == before) {
        ADD_FAILURE() << "nothing to read at " << at.value();
        break;
      }
    }
    return all;
  }
  std::vector<std::string> told() {
    std::vector<std::string> out;
    for (const auto& r : contents()) out.push_back(std::to_string(r.at) + ' ' + r.key + '=' + r.value.value_or("-"));
    return out;
  }

  bool ends_in_gap = false;  // the log's end lies behind its last batch
  int write_epoch = 1;       // the leader epoch; above 0, the first batch is never removed
  compaction_limits limits;
  std::uint64_t step_bytes = 200;
  compaction_job::totals totals;
};

}  // namespace jackdaw::log
