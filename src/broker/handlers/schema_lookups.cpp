#include "schema_lookups.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "dead_letter_queue.hpp"
#include "entry/own_requests.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "partitions/topic_settings.hpp"
#include "quorum/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using protocol::describe_quorum_request;
using protocol::describe_quorum_response;
using protocol::error_code;

constexpr std::int16_t quorum_version = 0;
// The partition takes no other batch during a lookup, so nothing here may take long.
constexpr duration catching_up_max = std::chrono::seconds(5);
constexpr duration first_look_again = std::chrono::milliseconds(1);
constexpr duration letters_take_max = std::chrono::seconds(5);
constexpr duration first_letter_pause = std::chrono::milliseconds(100);
constexpr int letter_tries_max = 6;

using table_function = unique_function<void(schema_sources::table_ptr)>;

// The newest committed index of the metadata log; nothing without an active controller.
void ask_committed(shard_state& shard, unique_function<void(std::optional<raft_index>)> done) {
  describe_quorum_request asked;
  auto& topic = asked.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back().partition_index = partition_id{0};
  ask_here(shard, {}, quorum_version, protocol::message_ref::of(asked),
           [done = std::move(done)](bytes_view frame) mutable {
             const auto answer = protocol::decode_response<describe_quorum_response>(frame, quorum_version);
             const bool is_there =
                 answer && answer->body.topics.size() == 1 && answer->body.topics[0].partitions.size() == 1;
             if (!is_there || answer->body.topics[0].partitions[0].error_code != error_code::none)
               return done(std::nullopt);
             done(raft_index{answer->body.topics[0].partitions[0].high_watermark.value()});
           });
}

// Runs on shard 0: hands over the registry once its state has reached `at_least`.
void share_registry(shard_state& control_shard, raft_index at_least, time_point until, duration pause,
                    table_function done) {
  const auto* self = control_shard.metadata.get();
  if (self != nullptr && self->committed()->position().index >= at_least)
    return done(std::make_shared<const registry::registry_table>(control_shard.metadata->state().schemas().share()));
  if (self == nullptr || control_shard.now.steady >= until) return done(nullptr);
  control_shard.timers.schedule(control_shard.now.steady + pause,
                                [&control_shard, at_least, until, pause, done = std::move(done)]() mutable {
                                  share_registry(control_shard, at_least, until, 2 * pause, std::move(done));
                                });
}

// The letters of one batch, on their way.
struct letters_on_way {
  std::string queue;
  schema_check::place from;
  letter_batches batches;
  std::size_t next = 0;
  int tries = 0;
  timer_queue::handle deadline{};
  unique_function<void(result<void>)> done;  // empty once it was called
};
using letters_ptr = std::shared_ptr<letters_on_way>;

class schema_lookups final : public schema_sources {
 public:
  explicit schema_lookups(shard_state& shard) : shard_(shard) {}

  void fetch_registry(bool all_committed, table_function done) override {
    if (!all_committed) return fetch_from(raft_index{0}, std::move(done));
    ask_committed(shard_, [this, done = std::move(done)](std::optional<raft_index> committed) mutable {
      committed ? fetch_from(*committed, std::move(done)) : done(nullptr);
    });
  }

  void write_letters(const std::string& to, const schema_check::place& from, letter_batches letters,
                     unique_function<void(result<void>)> done) override {
    auto l = std::make_shared<letters_on_way>();
    l->queue = to;
    l->from = from;
    l->batches = std::move(letters);
    l->done = std::move(done);
    l->deadline = shard_.timers.schedule(shard_.now.steady + letters_take_max,
                                         [this, l] { end(l, fail(errc::busy, "it took too long")); });
    write(l);
  }

 private:
  void fetch_from(raft_index at_least, table_function done) {
    shard_.env.post(control_shard_id, [at_least, to = shard_.id(), done = std::move(done)](broker::shard& s) mutable {
      auto& control_shard = s.state();
      share_registry(control_shard, at_least, control_shard.now.steady + catching_up_max, first_look_again,
                     [&control_shard, to, done = std::move(done)](table_ptr table) mutable {
                       control_shard.env.post(to, [done = std::move(done), table = std::move(table)](
                                                      broker::shard&) mutable { done(std::move(table)); });
                     });
    });
  }

  void write(const letters_ptr& l) {
    if (!l->done) return;
    if (l->next == l->batches.size()) return end(l, {});
    const auto* queue = shard_.image->find_topic(l->queue);
    if (queue == nullptr) return create(l);
    const auto layers = layers_for_topic(*shard_.image, shard_.config(), l->queue);
    if (effective_record_validation(layers).is_on())
      return end(l, fail(errc::invalid_argument, "it validates schemas itself"));
    // Without ACLs the producer may write there anyway.
    if ((shard_.access.is_enforced || shard_.has_authorizer()) && !takes_dead_letters(shard_, l->queue))
      return end(
          l, fail(errc::invalid_argument, "its owner has to allow that by errors.deadletterqueue.group.enable=true"));
    const partition_id to{l->from.partition.value() % queue->partition_count()};
    write_to_queue(shard_, *queue, to, l->batches[l->next], [this, l](error_code code) {
      if (code != error_code::none) return failed(l, code);
      ++l->next;
      l->tries = 0;
      write(l);
    });
  }

  void create(const letters_ptr& l) {
    if (!may_create_queues(shard_)) {
      return end(l, fail(errc::invalid_argument,
                         "there is no such topic, and errors.deadletterqueue.auto.create.topics.enable is false"));
    }
    create_queue(shard_, l->queue, [this, l](error_code code) {
      const bool is_there = code == error_code::none || code == error_code::topic_already_exists;
      is_there&& shard_.image->find_topic(l->queue) != nullptr ? write(l) : failed(l, code);
    });
  }

  // Most causes of a failed write pass: a new leader is elected, or replicas come back.
  void failed(const letters_ptr& l, error_code code) {
    if (!l->done) return;
    const std::string why(protocol::name_of(code));
    const bool is_final = code == error_code::message_too_large || code == error_code::invalid_record ||
                          code == error_code::invalid_topic_exception || code == error_code::record_list_too_large ||
                          code == error_code::invalid_timestamp || code == error_code::policy_violation;
    if (is_final) return end(l, fail(errc::invalid_argument, why));
    if (++l->tries == letter_tries_max) return end(l, fail(errc::busy, why));
    shard_.timers.schedule(shard_.now.steady + first_letter_pause * (1 << l->tries), [this, l] { write(l); });
  }

  void end(const letters_ptr& l, const result<void>& outcome) {
    if (!l->done) return;
    shard_.timers.cancel(l->deadline);
    auto done = std::exchange(l->done, {});
    done(outcome);
  }

  shard_state& shard_;
};

}  // namespace

std::unique_ptr<schema_sources> make_schema_sources(shard_state& shard) {
  return std::make_unique<schema_lookups>(shard);
}

}  // namespace jackdaw::broker
