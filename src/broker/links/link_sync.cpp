#include "link_sync.hpp"

#include <fmt/format.h>

#include "link_report.hpp"
#include "recopy.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr duration health_check_interval = std::chrono::seconds(10);
constexpr duration failed_round_pause_max = std::chrono::seconds(5);

link::topic_lag total_lag(const metadata::image& image, const link::mirror_progress& mirrors) {
  link::topic_lag total;
  for (const auto& [id, partitions] : mirrors) {
    const auto* mirror = image.find_mirror(id);
    if (mirror == nullptr || mirror->state != metadata::mirror_state::mirroring) continue;
    const auto lag = link::lag_of(partitions);
    const auto sum = std::max<std::int64_t>(total.records, 0);
    total.records = sum + std::clamp<std::int64_t>(lag.records, 0, INT64_MAX - sum);
    total.ms = std::max(total.ms, lag.ms);
    if (!lag.error.empty()) total.error = fmt::format("topic {}, {}", image.find_topic(id)->name(), lag.error);
  }
  return total;
}

events::event link_health_event(const std::string& name, link::health state, const link::topic_lag& total) {
  using events::event_type;
  if (state == link::health::failing)
    return events::event(event_type::link_failing).with("link", name).with("error", total.error);
  if (state == link::health::good) return events::event(event_type::link_recovered).with("link", name);
  return events::event(event_type::link_lagging)
      .with("link", name)
      .with("lag_records", total.records)
      .with("lag_ms", total.ms);
}

}  // namespace

link_sync::link_sync(shard_context& shard, link_identity link, std::unique_ptr<source_client> source,
                     std::optional<time_point>& synced_at, link::comparison& compared)
    : shard_(shard), link_(std::move(link)), source_(std::move(source)), synced_at_(synced_at), compared_(compared) {
  if (!source_) {
    const auto settings = link::parse_settings(shard.image->find_link(link_.name)->settings);
    if (!settings) round_error_ = settings.error().detail;
    return;
  }
  session_.emplace(link_session{shard, link_, *source_});
  tasks_.spawn(watch_promoted_topics());
  is_active_ = !shard.image->find_link(link_.name)->is_paused;
  if (!is_active_) return;
  tasks_.spawn(run());
  tasks_.spawn(watch_health());
  if (!source_->settings().registry.url.empty()) tasks_.spawn(follow_schemas());
}

link_sync::~link_sync() {
  tasks_.cancel();
  for (const auto& waiting : jobs_) {
    waiting->result = link_failure(error_code::not_coordinator, "The link or its coordinator has changed");
    waiting->finished.wake_all();
  }
}

task<link_result> link_sync::submit(link_command command) {
  const auto added = std::make_shared<job>(job{std::move(command)});
  if (is_active_) {
    jobs_.push_back(added);
    submitted_.wake_all();
  } else {
    added->result = link_failure(
        error_code::invalid_request,
        round_error_.empty() ? "The link is paused. First run: jackdaw link resume " + link_.name : round_error_);
  }
  return result_of(shard_, added);
}

task<link_result> link_sync::result_of(shard_context& shard, std::shared_ptr<job> waited) {
  if (!waited->result) co_await waited->finished.wait_until(shard, waited->command.deadline);
  co_return waited->result.value_or(link_failure(error_code::request_timed_out, "The source did not respond in time"));
}

std::string link_sync::error() const { return round_error_.empty() ? schema_error_ : round_error_; }

link_sync_status link_sync::status() const {
  const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(time_without_sync());
  return {synced_at_ ? age.count() : -1, error(), parts_.topics.skipped(), report()};
}

link::completeness_report link_sync::report() const {
  auto out = compared_.report(shard_.now.steady);
  out.add(promoted_.omissions(*shard_.image));
  out.add(promoted_.not_yet_compared(*shard_.image, link_.id));
  return out;
}

void link_sync::on_promotion() {
  has_new_promotion_ = true;
  promotions_.wake_all();
}

// Apart from the rounds, because a failover pauses the link.
task<> link_sync::watch_promoted_topics() {
  while (true) {
    co_await next_turn(shard_);
    has_new_promotion_ = false;
    co_await promoted_.compare(&*session_);
    if (!has_new_promotion_)
      co_await promotions_.wait_until(shard_, shard_.now.steady + source_->settings().sync_interval);
  }
}

