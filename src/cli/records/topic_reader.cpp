#include "topic_reader.hpp"

#include <algorithm>

#include "consuming.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "kit/terminal.hpp"
#include "membership.hpp"
#include "record_output.hpp"
#include "subscription.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

struct partition_bounds {
  offset begin;
  offset end;
  offset requested_start;
};

// The reader's previous position while the log has it, and otherwise the requested start.
offset start_of_partition(const context& ctx, const reading_options& options, const topic_partition& partition,
                          const partition_bounds& log, const committed_offsets& was) {
  const auto at = was.find(partition);
  const bool is_there = at != was.end() && at->second >= log.begin && at->second <= log.end;
  const auto name = "topic '" + partition.first + "' partition " + std::to_string(partition.second.value());
  if (!is_there && !options.start)
    throw usage(name + " has no valid offset to resume from, and the reset policy is none");
  if (at != was.end() && at->second > log.end && options.rejects_offset_after_end) {
    throw failure(exit_status::failed,
                  name + " ends at offset " + std::to_string(log.end.value()) + ", before the group's offset " +
                      std::to_string(at->second.value()),
                  "choose a position with --from, or run: jackdaw group reset");
  }
  const bool resumes = is_there || (at != was.end() && at->second < log.begin && options.resumes_at_log_start);
  const offset from = std::clamp(resumes ? at->second : log.requested_start, log.begin, std::max(log.begin, log.end));
  if (at != was.end() && !is_there) {
    ctx.warn(name + " has no offset " + std::to_string(at->second.value()) +
             (options.member.group.empty() ? "" : " (the group's position is out of range)") +
             "; resetting to offset " + std::to_string(from.value()));
  }
  return from;
}

class topic_reader {
 public:
  topic_reader(context& ctx, const reading_options& options, record_sink& sink)
      : ctx_(ctx),
        client_(ctx.client()),
        options_(options),
        sink_(sink),
        directory_(client_),
        wanted_(ctx, options),
        output_(ctx, options, sink, [this] { keep_alive(); }) {
    positions_ = [this] {
      // Positions from an earlier assignment could overwrite another member's commits.
      const bool may_commit = options_.commits != commit_policy::never && group_->assignment_count() == seen_;
      last_commit_ = may_commit ? written_ : net::group_positions();
      return last_commit_;
    };
    handler_ = [this](std::string_view topic, partition_id p, const protocol::record_view& r) {
      return deliver({topic, p, r, fetcher_->current_batch().timestamp_type()});
    };
  }

  reading_end run() {
    const auto done = attempt([this] { return read_until_enough(); });
    if (group_ && options_.commits != commit_policy::never) exclude_unread_records();
    const auto left = group_ ? leave() : result<void>();
    if (!done) throw failure(done.error());
    need(left);
    return *done;
  }

 private:
  // A record that the sink has failed on.
  struct unwritten_record {
    topic_partition place;
    offset at;
    failure why;
  };

  struct buffered_record {
    std::string_view topic;  // owned by the fetcher
    partition_id partition;
    offset at;
  };

  // False ends the round. Slow output ends it early, because commits and rebalances happen between rounds.
  bool deliver(const read_record& r) {
    const auto added = attempt([&] { output_.add(r); });
    if (!added) unwritten_ = {{std::string(r.topic), r.partition}, r.record.offset, added.error()};
    if (output_.unwritten_records() == 1) buffered_.clear();
    if (buffered_.empty() || buffered_.back().partition != r.partition || buffered_.back().topic != r.topic)
      buffered_.push_back({r.topic, r.partition, r.record.offset});
    return added && ++records_ != options_.count && output_.is_open() && !is_output_slow_ && !options_.is_stopped();
  }

  void keep_alive() {
    is_output_slow_ = true;
    if (group_) group_->heartbeat();
    client_.poll(milliseconds(0));
  }

  // Ctrl-C also stops the pipe's reader, so the final commit must not cover the records in the pipe, even if a periodic
  // commit did. After a record limit or a timeout, the reader may be waiting for this process to exit first.
  void exclude_unread_records() {
    if (!options_.is_stopped() && !is_output_abandoned()) return;
    std::ignore = attempt([this] { output_.drain_pipe(); });
    if (output_.unread_records() == 0) return;
    // A reader that exited early has probably discarded its own input buffer too.
    if (is_output_abandoned()) written_ = last_commit_;
    output_.rewind_to_unread(written_);
  }

