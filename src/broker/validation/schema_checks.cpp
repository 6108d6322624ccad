#include "schema_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "schema_cache.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

// A deleted schema may still count for so long.
constexpr duration counts_for = std::chrono::seconds(10);

}  // namespace

log::batch_guard* schema_checks::guard_of(const partition& p) {
  must_wait_ = false;
  if (!p.log().config().validates_schemas) return nullptr;
  const auto* topic = shard_.image->find_topic(p.topic_id());
  if (topic == nullptr) return nullptr;
  rules_ = configs_.validation_of(*topic);
  if (rules_ == nullptr) return nullptr;
  topic_ = topic->name();
  return this;
}

bool schema_checks::is_current() const noexcept {
  return registry_ != nullptr && shard_.now.steady - fetched_at_ < counts_for;
}

bool schema_checks::lets_pass(const protocol::batch_view& batch, const std::optional<bytes_view>& plain,
                              log::append_outcome& out) {
  must_wait_ = !plain || !is_current();
  if (must_wait_) return false;
  const known_schemas known{registry_, shard_.pools().features.get<schema_cache>().snapshot(),
                            shard_.config().is_authorization_enforced};
  schema_validator judge(*rules_, topic_, known, limits_on_shard());
  judge_plain(judge, batch, *plain);
  const auto& refused = judge.refused();
  if (refused.empty() && !judge.needs_worker()) return true;
  must_wait_ = judge.needs_worker() || judge.is_unsure() || !rules_->dead_letter_topic.empty();
  if (must_wait_) return false;
  out.error = log::append_error::invalid_record;
  out.message = describe_refused(refused);
  out.record_errors = refused;
  return false;
}

batch_work schema_checks::remaining_work(const partition& p, const append_item& item,
                                         const log::append_options& options) {
  if (!must_wait_) return nullptr;
  // An earlier validation has stamped the batch with LogAppendTime, which the next one would refuse.
  if (p.log().config().message_timestamp_log_append_time) {
    protocol::mutable_batch batch(item.records);
    batch.set_timestamp(protocol::timestamp_type::create_time, batch.max_timestamp());
  }
  auto check = std::make_shared<schema_check>(item.records, options, p.log().config(),
                                              schema_check::place{topic_, p.name().partition}, rules_);
  check->limit_memory(shard_.server().record_memory_bytes());
  if (item.bypasses_dead_letter_queue) check->bypass_queue();
  return [this, check = std::move(check)](append_item* deferred) { return validate(check, deferred); };
}

task<> schema_checks::validate(check_ptr check, append_item* item) {
  co_await decide(check);
  if (const auto& rejection = check->refused_for()) {
    item->error = rejection->code;
    item->error_message = rejection->why;
    for (const auto& record : check->refused()) item->refusals.push_back({record.batch_index, record.message});
    co_return;
  }
  item->check = std::shared_ptr<log::batch_check>(check, &check->batch());
  item->is_validated = true;
}

task<> schema_checks::decide(check_ptr check) {
  if (!is_current()) {
    const bool is_there = co_await fetch(false);
    if (!is_there)
      co_return check->refuse(error_code::not_enough_replicas, "the schema registry is temporarily unavailable");
  }
  co_await run(check.get(), false);
  if (!check->refused_for() && check->is_unsure()) {
    const bool is_there = co_await fetch(true);
    if (!is_there) {
      co_return check->refuse(
          error_code::not_enough_replicas,
          "this broker's schemas may be stale, and no active controller is available to confirm them; " +
              describe_refused(check->refused()));
    }
    co_await run(check.get(), true);
  }
  if (!check->refused_for() && !check->letters().empty()) co_await write_dead_letters(check.get());
}

task<> schema_checks::run(schema_check* check, bool is_newest) {
  const auto table = registry_;
  auto& cache = shard_.pools().features.get<schema_cache>();
  const bool has_authorizer = shard_.config().is_authorization_enforced;
  // The worker reads and fills the cache, so checks that many shards have queued parse a schema only once.
  co_await on_worker(shard_, work_class::checks, [&] {
    check->run({table, cache.snapshot(), has_authorizer}, is_newest);
    cache.add(std::exchange(check->newly_read(), {}));
  });
}

task<> schema_checks::write_dead_letters(schema_check* check) {
  const auto outcome = co_await wait_for<result<void>>([&](auto done) {
    sources_->write_letters(check->queue(), check->where(), std::move(check->letters()), std::move(done));
  });
  if (outcome) co_return check->leave_out_refused();
  const auto code = outcome.error().code == errc::busy ? error_code::not_enough_replicas : error_code::invalid_record;
  check->refuse(code, fmt::format("{}. Failed to write to dead-letter queue {}: {}", describe_refused(check->refused()),
                                  check->queue(), outcome.error().detail));
}

// ---- what this shard knows

// Gives whether the registry could be read. A check that asks while an answer is on its way may need a newer registry:
// it waits for the next answer.
task<bool> schema_checks::fetch(bool all_committed) {
  co_return co_await wait_for<bool>([&](resumer<bool> done) {
    waiting_.push_back({all_committed, std::move(done)});
    if (!is_fetching_) fetch_next();
  });
}

void schema_checks::fetch_next() {
  is_fetching_ = true;
  auto asking = std::exchange(waiting_, {});
  const bool all = std::any_of(asking.begin(), asking.end(), [](const registry_wait& a) { return a.all_committed; });
  sources_->fetch_registry(all, [this, asking = std::move(asking)](schema_sources::table_ptr table) mutable {
    is_fetching_ = false;
    const bool is_there = table != nullptr;
    if (is_there) {
      registry_ = std::move(table);
      fetched_at_ = shard_.now.steady;
    }
    for (auto& a : asking) a.then(is_there);
    if (!is_fetching_ && !waiting_.empty()) fetch_next();
  });
}

}  // namespace jackdaw::broker
