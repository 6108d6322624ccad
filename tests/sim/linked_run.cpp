#include "linked_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "aged_source.hpp"
#include "entry/shard_state.hpp"
#include "fact_relay.hpp"
#include "final_look.hpp"
#include "link_operator.hpp"
#include "mirror_watch.hpp"
#include "quarantine_check.hpp"

namespace jackdaw::sim {
namespace {

using metadata::mirror_state;

void end_faults(world& w) {
  if (!w.are_faults_over()) w.heal();
}

// Every step returns false once a rule is violated.
class linked_run {
 public:
  linked_run(const run_plan& plan, world& first)
      : first_(first),
        second_(plan, first.shared(), &first),
        at_first_(first_),
        at_second_(second_),
        random_(first.source(10)),
        fault_time_(plan.time.value_or(plan.scenario.time)) {}

  run_outcome run() {
    const auto& plan = first_.scenario().link->word("plan");
    if (begin()) {
      if (plan == "migration") migrate();
      if (plan == "failover") fail_over_and_back();
      if (plan == "truncated") truncate_source();
      if (plan == "recopied") recopy_truncated();
      if (plan == "recreated") recreate_source();
      if (plan == "expired" && expire_records()) migrate();
      if (plan == "aged" && exhaust_quota()) migrate();
    }
    return first_.outcome();
  }

 private:
  bool begin() {
    first_.net().remote_latency = first_.scenario().link->wait("round_trip", random_) / 2;
    second_.net().remote_latency = first_.net().remote_latency;
    if (!first_.boot() || !second_.boot() || !wait(std::chrono::milliseconds(20))) return false;
    first_.shared().mirrors = &mirrors_.emplace(second_);
    const auto& plan = first_.scenario().link->word("plan");
    if (plan == "truncated" || plan == "recopied") mirrors_->allow(mirror_state::source_truncated);
    if (plan == "expired" || plan == "aged") aged_.emplace(first_);
    first_.facts().add_listener(forward_);
    second_.facts().add_listener(backward_);
    forward_.connect(second_.facts());
    began_ = first_.time().now();
    for (auto* w : {&first_, &second_}) {
      w->start_workloads();
      w->begin_trouble();
      w->time().after(fault_time_, [w] { end_faults(*w); });
    }
    // Until the link exists, both clusters issue the same producer IDs.
    if (!wait(std::chrono::milliseconds(200)) || !wait_for_share(0, 20)) return false;
    for (const auto id : backward_.producer_ids()) {
      if (forward_.producer_ids().contains(id)) first_.struck("link: colliding producer ID");
    }
    return all_logs([this](log_number log) { return trim_source(log); }) && create_mirrors();
  }

  bool create_mirrors() {
    const auto& topics = second_.scenario().topics;
    if (!at_second_.create_link() ||
        !await("the mirror topics do not exist", [&] { return second_.topics().size() == topics.size(); }))
      return false;
    // A link does not copy this config.
    return !second_.scenario().has_object_store || std::ranges::all_of(topics, [this](const auto& topic) {
      return at_second_.set_config(topic, "remote.storage.enable", "true");
    });
  }

  // The mirror then starts above offset 0, and the source partition may be empty.
  bool trim_source(log_number log) {
    if (!first_.scenario().link->happens("trimmed", random_)) return true;
    offset end;
    const bool has_records = await("the source commits no records", [&] {
      const auto* source = leader_log_of(first_, log);
      end = source != nullptr ? source->high_watermark() : no_offset;
      return end > offset{0};
    });
    if (!has_records) return false;
    const auto before = random_.one_in(2) ? end : offset{span_of{1, end.value()}.draw(random_)};
    first_.struck(before == end ? "link: source emptied before the link" : "link: source trimmed before the link");
    first_.facts().add(records_deleted{log, before});
    return at_first_.delete_records(log, before);
  }

  // ---- plans

  bool migrate() {
    const bool is_patient = random_.one_in(5);
    if (!wait_for_share(is_patient ? 90 : 40, is_patient ? 100 : 70) || !finish_writers(first_)) return false;
    if (is_patient && !(at_second_.await_zero_lag() && await_log_starts())) return false;
    if (!at_second_.switch_topics(jackdaw::link::action::promote)) return false;
    mirrors_->is_promoted = true;
    if (!settle()) return false;
    if (aged_) aged_->report_skips(second_, *mirrors_);
    return check_mirrors(second_, *mirrors_, forward_, false, true) && check_at_end();
  }

  bool fail_over_and_back() {
    if (!wait_for_share(25, 40)) return false;
    isolate(!random_.one_in(4));
    if (!wait(std::chrono::milliseconds(random_.below(300))) ||
        !at_second_.switch_topics(jackdaw::link::action::failover))
      return false;
    // The old primary continues to accept writes.
    if (!wait_for_share(40, 50) || !abandon_first()) return false;
    isolate(false);
    if (!at_first_.create_link() || !at_first_.switch_topics(jackdaw::link::action::failback) || !await_read_only())
      return false;
    mirrors_back_.emplace(first_);
    backward_.connect(first_.facts());
    first_.start_workloads(true);
    if (!wait_for_share(70, 85) || !finish_writers(second_) || !at_first_.switch_topics(jackdaw::link::action::promote))
      return false;
    if (!settle() || !check_mirrors(second_, *mirrors_, forward_, true, true)) return false;
    check_quarantine(first_, forward_.acknowledged(), mirrored_ends_);
    return check_mirrors(first_, *mirrors_back_, backward_, false, true) && check_at_end();
  }

