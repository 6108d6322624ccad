#include "quota_meters.hpp"

#include <algorithm>

namespace jackdaw::broker {

std::int32_t quota_meter::state::throttle(duration wait) {
  const auto ms = security::throttle_ms(wait);
  if (ms == 0) return 0;
  if (!waited) waited = std::make_unique<waits>();
  waited->count.add(1, latest);
  waited->ms.add(ms, latest);
  return ms;
}

std::int32_t quota_meter::charge(double amount, double limit, time_point now) {
  const auto s = state_.lock();
  return s->throttle(s->used.charge(amount, limit, s->advance(now)));
}

std::int32_t quota_meter::wait_before(double amount, double limit, time_point now) {
  const auto s = state_.lock();
  return s->throttle(s->used.wait_before(amount, limit, s->advance(now)));
}

double quota_meter::portion(double limit, time_point now) {
  const auto s = state_.lock();
  return s->used.portion(limit, s->advance(now));
}

void quota_meter::add(double amount, time_point now) {
  const auto s = state_.lock();
  s->used.window().add(amount, s->advance(now));
}

std::int32_t quota_meter::window_wait(double limit, duration longest, time_point now) {
  const auto s = state_.lock();
  return s->throttle(std::min(s->used.window().wait_for(limit, s->advance(now)), longest));
}

double quota_meter::per_second(time_point now) {
  const auto s = state_.lock();
  return s->used.window().per_second(s->advance(now));
}

double quota_meter::wait_ms(time_point now) {
  const auto s = state_.lock();
  const auto count = s->waited ? s->waited->count.per_second(s->advance(now)) : 0;
  return count > 0 ? s->waited->ms.per_second(s->latest) / count : 0;
}

bool quota_meter::is_idle(time_point now) {
  const auto s = state_.lock();
  return s->used.is_idle(s->advance(now));
}

quota_meters::meter_ptr quota_meters::find_or_add(security::quota_kind kind, const metadata::quota_entity& entity) {
  const auto t = table_.lock();
  auto& meter = t->meters[{kind, entity}].meter;
  if (!meter) meter = std::make_shared<quota_meter>(kind, entity, window_);
  return meter;
}

std::vector<quota_meters::meter_ptr> quota_meters::list(std::size_t count_max) const {
  std::vector<meter_ptr> out;
  const auto t = table_.lock();
  for (const auto& [key, e] : t->meters) {
    if (out.size() == count_max) break;
    out.push_back(e.meter);
  }
  return out;
}

// Clients choose their IDs, so there may be very many. While there are few, metrics show an idle client for an hour, as
// Kafka's do.
bool quota_meters::sweep(time_point now) {
  constexpr std::size_t few = 1000;
  const auto t = table_.lock();
  const auto shown_for = t->meters.size() > few ? duration::zero() : std::chrono::hours(1);
  for (auto at = t->meters.begin(); at != t->meters.end();) {
    auto& e = at->second;
    if (e.meter.use_count() != 1 || !e.meter->is_idle(now))
      e.unused_since.reset();
    else if (!e.unused_since)
      e.unused_since = now;
    at = e.unused_since && now - *e.unused_since >= shown_for ? t->meters.erase(at) : std::next(at);
  }
  t->has_sweeper = !t->meters.empty();
  return t->has_sweeper;
}

}  // namespace jackdaw::broker
