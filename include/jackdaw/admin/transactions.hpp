// Requests to transaction coordinators and partition leaders. With `omitted`, a read returns a partial result instead
// of failing when a broker or a partition is unavailable.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/open_transactions.hpp"

namespace jackdaw::admin {

struct transaction_filter {
  std::vector<std::string> states;  // in any case; empty: all
  std::vector<std::int64_t> producers;
  std::int64_t longer_than_ms = -1;
  std::string pattern;  // of transactional ids
};
struct transaction_listing {
  std::string transactional_id;
  producer_id producer;
  std::string state;
  broker_id coordinator;
};
// Of every coordinator, by transactional id.
std::vector<transaction_listing> list_transactions(net::client& client, const transaction_filter& filter,
                                                   omissions* omitted = nullptr);

// "Not found" for a transactional id that no coordinator knows.
coordinated_transaction describe_transaction(coordinators& directory, const std::string& transactional_id);
// Lists the matching transactions and describes them, with one request per coordinator.
std::vector<coordinated_transaction> describe_transactions(coordinators& directory, const transaction_filter& filter,
                                                           omissions* omitted = nullptr);

struct active_producer {
  open_transaction state;  // its start is -1 when the producer has no transaction open
  std::int32_t last_sequence = -1;
};
// The selection names topics. Without `replica` the leaders are asked.
std::vector<active_producer> describe_producers(net::client& client, const partition_selection& selection,
                                                std::optional<broker_id> replica = {}, omissions* omitted = nullptr);
// The transactions that are open in the selected partitions now, by partition and first offset.
std::vector<open_transaction> open_transactions(net::client& client, const partition_selection& selection,
                                                omissions* omitted = nullptr);

// As a new producer of the id would: the coordinator ends what the old producer had open, everywhere, and lets it write
// no more.
void fence_producer(coordinators& directory, const std::string& transactional_id, std::int32_t timeout_ms);
// Aborts a hanging transaction in its partition. If the transaction is live, a Jackdaw broker aborts all of it and
// fences its producer. The client must know the topic.
void write_abort_marker(net::client& client, const open_transaction& t);
void write_commit_marker(net::client& client, const open_transaction& t);

}  // namespace jackdaw::admin