  // The scenario's faults cause unclean elections. A mirror that does not stop must equal the source.
  bool truncate_source() {
    if (!wait_for_share(100, 100) || !settle_truncated_source()) return false;
    // The leader of a diverged partition needs a moment to stop the mirror.
    if (!wait(std::chrono::seconds(2))) return false;
    // The source's clients may have seen records that both clusters have lost.
    fact_relay nothing;
    return fail_over_stopped(nothing, !mirrors_->is_stopped());
  }

  // The old copy has diverged, so a replica that keeps any of it fails the comparison with the source.
  bool recopy_truncated() {
    if (!await("the faults do not end", [this] { return mirrors_->is_stopped() || first_.are_faults_over(); }))
      return false;
    if (!mirrors_->is_stopped()) return truncate_source();
    end_faults(first_);
    mirrors_->allow(mirror_state::recopying);
    if (!settle_truncated_source() || !at_second_.switch_topics(jackdaw::link::action::recopy) ||
        !await("the recopy does not finish", [this] { return !mirrors_->is_stopped(); }))
      return false;
    mirrors_->forget_committed();
    if (!await("the new copy does not catch up", [this] { return has_caught_up(); })) return false;
    fact_relay nothing;
    return at_second_.switch_topics(jackdaw::link::action::promote) && check_destination(nothing, true);
  }

  bool settle_truncated_source() {
    if (!finish_writers(first_)) return false;
    first_.settle();
    first_.renew_history();
    return await("the mirror neither stops nor catches up",
                 [this] { return mirrors_->is_stopped() || has_caught_up(); });
  }
  bool has_caught_up() {
    return all_logs([this](log_number log) {
      const auto* source = leader_log_of(first_, log);
      return source != nullptr && mirrors_->committed(log) == source->log().log_end_offset();
    });
  }

  bool await_first_records() {
    const auto has_records = [this](log_number log) { return mirrors_->committed(log) > offset{0}; };
    return wait_for_share(30, 50) && await("the mirror remains empty", [&] { return all_logs(has_records); });
  }

  bool recreate_source() {
    if (!await_first_records()) return false;
    isolate(random_.one_in(2));
    if (!recreate_topics()) return false;
    isolate(false);
    if (!await("the mirror does not stop", [this] { return mirrors_->is_stopped(); }) || !wait_for_share(90, 100))
      return false;
    return fail_over_stopped(forward_, false);
  }

