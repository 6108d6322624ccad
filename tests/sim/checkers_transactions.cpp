// What becomes of transactions (KIP-98): all of one is there, or nothing.
#include <fmt/format.h>

#include <map>
#include <set>
#include <unordered_map>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

const char* name_of(transaction_fate fate) {
  switch (fate) {
    case transaction_fate::committed: return "was committed";
    case transaction_fate::aborted: return "was aborted";
    case transaction_fate::unknown: return "may have been committed";
    case transaction_fate::split: return "a failover interrupted";
  }
  return "";
}

// Who reads only what is committed gets every record of each committed transaction once, none of an aborted one, and of
// those whose end nobody learned all or nothing; the offsets that were committed with them say the same.
class transactions_are_whole final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "transactions are whole"; }
  void on(const records_in_transaction& f) override {
    for (std::uint32_t i = 0; i < f.count; ++i) of_.emplace(f.first + i, f.transaction);
    all_[f.transaction].records += f.count;
  }
  void on(const offset_in_transaction& f) override { groups_[f.group].insert(f.transaction); }
  void on(const transaction_ended& f) override { all_[f.transaction].fate = f.fate; }
  void on(const committed_record_read& f) override {
    const auto found = of_.find(f.record);
    if (found == of_.end()) return;  // of no transaction
    if (!got_[f.reader].insert(f.record).second)
      violated(fmt::format("reader {} got record {} of transaction {} twice", f.reader, f.record, found->second));
    ++read_[f.reader][found->second];
    const auto fate = all_[found->second].fate;
    if (fate == transaction_fate::aborted)
      violated(
          fmt::format("reader {} got record {}, whose transaction {} was aborted", f.reader, f.record, found->second));
  }
  void on(const committed_reader_done& f) override { done_.insert(f.reader); }
  void on(const transactional_offset_fetched& f) override { fetched_.emplace_back(f, lost_up_to_); }
  void on(const metadata_lost&) override { lost_up_to_ = all_.empty() ? 0 : all_.rbegin()->first; }
  void at_end() override {
    for (const auto reader : done_) look_at(reader);
    for (const auto& [f, lost_up_to] : fetched_) look_at(f, lost_up_to);
  }

 private:
  struct transaction {
    std::uint32_t records = 0;
    transaction_fate fate = transaction_fate::unknown;
  };

  void look_at(std::uint32_t reader) {
    auto& read = read_[reader];
    for (const auto& [number, t] : all_) {
      const auto found = read.find(number);
      const std::uint32_t count = found == read.end() ? 0 : found->second;
      const bool is_right = t.fate == transaction_fate::split ||
                            (count == t.records && t.fate != transaction_fate::aborted) ||
                            (count == 0 && t.fate != transaction_fate::committed);
      if (is_right) {
        if (t.fate == transaction_fate::unknown && count != 0) came_about_.insert(number);
        continue;
      }
      violated(fmt::format("reader {} got {} of the {} records of transaction {}, which {}", reader, count, t.records,
                           number, name_of(t.fate)));
    }
  }
  // The newest that was committed with an offset. Of those whose end nobody learned readers have said what it was.
  void look_at(const transactional_offset_fetched& f, transaction_number lost_up_to) {
    offset last = no_offset;
    bool is_right = f.value == last;
    for (const auto number : groups_[f.group]) {
      if (number > f.after) break;
      if (all_[number].fate != transaction_fate::committed && !came_about_.contains(number)) continue;
      last = offset{number};
      is_right = f.value == last || (is_right && number <= lost_up_to);
    }
    if (is_right) return;
    violated(fmt::format("group {} has offset {}, although {} was committed with the last transaction that has one",
                         f.group, f.value.value(), last.value()));
  }

  std::map<transaction_number, transaction> all_;
  std::unordered_map<std::uint64_t, transaction_number> of_;  // by record
  std::map<std::uint32_t, std::set<transaction_number>> groups_;
  std::map<std::uint32_t, std::set<std::uint64_t>> got_;
  std::map<std::uint32_t, std::map<transaction_number, std::uint32_t>> read_;
  std::set<std::uint32_t> done_;
  std::set<transaction_number> came_about_;
  transaction_number lost_up_to_ = 0;  // the offsets of transactions up to this one may be lost
  std::vector<std::pair<transactional_offset_fetched, transaction_number>> fetched_;
};

// Two producers with one id would have their batches taken for each other's.
class producer_ids_are_given_once final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a producer's id is given once"; }
  void on(const producer_id_given& f) override {
    const auto [at, is_new] = owners_.emplace(f.id, f.transactional_id);
    if (is_new || (!f.transactional_id.empty() && at->second == f.transactional_id)) return;
    const auto name = [](const std::string& id) { return id.empty() ? std::string("a producer without one") : id; };
    violated(
        fmt::format("producer id {}, transactional ids: {}, and {}", f.id, name(at->second), name(f.transactional_id)));
  }

 private:
  std::map<std::int64_t, std::string> owners_;
};

}  // namespace

void add_transaction_checkers(checker_list& to) {
  to.push_back(std::make_unique<transactions_are_whole>());
  to.push_back(std::make_unique<producer_ids_are_given_once>());
}

}  // namespace jackdaw::sim
