// Lists, explains and aborts open transactions.
#include <algorithm>

#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct transaction_topic_filter {
  std::optional<std::string> topic;
};

struct transaction_abort {
  std::string transactional_id;
  std::optional<std::int64_t> started_ms;
};

inline json_type describe(tag<transaction_topic_filter>) {
  return object_type({}, {field("topic", &transaction_topic_filter::topic).range(1, 249)});
}

inline json_type describe(tag<transaction_abort>) {
  using T = transaction_abort;
  return object_type("TransactionAbort",
                     {field("transactional_id", &T::transactional_id)
                          .required()
                          .range(1, default_string_bytes_max)
                          .example("payments"),
                      field("started_at_ms", &T::started_ms, "Abort only the transaction that started at this time")});
}

inline json_type describe(tag<admin::open_transaction>) {
  using T = admin::open_transaction;
  return object_type("HangingTransactionAbort", {field("topic", &T::topic).required().range(1, 249).example("orders"),
                                                 field("partition", &T::partition).required().example("0"),
                                                 field("producer_id", &T::producer).required().example("7"),
                                                 field("start_offset", &T::start).required().example("0")});
}

inline json_type describe(tag<admin::coordinated_transaction>) {
  using T = admin::coordinated_transaction;
  const auto times_out = +[](const T& t) { return t.times_out_ms(); };
  return object_type("Transaction", {field("transactional_id", &T::transactional_id).searchable(),
                                     field("producer_id", &T::producer), field("producer_epoch", &T::producer_epoch),
                                     field("state", &T::state, "Ongoing, PrepareCommit or PrepareAbort"),
                                     field("started_at_ms", &T::started_ms), field("timeout_ms", &T::timeout_ms),
                                     computed("times_out_at_ms", times_out, "Null once the outcome is decided"),
                                     field("partitions", &T::partitions, "By topic")});
}

inline json_type describe(tag<admin::transaction_verdict>) {
  using T = admin::transaction_verdict;
  return enum_type<T>({{"open", T::tracked}, {"hanging", T::hanging}, {"unknown", T::unknown}});
}

inline json_type describe(tag<admin::diagnosed_transaction>) {
  using T = admin::diagnosed_transaction;
  const auto topic = +[](const T& t) { return t.open.topic; };
  const auto partition = +[](const T& t) { return t.open.partition; };
  const auto start = +[](const T& t) { return t.open.start; };
  const auto producer = +[](const T& t) { return t.open.producer; };
  const auto last_write =
      +[](const T& t) { return t.open.last_write_ms < 0 ? std::nullopt : std::optional(t.open.last_write_ms); };
  return object_type("PartitionTransaction",
                     {computed("topic", topic).searchable(), computed("partition", partition),
                      computed("start_offset", start, "read_committed consumers cannot pass this offset"),
                      computed("producer_id", producer), field("transactional_id", &T::transactional_id).searchable(),
                      field("status", &T::verdict,
                            "Unknown if a broker is unavailable or the caller may not describe the transactional ID"),
                      field("started_at_ms", &T::started_ms), field("times_out_at_ms", &T::times_out_ms),
                      computed("last_write_at_ms", last_write, "The timestamp of the last record")});
}

namespace {

using admin::transaction_verdict;

admin::coordinators transaction_coordinators(api_call& call) {
  return admin::coordinators::in_node(call.client, admin::coordinators::coordinated::transactions);
}

page<admin::coordinated_transaction> get_transactions(api_call& call, const nothing&) {
  auto directory = transaction_coordinators(call);
  admin::transaction_filter filter;
  filter.states = {"Ongoing", "PrepareCommit", "PrepareAbort"};
  auto all = admin::describe_transactions(directory, filter, &call.omitted);
  std::erase_if(all, [](const auto& t) { return !t.is_open(); });
  std::ranges::stable_sort(all, {}, &admin::coordinated_transaction::started_ms);
  return paginate(call.list, std::move(all));
}

// Avoids describing the producers of every partition in the cluster.
admin::partition_selection topics_with_transactions(api_call& call) {
  admin::partition_selection topics;
  for (const auto& topic : admin::read_statistics(call.client, {.topics = true}, call.omitted).topics)
    if (!topic.usage || topic.usage->open_transaction_seconds > 0) topics[topic.name];
  return topics;
}

page<admin::diagnosed_transaction> get_partition_transactions(api_call& call, const transaction_topic_filter& filter) {
  const auto topics =
      filter.topic ? admin::partition_selection{{*filter.topic, std::nullopt}} : topics_with_transactions(call);
  admin::require_topics(call.client, topics);
  auto all = admin::diagnose_transactions(call.client, admin::open_transactions(call.client, topics, &call.omitted),
                                          &call.omitted);
  std::erase_if(all, [](const auto& t) { return t.verdict == transaction_verdict::ended; });
  std::ranges::stable_partition(all, [](const auto& t) { return t.verdict == transaction_verdict::hanging; });
  return paginate(call.list, std::move(all));
}

nothing abort_open_transaction(api_call& call, const nothing&, const transaction_abort& request) {
  auto directory = transaction_coordinators(call);
  const auto current = admin::describe_transaction(directory, request.transactional_id);
  if (current.state != "Ongoing" || request.started_ms.value_or(current.started_ms) != current.started_ms)
    throw api_error(409, "The transaction has already been committed or aborted, so the producer was not fenced");
  admin::fence_producer(directory, request.transactional_id, current.timeout_ms);
  return {};
}

nothing abort_hanging_transaction(api_call& call, const nothing&, const admin::open_transaction& request) {
  const admin::partition_selection partition{{request.topic, std::vector{request.partition}}};
  admin::require_topics(call.client, partition);
  auto open = admin::open_transactions(call.client, partition);
  std::erase_if(open, [&request](const auto& t) { return t.key() != request.key(); });
  const auto found = admin::diagnose_transactions(call.client, open);
  if (found.empty() || found.front().verdict == transaction_verdict::ended)
    throw api_error(404, "The producer has no open transaction that starts at this offset");
  if (found.front().verdict == transaction_verdict::unknown)
    throw api_error(403, "Verifying that the transaction is hanging requires DESCRIBE on its transactional ID");
  if (found.front().verdict != transaction_verdict::hanging)
    throw api_error(409, "The transaction is still tracked by a coordinator; abort it by its transactional ID instead");
  admin::write_abort_marker(call.client, found.front().open);
  return {};
}

}  // namespace

void add_transaction_routes(route_table& routes) {
  routes.get("/transactions", {"listTransactions", "List open transactions, oldest first"}, get_transactions);
  routes.change("POST", "/transactions/abort", {"abortTransaction", "Abort a transaction and fence its producer"},
                abort_open_transaction);
  routes.get("/transactions/partitions",
             {"listPartitionTransactions", "List the transactions that block read_committed consumers, by partition",
              "Hanging transactions, which no coordinator will complete, come first. Requires READ on the topics."},
             get_partition_transactions);
  routes.change("POST", "/transactions/partitions/abort",
                {"abortHangingTransaction", "Abort a hanging transaction in one partition",
                 "Fails with 409 if a coordinator tracks the transaction. Requires ALTER on the cluster."},
                abort_hanging_transaction);
}

}  // namespace jackdaw::console