  bool recreate_topics() {
    if (!abandon_first()) return false;
    mirrors_->allow(mirror_state::source_deleted);
    mirrors_->allow(mirror_state::source_recreated);
    mirrors_->ignore_source();
    for (const auto& topic : first_.scenario().topics) {
      if (!at_first_.recreate_topic(topic)) return false;
    }
    if (!await("a broker still has the old topic", [this] { return all_nodes_know(first_, false); })) return false;
    first_.start_workloads(true);
    return wait(std::chrono::milliseconds(random_.below(1'000)));
  }

  // Deletes at least one record that the isolated mirror cannot have.
  bool expire_records() {
    if (!await_first_records()) return false;
    isolate(true);
    const auto log = static_cast<log_number>(random_.below(first_.log_count()));
    std::optional<offset> unseen;
    const bool is_committed = await("the source commits no records", [&] {
      const auto* source = leader_log_of(first_, log);
      if (source != nullptr && !unseen) unseen = source->log().log_end_offset();
      return source != nullptr && source->high_watermark() > *unseen;
    });
    if (!is_committed) return false;
    first_.facts().add(records_deleted{log, *unseen + 1});
    if (!at_first_.delete_records(log, *unseen + 1)) return false;
    isolate(false);
    return true;
  }

  // The source withholds the last records until the lag has had time to show them.
  bool exhaust_quota() {
    // The promoted topic would apply the source's retention.
    const auto end_retention = [this](const auto& t) { return at_first_.set_config(t, "retention.bytes", "-1"); };
    if (!wait_for_share(75, 90) || !std::ranges::all_of(first_.scenario().topics, end_retention)) return false;
    aged_->throttles_all = true;
    if (!wait_for_share(100, 100) || !finish_writers(first_) ||
        !await("a replica is not in sync", [this] { return first_.is_whole() && second_.is_whole(); }) ||
        !wait(std::chrono::seconds(5)) || !at_second_.check_lag(*mirrors_))
      return false;
    aged_->throttles_all = aged_->has_retention = false;
    // Each replica has applied retention by itself.
    return all_logs([this](log_number log) { return at_first_.delete_records(log, aged_->log_start(log)); });
  }

  bool fail_over_stopped(fact_relay& relay, bool has_source) {
    const auto state = mirrors_->mirror_of(0)->state;
    first_.struck(fmt::format("link: {} before the failover", metadata::name_of(state)));
    return at_second_.switch_topics(jackdaw::link::action::failover) && check_destination(relay, has_source);
  }
  bool check_destination(fact_relay& relay, bool has_source) {
    if (!settle()) return false;
    if (!all_logs([this](log_number log) { return mirrors_->log_start(log) == offset{0}; }))
      second_.violated("a stopped mirror keeps its records", "a log start offset has advanced");
    if (!check_mirrors(second_, *mirrors_, relay, true, has_source)) return false;
    second_.check_at_end();
    return is_sound();
  }

  // ---- steps

  bool is_sound() { return first_.shared().violations.empty(); }
  bool wait(duration time) {
    first_.run_until([] { return false; }, std::max(time, duration{}));
    return is_sound();
  }
  // Until a random point in this range of the fault phase, in percent.
  bool wait_for_share(std::int64_t low, std::int64_t high) {
    return wait(began_ + fault_time_ / 1000 * span_of{low * 10, high * 10}.draw(random_) - first_.time().now());
  }
  bool await(const char* otherwise, const std::function<bool()>& is_done) {
    if (!first_.run_until(is_done, fault_time_ + first_.scenario().settle) && is_sound())
      second_.facts().add(work_unfinished{"cluster link", otherwise});
    return is_sound();
  }
  bool all_logs(const std::function<bool(log_number)>& holds) const {
    for (log_number log = 0; log < first_.log_count(); ++log) {
      if (!holds(log)) return false;
    }
    return true;
  }
  void isolate(bool is_isolated) {
    first_.told().say(0, first_.time().now(), is_isolated ? "the clusters are isolated" : "the clusters are connected");
    for (auto* w : {&first_, &second_}) w->net().set_isolated(is_isolated);
  }
  bool finish_writers(world& w) {
    w.finish_writers();
    return await("the writers do not finish", [&w] { return w.are_writers_finished(); });
  }
  // Ends the first cluster's clients, whose records are about to be removed there.
  bool abandon_first() {
    if (!finish_writers(first_)) return false;
    first_.close_consumers();
    first_.renew_history();
    return true;
  }
  // A broker with outdated metadata still serves the diverged records.
  bool await_read_only() {
    return await("a broker does not apply the failback", [this] { return all_nodes_know(first_, true); });
  }
  bool await_log_starts() {
    return await("the log start offset does not follow", [this] {
      return all_logs([this](log_number log) {
        const auto* source = leader_log_of(first_, log);
        return source != nullptr && mirrors_->log_start(log) >= source->log().log_start_offset();
      });
    });
  }
  bool settle() {
    if (!wait(std::chrono::milliseconds(300)) || !wait(began_ + fault_time_ - first_.time().now())) return false;
    first_.settle();
    second_.settle();
    // A leader of the first cluster may have changed meanwhile.
    return await("a replica is not in sync", [this] { return first_.is_whole() && second_.is_whole(); });
  }

  // ---- final checks

  bool check_mirrors(world& destination, const mirror_watch& watch, fact_relay& relay, bool is_failover,
                     bool has_source) {
    mirrored_ends_.clear();
    for (log_number log = 0; log < destination.log_count(); ++log) {
      auto source = has_source ? summary_of(*destination.peer(), log) : log_summary{};
      const auto mirror = summary_of(destination, log);
      if (aged_) aged_->translate_epochs(source, mirror);
      const auto epoch = watch.mirror_of(log)->promoted_epoch;
      mirrored_ends_.push_back(std::max(mirror.end_before_epoch(epoch), watch.committed(log)));
      destination.facts().add(
          mirror_compared{log, has_source ? &source : nullptr, mirror, epoch, watch.committed(log)});
      unvalidated_.push_back({&destination, log, mirror});
    }
    relay.finish(mirrored_ends_, is_failover);
    return is_sound();
  }
  bool check_at_end() {
    first_.check_at_end();
    second_.check_at_end();
    // These requests let time pass, so they follow the checks that need stable leaders.
    return std::ranges::all_of(unvalidated_, [this](const auto& l) {
      return is_sound() && (l.cluster == &first_ ? at_first_ : at_second_).check_epoch_ends(l.log, l.stored);
    });
  }

  struct promoted_log {
    world* cluster;
    log_number log;
    log_summary stored;
  };

  world& first_;
  world second_;
  link_operator at_first_;
  link_operator at_second_;
  random_source random_;
  duration fault_time_;
  duration began_{};
  fact_relay forward_;
  fact_relay backward_;
  std::optional<aged_source> aged_;
  std::optional<mirror_watch> mirrors_;
  std::optional<mirror_watch> mirrors_back_;
  std::vector<offset> mirrored_ends_;  // of the last check_mirrors()
  std::vector<promoted_log> unvalidated_;
};

}  // namespace

run_outcome run_linked(const run_plan& plan, world& first) { return linked_run(plan, first).run(); }

}  // namespace jackdaw::sim
