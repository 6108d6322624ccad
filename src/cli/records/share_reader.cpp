// A member of a share group (KIP-932): heartbeats, a share session with each leader, acknowledgements.
#include <algorithm>
#include <boost/range/adaptor/reversed.hpp>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/protocol/messages/share_acknowledge.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "jackdaw/protocol/messages/share_group_heartbeat.hpp"
#include "kit/terminal.hpp"
#include "membership.hpp"
#include "record_output.hpp"
#include "subscription.hpp"

namespace jackdaw::cli {

using protocol::error_code;
using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

class share_reader {
 public:
  share_reader(context& ctx, const reading_options& options, const share_options& share, record_sink& sink)
      : ctx_(ctx),
        client_(ctx.client()),
        options_(options),
        share_(share),
        output_(ctx, options, sink, [this] { keep_alive(); }),
        directory_(client_),
        wanted_(ctx, options) {}

  reading_end run() {
    const auto done = attempt([this] { return read_until_enough(); });
    // The end of a session releases the records that weren't written out.
    for (const auto& [leader, session] : sessions_)
      std::ignore = attempt([&, to = leader] { acknowledge(to, last_epoch, {}); });
    if (epoch_ > 0) std::ignore = attempt([this] { send_heartbeat(last_epoch); });
    if (!done) throw failure(done.error());
    return *done;
  }

 private:
  using partition_data = protocol::share_fetch_response::partition_data;
  using acknowledged = protocol::share_acknowledge_request::acknowledge_topic;
  using verdicts = std::vector<protocol::share_acknowledge_request::acknowledgement_batch>;
  using partition_set = std::set<std::pair<uuid, partition_id>>;
  struct session_state {
    std::int32_t epoch = 0;
    partition_set partitions;
  };
  struct acquisition_locks {
    broker_id leader;
    std::vector<acknowledged> renewals;
    milliseconds renewal_interval{};
    clock::time_point next_renewal = clock::time_point::max();
  };
  static constexpr std::int32_t last_epoch = -1;             // of a member, and of a session
  static constexpr std::uint64_t fetched_records_max = 500;  // the default of max.poll.records

  bool is_enough() const {
    return records_ >= options_.count || unwritten_ || !output_.is_open() || options_.is_stopped();
  }
  std::string group_name() const { return "share " + group_named(options_.member.group); }

  reading_end read_until_enough() {
    for (auto last_record = clock::now(); !is_enough();) {
      const auto before = records_;
      wanted_.refresh();
      if (wanted_.is_known() && clock::now() >= next_heartbeat_) keep_membership();
      const auto by_leader = partitions_by_leader();
      if (by_leader.empty()) directory_.pause();
      for (const auto& [leader, partitions] : by_leader) {
        if (!is_enough()) fetch(leader, partitions, retry_pause / static_cast<int>(by_leader.size()));
      }
      if (records_ != before) {
        last_record = clock::now();
      } else if (options_.idle_limit && !unwritten_ && clock::now() - last_record >= *options_.idle_limit) {
        return reading_end::idle;
      }
    }
    if (unwritten_) throw *unwritten_;
    return records_ >= options_.count ? reading_end::counted : reading_end::stopped;
  }

  net::answer<protocol::share_group_heartbeat_response> send_heartbeat(std::int32_t epoch) {
    protocol::share_group_heartbeat_request request;
    request.group_id = options_.member.group;
    request.member_id = member_id_;
    request.member_epoch = epoch;
    if (epoch == 0)
      request.subscribed_topic_names.emplace(options_.member.topics.begin(), options_.member.topics.end());
    return ask_coordinator<protocol::share_group_heartbeat_response>(
        directory_, options_.member.group, [&](std::int16_t) { return request; },
        [](const auto& body) { return body.error_code; });
  }

  void keep_membership() {
    next_heartbeat_ = clock::now() + retry_pause;
    const auto answered = attempt([this] { return send_heartbeat(epoch_); });
    if (!answered && (answered.error().status == exit_status::unreachable || is_moving(answered.error().code))) return;
    if (!answered) throw failure(answered.error());
    const auto& body = answered->body;
    if (body.error_code == error_code::unknown_member_id || body.error_code == error_code::fenced_member_epoch) {
      epoch_ = 0;
      return assigned_.clear();
    }
    if (body.error_code != error_code::none) throw refused(group_name(), body.error_code, body.error_message);
    epoch_ = body.member_epoch;
    if (body.assignment) {
      assigned_.clear();
      for (const auto& topic : body.assignment->topic_partitions) {
        for (const partition_id p : topic.partitions) assigned_.emplace(topic.topic_id, p);
      }
    }
    // The first partitions come with a later heartbeat, once the coordinator has made their state.
    if (!assigned_.empty()) next_heartbeat_ = clock::now() + milliseconds(body.heartbeat_interval_ms);
  }

