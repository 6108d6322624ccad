#include "client_quotas.hpp"

#include <algorithm>

#include "connection.hpp"
#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {
namespace {

using metadata::quota_entity;
using security::quota_kind;

// Every client that has a quota costs memory for its samples.
security::rate_window window(std::int32_t samples, std::int32_t sample_seconds) {
  constexpr std::int32_t samples_max = 3600;
  constexpr std::int32_t sample_seconds_max = 86400;
  return {static_cast<std::uint32_t>(std::min(samples, samples_max)),
          std::chrono::seconds(std::min(sample_seconds, sample_seconds_max))};
}

double seconds(duration d) { return std::chrono::duration<double>(d).count(); }

// In percent of one thread, as the quota is.
double percent_seconds(duration used) { return seconds(used) * 100; }

}  // namespace

security::rate_window quota_window_of(const broker_config& config) noexcept {
  return window(config.quota_window_num, config.quota_window_size_seconds);
}

security::rate_window mutation_window_of(const broker_config& config) noexcept {
  return window(config.controller_quota_window_num, config.controller_quota_window_size_seconds);
}

// The first change comes on top of a snapshot, whose quotas it doesn't name.
void client_quotas::apply(const metadata::delta& change) {
  const bool is_first = generation_ == 0;
  if (!is_first && change.quotas.empty()) return;
  ++generation_;
  const auto& all = change.after->quotas();
  are_set_ = all.size() != 0;
  if (!are_set_ && shard_.id() == control_shard_id) {
    shard_.pools().quotas->clear();
    buckets_.clear();
  }
  if (shard_.id() != shard_id{0} || !shard_.options.connection_rates_changed) return;
  const auto is_ip = [](const quota_entity& e) { return e.parts.contains("ip"); };
  if (is_first ? are_set_ : std::any_of(change.quotas.begin(), change.quotas.end(), is_ip)) tell_connection_rates();
}

void client_quotas::tell_connection_rates() const {
  connection_rates rates;
  for (const auto& [entity, values] : shard_.image->quotas()) {
    const auto ip = entity.parts.find("ip");
    const auto value = values->find("connection_creation_rate");
    if (ip == entity.parts.end() || value == values->end()) continue;
    if (ip->second) {
      rates.of_hosts.emplace_back(*ip->second, value->second);
    } else {
      rates.of_any_ip = value->second;
    }
  }
  shard_.options.connection_rates_changed(rates);
}

// ---- limits of clients

const quota_binding::limit& client_quotas::limit_of(connection& c, std::string_view client_id, kind k) {
  JD_ASSERT(are_set_, client_id);
  auto& b = c.quotas;
  if (!b || b->generation != generation_ || b->client_id != client_id) {
    auto fresh = std::make_unique<quota_binding>();
    fresh->client_id = client_id;
    fresh->generation = generation_;
    for (const auto each : {kind::produce, kind::fetch, kind::request}) {
      const auto found = security::find_quota(shard_.image->quotas(), each, c.from->identity.name, client_id);
      if (!found) continue;
      fresh->limits[static_cast<std::size_t>(each)] = {found->limit, meter_of(each, found->counted)};
    }
    b = std::move(fresh);
  }
  JD_ASSERT(static_cast<std::size_t>(k) < b->limits.size(), static_cast<int>(k));  // mutations are counted elsewhere
  return b->limits[static_cast<std::size_t>(k)];
}

std::shared_ptr<quota_meter> client_quotas::meter_of(kind k, const quota_entity& entity) {
  auto& meters = *shard_.pools().quotas;
  auto meter = meters.find_or_add(k, entity);
  if (meters.claim_sweeps()) arm_meter_sweep();
  return meter;
}

std::int32_t client_quotas::charge(connection& c, std::string_view client_id, kind k, double amount) {
  const auto& limit = limit_of(c, client_id, k);
  if (!limit.meter) return 0;
  return limit.meter->charge(amount, limit.per_second, shard_.now.steady);
}

