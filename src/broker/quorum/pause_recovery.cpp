#include "pause_recovery.hpp"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"

namespace jackdaw::broker {
namespace {

using protocol::describe_quorum_request;
using protocol::describe_quorum_response;

constexpr duration next_question_after = std::chrono::milliseconds(100);
constexpr duration pause_recovery_at_most = std::chrono::seconds(5);
constexpr std::int16_t describe_version = 1;

std::vector<std::byte> question() {
  describe_quorum_request asked;
  auto& topic = asked.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back().partition_index = partition_id{0};
  protocol::request_header header;
  header.api_version = describe_version;
  auto frame = protocol::encode_request_frame(std::move(header), asked);
  JD_ASSERT(frame);
  return std::move(*frame);
}

// The last committed entry. Nothing: the node that answered isn't the active controller.
std::optional<raft_index> committed_by(bytes_view answer) {
  const auto decoded = protocol::decode_response<describe_quorum_response>(answer, describe_version);
  if (!decoded || decoded->body.error_code != protocol::error_code::none || decoded->body.topics.size() != 1)
    return std::nullopt;
  const auto& partitions = decoded->body.topics.front().partitions;
  if (partitions.size() != 1 || partitions.front().error_code != protocol::error_code::none) return std::nullopt;
  return raft_index{partitions.front().high_watermark.value()};
}

}  // namespace

void pause_recovery::begin(std::string why) {
  ++number_;
  is_over_ = was_in_vain_ = false;
  began_ = shard_.now.steady;
  why_ = std::move(why);
  ask();
}

void pause_recovery::when_over(unique_function<void()> done) {
  if (is_over_) return done();
  waiting_.push_back(std::move(done));
}

void pause_recovery::ask() {
  shard_.timers.cancel(again_);
  const auto* raft = quorum_.raft();
  was_in_vain_ = raft == nullptr || shard_.now.steady >= began_ + pause_recovery_at_most;
  if (was_in_vain_) return end();
  // A leader that was replaced meanwhile hears of that, or hears from no majority, within an election timeout.
  const bool is_confirmed =
      raft->voters().voters.size() == 1 || shard_.now.steady > began_ + quorum_.election_timeout();
  if (raft->is_leader() && is_confirmed) return committed_up_to(raft->commit_index());
  again_ = shard_.timers.schedule(shard_.now.steady + next_question_after, [this] { ask(); });
  if (raft->is_leader()) {
    return confirm_([this, asked = number_](const result<void>& outcome) {
      if (outcome && !is_over_ && asked == number_) end();
    });
  }
  if (const auto leader = quorum_.address_of(raft->leader())) ask(*leader);
}

void pause_recovery::ask(const peer_address& leader) {
  shard_.env.call_peer(
      leader, peer_lane::forward, question(),
      [this, asked = number_, alive = std::weak_ptr(alive_)](const result<std::shared_ptr<buffer>>& came) {
        if (!came || alive.expired() || is_over_ || asked != number_) return;
        if (const auto index = committed_by((*came)->view())) committed_up_to(*index);
      });
}

void pause_recovery::committed_up_to(raft_index index) {
  when_published_(index, [this, asked = number_] {
    if (!is_over_ && asked == number_) end();
  });
}

void pause_recovery::end() {
  shard_.timers.cancel(again_);
  is_over_ = true;
  const auto ms = [](duration d) { return std::chrono::duration_cast<std::chrono::milliseconds>(d).count(); };
  shard_.log(log_level::warning,
             fmt::format("{}; its clients waited {} ms, {}", why_, ms(shard_.now.steady - began_),
                         was_in_vain_ ? "and are served by what it knew before, since no controller answers"
                                      : "until it knew what the cluster had decided meanwhile"));
  for (auto& done : std::exchange(waiting_, {})) done();
}

}  // namespace jackdaw::broker
