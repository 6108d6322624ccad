// What becomes of records.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

using place = std::pair<log_number, std::int64_t>;

// A record can be deleted before its producer receives the acknowledgement.
class deleted_prefixes {
 public:
  void on(const records_deleted& f) { ends_[f.log] = std::max(ends_[f.log], f.before); }
  void on(const records_gone& f) { ends_[f.log] = std::min(ends_[f.log], f.from); }
  void on(const log_deleted& f) { ends_.erase(f.log); }
  bool contains(log_number log, offset at) { return at < ends_[log]; }

 private:
  std::map<log_number, offset> ends_;
};

// What was acknowledged is there at the end, where the answer said, unless somebody has deleted it.
class acknowledged_records_are_kept final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "acknowledged records are kept"; }
  void on(const log_compacted& f) override { compacted_.insert(f.log); }
  void on(const records_acknowledged& f) override {
    if (!f.is_durable || compacted_.contains(f.log)) return;
    for (std::uint32_t i = 0; i < f.count; ++i) {
      if (f.base != no_offset && deleted_.contains(f.log, f.base + i)) continue;
      promised_[f.first + i] = {f.log, f.base == no_offset ? -1 : f.base.value() + i};
    }
  }
  void on(const records_deleted& f) override {
    deleted_.on(f);
    std::erase_if(promised_,
                  [&f](const auto& p) { return p.second.first == f.log && p.second.second < f.before.value(); });
  }
  // Where an answer didn't say the offset, the record may be among them.
  void on(const records_gone& f) override {
    deleted_.on(f);
    std::erase_if(promised_, [&f](const auto& p) {
      const auto [log, at] = p.second;
      return log == f.log && (at < 0 || at >= f.from.value());
    });
  }
  void on(const log_deleted& f) override {
    deleted_.on(f);
    std::erase_if(promised_, [&f](const auto& p) { return p.second.first == f.log; });
  }
  void on(const record_kept& f) override {
    const auto found = promised_.find(f.record);
    if (found == promised_.end()) return;
    const auto [log, at] = found->second;
    if (log == f.log && (at < 0 || at == f.offset.value())) promised_.erase(found);
  }
  void at_end() override {
    if (promised_.empty()) return;
    const auto first = *promised_.begin();
    violated(
        fmt::format("{} records that were acknowledged aren't where they should be, the first is record {} of log {} "
                    "at offset {}",
                    promised_.size(), first.first, first.second.first, first.second.second));
  }

 private:
  std::map<std::uint64_t, place> promised_;
  std::set<log_number> compacted_;
  deleted_prefixes deleted_;
};

// The same whenever somebody looks at a whole log.
class acknowledged_records_are_everywhere final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "every replica has what was acknowledged"; }
  void on(const log_compacted& f) override { compacted_.insert(f.log); }
  void on(const records_acknowledged& f) override {
    if (!f.is_durable || f.base == no_offset || compacted_.contains(f.log)) return;
    for (std::uint32_t i = 0; i < f.count; ++i) {
      if (!deleted_.contains(f.log, f.base + i)) promised_[f.log].emplace(f.base + i, f.first + i);
    }
  }
  void on(const records_deleted& f) override {
    deleted_.on(f);
    auto& promised = promised_[f.log];
    promised.erase(promised.begin(), promised.lower_bound(f.before));
  }
  void on(const records_gone& f) override {
    deleted_.on(f);
    auto& promised = promised_[f.log];
    promised.erase(promised.lower_bound(f.from), promised.end());
  }
  void on(const log_deleted& f) override {
    deleted_.on(f);
    promised_.erase(f.log);
  }
  void on(const log_read& f) override {
    auto found = f.records.begin();
    for (const auto& [at, record] : promised_[f.log]) {
      while (found != f.records.end() && found->first < at) ++found;
      if (found != f.records.end() && *found == std::pair(at, record)) continue;
      return violated(fmt::format("{} doesn't have record {} at offset {} of log {}",
                                  f.node == 0 ? "a reader" : fmt::format("node {}", f.node), record, at.value(),
                                  f.log));
    }
  }

 private:
  std::map<log_number, std::map<offset, std::uint64_t>> promised_;
  std::set<log_number> compacted_;
  deleted_prefixes deleted_;
};

