#include "cluster_member.hpp"

#include <fmt/format.h>

#include "first_users.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/silent_brokers.hpp"
#include "jackdaw/controller/walks.hpp"
#include "peer_calls.hpp"

namespace jackdaw::broker {

cluster_member::cluster_member(shard_context& control_shard, cluster_state::publish_function publish,
                               moved_function moved, active_coordinator::marker_function markers,
                               neighbour_functions neighbours)
    : shard_(control_shard),
      publication_(control_shard, std::move(publish)),
      state_([this](auto change, auto applied) { publication_.publish(state_, std::move(change), std::move(applied)); },
             [this](const metadata::image_ptr& image) { published(image); }),
      quorum_(control_shard, *this),
      silence_(control_shard, quorum_, *this),
      snapshots_(control_shard, quorum_, state_),
      lifecycle_(control_shard,
                 [this](broker_id to, const auto& request) { tasks_.spawn(ask_controller(to, request)); }),
      voter_registration_(control_shard, quorum_),
      pause_(
          control_shard, quorum_,
          [this](raft_index index, unique_function<void()> done) { when_published(index, std::move(done)); },
          [this](auto done) { confirm_lead(std::move(done)); }),
      schema_reader_(control_shard, state_, nullptr),
      schema_checker_(control_shard, state_, nullptr),
      moved_(std::move(moved)),
      markers_(std::move(markers)),
      neighbours_(std::move(neighbours)) {}

void cluster_member::start(unique_function<void(result<void>)> ready) {
  auto restored = quorum_.open();
  if (!restored) return ready(restored.error());
  snapshots_.found(restored->size_bytes);
  clock_.begin(quorum_.newest_entry_time(), shard_.now);
  auto users = records_of_first_users(shard_);
  if (!users) return ready(users.error());
  first_users_ = std::move(*users);
  const bool is_broker = shard_.config().is_broker;
  if (is_broker) lifecycle_.start(std::exchange(ready, nullptr));
  state_.restore(std::move(restored->image), std::move(restored->parts));
  report_broken_records();
  quorum_.begin();
  silence_.begin();
  if (is_broker) return;
  // A node that is only a controller has no clients that would have to wait until it knows the state.
  if (ready) ready({});
}

void cluster_member::close(unique_function<void(bool)> done) {
  quorum_.close([this, done = std::move(done)](bool clean) mutable {
    give_up_roles(fail(errc::closed, "the broker is shutting down"));
    done(clean);
  });
}

// ---- deciding

void cluster_member::submit(decide_function decide, unique_function<void(result<void>)> done) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  roles_->appends.end_gathering();
  roles_->controller.submit(std::move(decide), std::move(done));
}

void cluster_member::change_voters(const voter_change& change, unique_function<void(result<void>)> done) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  const auto proposed = quorum_.change_voters(change);
  if (!proposed) return done(proposed.error());
  roles_->controller.wait_for(proposed->index, [done = std::move(done)](result<void> outcome) mutable {
    if (!outcome && outcome.error().code == errc::not_leader) {
      outcome = fail(errc::timed_out,
                     "the active controller changed before the voter change was committed; check the current voters "
                     "and retry if needed");
    }
    done(std::move(outcome));
  });
}

void cluster_member::end_coordinating() {
  if (roles_) const auto gone = std::move(roles_->coordinator);
}

void cluster_member::take_up_roles() {
  JD_ASSERT(!roles_ && quorum_.raft()->is_leader());
  compare_clocks();
  roles_ = std::make_unique<roles>(shard_, quorum_, state_, clock_, quorum_.raft()->term(), down_, markers_);
  // The last coordinator may have ended before it removed the offsets of deleted topics.
  roles_->coordinator->cluster_changed(state_.committed(), topics_effect::deleted);
  for (const broker_id id : silence_.just_silent()) roles_->watch.leave_out(id);
  lifecycle_.controller_is(shard_.node_id());
  announce_controller();
  voter_registration_.leader_changed();
}

// A caller that hears of the end may ask again at once, and must find no roles then.
void cluster_member::give_up_roles(const error& why) {
  const auto gone = std::move(roles_);
  if (!gone) return;
  gone->coordinator.reset();
  // What is committed is done, though not every shard has it yet.
  if (why.code == errc::not_leader) {
    for (auto& s : gone->controller.take_committed())
      when_published(s.index, [done = std::move(s.done)]() mutable { done({}); });
  }
  gone->controller.abandon(why);
  gone->appends.abandon(why);
  announce_controller();
}

void cluster_member::announce_controller() {
  const auto* raft = quorum_.raft();
  controller_location at;
  if (raft != nullptr) at.id = raft->leader();
  at.is_here = roles_ != nullptr;
  if (at.id != broker_id{} && at.id != shard_.node_id()) at.elsewhere = quorum_.address_of(at.id);
  if (at == announced_controller_) return;
  announced_controller_ = at;
  moved_(announced_controller_);
}

