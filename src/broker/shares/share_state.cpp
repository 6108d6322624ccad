// ReadShareGroupState and WriteShareGroupState (KIP-932): what leaders of partitions ask the coordinator of share
// groups, which keeps each group's progress.
#include "jackdaw/protocol/messages/read_share_group_state.hpp"
#include "jackdaw/protocol/messages/write_share_group_state.hpp"

#include "handlers/ask_coordinator.hpp"
#include "handlers/known_partitions.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::rows_answer;
using coordinator::share_progress_answer;
using metadata::share_partition_change;
using protocol::error_code;

}  // namespace

void handle_read_share_group_state(request_ptr r) {
  protocol::read_share_group_state_request asked;
  if (!r->decode(asked)) return;
  std::vector<share_partition_change> partitions;
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, const auto& entry) {
    auto& to = partitions.emplace_back();
    to.topic = name.topic_id;
    to.partition = name.partition;
    to.leader_epoch = entry.leader_epoch;
  });
  ask_of<&coordinator::group_coordinator::share, share_progress_answer>(
      std::move(r),
      [group = std::string(asked.group_id), partitions = std::move(partitions)](
          coordinator::share_requests& shares, coordinator::waiter w, now_t, auto& effects) mutable {
        shares.begin_to_lead(group, partitions, w, effects);
      },
      [asked](request& it, const share_progress_answer& a) {
        protocol::read_share_group_state_response message;
        protocol::answer_partitions(asked, message, [&a](auto& row, std::size_t i) {
          row.error_code = a.error;
          if (a.error != error_code::none) return;
          const auto& found = a.rows.at(i);
          row.error_code = found.error;
          row.state_epoch = found.state.state_epoch;
          row.start_offset = found.state.start;
          for (const auto& b : found.state.batches)
            row.state_batches.push_back({b.first, b.last, static_cast<std::int8_t>(b.state), b.delivery_count, {}});
        });
        it.respond(message);
      });
}

namespace {

// False if the batches are invalid.
bool copy_batches(const protocol::write_share_group_state_request::partition_data& from, share_partition_change& to) {
  offset end{0};
  for (const auto& b : from.state_batches) {
    const bool fits = b.first_offset >= end && b.last_offset >= b.first_offset && b.last_offset.value() < INT64_MAX &&
                      b.delivery_state >= 0 && b.delivery_state <= 4 && b.delivery_count >= 0;
    if (!fits) return false;
    end = b.last_offset + 1;
    to.batches.push_back(
        {b.first_offset, b.last_offset, static_cast<metadata::share_record_state>(b.delivery_state), b.delivery_count});
  }
  return true;
}

void answer_written(request& r, const protocol::write_share_group_state_request& asked, const rows_answer& a) {
  protocol::write_share_group_state_response message;
  protocol::answer_partitions(asked, message, [&a](auto& row, std::size_t i) { row.error_code = error_of_row(a, i); });
  r.respond(message);
}

}  // namespace

void handle_write_share_group_state(request_ptr r) {
  protocol::write_share_group_state_request asked;
  if (!r->decode(asked)) return;
  std::vector<share_partition_change> changes;
  bool are_valid = true;
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, const auto& entry) {
    auto& to = changes.emplace_back();
    to.topic = name.topic_id;
    to.partition = name.partition;
    to.state_epoch = entry.state_epoch;
    to.leader_epoch = entry.leader_epoch;
    to.start = entry.start_offset;
    to.complete_count = entry.delivery_complete_count;
    are_valid = are_valid && copy_batches(entry, to);
  });
  if (!are_valid) return answer_written(*r, asked, {error_code::invalid_request, {}});
  ask_of<&coordinator::group_coordinator::share, rows_answer>(
      std::move(r),
      [group = std::string(asked.group_id), changes = std::move(changes)](
          coordinator::share_requests& shares, coordinator::waiter w, now_t, auto& effects) mutable {
        shares.write(group, std::move(changes), w, effects);
      },
      [asked](request& it, const rows_answer& a) { answer_written(it, asked, a); });
}

}  // namespace jackdaw::broker
