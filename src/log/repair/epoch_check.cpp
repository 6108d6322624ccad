#include "epoch_check.hpp"

#include <array>

#include "jackdaw/log/imported_epochs.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {

epoch_check::epoch_check(const partition_log& log, std::size_t index)
    : history_(log.epochs()), directory_(log.directory()) {
  const auto& segments = log_upkeep::state_of(log)->segments;
  const auto path_of = [&](std::size_t i) {
    return i < segments.size() && segments[i].is_placed() ? segment_path(directory_, segments[i].base(), ".log") : "";
  };
  path_ = path_of(index);
  next_path_ = path_of(index + 1);
  size_bytes_ = segments[index].size_bytes();
}

std::optional<leader_epoch> epoch_check::correction(disk& d, const batch_epochs& batch) const {
  const auto listed = history_.epoch_at(batch.last_offset);
  if (!listed || *listed < batch.previous) return std::nullopt;
  const auto is_ordered_before = [&batch](leader_epoch next) {
    return batch.previous <= batch.epoch && batch.epoch <= next;
  };
  if (is_ordered_before(*listed)) return std::nullopt;
  const auto next = epoch_after(d, batch);
  if (!next || *next < *listed || is_ordered_before(*next)) return std::nullopt;
  return d.exists(directory_ + '/' + imported_marker_name) ? std::nullopt : listed;
}

std::optional<leader_epoch> epoch_check::epoch_after(disk& d, const batch_epochs& batch) const {
  const bool ends_segment = batch.end_position >= size_bytes_;
  const std::string& path = ends_segment ? next_path_ : path_;
  if (path.empty()) return std::nullopt;
  const auto opened = d.open(path, open_mode::read_existing);
  if (!opened) return std::nullopt;
  std::array<std::byte, protocol::batch_header_bytes> bytes{};
  const auto got = (*opened)->read_at(bytes, ends_segment ? 0 : batch.end_position);
  if (!got || *got != bytes.size() || bytes[protocol::batch_field::magic] != std::byte{protocol::batch_magic})
    return std::nullopt;
  const protocol::batch_view header{bytes_view(bytes)};
  return header.base_offset() > batch.last_offset ? std::optional(header.leader_epoch()) : std::nullopt;
}

}  // namespace jackdaw::log