  bool has_group() const { return !options_.member.group.empty(); }
  bool is_reading() const { return fetcher_ && (!group_ || group_->may_read()); }

  reading_end read_until_enough() {
    while (!options_.is_stopped()) {
      if (records_ >= options_.count) return reading_end::counted;
      if (options_.is_patient) wanted_.refresh();
      if (has_group()) {
        follow_group();
      } else if (wanted_.is_known() && wanted_.partitions() != assigned_) {
        assign(wanted_.partitions());
      }
      if (!fetcher_ && !assigned_.empty()) start_fetching();
      if (wanted_.is_known() && (fetcher_ || assigned_.empty())) has_begun_ = true;
      read();
      const bool may_idle = options_.idle_limit && (options_.is_patient || is_reading());
      if (!may_idle || has_read_ || clock::now() - last_record_ < *options_.idle_limit) continue;
      if (options_.rejects_hidden_records && fetcher_) reject_hidden_records(client_, *fetcher_);
      return reading_end::idle;
    }
    return reading_end::stopped;
  }

  void follow_group() {
    if (!group_) {
      if (options_.is_patient && !wanted_.is_known()) return;
      auto member = options_.member;
      member.topics = wanted_.topics();
      subscribed_ = wanted_.partitions();
      group_ = join_group(client_, std::move(member), options_.remote_assignor);
    }
    auto& member = *group_;
    if (subscribed_ != wanted_.partitions() && member.subscribe(wanted_.topics())) subscribed_ = wanted_.partitions();
    need(step_group());
    if (member.assignment_count() == std::exchange(seen_, member.assignment_count())) return;
    written_.clear();
    last_commit_.clear();
    output_.forget_unread();
    if (options_.is_verbose) tell(member);
    assign(member.assigned());
  }

  result<void> step_group() {
    auto stepped = group_->step(positions_);
    if (const auto confirmed = group_->take_confirmed(); !confirmed.empty()) sink_.on_committed(confirmed);
    return stepped;
  }

  void assign(const net::assigned_partitions& assigned) {
    fetcher_.reset();
    assigned_ = assigned;
    sink_.on_assigned(assigned_);
    if (!assigned_.empty()) last_record_ = clock::now();
  }

  // Whatever it ends by: the others get its partitions at once, not when its session is over. The first error counts.
  result<void> leave() {
    result<void> left;
    group_->stop();
    for (const auto until = clock::now() + options_.farewell_time; clock::now() < until;
         client_.poll(group_->wait(poll_interval))) {
      if (auto stepped = step_group(); !stepped && left) left = stepped;
      if (group_->is_over()) return left;
    }
    ctx_.warn("the coordinator of " + group_named(options_.member.group) +
              " did not respond while the consumer was closing");
    return left;
  }

  void read() {
    const milliseconds most = options_.is_patient ? retry_pause : poll_interval;
    const milliseconds wait = group_ ? group_->wait(most) : most;
    has_read_ = false;
    if (fetcher_ && !group_ && has_replaced_topic()) return fetcher_.reset();
    if (!is_reading()) {
      output_.flush();
      client_.poll(wait);
      return;
    }
    is_output_slow_ = false;
    buffered_.clear();
    const auto got = fetcher_->step(wait, handler_);
    // Only what was written out may be committed. When the output fails, earlier records may be unread in a pipe, too.
    if (group_) written_.clear();
    output_.flush();
    for (const auto& p : fetcher_->positions()) written_[{p.topic, p.partition}] = p.next;
    if (unwritten_) written_[unwritten_->place] = unwritten_->at;
    if (output_.unwritten_records() != 0) {
      for (const auto& r : buffered_) {
        auto& position = written_[{std::string(r.topic), r.partition}];
        position = std::min(position, r.at);
      }
    }
    if (unwritten_) throw unwritten_->why;
    if (!got) return recover_from(got.error());
    if (*got == 0) return;
    has_read_ = true;
    last_record_ = clock::now();
    if (group_ && options_.commits == commit_policy::each_round) group_->commit_soon();
  }

  // The fetcher would go on in the new topic at the offsets of the deleted one.
  bool has_replaced_topic() const {
    return std::ranges::any_of(assigned_, [this](const auto& assigned) {
      const auto* now = client_.metadata().topic(assigned.first);
      const auto before = topic_ids_.find(assigned.first);
      return now != nullptr && !now->id.is_zero() && !now->partitions.empty() && before != topic_ids_.end() &&
             now->id != before->second;
    });
  }