// ---- what comes out of the quorum

void cluster_member::before_work() {
  if (roles_) roles_->appends.before_work();
}

void cluster_member::before_handover() {
  if (roles_) roles_->appends.propose_waiting();
}

void cluster_member::on_leadership(const raft::leadership& now) {
  const bool leads = now.role == raft::node_role::leader;
  // This node may have been deposed and elected again in one go: decisions in flight may be lost.
  if (roles_ && (!leads || now.term != roles_->term))
    give_up_roles(fail(errc::not_leader, "another node became the active controller"));
  if (!leads) {
    lifecycle_.controller_is(now.leader);
    voter_registration_.leader_changed();
    if (on_lead_lost_) (*on_lead_lost_)(true);
  }
  announce_controller();
}

result<void> cluster_member::on_committed(const std::vector<raft::entry>& entries) {
  JD_ASSERT(!entries.empty());
  JD_ASSERT(entries.front().index == state_.committed()->position().index + 1, entries.front().index.value(),
            state_.committed()->position().index.value());
  std::vector<cluster_state::committed_entry> committed;
  committed.reserve(entries.size());
  for (const auto& e : entries) {
    cluster_state::committed_entry c{{e.index, e.term}, nullptr, {}};
    if (roles_) c.records = roles_->appends.find(e.position());
    if (c.records == nullptr && e.kind == raft::entry_kind::data) c.bytes = e.bytes();
    committed.push_back(c);
    if (e.kind == raft::entry_kind::voters) voter_registration_.voters_changed();
  }
  const auto topics = state_.apply(committed);
  if (!topics) return topics.error();
  report_broken_records();
  const auto& last = entries.back();
  JD_ASSERT(state_.committed()->position().index == last.index, last.index.value());
  if (roles_) {
    if (roles_->coordinator) roles_->coordinator->cluster_changed(state_.committed(), *topics);
    roles_->controller.applied(last.index);
    roles_->watch.applied();
    roles_->appends.committed(last.index);
  }
  snapshots_.more_applied();
  // An entry of the leader's own term comes after all entries that were committed before.
  const auto& raft = *quorum_.raft();
  if (!roles_ && raft.is_leader() && last.term == raft.term()) take_up_roles();
  return {};
}

void cluster_member::on_installed(loaded_snapshot snapshot) {
  JD_ASSERT(!roles_);
  snapshots_.found(snapshot.size_bytes);
  state_.install(std::move(snapshot.image), std::move(snapshot.parts));
  report_broken_records();
}

void cluster_member::report_broken_records() {
  for (const auto& b : state_.groups().take_broken()) {
    shard_.log(log_level::error,
               fmt::format("Invalid coordinator record skipped (id={} at_or_before_entry={}): {}. Group members will "
                           "rejoin; committed offsets are kept. Please report this line as a bug",
                           b.name, state_.committed()->position().index.value(), b.why));
  }
  report_invalid_records();
}

void cluster_member::on_synced(duration took) {
  if (roles_) roles_->appends.synced(took);
}

void cluster_member::published(const metadata::image_ptr& image) {
  JD_ASSERT(image->position().index <= state_.committed()->position().index, image->position().index.value());
  if (roles_) roles_->controller.published(image->position().index);
  lifecycle_.image_published(*image);
  published_ = image->position().index;
  while (!wait_for_publication_.empty() && wait_for_publication_.begin()->first <= published_) {
    const auto first = wait_for_publication_.extract(wait_for_publication_.begin());
    first.mapped()();
  }
}

void cluster_member::when_published(raft_index index, unique_function<void()> done) {
  // An entry that changed nothing that shards see is not published by itself.
  const bool is_there = published_ >= index || (state_.is_published() && state_.committed()->position().index >= index);
  if (is_there) return done();
  wait_for_publication_.emplace(index, std::move(done));
}

// ---- other nodes, and this broker's own way into the cluster

// If no answer comes, broker_lifecycle asks again.
task<> cluster_member::ask_controller(broker_id controller, broker_request request) {
  if (auto* r = std::get_if<registration_request>(&request)) r->voter_directory = quorum_.directory_id();
  const auto answered = [this](const broker_answer& answer) { lifecycle_.answered(answer); };
  if (controller == shard_.node_id()) co_return on_request(request, answered);
  const auto to = quorum_.address_of(controller);
  if (!to) co_return;
  const auto came = co_await call_peer(shard_, *to, peer_lane::forward, encode(request));
  if (!came) co_return;
  if (const auto answer = decode_answer(request, (*came)->view())) answered(*answer);
}

