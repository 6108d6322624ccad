// What compaction may take away, and what not.
#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "checker.hpp"
#include "numbered_records.hpp"

namespace jackdaw::sim {
namespace {

using log_key = std::pair<log_number, std::uint64_t>;

// The newest record of each key is there: at the end, and on the disks whenever somebody looks. A tombstone may be
// gone, but then with all that it deleted.
class compaction_keeps_the_newest final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "compaction keeps the newest record of each key"; }
  void on(const log_compacted& f) override { keys_[f.log] = f.keys; }
  void on(const records_sent& f) override {
    const auto keys = keys_.find(f.log);
    if (keys == keys_.end()) return;
    for (std::uint32_t i = 0; i < f.count; ++i) {
      if (is_tombstone(f.first + i, keys->second)) unplaced_.insert({key(f.log, f.first + i), f.first + i});
    }
  }
  void on(const records_acknowledged& f) override {
    if (!keys_.contains(f.log) || !f.is_durable || f.base == no_offset) return;
    for (std::uint32_t i = 0; i < f.count; ++i) {
      unplaced_.erase({key(f.log, f.first + i), f.first + i});
      keep_newer(promised_[key(f.log, f.first + i)], f.base + i, f.first + i);
    }
  }
  void on(const log_deleted& f) override {
    std::erase_if(promised_, [&f](const auto& p) { return p.first.first == f.log; });
  }
  void on(const record_kept& f) override {
    if (keys_.contains(f.log)) keep_newer(kept_[key(f.log, f.record)], f.offset, f.record);
  }
  void on(const log_read& f) override {
    // What a reader is given may have been compacted behind its back.
    if (f.node == 0 || !keys_.contains(f.log)) return;
    newest_records found;
    for (const auto& [at, record] : f.records) keep_newer(found[key(f.log, record)], at, record);
    for (auto p = promised_.lower_bound({f.log, 0}); p != promised_.end() && p->first.first == f.log; ++p) {
      look_at(p->first, p->second, found);
    }
  }
  void at_end() override {
    for (const auto& [k, promised] : promised_) look_at(k, promised, kept_);
  }

 private:
  struct place {
    offset at = no_offset;
    std::uint64_t record = 0;
  };
  using newest_records = std::map<log_key, place>;

  log_key key(log_number log, std::uint64_t record) const { return {log, key_of(record, keys_.at(log))}; }
  static void keep_newer(place& p, offset at, std::uint64_t record) {
    if (at > p.at) p = {at, record};
  }
  void look_at(const log_key& k, const place& promised, const newest_records& kept) {
    const auto found = kept.find(k);
    if (found != kept.end() && found->second.at >= promised.at) return;
    const auto unplaced = unplaced_.lower_bound({k, 0});
    // One that nobody acknowledged may have come about, and be gone with all before it.
    const bool may_be_gone =
        is_tombstone(promised.record, keys_.at(k.first)) || (unplaced != unplaced_.end() && unplaced->first == k);
    if (found == kept.end() && may_be_gone) return;
    violated(fmt::format("record {} at offset {} of log {} is the newest of its key, and is gone{}", promised.record,
                         promised.at.value(), k.first,
                         found == kept.end() ? "" : fmt::format(", while record {} is there", found->second.record)));
  }

  std::map<log_number, std::uint64_t> keys_;  // how many
  newest_records promised_;
  newest_records kept_;
  std::set<std::pair<log_key, std::uint64_t>> unplaced_;  // tombstones that were sent, who knows to where
};

// Any in-sync replica can become the leader, so none may have lost a marker and kept the records that it ended.
class replicas_agree_on_transactions final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "replicas agree on transactions"; }
  void on(const records_in_transaction& f) override {
    for (std::uint32_t i = 0; i < f.count; ++i) transaction_of_.emplace(f.first + i, f.transaction);
  }
  void on(const transaction_ended& f) override { fates_[f.transaction] = f.fate; }
  void on(const replica_transactions& f) override {
    for (const auto record : f.committed) {
      if (fate_of(record) == transaction_fate::aborted)
        violated(fmt::format("aborted record {} of log {} is committed on node {}", record, f.log, f.node));
    }
    for (const auto record : f.aborted) {
      if (fate_of(record) == transaction_fate::committed)
        violated(fmt::format("committed record {} of log {} is aborted on node {}", record, f.log, f.node));
    }
  }

 private:
  transaction_fate fate_of(std::uint64_t record) const {
    const auto transaction = transaction_of_.find(record);
    const auto fate = transaction == transaction_of_.end() ? fates_.end() : fates_.find(transaction->second);
    return fate == fates_.end() ? transaction_fate::unknown : fate->second;
  }

  std::map<std::uint64_t, transaction_number> transaction_of_;
  std::map<transaction_number, transaction_fate> fates_;
};

}  // namespace

void add_compaction_checkers(checker_list& to) {
  to.push_back(std::make_unique<compaction_keeps_the_newest>());
  to.push_back(std::make_unique<replicas_agree_on_transactions>());
}

}  // namespace jackdaw::sim
