#include "validation_feature.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "handlers/handler_waits.hpp"
#include "handlers/records/dead_letter_queue.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/protocol/metadata_quorum.hpp"
#include "member/cluster_member.hpp"
#include "partitions/topic_settings.hpp"
#include "schema_cache.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

// The partition takes no other batch during a lookup, so nothing here may take long.
constexpr duration catching_up_max = std::chrono::seconds(5);
constexpr duration letters_take_max = std::chrono::seconds(5);
constexpr backoff letter_write_backoff(std::chrono::milliseconds(200), letters_take_max);
constexpr std::uint32_t letter_tries_max = 6;

// The newest committed index of the metadata log; nothing without an active controller.
task<std::optional<raft_index>> committed_index(shard_state& shard) {
  const auto message = protocol::metadata_quorum_request();
  const auto response = co_await call(shard, to_this_node(), message);
  if (!response || response->body.topics.size() != 1) co_return std::nullopt;
  const auto& rows = response->body.topics[0].partitions;
  if (rows.size() != 1 || rows[0].error_code != error_code::none) co_return std::nullopt;
  co_return raft_index{rows[0].high_watermark.value()};
}

// The registry, once its state has reached `at_least`; null if that takes too long.
task<schema_sources::table_ptr> share_registry(shard_state& control_shard, raft_index at_least) {
  const auto until = control_shard.now.steady + catching_up_max;
  backoff polls(std::chrono::milliseconds(1), catching_up_max);
  while (control_shard.metadata) {
    auto& member = *control_shard.metadata;
    if (member.committed()->position().index >= at_least)
      co_return std::make_shared<const registry::registry_table>(member.state().schemas().share());
    if (control_shard.now.steady >= until) break;
    co_await pause(control_shard, polls.next());
  }
  co_return nullptr;
}

task<schema_sources::table_ptr> fetch_registry_table(shard_state& shard, bool all_committed) {
  std::optional at_least = raft_index{0};
  if (all_committed) at_least = co_await committed_index(shard);
  if (!at_least) co_return nullptr;
  co_return co_await on_shard(shard, control_shard_id,
                              [&](shard_state& there) { return share_registry(there, *at_least); });
}

// Why refused records may not be written to this queue; empty if they may.
std::string why_not_a_queue(const shard_state& shard, const std::string& name) {
  if (shard.image->find_topic(name) == nullptr) {
    if (may_create_queues(shard)) return {};
    return "the topic does not exist, and errors.deadletterqueue.auto.create.topics.enable is false";
  }
  if (effective_record_validation(layers_for_topic(*shard.image, shard.config(), name)).is_on())
    return "the topic has schema validation enabled";
  // Without ACLs the producer may write there anyway.
  if ((shard.access.is_enforced || shard.has_authorizer()) && !takes_dead_letters(shard, name))
    return "the topic requires errors.deadletterqueue.group.enable=true";
  return {};
}

// Most causes of a failed write pass: a new leader is elected, or replicas come back.
bool is_lasting_refusal(error_code code) {
  return code == error_code::message_too_large || code == error_code::invalid_record ||
         code == error_code::invalid_topic_exception || code == error_code::record_list_too_large ||
         code == error_code::invalid_timestamp || code == error_code::policy_violation;
}

task<result<void>> write_letter_batches(shard_state& shard, std::string name, partition_id source,
                                        letter_batches batches) {
  std::uint32_t tries = 0;
  for (std::size_t next = 0; next < batches.size();) {
    if (auto why = why_not_a_queue(shard, name); !why.empty()) co_return fail(errc::invalid_argument, std::move(why));
    auto code = error_code::none;
    if (const auto* queue = shard.image->find_topic(name)) {
      const partition_id to{source.value() % queue->partition_count()};
      code = co_await write_to_queue(shard, *queue, to, batches[next]);
      if (code == error_code::none) {
        ++next;
        tries = 0;
        continue;
      }
    } else {
      code = co_await create_queue(shard, name);
      const bool exists = code == error_code::none || code == error_code::topic_already_exists;
      if (exists && shard.image->find_topic(name) != nullptr) continue;
    }
    if (is_lasting_refusal(code)) co_return fail(errc::invalid_argument, std::string(protocol::name_of(code)));
    if (++tries == letter_tries_max) co_return fail(errc::busy, std::string(protocol::name_of(code)));
    co_await pause(shard, letter_write_backoff.after(tries));
  }
  co_return result<void>();
}

// Cancels `writing` when its time is over.
task<result<void>> write_in_time(shard_state& shard, task<result<void>> writing) {
  task_scope scope;  // without a parent, since this frame may outlive the shard
  const auto outcome = co_await wait_at_most<std::optional<result<void>>>(
      shard, shard.now.steady + letters_take_max,
      [&](auto done) { scope.spawn(then_call(std::move(writing), std::move(done))); });
  if (!outcome) co_return fail(errc::busy, "the write timed out");
  co_return *outcome;
}

class schema_lookups final : public schema_sources {
 public:
  explicit schema_lookups(shard_state& shard) : shard_(shard) {}

  void fetch_registry(bool all_committed, unique_function<void(table_ptr)> done) override {
    shard_.tasks.spawn(then_call(fetch_registry_table(shard_, all_committed), std::move(done)));
  }

  void write_letters(const std::string& to, const schema_check::place& from, letter_batches letters,
                     unique_function<void(result<void>)> done) override {
    auto writing = write_letter_batches(shard_, to, from.partition, std::move(letters));
    shard_.tasks.spawn(then_call(write_in_time(shard_, std::move(writing)), std::move(done)));
  }

 private:
  shard_state& shard_;
};

}  // namespace

constinit const feature_definition validation_feature::definition{
    .attach = [](shard_state& shard) { shard.features.add<validation_feature>(shard); },
    .add_pools = [](const server_info& server,
                    node_pools& pools) { pools.features.add<schema_cache>(server.task_memory_bytes); }};

validation_feature::validation_feature(shard_state& shard)
    : checks_(shard, shard.partitions.configs(), std::make_unique<schema_lookups>(shard)) {
  shard.partitions.attach(checks_);
}

}  // namespace jackdaw::broker
