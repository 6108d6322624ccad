#include "jackdaw/audit/record_queue.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/audit/ocsf.hpp"
#include "jackdaw/base/streams_topics.hpp"

namespace jackdaw::audit {
namespace {

bool is_anonymous(const actor& who) noexcept { return who.principal.empty() || who.principal == "User:ANONYMOUS"; }

bool is_attempt(const record& entry) noexcept {
  return entry.result != outcome::success || (is_anonymous(entry.who) && entry.resources.empty());
}

// Each thread of a Kafka Streams application deletes the records that it has processed every 30 seconds.
bool is_streams_purge(const record& entry) noexcept {
  return (entry.operation == "DeleteRecords" || entry.operation == "records_deleted") &&
         std::ranges::all_of(entry.resources, [](const resource& one) { return is_repartition_topic(one.name); });
}

series series_of_success(const record& entry) noexcept {
  const bool is_change = entry.kind == record_kind::api_activity && !entry.is_validation && !is_streams_purge(entry);
  return is_change || entry.who.is_identified() ? series::changes : series::activity;
}

std::size_t rate_limit_cost(const record& entry) noexcept { return 1 + memory_size(entry) / 1024; }

void add_to_count(record& total, const record& entry, std::uint64_t count) noexcept {
  const auto last = std::max(entry.time, entry.last_time);
  total.time = total.count == 0 ? entry.time : std::min(total.time, entry.time);
  total.last_time = total.count == 0 ? last : std::max(total.last_time, last);
  total.count += count;
}

}  // namespace

// Truncating the list instead would let a client hide one resource among many.
void record_queue::push(record entry) {
  if (entry.resources.size() > max_resources_per_record) {
    for (auto& one : std::exchange(entry.resources, {})) {
      if (entry.resources.size() == max_resources_per_record) {
        push(entry);
        entry.resources.clear();
      }
      entry.resources.push_back(std::move(one));
    }
  }
  if (!is_attempt(entry) && !exceeds_unprivileged_limit(entry)) {
    const auto which = series_of_success(entry);
    return enqueue(which, std::move(entry));
  }
  if (admit_attempt(entry)) enqueue(series::attempts, std::move(entry));
}

void record_queue::enqueue(series which, record entry) {
  auto& to = waiting_in(which);
  if (to.bytes >= max_bytes_) {
    add_to_count(waiting_in(which == series::attempts ? series::activity : which).dropped, entry, 1);
    ++statistics_.dropped;
    return;
  }
  to.bytes += memory_size(entry);
  to.records.push_back(std::move(entry));
}

bool record_queue::exceeds_unprivileged_limit(const record& entry) {
  if (!entry.resources.empty() || entry.kind == record_kind::api_activity) return false;
  auto& used = unprivileged_used_[entry.who.principal];
  if (used >= max_unprivileged_per_principal) return true;
  used += rate_limit_cost(entry);
  return false;
}

bool record_queue::admit_attempt(const record& entry) {
  // A client chooses the name in a failed authentication, so only its host identifies it.
  const bool is_authentication = entry.kind == record_kind::authentication;
  const bool is_by_host = (is_authentication && entry.result != outcome::success) || is_anonymous(entry.who);
  client_key key{is_authentication, entry.result, is_by_host ? std::string() : entry.who.principal,
                 is_by_host ? entry.who.host : std::string()};
  if (clients_.size() >= max_clients && !clients_.contains(key)) key = {is_authentication, entry.result, "", ""};
  auto& from = clients_[key];
  if (from.used < min_attempts_per_client || (from.used < max_attempts_per_client && attempts_used_ < max_attempts)) {
    const auto cost = rate_limit_cost(entry);
    from.used += cost;
    attempts_used_ += cost;
    return true;
  }
  add_to_count(from.suppressed, entry, entry.count);
  ++statistics_.suppressed;
  return false;
}

std::deque<record> record_queue::take(series which) {
  auto taken = std::exchange(waiting_in(which), {});
  if (auto& dropped = taken.dropped; dropped.count > 0) {
    dropped.kind = record_kind::lifecycle;
    dropped.operation = dropped_operation;
    dropped.result = outcome::failed;
    dropped.detail = "Audit records were dropped because the queue was full";
    taken.records.push_back(std::move(dropped));
  }
  return std::move(taken.records);
}

bool record_queue::empty() const noexcept {
  return std::ranges::all_of(waiting_,
                             [](const waiting& one) { return one.records.empty() && one.dropped.count == 0; });
}

void record_queue::report_suppressed() {
  for (auto& [key, from] : clients_) {
    if (from.suppressed.count == 0) continue;
    auto total = std::exchange(from.suppressed, record{.count = 0});
    total.kind = std::get<0>(key) ? record_kind::authentication : record_kind::api_activity;
    total.result = std::get<1>(key);
    total.who = {.principal = std::get<2>(key), .host = std::get<3>(key)};
    total.operation = suppressed_operation;
    total.detail = "Requests above the audit rate limit were only counted";
    enqueue(series::attempts, std::move(total));
  }
}

void record_queue::reset_rate_limits() {
  report_suppressed();
  clients_.clear();
  unprivileged_used_.clear();
  attempts_used_ = 0;
}

}  // namespace jackdaw::audit
