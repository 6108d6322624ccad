#include "broker_registrar.hpp"

#include "first_users.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/silent_brokers.hpp"
#include "jackdaw/controller/walks.hpp"
#include "jackdaw/raft/partial_copies.hpp"
#include "peer_liveness.hpp"

namespace jackdaw::broker {

void broker_registrar::on_request(const broker_request& request, answer_function done) {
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

broker_answer unsupported_release_response() {
  return {protocol::error_code::unsupported_version,
          "Unsupported release: this broker runs " + std::string(unsupported_release_reason)};
}

std::optional<broker_answer> release_rejection(release_prober& prober, const registration_request& request) {
  const auto& registration = request.registration;
  metadata::broker_registered broker;
  broker.id = registration.id;
  broker.incarnation = registration.incarnation;
  broker.endpoints = registration.endpoints;
  broker.node_listener = registration.node_listener;
  broker.features = registration.features;
  if (is_outdated_registration(broker)) return unsupported_release_response();
  const auto probe = prober.on_registration(broker);
  if (probe == probe_result::outdated) return unsupported_release_response();
  // A broker retries this error without logging it, but it sends an update of its registration only once.
  if (probe == probe_result::pending && !request.is_complement)
    return broker_answer{protocol::error_code::not_controller, "the controller is checking this broker's release"};
  return std::nullopt;
}

}  // namespace

void broker_registrar::submit(decide_function decide, unique_function<void(result<void>)> done) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  roles_->submit(std::move(decide), std::move(done));
}

void broker_registrar::on(const registration_request& request, answer_function done) {
  if (const auto rejection = release_rejection(quorum_.prober(), request)) return done(*rejection);
  liveness_.mark_alive(request.registration.id);
  auto decided = std::make_shared<controller::registered>();
  submit(
      [request, decided, epoch = roles_->controller.next_broker_epoch(), &config = shard_.config(),
       &users = first_users_, &session_key = roles_->controller.new_session_key(),
       &watch = roles_->watch](const metadata::image& image, random_source& random) {
        std::vector<metadata::record> records;
        if (!image.cluster_id().empty() && image.cluster_id() != request.cluster_id) {
          decided->outcome = controller::refuse(
              protocol::error_code::inconsistent_cluster_id,
              "Cluster ID mismatch: the broker has " + request.cluster_id + ", expected " + image.cluster_id());
          return records;
        }
        // The broker asked again before it saw that it is registered, or to update its registration.
        const auto* known = image.find_broker(request.registration.id);
        if (known != nullptr && known->incarnation == request.registration.incarnation) {
          decided->epoch = known->epoch;
          auto more = *known;
          if (controller::update_registration(more, request.registration)) records.emplace_back(std::move(more));
          return records;
        }
        if (request.is_complement) return records;  // another process has taken over its id
        if (image.cluster_id().empty()) {
          records = controller::records_of_new_cluster(request.cluster_id, config, session_key);
          const auto initial = records_of_initial_credential(config, random).value();  // validated at startup
          records.insert(records.end(), initial.begin(), initial.end());
          records.insert(records.end(), users.begin(), users.end());
        }
        auto made = controller::register_broker(image, request.registration, epoch, watch.has_double(image, request));
        *decided = std::move(made.reply);
        for (auto& r : made.records) records.push_back(std::move(r));
        return records;
      },
      [this, id = request.registration.id, decided, done = std::move(done)](const result<void>& outcome) mutable {
        auto answer = to_answer(decided->outcome, outcome);
        // A broker that started without a metadata log could not respond: it did not know this controller's address.
        if (answer.error == protocol::error_code::none) liveness_.broker_calls().fail_calls_to(id);
        if (answer.error == protocol::error_code::none) answer.epoch = decided->epoch;
        done(answer);
      });
}

void broker_registrar::on(const heartbeat_request& request, answer_function done) {
  // A broker that registered with an earlier controller must not be unfenced. A heartbeat without an epoch only asks
  // whether the broker is fenced, and it must learn that to stop serving.
  if (const auto* b = state_.committed()->find_broker(request.id);
      b != nullptr && request.epoch != broker_epoch{} && quorum_.releases().is_rejected(b->id, b->incarnation))
    return done(unsupported_release_response());
  liveness_.mark_alive(request.id);
  if (request.wants_shutdown) return shut_down(request, std::move(done));
  auto verdict = std::make_shared<controller::verdict>();
  submit(
      [request, verdict, is_caught_up = roles_->watch.is_caught_up(request.id, request.seen),
       &config = shard_.config()](const metadata::image& image, random_source&) {
        const auto* known = image.find_broker(request.id);
        if (!is_caught_up && known != nullptr && known->epoch == request.epoch) return std::vector<metadata::record>{};
        auto back = controller::take_back_broker(image, request.id, request.epoch);
        if (!back.records.empty()) return std::move(back.records);
        auto decided = controller::unfence_broker(image, config, request.id, request.epoch);
        *verdict = std::move(decided.reply);
        return std::move(decided.records);
      },
      [this, verdict, request, done = std::move(done)](const result<void>& outcome) mutable {
        auto answer = to_answer(*verdict, outcome);
        const auto* broker = state_.committed()->find_broker(request.id);
        // A stale broker that keeps some leaderships is marked as shutting down (controller::fence_stale_broker).
        answer.is_fenced = broker == nullptr || broker->fenced || (broker->shutting_down && !broker->unreachable);
        // Only for the query of self_fencing, which needs to know whether any leadership remains.
        answer.may_shut_down =
            request.epoch == broker_epoch{} && answer.is_fenced && broker != nullptr && !broker->fenced;
        done(answer);
      });
}

// The broker may end when it leads no partition that another broker could take over.
void broker_registrar::shut_down(const heartbeat_request& request, answer_function done) {
  // Its announcement uses another connection, and can arrive later.
  if (const auto* b = state_.committed()->find_broker(request.id); b != nullptr && b->epoch == request.epoch)
    liveness_.peer_stopping(b->id, b->incarnation);
  auto decided = std::make_shared<std::pair<controller::verdict, bool>>();
  const bool has_full_copy = raft::keeps_full_copy(quorum_.raft()->followers(), request.id);
  roles_->submit_planned(
      [request, decided, has_full_copy](const metadata::image& image, random_source&) {
        auto begun = controller::begin_shutdown(image, request.id, request.epoch, has_full_copy);
        *decided = {std::move(begun.reply), begun.records.empty()};
        return std::move(begun.records);
      },
      [this, decided, id = request.id, done = std::move(done)](const result<void>& outcome) mutable {
        const auto& [verdict, is_repeated] = *decided;
        // With many partitions, a walk takes longer than the heartbeat interval, and would never end if each one
        // restarted it.
        if (!outcome || !roles_ || (is_repeated && roles_->watch.is_walking()))
          return done(to_answer(verdict, outcome));
        respond_when_moved(id, to_answer(verdict, outcome), std::move(done));
      });
}

void broker_registrar::respond_when_moved(broker_id id, const broker_answer& begun, answer_function done) {
  auto answer = std::make_shared<broker_answer>(begun);
  roles_->watch.when_in_line([this, answer, id, done = std::move(done)]() mutable {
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
