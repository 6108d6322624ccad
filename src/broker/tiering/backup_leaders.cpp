#include "backup_leaders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "backup_steps.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "partitions/partition_store.hpp"
#include "partitions/topic_settings.hpp"
#include "remote_commits.hpp"
#include "upload_eligibility.hpp"
#include "upload_status.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration first_backup_check_within = std::chrono::seconds(1);
constexpr duration backup_check_period_min = std::chrono::milliseconds(100);
// Pins keep deleted segments on the disk, so they must not outlast this many snapshot intervals.
constexpr int backup_pin_intervals_max = 3;

duration backup_interval(const shard_context& shard) {
  return duration_of_ms(shard.config().remote.snapshot_interval_ms);
}

duration backup_check_period(const shard_context& shard) {
  return std::min(duration_of_ms(shard.config().remote.task_interval_ms), backup_interval(shard) / 4);
}

// Uploads and deletions have separate backoffs, so that neither delays the other.
struct backup_step_kind {
  const char* operation;
  remote_step led_backup::*step;
  bool (led_backup::*has_work)() const;
  task<result<void>> (*attempt)(led_backup*);
};

constexpr backup_step_kind backup_step_kinds[] = {
    {"Backup upload", &led_backup::upload, &led_backup::has_upload_work, advance_backup},
    {"Backup deletion", &led_backup::deletion, &led_backup::has_deletion_work, delete_replaced_backup}};

task<> repeat_backup_step(std::shared_ptr<led_backup> led, backup_step_kind kind) {
  auto& step = (*led).*kind.step;
  const auto subject = fmt::format("partition={}-{}", led->topic_name, led->key.partition.value());
  step.is_running = true;
  while (!led->has_ended && ((*led).*kind.has_work)()) {
    const auto outcome = co_await kind.attempt(led.get());
    if (led->has_ended) break;
    led->hold_removals();
    step.retries.record(led->shard, kind.operation, subject, outcome);
    const bool is_upload = kind.step == &led_backup::upload;
    if (outcome) {
      if (is_upload) led->upload_error.clear();
      continue;
    }
    if (outcome.error().code != errc::closed) {
      led->partitions.tiering_counters().events.add<metrics::metric::remote_backup_errors>();
      if (is_upload) led->upload_error = outcome.error().detail;
    }
    co_await pause_until(led->shard, step.retries.retry_at());
  }
  step.is_running = false;
}

// Returns how soon the partition must be checked again.
duration request_due_backup(led_backup& led, const partition& p) {
  const auto now = led.shard.now;
  const auto& config = p.log().config();
  if (!led.pins.empty() &&
      (now.steady - led.pins.front().opened_at) / backup_pin_intervals_max > backup_interval(led.shard))
    led.release_pins();
  if (now.steady >= led.upload_at || now.wall >= log::upload_due(config, led.requested_at)) {
    led.upload_at = now.steady + backup_interval(led.shard);
    led.request_upload(p);
  }
  return config.remote_max_local_only_ms < 0 ? longest_wait : duration_of_ms(config.remote_max_local_only_ms / 20);
}

// An upload to a store that hangs has no error yet, so the age of the backlog counts too.
bool is_backup_delayed(const led_backup& led) {
  const auto* p = led.partition();
  if (p == nullptr) return true;
  if (led.is_current(*p)) return false;
  return !led.has_caught_up || !led.upload_error.empty() ||
         is_upload_overdue(led.shard.now.steady - led.stored_at, backup_interval(led.shard));
}

void end_backup(led_backup& led) {
  led.has_ended = true;
  led.pins.clear();
  led.hold_removals();
}

}  // namespace

bool selects_backup(std::string_view topic, const config_layers& layers) {
  const auto mode = setting<std::string>(config_scope::topic, "jackdaw.remote.backup", layers);
  if (mode == "none" || controller::is_internal_topic(topic)) return false;
  const auto policy = setting<config_list>(config_scope::topic, "cleanup.policy", layers);
  if (mode != "all" && std::ranges::find(policy, "compact") == policy.end()) return false;
  return !setting<bool>(config_scope::topic, "jackdaw.schema.registry.view", layers);
}

