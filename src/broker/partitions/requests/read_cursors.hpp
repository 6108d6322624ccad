// The cursors of the readers that wait at this shard's partitions. A cursor lasts until its reader closes it:
//
//   silent --a read reaches the end--> listening --the reader fetches from there--> armed
//   armed --new records: they are pushed to the reader as a row--> listening
//   listening --new records, or any cursor is woken: the reader learns that it is due--> silent
//
// So a reader that keeps up costs one row and one advance for each batch, and a slow one a single report.
//
// Invariants:
//   - A cursor holds only offsets. A row is read and validated like any other, and its reader uses it at once or not at
//     all. No row therefore outlives a truncation or a role change, and a stalled reader pins no file.
//   - A partition that was read to its end has a cursor that is not silent, or its reader has been told that it is due.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>
#include <vector>

#include "context/shard_context.hpp"
#include "partition_jobs.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

struct cursor_reader {
  read_terms terms;
  std::unordered_map<partition_key, read_cursor, partition_key_hash> cursors;
  cursor_news news;
  bool has_news = false;
};

struct partition_news {
  partition_key key;
  std::int64_t bytes = 0;
  bool end_moved = false;             // for replicas
  bool high_watermark_moved = false;  // for clients
  std::int64_t stable_bytes = 0;      // for read_committed clients
};

// The offset below which the reader may read.
offset bound_of(const partition& p, const read_terms& terms) noexcept;

class read_cursors {
 public:
  read_cursors(shard_context& shard, partition_events& events, partition_table& table)
      : shard_(shard), events_(events), table_(table) {}

  // ---- readers
  // `read_to` is where the item has reached the end; otherwise no_offset.
  void listen(const read_item& item, const read_terms& terms, offset read_to);
  // Null if the reader has no cursors.
  const read_terms* terms_of(fetch_key reader) const;
  void close(fetch_key reader);
  void close(fetch_key reader, const partition_key& key);

  // ---- news. Readers get it in end_of_batch(), because fetches must not end or start while a partition changes.
  void note(partition& p, const partition_news& news);
  // Has these readers read again, as after a role change.
  void wake(cursor_list& cursors);
  void wake(partition& p) { wake(p.readers().cursors); }
  void wake_remote(const partition_key& key);
  void wake(fetch_key reader, session_slot slot);
  void add_row(fetch_key reader, read_item row);
  void set_due(fetch_key reader, session_slot slot);
  // `push` reads at an armed cursor, and ends in listen(), add_row() or set_due().
  using push_function = std::function<void(partition&, const read_cursor&)>;
  void end_of_batch(const push_function& push);

 private:
  cursor_news& news_for(cursor_reader& reader);
  void wake(read_cursor& cursor);
  void notify(read_cursor& cursor, partition& p, const partition_news& news, const push_function& push);

  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  std::map<fetch_key, cursor_reader> readers_;
  std::vector<partition_news> news_;
  std::vector<cursor_reader*> with_news_;
};

}  // namespace jackdaw::broker
