// kafka-transactions
#include <fmt/format.h>

#include <algorithm>

#include "given_flags.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "kit/terminal.hpp"
#include "padded_rows.hpp"

namespace jackdaw::cli::kafka_transactions {
namespace {

using std::to_string;

constexpr std::int64_t minute_ms = 60'000;

template <class Id>
std::optional<Id> given_id(const given_flags& given, std::string_view name) {
  const auto number = given.number(name, 0, std::numeric_limits<std::int32_t>::max());
  return number ? std::optional(Id{static_cast<std::int32_t>(*number)}) : std::nullopt;
}

partition_selection given_partition(const given_flags& given) {
  return {{given.value("--topic"), std::vector{*given_id<partition_id>(given, "--partition")}}};
}

std::string or_none(std::int64_t number) { return number < 0 ? "None" : to_string(number); }

void list(context& ctx, const given_flags& given) {
  transaction_filter filter;
  filter.longer_than_ms = given.number("--duration-filter").value_or(-1);
  filter.pattern = given.find("--transactional-id-pattern").value_or("");
  padded_rows rows({{"TransactionalId"}, {"Coordinator"}, {"ProducerId"}, {"TransactionState"}});
  for (const auto& t : list_transactions(ctx.client(), filter))
    rows.add({t.transactional_id, to_string(t.coordinator.value()), to_string(t.producer.value()), t.state});
  context::print(rows.with_tabs());
}

void describe(context& ctx, const given_flags& given) {
  const auto id = given.value("--transactional-id");
  coordinators directory(ctx.client(), coordinators::coordinated::transactions);
  const auto t = describe_transaction(directory, id);
  std::vector<std::string> partitions;
  for (const auto& [topic, ids] : t.partitions) {
    for (const partition_id p : ids) partitions.push_back(fmt::format("{}-{}", topic, p.value()));
  }
  padded_rows rows({{"CoordinatorId"},
                    {"TransactionalId"},
                    {"ProducerId"},
                    {"ProducerEpoch"},
                    {"TransactionState"},
                    {"TransactionTimeoutMs"},
                    {"CurrentTransactionStartTimeMs"},
                    {"TransactionDurationMs"},
                    {"TopicPartitions"}});
  rows.add({to_string(directory.of(id).value()), id, to_string(t.producer.value()), to_string(t.producer_epoch),
            t.state, to_string(t.timeout_ms), or_none(t.started_ms),
            t.started_ms < 0 ? "None" : to_string(wall_clock_ms() - t.started_ms),
            fmt::format("{}", fmt::join(partitions, ","))});
  context::print(rows.with_tabs());
}

void show_producers(context& ctx, const given_flags& given) {
  const auto selection = given_partition(given);
  const auto replica = given_id<broker_id>(given, "--broker-id");
  padded_rows rows({{"ProducerId"},
                    {"ProducerEpoch"},
                    {"LatestCoordinatorEpoch"},
                    {"LastSequence"},
                    {"LastTimestamp"},
                    {"CurrentTransactionStartOffset"}});
  for (const auto& [p, last_sequence] : describe_producers(ctx.client(), selection, replica)) {
    rows.add({to_string(p.producer.value()), to_string(p.producer_epoch), to_string(p.coordinator_epoch),
              to_string(last_sequence), to_string(p.last_write_ms), or_none(p.start.value())});
  }
  context::print(rows.with_tabs());
}

void abort_transaction(context& ctx, const given_flags& given) {
  const auto selection = given_partition(given);
  if (const auto start = given.number("--start-offset")) {
    const auto open = open_transactions(ctx.client(), selection);
    const auto found = std::ranges::find(open, offset{*start}, &open_transaction::start);
    if (found == open.end())
      throw failure{exit_status::not_found,
                    fmt::format("no open transaction begins at offset {}; see: describe-producers", *start)};
    return write_abort_marker(ctx.client(), *found);
  }
  const auto epoch = given.number("--producer-epoch", 0, std::numeric_limits<std::int16_t>::max());
  const auto coordinator_epoch = given.number("--coordinator-epoch", -1, std::numeric_limits<std::int32_t>::max());
  if (!epoch || !coordinator_epoch) throw misuse("--producer-id requires --producer-epoch and --coordinator-epoch");
  const open_transaction named{given.value("--topic"),
                               *given_id<partition_id>(given, "--partition"),
                               producer_id{*given.number("--producer-id", 0)},
                               static_cast<std::int32_t>(*epoch),
                               static_cast<std::int32_t>(*coordinator_epoch),
                               no_offset};
  find_topic(ctx.client(), named.topic);
  write_abort_marker(ctx.client(), named);
}

// Their leaders are asked, since Jackdaw's followers don't describe producers.
partition_selection searched_partitions(context& ctx, const given_flags& given, std::optional<broker_id> replica) {
  const auto named = given.find("--topic");
  if (!named && !replica) throw misuse("specify --topic or --broker-id");
  if (given.has("--partition")) return given_partition(given);
  auto& client = ctx.client();
  if (named) {
    find_topic(client, *named);
  } else {
    need(client.refresh_metadata(std::nullopt));
  }
  partition_selection selection;
  for (const auto& [name, topic] : client.metadata().topics()) {
    std::vector<partition_id> ids;
    for (const auto& p : topic.partitions)
      if (!replica || std::ranges::count(p.replicas, *replica) != 0) ids.push_back(p.id);
    if (!ids.empty() && named.value_or(name) == name) selection[name] = std::move(ids);
  }
  return selection;
}

void find_hanging(context& ctx, const given_flags& given) {
  const auto replica = given_id<broker_id>(given, "--broker-id");
  const auto minutes =
      given.number("--max-transaction-timeout", 0, std::numeric_limits<std::int32_t>::max()).value_or(15);
  const auto selection = searched_partitions(ctx, given, replica);
  auto open = open_transactions(ctx.client(), selection);
  const auto now = wall_clock_ms();
  std::erase_if(open, [&](const auto& t) { return t.last_write_ms >= now - minutes * minute_ms; });
  padded_rows rows({{"Topic"},
                    {"Partition"},
                    {"ProducerId"},
                    {"ProducerEpoch"},
                    {"CoordinatorEpoch"},
                    {"StartOffset"},
                    {"LastTimestamp"},
                    {"Duration(min)"}});
  const auto left = hanging(ctx.client(), open);
  if (left.unverified != 0) ctx.note(left.warning());
  for (const auto& t : left.found) {
    rows.add({t.topic, to_string(t.partition.value()), to_string(t.producer.value()), to_string(t.producer_epoch),
              to_string(t.coordinator_epoch), to_string(t.start.value()), to_string(t.last_write_ms),
              to_string((now - t.last_write_ms) / minute_ms)});
  }
  context::print(rows.with_tabs());
}

void terminate_transaction(context& ctx, const given_flags& given) {
  coordinators directory(ctx.client(), coordinators::coordinated::transactions);
  fence_producer(directory, given.value("--transactionalId"), timeout_of(ctx.client()));
}

// Scripts cut the line at the bracket.
void print_version(context& ctx, const given_flags&) {
  context::print(fmt::format("{} (Commit:jackdaw-{})\n", tools_release, ctx.version));
}

constexpr flag topic_flag{"--topic", "TOPIC", "Topic name"};
constexpr flag partition_flag{"--partition", "PARTITION", "Partition number"};

action abort_action() {
  return {"abort",
          "Abort a hanging transaction in one partition, or a live one in all",
          "txn abort --partition",
          abort_transaction,
          "--bootstrap-server --topic --partition --start-offset|--producer-id",
          "",
          {topic_flag,
           partition_flag,
           {"--start-offset", "OFFSET", "First offset of the transaction"},
           {"--producer-id", "ID", "Producer ID, instead of --start-offset"},
           {"--producer-epoch", "EPOCH", "Required with --producer-id"},
           {"--coordinator-epoch", "EPOCH", "Required with --producer-id"}}};
}

action find_hanging_action() {
  return {"find-hanging",
          "Find hanging transactions, which no coordinator will complete",
          "txn find-hanging",
          find_hanging,
          "--bootstrap-server",
          "",
          {topic_flag,
           partition_flag,
           {"--broker-id", "ID", "Search the partitions with a replica on this broker"},
           {"--max-transaction-timeout", "MINUTES", "Minimum time since the last write (default: 15)"}}};
}

}  // namespace

tool declare() {
  return {.summary = "Inspect and abort transactions",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server,
                    command_config,
                    {"-v --version", "", "Print the Kafka version that this tool is compatible with"}},
          .actions = {{"-v", "", "", print_version},
                      {"list",
                       "List transactional IDs",
                       "txn list",
                       list,
                       "--bootstrap-server",
                       "",
                       {{"--duration-filter", "MS", "Show only transactions open for longer than this"},
                        {"--transactional-id-pattern", "PATTERN", "Regular expression that must match the whole ID"}}},
                      {"describe",
                       "Show a transaction's state, timing and partitions",
                       "txn describe",
                       describe,
                       "--bootstrap-server --transactional-id",
                       "",
                       {{"--transactional-id", "ID", "Transactional ID"}}},
                      {"describe-producers",
                       "Show a partition's active producers",
                       "txn explain",
                       show_producers,
                       "--bootstrap-server --topic --partition",
                       "",
                       {topic_flag,
                        partition_flag,
                        {"--broker-id", "ID", "Query this broker's replica instead of the leader"}}},
                      abort_action(),
                      find_hanging_action(),
                      {"forceTerminateTransaction",
                       "Abort a transaction and fence its producer",
                       "txn abort",
                       terminate_transaction,
                       "--bootstrap-server --transactionalId",
                       "",
                       {{"--transactionalId", "ID", "Transactional ID"}}}},
          .actions_word = "COMMAND"};
}

}  // namespace jackdaw::cli::kafka_transactions