// A lower level lacks the configs with which the upgrade keeps compacted topics out of the store.
bool is_backed_up(const metadata::image& image, const broker_config& config, const metadata::topic& topic) {
  return !metadata::is_below_level_4(image) && !image.is_tiered(topic.id()) &&
         selects_backup(topic.name(), layers_for_topic(image, config, topic.name()));
}

// ---- partition selection

void backup_leaders::apply(const metadata::delta& change) {
  const auto& image = *shard_.image;
  if (is_stopped_ || image.remote_roots().empty()) return;
  if (change.remote_roots) {
    for (const auto& entry : std::exchange(led_, {})) end_backup(*entry.second);
  }
  const auto is_of_broker = [](const auto& c) { return c.type == metadata::config_resource::broker; };
  if (!std::exchange(has_started_, true) || change.remote_roots || change.features ||
      std::ranges::any_of(change.configs, is_of_broker)) {
    for (const auto& entry : image.names()) update_topic(image.find_topic(entry.value));
  }
  for (const auto& topic : change.deleted_topics) {
    auto at = led_.lower_bound({topic.id, partition_id{0}});
    for (; at != led_.end() && at->first.topic_id == topic.id; at = led_.erase(at)) end_backup(*at->second);
  }
  for (const auto& config : change.configs) {
    if (config.type == metadata::config_resource::topic) update_topic(image.find_topic(config.name));
  }
  std::optional<std::pair<uuid, bool>> selection;  // of the last topic
  for (const auto& [topic, partition] : change.allocated_partitions) {
    if (shard_.owner_of(topic, partition) != shard_.id()) continue;
    if (!selection || selection->first != topic)
      selection.emplace(topic, is_backed_up(image, shard_.config(), *image.find_topic(topic)));
    update_partition({topic, partition}, selection->second);
  }
  if (!image.restored_tails().empty()) check_within(first_backup_check_within);
}

void backup_leaders::update_topic(const metadata::topic* topic) {
  if (topic == nullptr || topic->allocated_count() == 0) return;
  const bool is_selected = is_backed_up(*shard_.image, shard_.config(), *topic);
  for (std::int32_t i = 0; i < topic->partition_count(); ++i)
    update_partition({topic->id(), partition_id{i}}, is_selected);
}

void backup_leaders::update_partition(const partition_key& key, bool is_selected) {
  if (shard_.owner_of(key.topic_id, key.partition) != shard_.id()) return;
  const auto* state = is_selected ? shard_.image->find_partition(key.topic_id, key.partition) : nullptr;
  const bool leads = state != nullptr && state->leader == shard_.node_id() && !state->is_unallocated;
  const auto found = led_.find(key);
  if (found != led_.end() && (!leads || found->second->epoch != state->leader_epoch)) {
    end_backup(*found->second);
    led_.erase(found);
  }
  if (!leads) return;
  if (auto& led = led_[key]; !led) led = make_backup(key, state->leader_epoch);
  check_within(first_backup_check_within);
}

backup_leaders::led_backup_ptr backup_leaders::make_backup(const partition_key& key, leader_epoch epoch) {
  auto led = std::make_shared<led_backup>(shard_, partitions_, key, epoch);
  led->topic_name = shard_.image->find_topic(key.topic_id)->name();
  led->hold_removals();
  return led;
}

void backup_leaders::stop() {
  is_stopped_ = true;
  for (const auto& entry : std::exchange(led_, {})) end_backup(*entry.second);
  shard_.timers.cancel(timer_);
  tasks_.cancel();
}

// ---- scheduling

void backup_leaders::check_within(duration delay) {
  const auto when = shard_.now.steady + std::max(std::min(delay, backup_check_period(shard_)), backup_check_period_min);
  if (timer_ != timer_queue::handle{} && timer_.when <= when) return;
  shard_.timers.cancel(timer_);
  timer_ = shard_.timers.schedule(when, [this] { check_all(); });
}

// Returns the partition if it is ready. After a truncation, the backup must be compared with the log again.
partition* backup_leaders::observe(led_backup_ptr& led) {
  auto* p = partitions_.find_open(led->key);
  if (p == nullptr || !may_upload(*p, *shard_.image)) return nullptr;
  if (led->truncations && led->truncations != p->log().truncations()) {
    end_backup(*led);
    led = make_backup(p->key(), led->epoch);
  }
  if (!led->truncations) {
    led->truncations = p->log().truncations();
    led->first_start = p->log().log_start_offset();
    led->first_end = p->log().log_end_offset();
  }
  if (led->is_current(*p)) {
    led->has_caught_up = true;
    led->stored_at = shard_.now.steady;
    led->requested_at = shard_.now.wall;
  }
  led->hold_removals();
  return p;
}

