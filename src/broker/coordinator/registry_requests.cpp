#include "registry_requests.hpp"

#include <fmt/format.h>

#include <iterator>
#include <utility>

#include "events/derive.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/registry/mirroring.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

// How much one round takes, of calls and of their results: its changes are one entry of the log, and later calls wait
// for it.
constexpr std::size_t calls_per_round = 256;
constexpr std::size_t bytes_per_round = 4 << 20;

registry_answer nobody(error_code code, std::string why, bool may_be_done = false) {
  return {code, std::move(why), may_be_done};
}

error_code code_of(const error& why) {
  switch (why.code) {
    case errc::not_leader:
    case errc::closed: return error_code::not_controller;
    case errc::unsupported: return error_code::unsupported_version;
    default: return error_code::kafka_storage_error;
  }
}

void set_linked_parameter(registry::rest_call& call, const metadata::image& cluster) {
  std::erase_if(call.query, [](const auto& parameter) { return parameter.first == registry::linked_parameter; });
  for (const auto& [name, entry] : cluster.links()) {
    const auto url = entry->settings.find(link::key::registry_url);
    if (url == entry->settings.end() || url->second.empty()) continue;
    call.query.emplace_back(registry::linked_parameter, "true");
    return;
  }
}

// Decides the calls one after the other, each on what those before it have changed, until a round has enough: a short
// call may have a long answer, or store much that it inherits.
void decide(registry::rest_interface& by, registry::registry_table table, timestamp_ms now, const auto& calls,
            std::vector<registry::rest_answer>& answers, std::vector<metadata::record>& changes,
            events::event_list& derived) {
  std::size_t bytes = 0;
  for (const auto& c : calls) {
    if (bytes >= bytes_per_round) return;
    auto decision = by.answer(table, c.call, now, c.may);
    bytes += decision.answer.body.size();
    for (auto& change : decision.changes) {
      auto one = std::make_shared<const metadata::registry_change>(std::move(change));
      table.replay(*one);
      changes.emplace_back(metadata::registry_changed{std::move(one)});
      bytes += metadata::roughly_bytes(changes.back());
    }
    for (auto& e : derive_schema_events(record_span(changes).last(decision.changes.size()), c.from))
      derived.push_back(std::move(e));
    answers.push_back(std::move(decision.answer));
  }
}

}  // namespace

registry_requests::~registry_requests() {
  alive_.reset();
  const std::string why = "this node is no longer the active controller";
  auto in_log = running_ ? std::exchange(running_->calls, {}) : std::vector<asked>();
  auto left = std::exchange(waiting_, {});
  for (auto& c : in_log) c.done(nobody(error_code::not_controller, why, true));
  for (auto& c : left) c.done(nobody(error_code::not_controller, why));
}

void registry_requests::ask(registry::rest_call call, registry::right_check may, answer_function done,
                            const events::origin& from) {
  JD_ASSERT(log_ != nullptr || !registry::may_change(call), call.method);
  if (log_ != nullptr) set_linked_parameter(call, *state_.committed());
  waiting_.push_back({std::move(call), std::move(may), std::move(done), from});
  if (!running_) begin();
}

void registry_requests::begin() {
  JD_ASSERT(!running_ && !waiting_.empty(), waiting_.size());
  running_ = std::make_shared<round>();
  std::size_t bytes = 0;
  std::size_t count = 0;
  while (count < waiting_.size() && count < calls_per_round && bytes < bytes_per_round) {
    bytes += waiting_[count++].call.body.size();
  }
  const auto end = waiting_.begin() + static_cast<std::ptrdiff_t>(count);
  running_->calls.assign(std::make_move_iterator(waiting_.begin()), std::make_move_iterator(end));
  waiting_.erase(waiting_.begin(), end);
  if (!interface_) {
    registry::interface_options how;
    how.cluster_id = state_.committed()->cluster_id();
    how.parsed_bytes_max = shard_.server().task_memory_bytes;
    interface_ = std::make_shared<registry::rest_interface>(std::move(how));
  }
  // The worker has the calls to itself until it is done.
  struct work {
    std::vector<asked> calls;
    registry::registry_table table;
  };
  auto w = std::make_shared<work>(work{std::move(running_->calls), state_.schemas().share()});
  shard_.env.run_on_worker(
      bytes == 0 ? work_class::read : work_class::schemas,
      [w, r = running_, by = interface_, now = shard_.now.wall] {
        decide(*by, std::move(w->table), now, w->calls, r->answers, r->changes, r->derived);
      },
      [this, w, r = running_, alive = std::weak_ptr(alive_)] {
        if (alive.expired()) {
          for (auto& c : w->calls) c.done(nobody(error_code::not_controller, "the active controller has changed"));
          return;
        }
        r->calls = std::move(w->calls);
        decided(r);
      });
}

void registry_requests::decided(const std::shared_ptr<round>& r) {
  const auto undecided = r->calls.begin() + static_cast<std::ptrdiff_t>(r->answers.size());
  waiting_.insert(waiting_.begin(), std::make_move_iterator(undecided), std::make_move_iterator(r->calls.end()));
  r->calls.erase(undecided, r->calls.end());
  if (log_ == nullptr) {
    JD_ASSERT(r->changes.empty(), r->changes.size());
    return end(r, {});
  }
  auto ended = [this, r, alive = std::weak_ptr(alive_)](const result<void>& outcome) {
    if (!alive.expired()) end(r, outcome);
  };
  // Another node may have been elected, and have changed the schemas that these answers tell. If this node still leads
  // afterwards, it tells the newest.
  if (r->changes.empty()) return log_->confirm(std::move(ended));
  auto records = std::make_shared<const std::vector<metadata::record>>(std::move(r->changes));
  log_->append(std::move(records), std::move(r->derived), std::move(ended));
}

void registry_requests::end(const std::shared_ptr<round>& r, const result<void>& outcome) {
  JD_ASSERT(running_ == r && r->answers.size() == r->calls.size(), r->answers.size(), r->calls.size());
  auto calls = std::move(r->calls);
  running_.reset();
  const auto alive = std::weak_ptr(alive_);
  for (std::size_t i = 0; i < calls.size(); ++i) {
    calls[i].done(outcome ? registry_answer{error_code::none, {}, false, std::move(r->answers[i])}
                          : nobody(code_of(outcome.error()), outcome.error().detail, true));
  }
  // A caller that was answered may have asked again, or ended this.
  if (!alive.expired() && !running_ && !waiting_.empty()) begin();
}

}  // namespace jackdaw::broker