std::int32_t client_quotas::wait_before(connection& c, std::string_view client_id, kind k, double amount) {
  const auto& limit = limit_of(c, client_id, k);
  if (!limit.meter) return 0;
  return limit.meter->wait_before(amount, limit.per_second, shard_.now.steady);
}

std::optional<double> client_quotas::portion_of(connection& c, std::string_view client_id, kind k) {
  const auto& limit = limit_of(c, client_id, k);
  if (!limit.meter) return std::nullopt;
  return limit.meter->portion(limit.per_second, shard_.now.steady);
}

// ---- time

void client_quotas::begin_request(connection& c, std::string_view client_id) {
  JD_ASSERT(!paying_, client_id);
  paying_ = limit_of(c, client_id, kind::request).meter;
  if (paying_) paying_since_ = shard_.env.read_clock();
}

void client_quotas::end_request() {
  if (!paying_) return;
  charge_section();
  paying_.reset();
}

void client_quotas::charge_section() {
  const auto now = shard_.env.read_clock();
  charge_time(paying_, now - std::exchange(paying_since_, now));
}

std::int32_t client_quotas::request_wait(connection& c, std::string_view client_id) {
  const auto& limit = limit_of(c, client_id, kind::request);
  if (!limit.meter) return 0;
  if (paying_ == limit.meter) charge_section();
  const auto longest = quota_window_of(shard_.config()).sample;
  return limit.meter->window_wait(limit.per_second, longest, shard_.now.steady);
}

quota_payer client_quotas::payer_of(connection& c, std::string_view client_id) {
  return limit_of(c, client_id, kind::request).meter;
}

void client_quotas::charge_time(const quota_payer& payer, duration used) {
  payer->add(percent_seconds(used), shard_.now.steady);
}

paid_time::paid_time(client_quotas& there, quota_payer payer) : there_(there), payer_(std::move(payer)) {
  if (payer_) begun_ = there_.read_clock();
}

paid_time::~paid_time() {
  if (payer_) there_.charge_time(payer_, there_.read_clock() - begun_);
}

// ---- idle clients

void client_quotas::arm_meter_sweep() {
  shard_.timers.schedule(shard_.now.steady + quota_window_of(shard_.config()).whole(), [this] {
    if (shard_.pools().quotas->sweep(shard_.now.steady)) arm_meter_sweep();
  });
}

void client_quotas::arm_sweep() {
  if (std::exchange(is_sweep_due_, true)) return;
  const auto period = mutation_window_of(shard_.config()).whole();
  shard_.timers.schedule(shard_.now.steady + period, [this] { sweep(); });
}

// A full bucket equals a new one, so it can be removed.
void client_quotas::sweep() {
  is_sweep_due_ = false;
  const auto now = shard_.now.steady;
  const double burst_seconds = seconds(mutation_window_of(shard_.config()).whole());
  std::erase_if(buckets_, [now, burst_seconds](const auto& entry) {
    auto& b = *entry.second;
    const double burst = b.per_second * burst_seconds;
    return entry.second.use_count() == 1 && b.tokens.tokens(b.per_second, burst, now) >= burst;
  });
  if (!buckets_.empty()) arm_sweep();
}

// ---- controller mutations

std::optional<mutation_budget> client_quotas::mutations_of(std::string_view user, std::string_view client_id,
                                                           bool strict) {
  if (!are_set_) return std::nullopt;
  const auto found = security::find_quota(shard_.image->quotas(), quota_kind::mutation, user, client_id);
  if (!found) return std::nullopt;
  auto& b = buckets_[found->counted];
  if (!b) {
    b = std::make_shared<bucket>();
    arm_sweep();
  }
  b->per_second = found->limit;
  const std::shared_ptr<security::token_bucket> tokens(b, &b->tokens);
  return mutation_budget({tokens, found->limit, mutation_window_of(shard_.config()), strict}, shard_.now.steady);
}

}  // namespace jackdaw::broker
