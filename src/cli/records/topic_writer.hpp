// Writes to one topic as Kafka's producer does: the first record waits for brokers and for the topic, which it may
// make.
#pragma once

#include "jackdaw/admin/groups.hpp"
#include "record_properties.hpp"

namespace jackdaw::cli {

class topic_writer {
 public:
  topic_writer(context& ctx, std::string topic, const writing_options& options);

  net::client_producer& producer() noexcept { return producer_; }
  // Waits for the topic, and gets a producer id. Does nothing when that has succeeded before.
  void open();
  // A failure is of this record only.
  void send(const protocol::new_record& record);
  // Serves the connections until record number `sent` is due at `per_second`, counted from `start`; no wait at a rate
  // below 0, and until a signal at 0.
  void pace(net::client::clock::time_point start, std::uint64_t sent, double per_second);

  // With a transactional id: the first record begins a transaction.
  bool is_in_transaction() const noexcept { return is_in_transaction_; }
  // Waits for all records. If one of them has failed the transaction is aborted, which is a failure.
  void commit();

 private:
  void wait_for_topic();
  void init_transactions();
  void begin_transaction();
  template <class Request, class Code>
  auto ask_transaction_coordinator(const Request& request, const Code& code_of, std::int16_t version_max);

  net::client& client_;
  std::string topic_;
  writing_options options_;
  net::client_producer producer_;
  coordinators directory_;
  std::optional<int> handle_;
  std::uint64_t turn_ = 0;  // of the round-robin partitioner
  producer_id id_;
  producer_epoch epoch_;
  bool is_in_transaction_ = false;
};

// Kafka's tools exit with 0 after a failed record, so a script would not notice the loss.
void require_no_lost_records(std::uint64_t lost);

}  // namespace jackdaw::cli
