#include "membership.hpp"

#include <algorithm>
#include <random>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/net/client_group.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"

namespace jackdaw::cli {

using protocol::error_code;
using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

class classic_membership : public membership {
 public:
  classic_membership(net::client& client, net::group_member_options options) : group_(client, std::move(options)) {}

  result<void> step(unique_function<net::group_positions()>& positions) override { return group_.step(positions); }
  milliseconds wait(milliseconds most) const override { return group_.wait(most); }
  void heartbeat() override { group_.heartbeat(); }
  void stop() override { group_.stop(); }
  bool is_over() const override { return group_.is_over(); }
  bool may_read() const override { return group_.member().may_read(); }
  const net::assigned_partitions& assigned() const override { return group_.member().assigned(); }
  std::uint64_t assignment_count() const override { return group_.member().assignment_count(); }
  std::int32_t generation() const override { return group_.member().generation(); }
  bool subscribe(std::vector<std::string> topics) override {
    return group_.member().subscribe(std::move(topics), clock::now());
  }
  void commit_soon() override { group_.member().commit_soon(); }
  net::group_positions take_confirmed() override { return group_.member().take_confirmed(); }

 private:
  net::client_group group_;
};

// KIP-848. No request of this protocol waits for other members, so each is waited for.
class heartbeat_membership : public membership {
 public:
  heartbeat_membership(net::client& client, net::group_member_options options, std::string assignor)
      : directory_(client), options_(std::move(options)), assignor_(std::move(assignor)) {}

  result<void> step(unique_function<net::group_positions()>& positions) override {
    const auto done = attempt([&] {
      if (is_stopping_) return leave(positions);
      if (clock::now() >= next_heartbeat_) keep_alive();
      if (std::exchange(is_reconcile_due_, false) && target_) reconcile(positions);
      if (clock::now() >= next_commit_) commit(positions());
    });
    if (done) return {};
    const bool is_silent = done.error().status == exit_status::unreachable || is_moving(done.error().code);
    if (!is_silent || is_stopping_) return fail(errc::invalid_argument, done.error().text);
    next_heartbeat_ = next_commit_ = clock::now() + retry_pause;
    if (clock::now() >= session_end_) lose();
    return {};
  }

  // A permanent error recurs in step(), which reports it.
  void heartbeat() override {
    if (epoch_ == 0 || clock::now() < next_heartbeat_) return;
    if (!attempt([this] { keep_alive(); })) next_heartbeat_ = clock::now() + retry_pause;
  }

  milliseconds wait(milliseconds most) const override {
    return std::clamp(std::chrono::ceil<milliseconds>(std::min(next_heartbeat_, next_commit_) - clock::now()),
                      milliseconds(0), most);
  }
  void stop() override { is_stopping_ = true; }
  bool is_over() const override { return is_stopping_ && epoch_ == 0; }
  bool may_read() const override { return epoch_ > 0 && !is_stopping_; }
  const net::assigned_partitions& assigned() const override { return assigned_; }
  std::uint64_t assignment_count() const override { return assignment_count_; }
  std::int32_t generation() const override { return epoch_; }
  bool subscribe(std::vector<std::string> topics) override {
    options_.topics = std::move(topics);
    next_heartbeat_ = {};
    return true;
  }
  void commit_soon() override { next_commit_ = {}; }
  net::group_positions take_confirmed() override { return std::exchange(confirmed_, {}); }

 private:
  using heartbeat_response = protocol::consumer_group_heartbeat_response;

  net::answer<heartbeat_response> send_heartbeat(std::int32_t epoch) {
    protocol::consumer_group_heartbeat_request request;
    request.group_id = options_.group;
    request.member_id = member_id_;
    request.member_epoch = epoch;
    if (!options_.instance_id.empty()) request.instance_id = options_.instance_id;
    if (!assignor_.empty()) request.server_assignor = assignor_;
    request.rebalance_timeout_ms = static_cast<std::int32_t>(options_.rebalance_timeout.count());
    request.subscribed_topic_names.emplace(options_.topics.begin(), options_.topics.end());
    request.topic_partitions = owned_;
    return ask_coordinator<heartbeat_response>(
        directory_, options_.group, [&](std::int16_t) { return request; },
        [](const auto& body) { return body.error_code; });
  }

  void keep_alive() {
    const auto answered = send_heartbeat(epoch_);
    const auto& body = answered.body;
    if (body.error_code == error_code::unknown_member_id || body.error_code == error_code::fenced_member_epoch)
      return lose();
    if (body.error_code != error_code::none)
      throw refused(group_named(options_.group), body.error_code, body.error_message);
    if (body.member_id) member_id_ = *body.member_id;
    epoch_ = body.member_epoch;
    session_end_ = clock::now() + options_.session_timeout;
    if (body.assignment) target_ = body.assignment->topic_partitions;
    next_heartbeat_ = clock::now() + (assigned_.empty() ? retry_pause : milliseconds(body.heartbeat_interval_ms));
    is_reconcile_due_ = true;
  }

