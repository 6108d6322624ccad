#include "active_coordinator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "events/derive.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/shell_words.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

constexpr auto pause_between_turns = std::chrono::milliseconds(1);

constexpr events::origin retention_expired{.reason = "expired (offsets.retention.minutes)"};

// As Kafka names members: the client's own name, and a uuid in the usual form.
std::string new_member_id(std::string_view named_by, const uuid& id) {
  return fmt::format("{}-{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", named_by, id.high >> 32, (id.high >> 16) & 0xffff,
                     id.high & 0xffff, id.low >> 48, id.low & 0xffff'ffff'ffff);
}

// Clients try again after each of these errors, at the coordinator that they find then.
error_code code_of(const result<void>& outcome) {
  if (outcome) return error_code::none;
  return outcome.error().code == errc::not_leader ? error_code::not_coordinator : error_code::coordinator_not_available;
}

}  // namespace

active_coordinator::active_coordinator(const coordinator_host& host, metadata::image_ptr image,
                                       coordinator::group_table& committed, proposer& log, marker_function& markers)
    : host_(host),
      committed_(committed),
      log_(log),
      write_markers_(markers),
      broker_settings_(coordinator::settings_of_brokers(*image)),
      core_(settings_by(*image), committed, host.now()),
      image_(std::move(image)) {
  coordinator::coordinator_effects effects;
  core_.transactions.resume(host_.now(), effects);
  perform(std::move(effects));
  clocks_compared();
  schedule_expiry();
}

coordinator::coordinator_settings active_coordinator::settings_by(const metadata::image& image) const {
  return coordinator::settings_from(broker_settings_, coordinator::have_brokers_settings(image), host_.limits());
}

active_coordinator::~active_coordinator() {
  alive_.reset();
  host_.timers().cancel(topics_.next);
  host_.timers().cancel(shares_.next);
  host_.timers().cancel(expired_.next);
  host_.timers().cancel(transactional_ids_.next);
  host_.timers().cancel(offsets_look_.next);
  host_.timers().cancel(ids_look_.next);
  coordinator::coordinator_effects effects;
  core_.end(effects);
  JD_ASSERT(effects.proposals.empty());
  to_propose_.clear();
  perform(std::move(effects));
  if (!broken_groups_.is_empty()) waiting_.refuse_all(error_code::not_coordinator);
  JD_ASSERT(waiting_.size() == 0, waiting_.size());
}

void active_coordinator::tell_of(const coordinator::broken_part& b) {
  waiting_.refuse_group(b.name, error_code::unknown_server_error);
  if (!broken_groups_.should_say(b.name, host_.now().steady)) return;
  host_.log(log_level::error,
            fmt::format("Invalid coordinator state discarded (id={}): {}. Clients of this group or transactional ID "
                        "get an error, then it resumes from its stored state. If this recurs, run `jackdaw group "
                        "delete {}`. Please report this line as a bug",
                        b.name, b.why, word_for_shell(b.name)));
}

void active_coordinator::perform(coordinator::coordinator_effects effects, const events::origin* from) {
  for (const auto& b : core_.groups.take_broken()) tell_of(b);
  for (const auto& notice : effects.rebalances) log_.report(derive_rebalance_event(notice));
  for (auto& p : effects.proposals) {
    auto derived = from != nullptr ? derive_group_events(*image_, committed_, *p.records, *from) : events::event_list();
    to_propose_.emplace_back(std::move(p), std::move(derived));
  }
  for (auto& order : effects.markers) write_markers_(std::move(order));
  for (auto& [w, answer] : effects.answers) waiting_.answer(w, std::move(answer));
  // The log may refuse a proposal at once. The consequences come after the proposals that were decided before.
  if (std::exchange(is_proposing_, true)) return;
  while (!to_propose_.empty()) {
    auto [p, derived] = std::move(to_propose_.front());
    to_propose_.pop_front();
    propose(std::move(p), std::move(derived));
  }
  is_proposing_ = false;
}