void cluster_member::on_request(const broker_request& request, answer_function done) {
  if (!roles_) {
    return done({protocol::error_code::not_controller, "this node is not the active controller"});
  }
  std::visit([this, &done](const auto& r) { on(r, std::move(done)); }, request);
}

namespace {

broker_answer to_answer(const controller::verdict& verdict, const result<void>& outcome) {
  broker_answer a;
  a.error = verdict.code;
  a.why = verdict.message.value_or("");
  if (outcome) return a;
  const auto code = outcome.error().code;
  a.error = code == errc::io || code == errc::no_space ? protocol::error_code::kafka_storage_error
                                                       : protocol::error_code::not_controller;
  a.why = outcome.error().detail;
  return a;
}

}  // namespace

void cluster_member::on(const registration_request& request, answer_function done) {
  heard_of(request.registration.id);
  if (!reads_schemas(request.registration)) {
    return done(
        {protocol::error_code::unsupported_version,
         "Unable to register because the broker does not support schema registry records. Upgrade the broker."});
  }
  auto decided = std::make_shared<controller::registered>();
  submit(
      [request, decided, epoch = roles_->controller.next_broker_epoch(), &config = shard_.config(),
       &users = first_users_, &watch = roles_->watch](const metadata::image& image, random_source&) {
        std::vector<metadata::record> records;
        if (!image.cluster_id().empty() && image.cluster_id() != request.cluster_id) {
          decided->outcome = controller::refuse(
              protocol::error_code::inconsistent_cluster_id,
              "Cluster ID mismatch: the broker has " + request.cluster_id + ", expected " + image.cluster_id());
          return records;
        }
        // The broker asked again before it saw that it is registered, or to say what an older controller left out.
        const auto* known = image.find_broker(request.registration.id);
        if (known != nullptr && known->incarnation == request.registration.incarnation) {
          decided->epoch = known->epoch;
          auto more = *known;
          if (controller::update_registration(more, request.registration)) records.emplace_back(std::move(more));
          return records;
        }
        if (request.is_complement) return records;  // another process has taken over its id
        if (image.cluster_id().empty()) {
          records = controller::records_of_new_cluster(request.cluster_id, config);
          records.insert(records.end(), users.begin(), users.end());
        }
        auto made = controller::register_broker(image, request.registration, epoch, watch.has_double(image, request));
        *decided = std::move(made.reply);
        for (auto& r : made.records) records.push_back(std::move(r));
        return records;
      },
      [decided, done = std::move(done)](const result<void>& outcome) mutable {
        auto answer = to_answer(decided->outcome, outcome);
        if (answer.error == protocol::error_code::none) answer.epoch = decided->epoch;
        done(answer);
      });
}

void cluster_member::on(const heartbeat_request& request, answer_function done) {
  heard_of(request.id);
  if (request.wants_shutdown) return shut_down(request, std::move(done));
  auto verdict = std::make_shared<controller::verdict>();
  submit(
      [request, verdict, &config = shard_.config()](const metadata::image& image, random_source&) {
        auto back = controller::take_back_broker(image, request.id, request.epoch);
        if (!back.records.empty()) return std::move(back.records);
        auto decided = controller::unfence_broker(image, config, request.id, request.epoch);
        *verdict = std::move(decided.reply);
        return std::move(decided.records);
      },
      [this, verdict, id = request.id, done = std::move(done)](const result<void>& outcome) mutable {
        auto answer = to_answer(*verdict, outcome);
        const auto* broker = state_.committed()->find_broker(id);
        answer.is_fenced = broker == nullptr || broker->fenced;
        done(answer);
      });
}

// The broker may end when it leads no partition that another broker could take over.
void cluster_member::shut_down(const heartbeat_request& request, answer_function done) {
  auto answer = std::make_shared<broker_answer>();
  submit(
      [request, answer](const metadata::image& image, random_source&) {
        auto decided = controller::begin_shutdown(image, request.id, request.epoch);
        answer->error = decided.reply.code;
        answer->why = decided.reply.message.value_or("");
        return std::move(decided.records);
      },
      [](const result<void>&) {});
  roles_->watch.when_in_line([this, answer, id = request.id, done = std::move(done)]() mutable {
    if (!roles_) return done({protocol::error_code::not_controller, "this node is not the active controller"});
    submit(
        [answer, id](const metadata::image& image, random_source&) {
          answer->may_shut_down = controller::may_shut_down(image, id);
          return std::vector<metadata::record>{};
        },
        [answer, done = std::move(done)](const result<void>& outcome) mutable {
          if (!outcome) return done({protocol::error_code::not_controller, outcome.error().detail});
          done(*answer);
        });
  });
}

}  // namespace jackdaw::broker
