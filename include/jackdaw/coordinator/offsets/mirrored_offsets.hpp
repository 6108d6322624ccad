// MirrorOffsets: stores the committed offsets of a link's source without overwriting progress made in this cluster.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/protocol/messages/mirror_offsets.hpp"

namespace jackdaw::coordinator {

// Executes one request in steps, so that the caller can yield between them.
class offset_mirroring {
 public:
  using conflict = protocol::mirror_offsets_response::offset_conflict;

  // The request's frame must outlive this object and its results.
  explicit offset_mirroring(protocol::mirror_offsets_request request)
      : request_(std::move(request)),
        is_rewinding_((request_.rewind_to_forks && !request_.validate_only) || !request_.rewinds.empty()) {}

  // Handles a limited number of groups. The waiter gets a rows_answer without rows once their offsets are stored.
  void step(group_runtime& runtime, waiter w, now_t now, coordinator_effects& out);
  bool is_done() const noexcept { return has_started_ && !is_rewinding_ && next_group_ == request_.groups.size(); }
  // Groups with members or commits of their own, and share groups.
  const std::vector<std::string_view>& skipped_groups() const noexcept { return skipped_; }
  // For each skipped group and topic, one offset: preferably one below the source's, then one above it.
  const std::vector<conflict>& conflicts() const noexcept { return conflicts_; }
  // Groups that a request with `is_held` has left behind the source.
  const std::vector<std::string_view>& held_groups() const noexcept { return held_; }
  // The results of a rewind have views into these names, which are not in the request.
  std::shared_ptr<const void> group_names() const noexcept { return names_; }
  // Whether new offsets were left out because the coordinator's memory limit is reached.
  bool is_out_of_memory() const noexcept { return is_out_of_memory_; }

 private:
  using source_group = protocol::mirror_offsets_request::source_group;

  void rewind_some(const group_runtime& runtime, timestamp_ms now, std::vector<metadata::record>& records);
  void rewind_for_recopy(const group_runtime& runtime, const group_entry& group, metadata::offsets_committed& record);
  void copy_group(group_runtime& runtime, const source_group& group, timestamp_ms now,
                  std::vector<metadata::record>& records);
  bool accepts_topic(const metadata::image& image, const uuid& topic) const;
  void add_conflict(const conflict& found);

  protocol::mirror_offsets_request request_;
  bool has_started_ = false;
  bool is_rewinding_;
  std::string next_to_rewind_;  // the lowest name that has not been visited
  std::size_t next_group_ = 0;
  std::vector<std::string_view> skipped_;
  std::vector<std::string_view> held_;
  std::vector<conflict> conflicts_;
  std::shared_ptr<std::deque<std::string>> names_ = std::make_shared<std::deque<std::string>>();
  bool is_out_of_memory_ = false;
};

}  // namespace jackdaw::coordinator
