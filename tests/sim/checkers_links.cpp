// The rules of mirror topics. The checkers of records, consumers and transactions also apply to them (fact_relay.hpp).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

class mirror_equals_source final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a mirror has the source's batches"; }
  // The clusters compact independently, so only their records can be compared.
  void on(const log_compacted& f) override { compacted_.insert(f.log); }
  void on(const mirror_compared& f) override {
    const auto end = f.mirror.start_of_epoch(f.promoted_epoch);
    if (end < f.committed) {
      return violated(fmt::format("the mirrored records of log {} end at offset {}, but its high watermark was {}",
                                  f.log, end.value(), f.committed.value()));
    }
    if (f.source == nullptr || compacted_.contains(f.log)) return;
    const auto start = std::max(f.source->start, f.mirror.start);
    const auto theirs = between(*f.source, start, end);
    const auto ours = between(f.mirror, start, end);
    const auto [expected, found] = std::ranges::mismatch(theirs, ours);
    if (expected == theirs.end() && found == ours.end()) return;
    const auto describe = [](const auto& all, auto b) {
      if (b == all.end()) return std::string("no more batches");
      return fmt::format("offsets {} to {} in epoch {} with CRC {:08x}", b->base.value(), b->next.value() - 1,
                         b->epoch.value(), b->crc);
    };
    violated(fmt::format("log {}: the source has {}, the mirror has {}", f.log, describe(theirs, expected),
                         describe(ours, found)));
  }

 private:
  static std::vector<batch_summary> between(const log_summary& log, offset start, offset end) {
    auto out = log.batches;
    std::erase_if(out, [&](const auto& b) { return b.next <= start || b.base >= end; });
    return out;
  }
  std::set<log_number> compacted_;
};

// Size-based retention deletes a segment only if the rest of the log has at least retention.bytes.
class log_starts_are_justified final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "only DeleteRecords and retention advance the log start offset"; }
  void on(const records_deleted& f) override { deleted_[f.log] = std::max(deleted_[f.log], f.before); }
  void on(const log_start_advanced& f) override {
    if (f.start <= deleted_[f.log] || (f.retention_bytes >= 0 && f.remaining_bytes >= f.retention_bytes)) return;
    violated(
        fmt::format("log {} starts at offset {} on node {}, but only the records before offset {} were deleted "
                    "(remaining bytes: {}, retention.bytes: {})",
                    f.log, f.start.value(), f.node, deleted_[f.log].value(), f.remaining_bytes, f.retention_bytes));
  }

 private:
  std::map<log_number, offset> deleted_;
};

class skipped_offsets_are_recorded final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "skipped offsets are recorded"; }
  void on(const skips_compared& f) override {
    for (offset at = f.begin; at < f.end; at = at + 1) {
      if (!f.sent.contains(at) && !f.skipped.contains(at))
        return violated(
            fmt::format("offset {} of log {} was neither fetched nor recorded as skipped", at.value(), f.log));
    }
    if (f.skipped.lower_bound(f.source_start) != f.skipped.end()) {
      return violated(fmt::format("log {} skipped offset {}, but the source starts at {}", f.log,
                                  f.skipped.rbegin()->value(), f.source_start.value()));
    }
    if (f.total < std::ssize(f.skipped))
      violated(fmt::format("log {} skipped {} offsets, but reports {}", f.log, f.skipped.size(), f.total));
  }
};

// Otherwise a transaction blocks read_committed consumers, or a local producer with the same ID commits it.
class mirrored_transactions_are_closed final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "open transactions are aborted before the first local write"; }
  void on(const mirror_compared& f) override {
    std::map<producer_id, offset> open;
    for (const auto& b : f.mirror.batches) {
      if (b.epoch >= f.promoted_epoch && b.role != batch_role::abort_marker) break;
      if (b.role == batch_role::transactional) open.try_emplace(b.producer, b.base);
      if (b.role == batch_role::commit_marker || b.role == batch_role::abort_marker) open.erase(b.producer);
    }
    if (open.empty()) return;
    violated(fmt::format("the transaction of producer {} at offset {} of log {} was not aborted",
                         open.begin()->first.value(), open.begin()->second.value(), f.log));
  }
};

class batch_epochs_never_decrease final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "leader epochs never decrease"; }
  void on(const mirror_compared& f) override {
    const auto& all = f.mirror.batches;
    const auto lower = std::ranges::is_sorted_until(all, {}, &batch_summary::epoch);
    if (lower == all.end()) return;
    violated(fmt::format("offset {} of log {} has epoch {}, after epoch {}", lower->base.value(), f.log,
                         lower->epoch.value(), std::prev(lower)->epoch.value()));
  }
};

class group_offsets_are_mirrored final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "group offsets follow the source"; }
  void on(const commit_sent& f) override { groups_[{f.group, f.log}].sent = f.value; }
  void on(const commit_acknowledged& f) override { groups_[{f.group, f.log}].acknowledged = f.value; }
  void on(const commit_failed& f) override { groups_[{f.group, f.log}].in_doubt.insert(f.value); }
  void on(const local_commit& f) override { groups_[{f.group, f.log}].has_local_commit = true; }
  void on(const mirrored_offset_fetched& f) override {
    if (f.value >= first_local_offset) return;
    const auto problem = problem_of(f, groups_[{f.group, f.log}]);
    if (problem.empty()) return;
    violated(fmt::format("group {} has offset {} for log {}, {}", f.group, f.value.value(), f.log, problem));
  }

 private:
  struct source_commits {
    offset sent = no_offset;
    offset acknowledged = no_offset;
    std::set<offset> in_doubt;  // these may take effect after later commits
    bool has_local_commit = false;
  };
  // Local commits are beyond the log end offset, so a failover rewinds them to it.
  static std::string problem_of_rewind(const mirrored_offset_fetched& f) {
    if (f.failover_at == no_offset) return "which rewound a local commit without a failover";
    if (f.value >= f.failover_at) return {};
    return fmt::format("but the mirror had reached {} before the failover", f.failover_at.value());
  }
  static std::string problem_of(const mirrored_offset_fetched& f, const source_commits& c) {
    if (f.value > f.mirror_end) return fmt::format("but the mirror ends at {}", f.mirror_end.value());
    if (f.has_local_metadata) return problem_of_rewind(f);
    if (c.has_local_commit) return "which replaced a local commit";
    if (f.value > c.sent) return fmt::format("but the source's is at most {}", c.sent.value());
    if (f.value >= std::min(c.acknowledged, f.promoted_at) || c.in_doubt.contains(f.value)) return {};
    return fmt::format("but the source had {} before the promotion", c.acknowledged.value());
  }
  std::map<std::pair<std::uint32_t, log_number>, source_commits> groups_;
};

}  // namespace

void add_link_checkers(checker_list& to) {
  to.push_back(std::make_unique<mirror_equals_source>());
  to.push_back(std::make_unique<log_starts_are_justified>());
  to.push_back(std::make_unique<skipped_offsets_are_recorded>());
  to.push_back(std::make_unique<mirrored_transactions_are_closed>());
  to.push_back(std::make_unique<batch_epochs_never_decrease>());
  to.push_back(std::make_unique<group_offsets_are_mirrored>());
}

}  // namespace jackdaw::sim