void active_coordinator::propose(coordinator::proposal p, events::event_list derived) {
  JD_ASSERT(p.records && !p.records->empty() && p.id > last_proposed_, p.id, last_proposed_);
  last_proposed_ = p.id;
  log_.append(std::move(p.records), std::move(derived),
              [this, id = p.id, alive = std::weak_ptr<char>(alive_)](const result<void>& outcome) mutable {
                if (alive.expired()) return;
                coordinator::coordinator_effects effects;
                core_.finished(id, code_of(outcome), host_.now(), effects);
                perform(std::move(effects));
              });
}

// ---- members

void active_coordinator::join(const std::string& group, coordinator::join_request request,
                              unique_function<void(coordinator::join_answer)> done) {
  const auto& named_by = request.instance_id ? *request.instance_id : request.client_id;
  const auto new_id = new_member_id(named_by, random_uuid(host_.random()));
  const auto w = waiting_.add(std::move(done), group);
  act(w, [&](auto& effects) { core_.classic.join(group, std::move(request), w, new_id, host_.now(), effects); });
}

void active_coordinator::sync(const std::string& group, coordinator::sync_request request,
                              unique_function<void(coordinator::sync_answer)> done) {
  const auto w = waiting_.add(std::move(done), group);
  act(w, [&](auto& effects) { core_.classic.sync(group, std::move(request), w, host_.now(), effects); });
}

error_code active_coordinator::heartbeat(const std::string& group, const coordinator::member_claim& claim) {
  auto answer = error_code::unknown_server_error;
  act(coordinator::no_waiter, [&](auto&) { answer = core_.classic.heartbeat(group, claim, host_.now()); });
  return answer;
}

error_code active_coordinator::leave(const std::string& group, const std::string& member_id,
                                     const std::optional<std::string>& instance_id, const std::string& reason) {
  auto answer = error_code::unknown_server_error;
  act(coordinator::no_waiter, [&](auto& effects) {
    answer = core_.classic.leave(group, member_id, instance_id, reason, host_.now(), effects);
  });
  return answer;
}

// ---- offsets

void active_coordinator::commit(coordinator::commit_request request, unique_function<void(rows_answer)> done,
                                const events::origin& from) {
  const bool may_be_reset = request.generation < 0;
  const auto w = waiting_.add(std::move(done));
  act(
      w, [&](auto& effects) { core_.offsets.commit(std::move(request), w, host_.now(), effects); },
      may_be_reset ? &from : nullptr);
}

void active_coordinator::confirm(unique_function<void(code)> done) {
  log_.confirm([done = std::move(done), alive = std::weak_ptr<char>(alive_)](const result<void>& outcome) mutable {
    done(alive.expired() ? error_code::not_coordinator : code_of(outcome));
  });
}

void active_coordinator::remove_offsets(const std::string& group, const std::vector<coordinator::offset_key>& offsets,
                                        unique_function<void(rows_answer)> done, const events::origin& from) {
  const auto w = waiting_.add(std::move(done));
  act(
      w, [&](auto& effects) { core_.offsets.remove(group, offsets, w, effects); }, &from);
}

// ---- transactions

void active_coordinator::markers_written(const std::string& transactional_id, producer_epoch epoch) {
  act(coordinator::no_waiter,
      [&](auto& effects) { core_.transactions.markers_written(transactional_id, epoch, host_.now(), effects); });
}

// ---- time

void active_coordinator::clocks_compared() {
  if (host_.is_time_known() && !std::exchange(goes_by_clock_, true)) core_.transactions.go_by_clock(host_.now());
}

void active_coordinator::on_wake() {
  coordinator::coordinator_effects effects;
  core_.on_time(host_.now(), effects);
  perform(std::move(effects));
}

// A later sweep finds again what this one couldn't remove.
coordinator::waiter active_coordinator::wait_for_sweep() {
  return waiting_.add<rows_answer>([this](const rows_answer& a) {
    if (a.error == error_code::none || a.error == error_code::not_coordinator) return;
    host_.log(log_level::warning,
              fmt::format("Failed to remove expired group and transaction state: {}", protocol::name_of(a.error)));
  });
}