task<> link_sync::run() {
  co_await next_turn(shard_);
  auto next_round = shard_.now.steady;
  while (true) {
    if (jobs_.empty()) co_await submitted_.wait_until(shard_, next_round);
    if (shard_.now.steady >= next_round) {
      co_await sync_round(nullptr);
      const auto interval = source_->settings().sync_interval;
      next_round = shard_.now.steady + (round_error_.empty() ? interval : std::min(interval, failed_round_pause_max));
    }
    if (jobs_.empty()) continue;
    const auto current = jobs_.front();
    if (shard_.now.steady < current->command.deadline)
      current->result = co_await run_until(shard_, current->command.deadline, execute(&current->command));
    jobs_.pop_front();
    current->finished.wake_all();
  }
}

task<link_result> link_sync::execute(const link_command* command) {
  if (command->what == link::action::promote) co_return co_await promote(command);
  if (command->what == link::action::sync) {
    auto synced = co_await sync_round(command);
    const auto progress = co_await progress_of_mirrors(shard_, link_.name);
    co_await promoted_.compare(&*session_);
    synced.report = report();
    add_fetch_failures(*shard_.image, link_.id, progress.mirrors, synced.report);
    co_return synced;
  }
  if (command->what == link::action::recopy) co_return co_await start_recopy(&*session_, command);
  // First, because the controller may commit a failback whose response is lost.
  parts_.offsets.on_failback();
  auto out = co_await fail_back_topics(&*session_, command);
  if (!out.has(link::topic_outcome::done)) co_return out;
  co_await sync_round(nullptr);
  parts_.access.warn_of_local_acls(*session_, out);
  co_return out;
}

// A promotion's round covers only its topics, so the link's own report does not change.
task<link_result> link_sync::promote(const link_command* command) {
  auto out = co_await promote_mirrors(&*session_, &parts_, command);
  using part = link::comparison::part;
  auto latest = compared_;
  latest.replace_entries(part::topics, parts_.topics.omissions());
  latest.replace_entries(part::offsets, parts_.offsets.omissions());
  latest.replace_entries(part::access, parts_.access.omissions());
  out.report = latest.report(shard_.now.steady);
  out.report.add(promoted_.omissions(*shard_.image));
  co_return out;
}

task<link_result> link_sync::sync_round(const link_command* command) {
  const auto source = co_await parts_.topics.run(&*session_, command, &parts_.access);
  auto problem = source ? std::string() : source.error().detail;
  if (!source) compared_.record_failure(link::comparison::part::topics, {}, problem);
  if (source) problem = co_await finish_round(&*session_, &*source, &parts_, command, &compared_);
  if (source && command != nullptr) co_await schema_round();
  round_error_ = std::move(problem);
  if (!error().empty()) co_return source_failure(error());
  synced_at_ = shard_.now.steady;
  co_return link_result();
}

task<> link_sync::schema_round() {
  const auto& registry = source_->settings().registry;
  if (registry.url.empty()) co_return;
  const auto schemas = co_await sync_schemas(shard_, registry, false);
  schema_error_ = schemas ? std::string() : schemas.error().detail;
  const auto& mirror = shard_.server().link_schemas;
  if (const auto found = mirror ? mirror->omissions(registry) : nullptr) {
    compared_.record(link::comparison::part::schemas, *found, shard_.now.steady);
  } else if (!schemas) {
    compared_.record_failure(link::comparison::part::schemas, {}, schema_error_);
  }
}

// Apart from the rounds, so that a slow registry does not delay group offsets.
task<> link_sync::follow_schemas() {
  while (true) {
    co_await schema_round();
    co_await pause(shard_, source_->settings().sync_interval);
  }
}

task<> link_sync::watch_health() {
  while (true) {
    co_await pause(shard_, health_check_interval);
    const auto progress = co_await progress_of_mirrors(shard_, link_.name);
    auto total = total_lag(*shard_.image, progress.mirrors);
    if (!error().empty()) total.error = error();
    if (const auto state = health_.observe(total, shard_.now.steady))
      shard_.report_event(link_health_event(link_.name, *state, total));
  }
}

}  // namespace jackdaw::broker
