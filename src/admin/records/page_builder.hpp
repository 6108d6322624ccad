// Keeps the best-ranked results of a step, and moves the lanes' positions.
//
// Invariant: the results that a lane has passed are exactly its results on the page. When the page rejects or evicts a
// result, the lane returns to that result and closes. So no page misses or repeats a record, wherever a step stops.
#pragma once

#include <deque>
#include <map>
#include <variant>

#include "batch_search.hpp"
#include "scan_lane.hpp"

namespace jackdaw::admin {

struct rendered_row {
  std::string text;
  std::string warning;
};

// Replaces the formatted records of a page with rows of text, and also limits the page by their size.
struct rendered_page {
  // After an error, the page reports the record as skipped.
  std::function<result<rendered_row>(record_formatter&, partition_id, const protocol::record_view&)> render;
  std::size_t bytes_max = 0;  // a page with one row can exceed it
  std::vector<rendered_row> rows{};
};
scan_page scan_rendered_records(net::client& client, const scan_request& request, rendered_page& rendered,
                                record_memory& memory, omissions& omitted);
// Like scan_records, but starts with the client's cached metadata. For a caller that scans many partitions separately.
scan_page scan_with_cached_metadata(net::client& client, const scan_request& request, record_memory& memory,
                                    omissions& omitted);

class page_builder {
 public:
  using clock = net::client::clock;

  page_builder(const scan_request& request, const scan_cursor& cursor, record_formatter& formatter,
               record_memory& memory, scan_page& page, rendered_page* rendered);

  // Whether the lane can still contribute to this page.
  bool wants(const scan_lane& lane) const noexcept;
  // `batches` are all visible batches in `covered`, which adjoins the lane's position. False if the step must end.
  bool scan(scan_lane& lane, std::vector<protocol::batch_view>& batches, offset_span covered, clock::time_point until);
  // Reports `span`, which adjoins the lane's position, and passes it.
  void skip(scan_lane& lane, offset_span span, std::string reason);
  bool has_progress() const noexcept { return has_progress_; }
  // Moves the results to the page.
  void finish();

 private:
  struct entry {
    scan_lane* lane;
    offset_span span;
    std::variant<std::monostate, formatted_record, rendered_row, skipped_records> content{};
  };
  struct hit {
    offset at;
    timestamp_ms timestamp;
  };

  scan_rank rank_of(timestamp_ms time) const noexcept { return is_forward_ ? time.value : ~time.value; }
  bool admits(scan_rank rank) const noexcept;
  entry* add(scan_lane& lane, offset_span span, scan_rank rank);
  void evict_worst();
  void pass(scan_lane& lane, offset_span span);
  void close_at(scan_lane& lane, offset_span span, scan_rank rank) const;
  bool scan_slice(scan_lane& lane, const protocol::batch_view& batch, clock::time_point until);
  result<void> find_hits(partition_id partition, const protocol::batch_view& batch, offset_span& unread,
                         clock::time_point until);
  void add_hits(scan_lane& lane, const protocol::batch_view& batch);
  void render_hits(scan_lane& lane, const protocol::batch_view& batch, std::map<offset, entry*>& added);

  const scan_request& request_;
  bool is_forward_;
  record_formatter& formatter_;
  record_memory& memory_;
  scan_page& page_;
  rendered_page* rendered_;
  std::size_t limit_;  // decreases when the rendered rows reach their size limit
  std::size_t rendered_bytes_ = 0;
  record_matcher matcher_;
  bounded_batch_reader reader_;
  std::multimap<scan_rank, entry> entries_;  // equal ranks keep their order of insertion
  std::deque<hit> hits_;                     // of the current slice, in scan order
  std::int64_t slice_offsets_ = INT64_MAX;
  bool has_progress_ = false;
};

}  // namespace jackdaw::admin
