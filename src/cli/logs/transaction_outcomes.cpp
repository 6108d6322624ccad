#include "transaction_outcomes.hpp"

#include <algorithm>
#include <set>

#include "jackdaw/protocol/record_batch.hpp"
#include "log_files.hpp"

namespace jackdaw::cli {

namespace fs = std::filesystem;

namespace {

// Nothing if the batch is no readable transaction marker.
std::optional<record_transaction> marker_outcome(const protocol::batch_view& batch, protocol::record_reader& reader) {
  using protocol::control_type;
  std::optional<record_transaction> outcome;
  std::ignore = each_record_of(batch, reader, [&](const protocol::record_view& record) {
    const auto key = protocol::parse_control_key(record);
    if (key && key->type == static_cast<std::int16_t>(control_type::abort)) outcome = record_transaction::aborted;
    if (key && key->type == static_cast<std::int16_t>(control_type::commit)) outcome = record_transaction::committed;
  });
  return outcome;
}

// Sorted by base offset. Compaction can remove the first batches of a segment, so a file name is the better source.
std::vector<std::pair<offset, fs::path>> sibling_segments(const fs::path& file) {
  std::vector<fs::path> paths{file};
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(file.parent_path(), ignored)) {
    if (entry.path() != file && entry.path().extension() == file.extension()) paths.push_back(entry.path());
  }
  std::vector<std::pair<offset, fs::path>> segments;
  for (const auto& path : paths) {
    const auto mapped = attempt([&] { return mapped_file::open(path.string()); });
    if (!mapped) continue;
    const auto first = protocol::batch_iterator(mapped->bytes()).next();
    if (first && *first)
      segments.emplace_back(offset{base_offset_of(path.string()).value_or((*first)->base_offset().value())}, path);
  }
  std::sort(segments.begin(), segments.end());
  return segments;
}

}  // namespace

// A missing or corrupt part of the log can hold a marker. The transactions before it then keep an unknown outcome,
// because the producer's next marker could belong to a later transaction.
void transaction_outcomes::scan_siblings(const fs::path& file) {
  std::map<producer_id, std::vector<record_transaction*>> open;
  protocol::record_reader reader(dump_memory_limit_bytes);
  offset next = no_offset;
  for (const auto& [base, path] : sibling_segments(file)) {
    if (base != next) open.clear();
    auto& found = files_[path];
    const auto mapped = mapped_file::open(path.string());
    std::set<producer_id> started;  // open transactions with a batch in this file
    protocol::batch_iterator batches(mapped.bytes());
    for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
      const auto position = std::exchange(found.scanned_bytes, batches.position());
      const auto& one = **batch;
      if (one.magic() != protocol::batch_magic) continue;
      if (!protocol::validate(one)) {
        open.clear();
        started.clear();
        continue;
      }
      next = one.next_offset();
      const auto producer = one.producer_id();
      if (one.is_control()) {
        const auto outcome = marker_outcome(one, reader).value_or(record_transaction::open);
        for (auto* part : open[producer]) *part = outcome;
        open.erase(producer);
        started.erase(producer);
      } else if (one.is_transactional() && started.insert(producer).second) {
        open[producer].push_back(&(found.transactions[{producer, position}] = record_transaction::open));
      }
    }
  }
}

record_transaction transaction_outcomes::of(const fs::path& file, std::size_t position, producer_id producer) {
  const auto path = fs::absolute(file);
  if (files_.try_emplace(path).second) scan_siblings(path);
  const auto& found = files_.at(path);
  auto entry = found.transactions.upper_bound({producer, position});
  if (position >= found.scanned_bytes || entry == found.transactions.begin()) return record_transaction::open;
  --entry;
  return entry->first.first == producer ? entry->second : record_transaction::open;
}

}  // namespace jackdaw::cli