// A broker cannot deduplicate or order the records of a batch that has lost its sequence.
class unsequenced_records {
 public:
  void on(const sequence_released& f) {
    for (std::uint32_t i = 0; i < f.count; ++i) records_.insert(f.first + i);
  }
  bool contains(std::uint64_t record) const { return records_.contains(record); }

 private:
  std::set<std::uint64_t> records_;
};

// No record is there twice, or read at two offsets: the simulator's producers repeat only what is idempotent.
class records_are_there_once final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "records are there once"; }
  void on(const sequence_released& f) override { unsequenced_.on(f); }
  void on(const record_read& f) override { look(f.log, f.offset, f.record); }
  void on(const record_kept& f) override { look(f.log, f.offset, f.record); }

 private:
  void look(log_number log, offset at, std::uint64_t record) {
    const auto [found, is_new] = places_.try_emplace(record, log, at.value());
    if (is_new || found->second == place(log, at.value()) || unsequenced_.contains(record)) return;
    violated(fmt::format("record {} is at offset {} of log {} and at offset {} of log {}", record, found->second.second,
                         found->second.first, at.value(), log));
  }
  std::unordered_map<std::uint64_t, place> places_;
  unsequenced_records unsequenced_;
};

// Also covers unsequenced records: their retry can get the same sequence again.
class retries_are_appended_once final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a retry is appended once"; }
  void on(const sequence_kept& f) override {
    auto& remembered = remembered_[{f.log, f.producer}];
    for (const auto& earlier : remembered) {
      if (earlier.sequence != f.sequence || earlier.first_record != f.first_record) continue;
      violated(fmt::format("record {} of producer {} has sequence {} at offsets {} and {} of log {}", f.first_record,
                           f.producer.value(), f.sequence, earlier.base.value(), f.base.value(), f.log));
    }
    remembered.push_back(f);
    if (std::ssize(remembered) > batches_remembered) remembered.pop_front();
  }

 private:
  std::map<std::pair<log_number, producer_id>, std::deque<sequence_kept>> remembered_;
};

// What is read was sent, and to that partition.
class no_record_is_invented final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "no record is invented"; }
  void on(const records_sent& f) override {
    for (std::uint32_t i = 0; i < f.count; ++i) sent_.try_emplace(f.first + i, f.log);
  }
  void on(const record_read& f) override { look(f.log, f.offset, f.record); }
  void on(const record_kept& f) override { look(f.log, f.offset, f.record); }

 private:
  void look(log_number log, offset at, std::uint64_t record) {
    const auto found = sent_.find(record);
    if (found != sent_.end() && found->second == log) return;
    violated(fmt::format("record {} at offset {} of log {} was never sent there", record, at.value(), log));
  }
  std::unordered_map<std::uint64_t, log_number> sent_;
};

// One producer's records of a partition are in the order in which it sent them: its numbers only rise.
class records_are_in_order final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "records are in order"; }
  void on(const sequence_released& f) override { unsequenced_.on(f); }
  void on(const record_kept& f) override {
    if (unsequenced_.contains(f.record)) return;
    auto& last = last_[{f.log, f.record >> 32}];
    if (f.record < last) {
      violated(fmt::format("record {} at offset {} of log {} comes after record {} of the same producer", f.record,
                           f.offset.value(), f.log, last));
    }
    last = f.record;
  }

 private:
  std::map<std::pair<log_number, std::uint64_t>, std::uint64_t> last_;
  unsequenced_records unsequenced_;
};

}  // namespace

void add_record_checkers(checker_list& to) {
  to.push_back(std::make_unique<acknowledged_records_are_kept>());
  to.push_back(std::make_unique<acknowledged_records_are_everywhere>());
  to.push_back(std::make_unique<records_are_there_once>());
  to.push_back(std::make_unique<retries_are_appended_once>());
  to.push_back(std::make_unique<no_record_is_invented>());
  to.push_back(std::make_unique<records_are_in_order>());
}

}  // namespace jackdaw::sim