void backup_leaders::start_steps(const led_backup_ptr& led) {
  for (const auto& kind : backup_step_kinds) {
    if (!((*led).*kind.step).is_running && ((*led).*kind.has_work)()) tasks_.spawn(repeat_backup_step(led, kind));
  }
}

void backup_leaders::check_all() {
  timer_ = {};
  auto period = backup_check_period(shard_);
  for (auto& entry : led_) {
    auto& led = entry.second;
    const auto* p = observe(led);
    period = std::min(period, p != nullptr ? request_due_backup(*led, *p) : first_backup_check_within);
    start_steps(led);
  }
  const auto image = shard_.image;
  for (const auto& [key, tail] : image->restored_tails()) check_restored_tail({key.first, key.second}, tail.end);
  if (!led_.empty() || !image->restored_tails().empty()) check_within(period);
}

bool backup_leaders::sample(tier::log_sample& sample, tier::checkpoint_id id, tier::checkpoint_id restorable) {
  const auto found = led_.find({sample.topic, sample.partition});
  if (found == led_.end()) return false;
  auto& led = found->second;
  const auto* p = observe(led);
  led->state.sample(sample, id, restorable);
  // The next checkpoint may be late, and an upload just before it would double the requests.
  led->upload_at = shard_.now.steady + backup_interval(shard_) + backup_interval(shard_) / 2;
  if (p != nullptr) led->request_upload(*p);
  start_steps(led);
  return true;
}

void backup_leaders::upload_until(const partition_key& key, offset end) {
  const auto found = led_.find(key);
  if (found == led_.end()) return;
  auto& led = found->second;
  const auto* p = observe(led);
  if (p != nullptr && !led->upload.is_running && led->state.stored().to < end) led->request_upload(*p);
  start_steps(led);
}

void backup_leaders::release_pins(std::size_t directory) {
  for (const auto& [key, led] : led_) {
    const auto* p = led->pins.empty() ? nullptr : partitions_.find_open(key);
    if (p != nullptr && p->directory() == directory) led->release_pins();
  }
}

void backup_leaders::add_failing_uploads(store_problems& out) const {
  for (const auto& [key, led] : led_) {
    if (!led->upload.is_running || led->upload_error.empty()) continue;
    if (++out.failing_uploads == 1)
      out.upload_error = fmt::format("{}-{}: {}", led->topic_name, key.partition.value(), led->upload_error);
  }
}

void backup_leaders::add_delayed_uploads(delayed_uploads& out) const {
  for (const auto& [key, led] : led_) {
    if (is_backup_delayed(*led)) out.add(led->topic_name);
  }
}

duration backup_leaders::lag() const {
  duration longest{};
  for (const auto& [key, led] : led_) {
    const auto* p = led->partition();
    if (p != nullptr && !led->is_current(*p)) longest = std::max(longest, shard_.now.steady - led->stored_at);
  }
  return longest;
}

// ---- restored tails of partitions that are not tiered

void backup_leaders::check_restored_tail(const partition_key& key, offset end) {
  const auto* p = partitions_.find_open(key);
  if (p == nullptr || shard_.image->is_tiered(key.topic_id) || !may_upload(*p, *shard_.image)) return;
  if (p->last_stable_offset() < end) return;  // a replica that lacks the markers needs the tail's plan
  const offset start = p->log().log_start_offset();
  if (const auto found = led_.find(key); found != led_.end() && start < end) {
    const auto& stored = found->second->state.stored();
    if (stored.to < end || !stored.can_restore(start, stored.to)) return;
  }
  if (removing_tails_.insert(key).second) tasks_.spawn(remove_restored_tail(key));
}

// The next check repeats a removal that was not committed.
task<> backup_leaders::remove_restored_tail(partition_key key) {
  co_await commits_.remove_restored_tail(key.topic_id, key.partition);
  removing_tails_.erase(key);
}

}  // namespace jackdaw::broker
