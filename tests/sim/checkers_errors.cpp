// What ends an application's work, though nothing is wrong with what it asked for.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <string>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

template <std::size_t N>
bool is_among(const error_code (&codes)[N], error_code code) {
  return std::find(std::begin(codes), std::end(codes), code) != std::end(codes);
}

// Sender.canRetry() and TransactionManager.canRetry(): an idempotent producer goes on under a new epoch if a broker
// doesn't know its last batches. sequence_errors_are_justified checks that it had a reason.
bool ends_producer(error_code code, bool is_idempotent) {
  constexpr error_code new_epoch[] = {error_code::duplicate_sequence_number, error_code::out_of_order_sequence_number,
                                      error_code::unknown_producer_id};
  return !protocol::is_retriable(code) && !(is_idempotent && is_among(new_epoch, code));
}

// FetchCollector.handleInitializeErrors(): what isn't there is thrown to the application. A consumer whose offset is
// out of range begins anew, which other rules judge.
bool ends_consumer(error_code code) {
  constexpr error_code goes_on[] = {error_code::not_leader_or_follower,
                                    error_code::replica_not_available,
                                    error_code::kafka_storage_error,
                                    error_code::fenced_leader_epoch,
                                    error_code::offset_not_available,
                                    error_code::unknown_topic_or_partition,
                                    error_code::unknown_topic_id,
                                    error_code::inconsistent_topic_id,
                                    error_code::unknown_leader_epoch,
                                    error_code::offset_out_of_range,
                                    error_code::fetch_session_id_not_found,
                                    error_code::invalid_fetch_session_epoch,
                                    error_code::fetch_session_topic_id_error};
  return !is_among(goes_on, code);
}

// ConsumerCoordinator.OffsetCommitResponseHandler and OffsetFetchResponseHandler, for a group without members.
bool ends_committer(error_code code) {
  constexpr error_code goes_on[] = {error_code::coordinator_load_in_progress,
                                    error_code::coordinator_not_available,
                                    error_code::not_coordinator,
                                    error_code::request_timed_out,
                                    error_code::unstable_offset_commit,
                                    error_code::unknown_topic_or_partition};
  return !is_among(goes_on, code);
}

class clients_go_on final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "no error ends a client"; }
  void on(const error_told& f) override {
    const bool ends = f.who == client_kind::consumer ? ends_consumer(f.code)
                      : f.who == client_kind::committer
                          ? ends_committer(f.code)
                          : ends_producer(f.code, f.who == client_kind::idempotent_producer);
    constexpr const char* names[] = {"an idempotent producer", "a producer", "a consumer", "who commits offsets"};
    if (ends)
      violated(std::string(names[static_cast<int>(f.who)]) + " is told " + std::string(protocol::name_of(f.code)));
  }
};

// The error means that the leader lacks the producer's previous batch. Unless its last disk was destroyed, Kafka has
// one such case: a replica that is added after DeleteRecords has a marker of the producer but none of its records, and
// then expects sequence 0.
class sequence_errors_are_justified final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a sequence error means that a batch is missing"; }
  void on(const records_deleted& f) override { deleted_before_[f.log] = std::max(deleted_before_[f.log], f.before); }
  void on(const records_gone& f) override {
    auto& from = lost_from_.try_emplace(f.log, f.from).first->second;
    from = std::min(from, f.from);
  }
  void on(const sequence_rejected& f) override {
    if (f.previous == no_offset)
      return violated(fmt::format("log {} rejected the first batch of a producer's epoch", f.log));
    if (f.is_transactional && f.previous < deleted_before_[f.log]) return;
    if (const auto lost = lost_from_.find(f.log); lost != lost_from_.end() && f.previous >= lost->second) return;
    violated(fmt::format("log {} rejected the batch after the one that it had acknowledged at offset {}", f.log,
                         f.previous.value()));
  }

 private:
  std::map<log_number, offset> deleted_before_;
  std::map<log_number, offset> lost_from_;
};

}  // namespace

void add_error_checkers(checker_list& to) {
  to.push_back(std::make_unique<clients_go_on>());
  to.push_back(std::make_unique<sequence_errors_are_justified>());
}

}  // namespace jackdaw::sim
