#include "jackdaw/log/corruption_scan.hpp"

#include <algorithm>
#include <optional>

#include "epoch_check.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/range_copy.hpp"
#include "log_upkeep.hpp"
#include "salvaging_reader.hpp"
#include "segment_walk.hpp"
#include "txn_index.hpp"
#include "unverified_ends.hpp"

namespace jackdaw::log {

class segment_walk {
 public:
  segment_walk(std::shared_ptr<file> f, std::unique_ptr<segment_view> indexes, segment_damage known,
               std::uint64_t position = 0, batch_visitor visit = {})
      : damage(std::move(known)),
        bytes_(std::move(f), damage.size_bytes),
        indexes_(std::move(indexes)),
        visit_(std::move(visit)),
        position_(position),
        next_(damage.offsets.first) {}

  result<bool> run(std::uint64_t bytes_max) {
    const std::uint64_t stop = position_ + std::min(bytes_max, damage.size_bytes);
    while (position_ < std::min(stop, damage.size_bytes)) {
      if (auto done = open_ ? search() : step(); !done) return done.error();
    }
    if (position_ < damage.size_bytes) return false;
    if (!open_ && has_lost_end()) open_ = {{next_, next_}, position_, 0, epoch_};
    if (open_) open_->lacks_aborts = indexes_ && indexes_->expects_no_gap;
    if (open_) close_range(damage.offsets.end);
    const auto corrupt = std::ranges::find_if(txn_indexes, [](const index_to_check& one) {
      return (one.is_required || one.index.exists()) && one.index.is_corrupt();
    });
    if (corrupt != txn_indexes.end()) damage.corrupt_txn_index = corrupt->base;
    if (damage.corrupt_txn_index == no_offset && find_later_gap) damage.corrupt_txn_index = find_later_gap();
    return true;
  }

  struct index_to_check {
    offset base;
    txn_index index;
    bool is_required = false;  // otherwise it exists only if a reader has marked it as lost
  };

  segment_damage damage;
  std::vector<index_to_check> txn_indexes;                                                     // to check at the end
  std::function<std::optional<leader_epoch>(const epoch_check::batch_epochs&)> correct_epoch;  // can be empty
  std::function<offset()> find_later_gap;                                                      // the same

 private:
  static constexpr std::uint64_t scanned_piece_bytes = 2 << 20;

  // A header whose length and offsets are possible in this segment.
  struct frame {
    offset_range offsets;
    std::uint64_t size_bytes;
    leader_epoch epoch;
  };
  using maybe_frame = std::optional<frame>;

  result<maybe_frame> frame_at(std::uint64_t position);
  result<bool> has_valid_checksum(const frame& at);
  result<std::optional<protocol::batch_view>> intact_batch(const frame& at);
  result<void> step();
  void accept(const frame& intact, const protocol::batch_view& batch);
  result<void> open_range(const maybe_frame& found);
  void open_overlap(const frame& intact);
  bool has_lost_end() const;
  result<void> search();
  void close_range(offset end);

