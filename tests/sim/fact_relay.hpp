// Passes the facts of a link's source to the history of its destination. The ordinary checkers then hold the mirror to
// what the source's clients wrote and read.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "history.hpp"

namespace jackdaw::sim {

class fact_relay final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return {}; }

  // Facts are held back until this call.
  void connect(history& to);
  // Passes on what depends on where mirroring ended, which `mirrored_ends` has for each log. A promotion must keep all
  // acknowledged records, and a failover only those before that offset.
  void finish(const std::vector<offset>& mirrored_ends, bool is_failover);

  const std::vector<records_acknowledged>& acknowledged() const noexcept { return acknowledged_; }
  const std::set<std::int64_t>& producer_ids() const noexcept { return producer_ids_; }

  void on(const log_compacted& f) override { pass(f); }
  void on(const records_sent& f) override { pass(f); }
  void on(const sequence_released& f) override { pass(f); }
  void on(const records_deleted& f) override { pass(f); }
  void on(const records_in_transaction& f) override;
  void on(const transaction_ended& f) override;
  void on(const commit_sent& f) override { pass(f); }
  void on(const commit_acknowledged& f) override { pass(f); }
  void on(const commit_failed& f) override { pass(f); }
  void on(const records_acknowledged& f) override { acknowledged_.push_back(f); }
  void on(const record_read& f) override { reads_.push_back(f); }
  void on(const marker_read& f) override { reads_.push_back({f.reader, f.log, f.offset, no_record}); }
  void on(const producer_id_given& f) override { producer_ids_.insert(f.id); }

 private:
  static constexpr std::uint64_t no_record = 0;

  template <class Fact>
  void pass(const Fact& f) {
    if (to_ != nullptr) return to_->add(f);
    held_.emplace_back([f](history& to) { to.add(f); });
  }

  history* to_ = nullptr;
  std::vector<std::function<void(history&)>> held_;
  std::vector<records_acknowledged> acknowledged_;
  std::vector<record_read> reads_;
  std::set<transaction_number> not_aborted_;
  std::set<std::int64_t> producer_ids_;
};

}  // namespace jackdaw::sim