void active_coordinator::cluster_changed(metadata::image_ptr image, topics_effect topics) {
  const bool are_brokers_others = !image->brokers().is_same(image_->brokers());
  core_.groups.cluster_changed(image, topics != topics_effect::none);
  image_ = std::move(image);
  if (are_brokers_others) {
    broker_settings_ = coordinator::settings_of_brokers(*image_);
    core_.groups.change_settings(settings_by(*image_));
    schedule_expiry();
  }
  if (topics != topics_effect::deleted) return;
  topics_.again = shares_.again = true;
  if (!std::exchange(topics_.is_running, true)) sweep_topics();
  if (!std::exchange(shares_.is_running, true)) sweep_shares();
}

void active_coordinator::sweep_shares() {
  if (std::exchange(shares_.again, false)) shares_.after.clear();
  coordinator::coordinator_effects effects;
  shares_.after = core_.share.forget_topics(*image_, shares_.after, groups_per_turn, wait_for_sweep(), effects);
  perform(std::move(effects));
  shares_.is_running = !shares_.after.empty() || shares_.again;
  if (!shares_.is_running) return;
  shares_.next = host_.timers().schedule(host_.after(pause_between_turns), [this] { sweep_shares(); });
}

void active_coordinator::sweep_topics() {
  JD_ASSERT(topics_.is_running && image_ != nullptr, topics_.after);
  if (std::exchange(topics_.again, false)) topics_.after.clear();
  const auto is_gone = [this](const coordinator::offset_key& key, const coordinator::stored_offset& o) {
    const auto* topic = image_->find_topic(key.topic);
    return topic == nullptr || (!o.topic_id.is_zero() && o.topic_id != topic->id());
  };
  coordinator::coordinator_effects effects;
  topics_.after = core_.offsets.forget_if(is_gone, topics_.after, groups_per_turn, wait_for_sweep(), effects);
  perform(std::move(effects));
  topics_.is_running = !topics_.after.empty() || topics_.again;
  if (!topics_.is_running) return;
  topics_.next = host_.timers().schedule(host_.after(pause_between_turns), [this] { sweep_topics(); });
}

// Looks that wait are put off if the interval has changed.
void active_coordinator::schedule_expiry() {
  const auto& settings = core_.groups.settings();
  repeat_look(offsets_look_, settings.expiry_interval_ms, &active_coordinator::expire_offsets);
  repeat_look(ids_look_, settings.transactions.expiry_interval_ms, &active_coordinator::expire_transactional_ids);
}

void active_coordinator::repeat_look(periodic_look& p, std::int64_t interval_ms, void (active_coordinator::*look)()) {
  if (p.interval_ms == interval_ms && p.next != timer_queue::handle{}) return;
  host_.timers().cancel(p.next);
  p.interval_ms = interval_ms;
  p.next = host_.timers().schedule(host_.after(duration_of_ms(interval_ms)), [this, &p, look] {
    p.next = {};
    (this->*look)();
    repeat_look(p, p.interval_ms, look);
  });
}

void active_coordinator::expire_offsets() {
  if (host_.may_expire() && !std::exchange(expired_.is_running, true)) expire_some(expired_, core_.offsets);
}

void active_coordinator::expire_transactional_ids() {
  if (host_.may_expire() && !std::exchange(transactional_ids_.is_running, true))
    expire_some(transactional_ids_, core_.transactions);
}

template <class Part>
void active_coordinator::expire_some(sweep& s, Part& part) {
  JD_ASSERT(s.is_running, s.after);
  coordinator::coordinator_effects effects;
  s.after = part.expire(s.after, groups_per_turn, wait_for_sweep(), host_.now(), effects);
  perform(std::move(effects), &retention_expired);
  s.is_running = !s.after.empty();
  if (!s.is_running) return;
  s.next = host_.timers().schedule(host_.after(pause_between_turns), [this, &s, &part] { expire_some(s, part); });
}

}  // namespace jackdaw::broker