  // The next heartbeat tells what is owned, and so hands the other partitions on: their offsets are committed before.
  void reconcile(unique_function<net::group_positions()>& positions) {
    auto& client = directory_.client();
    need(client.refresh_metadata(options_.topics));
    net::assigned_partitions next;
    decltype(owned_) owned;
    for (const auto& entry : *target_) {
      const auto* topic = client.metadata().topic(entry.topic_id);
      if (topic == nullptr) return;  // looked up again after the next heartbeat
      if (entry.partitions.empty()) continue;
      std::ranges::sort(next[topic->name] = entry.partitions);
      owned.emplace_back().topic_id = entry.topic_id;
      owned.back().partitions = entry.partitions;
    }
    if (next != assigned_) {
      commit(positions());
      set_assigned(std::move(next));
      next_heartbeat_ = {};
    }
    owned_ = std::move(owned);
    target_.reset();
  }

  void set_assigned(net::assigned_partitions next) {
    assigned_ = std::move(next);
    committed_.clear();
    ++assignment_count_;
  }

  // Others own the partitions now: nothing may be committed any more.
  void lose() {
    epoch_ = 0;
    owned_.clear();
    target_.reset();
    if (!assigned_.empty()) set_assigned({});
  }

  void commit(const net::group_positions& positions) {
    next_commit_ = clock::now() + options_.commit_interval;
    if (assigned_.empty() || positions.empty() || positions == committed_) return;
    protocol::offset_commit_request request;
    request.group_id = options_.group;
    request.generation_id_or_member_epoch = epoch_;
    request.member_id = member_id_;
    for (const auto& [place, at] : positions) {
      if (request.topics.empty() || request.topics.back().name != place.first)
        request.topics.emplace_back().name = place.first;
      auto& p = request.topics.back().partitions.emplace_back();
      p.partition_index = place.second;
      p.committed_offset = at;
    }
    const auto first_error = [](const protocol::offset_commit_response& body) {
      for (const auto& topic : body.topics) {
        for (const auto& p : topic.partitions) {
          if (p.error_code != error_code::none) return p.error_code;
        }
      }
      return error_code::none;
    };
    const auto code = first_error(ask_coordinator<protocol::offset_commit_response>(
                                      directory_, options_.group, [&](std::int16_t) { return request; }, first_error,
                                      net::group_member::commit_version_max)
                                      .body);
    if (code == error_code::none) {
      confirmed_ = committed_ = positions;
    } else if (code != error_code::stale_member_epoch && code != error_code::unknown_member_id && !is_retriable(code)) {
      throw refused(group_named(options_.group), code);
    }
  }

  void leave(unique_function<net::group_positions()>& positions) {
    constexpr std::int32_t leaving_epoch = -1;
    constexpr std::int32_t pausing_epoch = -2;  // a static member keeps its partitions
    if (epoch_ == 0) return;
    const auto committed = attempt([&] { commit(positions()); });
    lose();
    send_heartbeat(options_.instance_id.empty() ? leaving_epoch : pausing_epoch);
    if (!committed) throw failure(committed.error());
  }

  coordinators directory_;
  net::group_member_options options_;
  std::string assignor_;
  std::string member_id_ = new_member_id();
  std::int32_t epoch_ = 0;
  bool is_stopping_ = false;
  bool is_reconcile_due_ = false;
  std::optional<std::vector<heartbeat_response::topic_partitions_entry>> target_;  // told, and not yet owned
  std::vector<protocol::consumer_group_heartbeat_request::topic_partitions_entry> owned_;
  net::assigned_partitions assigned_;
  std::uint64_t assignment_count_ = 0;
  net::group_positions committed_;
  net::group_positions confirmed_;
  clock::time_point next_heartbeat_{};
  clock::time_point next_commit_{};
  clock::time_point session_end_{};
};

}  // namespace

std::unique_ptr<membership> join_group(net::client& client, net::group_member_options options,
                                       const std::optional<std::string>& assignor) {
  if (assignor) return std::make_unique<heartbeat_membership>(client, std::move(options), *assignor);
  return std::make_unique<classic_membership>(client, std::move(options));
}

std::string new_member_id() {
  std::random_device device;
  std::uniform_int_distribution<std::uint64_t> any;
  return to_string(uuid{any(device), any(device)});
}

}  // namespace jackdaw::cli
