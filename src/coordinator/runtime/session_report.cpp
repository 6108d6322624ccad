#include "jackdaw/coordinator/runtime/session_report.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::coordinator {
namespace {

// Length-delimited Protobuf fields of a Payload (metadata.proto).
constexpr std::uint32_t events_field_tag = 2 << 3 | 2;
constexpr std::uint32_t report_field_tag = 3 << 3 | 2;
constexpr std::int64_t not_overdue_ms = -1;
constexpr std::int64_t report_time_max_ms = std::int64_t{1} << 42;  // fits a duration

std::int64_t report_ms(duration time) { return std::chrono::ceil<std::chrono::milliseconds>(time).count(); }

std::optional<session_report> decode_report(bytes_view bytes) {
  protocol::reader in(bytes);
  const auto elapsed_ms = in.fixed<std::int64_t>();
  if (elapsed_ms < 0 || elapsed_ms > report_time_max_ms) return std::nullopt;
  session_report report{std::chrono::milliseconds(elapsed_ms), {}};
  while (in.remaining() != 0) {
    const auto group = in.string(false);
    const auto member = in.string(false);
    const auto ms = in.fixed<std::int64_t>();
    if (ms < not_overdue_ms || ms > report_time_max_ms) return std::nullopt;
    auto& expires = report.changes[member_key(group, member)];
    if (ms != not_overdue_ms) expires = std::chrono::milliseconds(ms);
  }
  if (!in.ok()) return std::nullopt;
  return report;
}

}  // namespace

std::vector<std::byte> payload_of(const session_report& report) {
  std::size_t size = sizeof(std::int64_t);
  for (const auto& [key, expires] : report.changes)
    size += 2 * sizeof(std::int16_t) + key.first.size() + key.second.size() + sizeof(std::int64_t);
  std::vector<std::byte> payload(1 + protocol::uvarint_size(size) + size);
  protocol::writer out(payload);
  out.uvarint(report_field_tag);
  out.uvarint(size);
  out.fixed(report_ms(report.elapsed));
  for (const auto& [key, expires] : report.changes) {
    out.string(key.first, false);
    out.string(key.second, false);
    out.fixed(expires ? report_ms(*expires) : not_overdue_ms);
  }
  return payload;
}

std::optional<session_report> session_report_in(bytes_view payload) {
  protocol::reader in(payload);
  auto tag = in.uvarint();
  if (tag == events_field_tag) {
    in.take(in.uvarint());
    tag = in.uvarint();
  }
  if (tag != report_field_tag) return std::nullopt;
  return decode_report(in.take(in.uvarint()));
}

void session_replica::on_committed(raft_term term, bytes_view payload) {
  if (term != current_.term) previous_ = std::exchange(current_, term_state{term, {}, {}});
  const auto report = session_report_in(payload);
  if (!report) return;
  current_.elapsed = report->elapsed;
  for (const auto& [key, expires] : report->changes) {
    if (expires) {
      current_.expires.insert_or_assign(key, *expires);
    } else {
      current_.expires.erase(key);
    }
  }
}

void session_replica::forget() { previous_ = current_ = {}; }

void session_replica::leader_seen(raft_term term, time_point now) {
  // After a pause or a network partition, the first messages may be old.
  if (now - std::exchange(last_message_, now) > failover_max) trusted_from_ = now + std::chrono::milliseconds(500);
  if (now < trusted_from_) return;
  if (std::exchange(seen_term_, term) != term) first_seen_ = now;
  last_seen_ = now;
}

inherited_sessions session_replica::inherit(time_point now) const {
  inherited_sessions inherited;
  if (seen_term_ != previous_.term || now - last_seen_ > failover_max) return inherited;
  inherited.previous_tenure = last_seen_ - first_seen_;
  for (const auto& [key, expires] : previous_.expires) inherited.remaining.emplace(key, expires - previous_.elapsed);
  return inherited;
}

}  // namespace jackdaw::coordinator