  salvaging_reader bytes_;
  std::unique_ptr<segment_view> indexes_;  // null if they cannot be opened
  batch_visitor visit_;
  std::uint64_t position_;
  offset next_;
  leader_epoch epoch_{};
  std::optional<corrupt_range> open_;  // its end is being searched for
  // The previous batch, if it follows a gap, as the start of a range: its base offset may prove to be corrupt.
  std::optional<corrupt_range> after_gap_;
};

auto segment_walk::frame_at(std::uint64_t position) -> result<maybe_frame> {
  const std::uint64_t left = damage.size_bytes - position;
  if (left < protocol::batch_header_bytes) return maybe_frame{};
  const auto head = bytes_.read(position, protocol::batch_header_bytes);
  if (!head) return head.error();
  if (load_be<std::int8_t>(head->data() + protocol::batch_field::magic) != protocol::batch_magic) return maybe_frame{};
  const std::uint64_t size =
      protocol::batch_prefix_bytes + load_be<std::uint32_t>(head->data() + protocol::batch_field::length);
  const protocol::batch_view header(*head);
  const bool fits = size >= protocol::batch_header_bytes && size <= left && header.last_offset_delta() >= 0 &&
                    damage.offsets.contains(header.base_offset()) && damage.offsets.contains(header.last_offset());
  if (!fits) return maybe_frame{};
  return maybe_frame{{{header.base_offset(), header.next_offset()}, size, header.leader_epoch()}};
}

result<bool> segment_walk::has_valid_checksum(const frame& at) {
  const auto head = bytes_.read(position_, protocol::batch_header_bytes);
  if (!head) return head.error();
  const std::uint32_t expected = protocol::batch_view(*head).crc();
  std::uint32_t crc = 0;
  for (std::uint64_t done = protocol::batch_field::attributes; done < at.size_bytes; done += scanned_piece_bytes) {
    const auto piece = bytes_.read(position_ + done, std::min(at.size_bytes - done, scanned_piece_bytes));
    if (!piece) return piece.error();
    crc = crc32c(*piece, crc);
  }
  return crc == expected;
}

result<std::optional<protocol::batch_view>> segment_walk::intact_batch(const frame& at) {
  using found = std::optional<protocol::batch_view>;
  if (at.size_bytes > scanned_piece_bytes) {  // also if a corrupt length spans most of the segment
    const auto is_valid = has_valid_checksum(at);
    if (!is_valid) return is_valid.error();
    if (!*is_valid) return found();
    const auto head = bytes_.read(position_, protocol::batch_header_bytes);
    if (!head) return head.error();
    if (const protocol::batch_view header(*head); !header.is_control()) return found(header);
  }
  const auto whole = bytes_.read(position_, at.size_bytes);
  if (!whole) return whole.error();
  const protocol::batch_view batch(*whole);
  return protocol::validate(batch) ? found(batch) : std::nullopt;
}

result<void> segment_walk::step() {
  const auto found = frame_at(position_);
  if (!found) return found.error();
  if (!*found) return open_range(*found);
  const auto batch = intact_batch(**found);
  if (!batch) return batch.error();
  if (*batch && (*found)->offsets.first >= next_) {
    accept(**found, **batch);
    return {};
  }
  if (!*batch || !after_gap_) return open_range(*found);
  open_overlap(**found);
  return {};
}

void segment_walk::accept(const frame& intact, const protocol::batch_view& batch) {
  if (visit_) visit_(batch, damage.ranges);
  damage.has_transactions = damage.has_transactions || batch.is_transactional();
  if (correct_epoch) {
    if (const auto epoch = correct_epoch({batch.last_offset(), position_ + intact.size_bytes, intact.epoch, epoch_}))
      damage.epoch_corrections.emplace(batch.base_offset(), *epoch);
  }
  if (is_discarded(batch)) {
    auto& all = damage.discarded;
    if (all.empty() || all.back().end != intact.offsets.first) all.push_back(intact.offsets);
    all.back().end = intact.offsets.end;
  }
  if (!damage.ranges.empty() && damage.ranges.back().position + damage.ranges.back().size_bytes == position_)
    damage.ranges.back().epoch_after = intact.epoch;
  after_gap_.reset();
  if (intact.offsets.first > next_) after_gap_ = {{next_, next_}, position_, 0, epoch_};
  position_ += intact.size_bytes;
  next_ = intact.offsets.end;
  epoch_ = intact.epoch;
}

// No CRC covers the base offset, so either of two overlapping batches can be the corrupt one. The range has both.
void segment_walk::open_overlap(const frame& intact) {
  open_ = std::exchange(after_gap_, std::nullopt);
  next_ = open_->offsets.first;
  epoch_ = open_->epoch_before;
  position_ += intact.size_bytes;
}

bool segment_walk::has_lost_end() const {
  if (next_ >= damage.offsets.end || !indexes_) return false;
  const auto had_batch = had_batch_from(*indexes_, next_, wait_mode::may_wait);
  return had_batch && had_batch->value_or(false);
}

result<void> segment_walk::open_range(const maybe_frame& found) {
  // An unreadable message is no old one, as far as can be told.
  const auto is_legacy = is_legacy_message(bytes_.source(), position_);
  if (is_legacy && *is_legacy) return fail(errc::unsupported, "the segment has messages of format v0 or v1");
  after_gap_.reset();
  open_ = {{next_, next_}, position_, 0, epoch_};
  if (found && found->offsets.first == next_) {
    const std::uint64_t end = position_ + found->size_bytes;
    const auto following = frame_at(end);
    if (!following) return following.error();
    const bool is_last = end == damage.size_bytes && found->offsets.end == damage.offsets.end;
    open_->is_framed = is_last || (*following && (*following)->offsets.first == found->offsets.end);
  }
  position_ += open_->is_framed ? found->size_bytes : 1;
  if (open_->is_framed) close_range(found->offsets.end);
  return {};
}

// A record's value can contain a valid batch, so a candidate counts only if a header or the segment's end follows it.
result<void> segment_walk::search() {
  const auto found = frame_at(position_);
  if (!found) return found.error();
  if (*found && (*found)->offsets.first >= next_) {
    const frame candidate = **found;
    const auto following = frame_at(position_ + candidate.size_bytes);
    if (!following) return following.error();
    if (*following || position_ + candidate.size_bytes == damage.size_bytes) {
      const auto batch = intact_batch(candidate);
      if (!batch) return batch.error();
      if (*batch) close_range(candidate.offsets.first);
    }
  }
  if (open_) ++position_;
  return {};
}

void segment_walk::close_range(offset end) {
  open_->offsets.end = next_ = end;
  open_->size_bytes = position_ - open_->position;
  open_->is_unreadable = bytes_.has_failed_in(open_->position, open_->size_bytes);
  damage.ranges.push_back(*std::exchange(open_, std::nullopt));
}

result<std::vector<corrupt_range>> walk_segment(const segment_view& v, std::uint64_t position, batch_visitor visit) {
  segment_walk walk(v.log_file, v.owned(), {{v.base, v.end}, v.size_bytes}, position, std::move(visit));
  if (const auto done = walk.run(v.size_bytes); !done) return done.error();
  return std::move(walk.damage.ranges);
}

corruption_scan::corruption_scan(std::unique_ptr<segment_walk> prepared) noexcept : walk_(std::move(prepared)) {}
corruption_scan::corruption_scan(corruption_scan&&) noexcept = default;
corruption_scan& corruption_scan::operator=(corruption_scan&&) noexcept = default;
corruption_scan::~corruption_scan() = default;

result<corruption_scan> corruption_scan::prepare(const partition_log& log, disk& d, offset at) {
  if (log_upkeep::is_away(log)) return fail(errc::busy, log.directory() + " is being truncated or recovered");
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr || at < log.local_log_start_offset() || at >= log.log_end_offset())
    return fail(errc::out_of_range, "offset " + std::to_string(at.value()) + " is not in the local log");
  const std::size_t index = s->segment_of(at);
  segment copy = s->segments[index];  // so that the log's own segment keeps no file open
  auto f = copy.log_file(d, log.directory());
  if (!f) return f.error();
  const bool is_active = index + 1 == s->segments.size();
  const offset end = is_active ? log.log_end_offset() : s->segments[index + 1].base();
  // The transactional batches of a marker can all be in earlier segments.
  const auto is_transactional = [](const producer_description& p) {
    return p.coordinator_epoch >= 0 || p.transaction_start != no_offset;
  };
  const bool has_transactions = copy.has_txn_index() || std::ranges::any_of(log.describe_producers(), is_transactional);
  const auto view = copy.view(d, log.directory());
  auto walk = std::make_unique<segment_walk>(
      std::move(*f), view ? view->owned() : nullptr,
      segment_damage{{copy.base(), end}, copy.size_bytes(), is_active, has_transactions});
  walk->correct_epoch = [&d, epochs = epoch_check(log, index)](const auto& batch) {
    return epochs.correction(d, batch);
  };
  for (const segment& one : std::span(s->segments).subspan(index)) {
    if (!one.is_placed() || (!one.has_txn_index() && one.txn_index_verified_from() <= one.base())) continue;
    walk->txn_indexes.push_back({one.base(), txn_index(d, log.directory(), one.base()), one.has_txn_index()});
  }
  walk->find_later_gap = [&d, directory = log.directory(),
                          later = unverified_ends(std::span(s->segments).subspan(index + 1))] {
    const auto* corrupt = later.verify(d, directory).corrupt;
    return corrupt != nullptr ? corrupt->base() : no_offset;
  };
  return corruption_scan(std::move(walk));
}

result<bool> corruption_scan::run(std::uint64_t bytes_max) { return walk_->run(bytes_max); }

const segment_damage& corruption_scan::damage() const noexcept { return walk_->damage; }

bool is_current(const partition_log& log, const segment_damage& damage) noexcept {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return false;
  const segment& now = s->segments[s->segment_of(damage.offsets.first)];
  const bool has_grown = damage.was_active && now.end() > damage.offsets.end;
  return now.base() == damage.offsets.first && (now.size_bytes() == damage.size_bytes || has_grown);
}

}  // namespace jackdaw::log