  void keep_alive() {
    if (clock::now() >= next_heartbeat_) keep_membership();
    if (clock::now() < locks_.next_renewal) return;
    locks_.next_renewal = clock::now() + locks_.renewal_interval;
    if (!acknowledge(locks_.leader, sessions_[locks_.leader].epoch++, locks_.renewals, true)) locks_ = {};
  }

  // Without renewal (KIP-1222), the broker would redeliver the records that wait for a slow pipe.
  void track_locks(broker_id leader, const net::answer<protocol::share_fetch_response>& response) {
    constexpr std::int16_t first_version_with_renewal = 2;
    locks_ = {};
    if (response.version < first_version_with_renewal) return;
    locks_.leader = leader;
    locks_.renewal_interval = milliseconds(response.body.acquisition_lock_timeout_ms / 3);
    locks_.next_renewal = clock::now() + locks_.renewal_interval;
    for (const auto& topic : response.body.responses) {
      for (const auto& data : topic.partitions)
        add_verdicts(locks_.renewals, topic.topic_id, data.partition_index,
                     uniform_verdicts(data, acknowledgement::renew));
    }
  }

  std::map<broker_id, partition_set> partitions_by_leader() {
    std::map<broker_id, partition_set> all;
    for (const auto& [id, p] : assigned_) {
      const auto* topic = client_.metadata().topic(id);
      const auto* known = topic != nullptr ? client_.metadata().partition(topic->name, p) : nullptr;
      if (known != nullptr && known->leader.value() >= 0) {
        all[known->leader].emplace(id, p);
      } else {
        client_.refresh_metadata_later();
      }
    }
    return all;
  }

  protocol::share_fetch_request fetch_request(const session_state& session, const partition_set& partitions,
                                              milliseconds wait) const {
    protocol::share_fetch_request request;
    request.group_id = options_.member.group;
    request.member_id = member_id_;
    request.share_session_epoch = session.epoch;
    request.max_wait_ms = static_cast<std::int32_t>(wait.count());
    request.min_bytes = options_.fetching.min_bytes;
    request.max_bytes = options_.fetching.max_bytes;
    request.max_records = static_cast<std::int32_t>(std::min(fetched_records_max, options_.count - records_));
    request.batch_size = request.max_records;
    for (const auto& [id, p] : partitions) {
      if (request.topics.empty() || request.topics.back().topic_id != id) request.topics.emplace_back().topic_id = id;
      request.topics.back().partitions.emplace_back().partition_index = p;
    }
    for (const auto& [id, p] : session.partitions) {
      if (partitions.contains({id, p})) continue;
      auto& forgotten = request.forgotten_topics_data.emplace_back();
      forgotten.topic_id = id;
      forgotten.partitions = {p};
    }
    return request;
  }

  // Throws unless a later fetch may succeed.
  void back_off(error_code code, std::optional<std::string_view> message) {
    if (!is_retriable(code)) throw refused(group_name(), code, message);
    wanted_.refresh_soon();
    directory_.pause();
  }

  void fetch(broker_id leader, const partition_set& partitions, milliseconds wait) {
    auto& session = sessions_[leader];
    const auto answered =
        client_.call<protocol::share_fetch_response>(fetch_request(session, partitions, wait), leader);
    if (!answered || answered->body.error_code != error_code::none) {
      sessions_.erase(leader);
      if (answered) return back_off(answered->body.error_code, answered->body.error_message);
      if (answered.error().code != errc::closed && answered.error().code != errc::timed_out)
        throw failure(answered.error());
      return back_off(error_code::network_exception, {});
    }
    session = {session.epoch + 1, partitions};
    track_locks(leader, *answered);
    std::vector<acknowledged> handled;
    const partition_data* failed = nullptr;
    for (const auto& topic : answered->body.responses) {
      const auto* known = client_.metadata().topic(topic.topic_id);
      const std::string name = known != nullptr ? known->name : "";  // a heartbeat can refresh the metadata
      for (const auto& data : topic.partitions) {
        if (data.error_code != error_code::none) failed = &data;
        if (!name.empty()) add_verdicts(handled, topic.topic_id, data.partition_index, hand_out(name, data));
      }
    }
    output_.flush();
    release_last(handled, await_delivery());
    if (!handled.empty() && !acknowledge(leader, session.epoch++, std::move(handled))) sessions_.erase(leader);
    if (failed != nullptr) back_off(failed->error_code, failed->error_message);
  }

  // Returns how many of the latest records to release. An acknowledgment is final, so it waits for the pipe's reader,
  // unless that reader may itself be waiting for this process to reach a limit and exit.
  std::size_t await_delivery() {
    const bool has_limit = options_.idle_limit || options_.count != std::numeric_limits<std::uint64_t>::max();
    if (has_limit && !options_.is_stopped() && !is_output_abandoned()) return output_.unwritten_records();
    output_.drain_pipe();
    // A reader that exited early has probably discarded its own input buffer too.
    if (output_.unread_records() != 0 && is_output_abandoned()) return std::numeric_limits<std::size_t>::max();
    return std::max(output_.unwritten_records(), output_.unread_records());
  }