  // Retention, a truncation or a deletion took what was to be read next. What was handed out is not handed out again.
  void recover_from(const error& why) {
    const bool is_deleted = options_.is_patient && why.code == errc::not_found;
    if (why.code != errc::out_of_range && !is_deleted) throw failure(why);
    fetcher_.reset();
  }

  void tell(const membership& member) const {
    std::string text = group_named(options_.member.group) + " generation " + std::to_string(member.generation()) + ":";
    if (member.assigned().empty()) text += " no partitions";
    for (const auto& [topic, partitions] : member.assigned()) text += ' ' + topic + ':' + format_partitions(partitions);
    ctx_.note(text);
  }

  void start_fetching() {
    auto fetching = options_.fetching;
    fetching.lane = net::client_lane::fetches;
    fetcher_ = std::make_unique<net::client_fetcher>(client_, fetching);
    const auto started = attempt([this] {
      auto was = written_;
      if (group_ && was.empty()) was = fetch_committed(directory_, options_.member.group);
      add_partitions(load_assigned(was), was);
    });
    if (started) return;
    fetcher_.reset();
    if (!options_.is_patient || !may_pass(started.error())) throw failure(started.error());
    ctx_.note("retrying: " + started.error().text);
    wanted_.refresh_soon();
  }

  // The assigned partitions that still exist.
  partitions_by_topic load_assigned(committed_offsets& was) {
    need(client_.refresh_metadata(topic_names_in(assigned_)));
    partitions_by_topic existing;
    for (const auto& assigned : assigned_) {
      const auto& topic = assigned.first;
      const auto found = attempt([&] { return loaded_topic(client_, topic); });
      if (!found && found.error().status == exit_status::not_found) continue;  // deleted since it was assigned
      if (!found) throw failure(found.error());
      auto& partitions = existing[topic] = assigned.second;
      // The offsets of a deleted topic say nothing about a new one of its name.
      const uuid before = std::exchange(topic_ids_[topic], (*found)->id);
      if (before.is_zero() || before == (*found)->id || group_) continue;
      for (auto* offsets : {&was, &written_})
        std::erase_if(*offsets, [&](const auto& o) { return o.first.first == topic; });
      std::erase_if(partitions, [&](partition_id p) { return client_.metadata().partition(topic, p) == nullptr; });
      wanted_.refresh_soon();
    }
    return existing;
  }

  void add_partitions(const partitions_by_topic& partitions, committed_offsets& was) {
    auto begins = list_offsets(client_, partitions, earliest_offset);
    auto ends = list_offsets(client_, partitions, latest_offset);
    auto starts = options_.start ? resolve(client_, partitions, *options_.start) : ends;
    if (options_.first_position && !has_begun_) {
      for (const auto& [topic, firsts] : resolve(client_, partitions, *options_.first_position)) {
        for (const auto& [p, first] : firsts) was[{topic, p}] = first;
      }
    }
    for (const auto& [topic, ids] : partitions) {
      for (const partition_id p : ids) {
        const partition_bounds log{begins[topic][p], ends[topic][p], starts[topic][p]};
        // All records of a partition that was made after the start are new to a reader.
        if (!group_ && has_begun_) was.try_emplace({topic, p}, log.begin);
        fetcher_->add(topic, p, start_of_partition(ctx_, options_, {topic, p}, log, was));
      }
    }
  }

  context& ctx_;
  net::client& client_;
  const reading_options& options_;
  record_sink& sink_;
  coordinators directory_;
  subscription wanted_;
  record_output output_;
  std::vector<buffered_record> buffered_;  // the first unwritten record of each run from one partition
  bool is_output_slow_ = false;            // in this round
  std::unique_ptr<membership> group_;
  net::assigned_partitions subscribed_;  // the wanted partitions when the group was last told
  net::assigned_partitions assigned_;
  unique_function<net::group_positions()> positions_;
  net::client_fetcher::on_record handler_;
  std::unique_ptr<net::client_fetcher> fetcher_;
  net::group_positions written_;
  net::group_positions last_commit_;
  std::map<std::string, uuid> topic_ids_;
  std::optional<unwritten_record> unwritten_;
  std::uint64_t seen_ = 0;
  std::uint64_t records_ = 0;
  bool has_begun_ = false;  // the partitions of the start have their positions
  bool has_read_ = false;   // in the last round
  clock::time_point last_record_ = clock::now();
};

}  // namespace

reading_end read_topics(context& ctx, const reading_options& options, record_sink& sink) {
  return topic_reader(ctx, options, sink).run();
}

}  // namespace jackdaw::cli