  static verdicts uniform_verdicts(const partition_data& data, acknowledgement type) {
    verdicts all;
    for (const auto& range : data.acquired_records) {
      auto& batch = all.emplace_back();
      batch.first_offset = range.first_offset;
      batch.last_offset = range.last_offset;
      batch.acknowledge_types.assign(
          static_cast<std::size_t>(range.last_offset.value() - range.first_offset.value() + 1),
          static_cast<std::int8_t>(type));
    }
    return all;
  }

  static void add_verdicts(std::vector<acknowledged>& topics, uuid topic, partition_id index, verdicts batches) {
    if (batches.empty()) return;
    if (topics.empty() || topics.back().topic_id != topic) topics.emplace_back().topic_id = topic;
    auto& partition = topics.back().partitions.emplace_back();
    partition.partition_index = index;
    partition.acknowledgement_batches = std::move(batches);
  }

  // Releases the last `count` records that were accepted or rejected.
  static void release_last(std::vector<acknowledged>& topics, std::size_t count) {
    for (auto& topic : boost::adaptors::reverse(topics)) {
      for (auto& partition : boost::adaptors::reverse(topic.partitions))
        release_last(partition.acknowledgement_batches, count);
    }
  }

  static void release_last(verdicts& batches, std::size_t& count) {
    constexpr auto release = static_cast<std::int8_t>(acknowledgement::release);
    for (auto& batch : boost::adaptors::reverse(batches)) {
      for (auto& type : boost::adaptors::reverse(batch.acknowledge_types)) {
        if (count == 0) return;
        if (type != static_cast<std::int8_t>(acknowledgement::gap) && std::exchange(type, release) != release) --count;
      }
    }
  }

  // A verdict for each acquired offset. An answer has whole batches, also with records that other members hold.
  verdicts hand_out(std::string_view topic, const partition_data& data) {
    auto all = uniform_verdicts(data, acknowledgement::gap);
    std::size_t at = 0;
    protocol::batch_iterator batches(data.records.bytes());
    while (const auto batch = need(batches.next())) {
      need(protocol::validate(*batch));
      if (batch->is_control()) continue;
      need(records_of_batch_.open(*batch));
      for (protocol::record_view record; need(records_of_batch_.next(record));) {
        while (at < all.size() && all[at].last_offset < record.offset) ++at;
        if (at == all.size() || record.offset < all[at].first_offset) continue;
        const auto verdict = deliver(
            {topic, data.partition_index, record, batch->timestamp_type(), data.acquired_records[at].delivery_count});
        all[at].acknowledge_types[static_cast<std::size_t>(record.offset.value() - all[at].first_offset.value())] =
            static_cast<std::int8_t>(verdict);
      }
    }
    return all;
  }

  acknowledgement deliver(const read_record& record) {
    if (is_enough()) return acknowledgement::release;
    const auto added = attempt([&] { output_.add(record); });
    ++records_;
    if (added) return share_.verdict;
    if (share_.rejects_failed) {
      ctx_.warn("rejected: " + added.error().text);
      return acknowledgement::reject;
    }
    unwritten_ = added.error();
    return acknowledgement::release;
  }

  // False when the session is lost.
  bool acknowledge(broker_id leader, std::int32_t epoch, std::vector<acknowledged> topics, bool is_renewal = false) {
    protocol::share_acknowledge_request request;
    request.group_id = options_.member.group;
    request.member_id = member_id_;
    request.share_session_epoch = epoch;
    request.topics = std::move(topics);
    request.is_renew_ack = is_renewal;
    const auto answered = client_.call<protocol::share_acknowledge_response>(request, leader);
    auto code = answered ? answered->body.error_code : error_code::network_exception;
    const bool has_session = code == error_code::none;
    for (std::size_t i = 0; has_session && i < answered->body.responses.size(); ++i) {
      for (const auto& p : answered->body.responses[i].partitions) {
        if (p.error_code != error_code::none) code = p.error_code;
      }
    }
    if (code != error_code::none && !request.topics.empty())
      ctx_.warn("acknowledgment failed, so some records will be redelivered: " + refused(group_name(), code).text);
    return has_session;
  }

  context& ctx_;
  net::client& client_;
  const reading_options& options_;
  share_options share_;
  record_output output_;
  coordinators directory_;
  subscription wanted_;
  std::string member_id_ = new_member_id();
  std::int32_t epoch_ = 0;
  clock::time_point next_heartbeat_{};
  partition_set assigned_;
  std::map<broker_id, session_state> sessions_;
  acquisition_locks locks_;  // of the records being written
  protocol::record_reader records_of_batch_;
  std::uint64_t records_ = 0;
  std::optional<failure> unwritten_;  // what the sink has failed with
};

}  // namespace

reading_end read_shared(context& ctx, const reading_options& options, const share_options& share, record_sink& sink) {
  return share_reader(ctx, options, share, sink).run();
}

}  // namespace jackdaw::cli
