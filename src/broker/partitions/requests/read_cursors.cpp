#include "read_cursors.hpp"

#include <utility>

#include "jackdaw/log/verified_read.hpp"

namespace jackdaw::broker {
namespace {

// Followers and consumers that keep up have all read it by now.
void release_committed_batch(partition& p) {
  if (p.high_watermark() >= p.log().log_end_offset()) p.read_cache().release_newest_batch();
}

}  // namespace

offset bound_of(const partition& p, const read_terms& terms) noexcept {
  if (terms.reader.sees_all()) return p.log().log_end_offset();
  return terms.read_committed ? p.last_stable_offset() : p.high_watermark();
}

// ---- readers

void read_cursors::listen(const read_item& item, const read_terms& terms, offset read_to) {
  const partition_key key{item.target.topic_id, item.target.partition};
  auto& reader = readers_[terms.watcher];
  auto& cursor = reader.cursors[key];
  if (item.cause == read_cause::request) {
    reader.terms = terms;
    cursor.has_changed = false;
  }
  cursor.reader = &reader;
  cursor.slot = item.slot;
  cursor.target = item.target;
  cursor.read_to = read_to;
  cursor.wanted_bytes = terms.min_bytes;
  cursor.is_armed = terms.pushes() && read_to != no_offset && item.records.size == 0;
  cursor.is_remote = item.remote != remote_status::none;
  if (!cursor.is_linked()) table_.cursors_of(key).push_back(cursor);
}

const read_terms* read_cursors::terms_of(fetch_key reader) const {
  const auto found = readers_.find(reader);
  return found != readers_.end() ? &found->second.terms : nullptr;
}

void read_cursors::close(fetch_key reader) {
  const auto closed = readers_.extract(reader);
  if (!closed) return;
  if (closed.mapped().has_news) std::erase(with_news_, &closed.mapped());
  for (auto& [key, cursor] : closed.mapped().cursors) {
    cursor.unlink();
    table_.cursor_closed(key);
  }
}

void read_cursors::close(fetch_key reader, const partition_key& key) {
  const auto found = readers_.find(reader);
  if (found != readers_.end() && found->second.cursors.erase(key) != 0) table_.cursor_closed(key);
}

// ---- news

cursor_news& read_cursors::news_for(cursor_reader& reader) {
  if (!std::exchange(reader.has_news, true)) with_news_.push_back(&reader);
  return reader.news;
}

void read_cursors::note(partition& p, const partition_news& news) {
  p.readers().cursors.empty() ? release_committed_batch(p) : news_.push_back(news);
}

void read_cursors::wake(read_cursor& cursor) {
  auto& news = news_for(*cursor.reader);
  news.due.push_back(cursor.slot);
  news.is_urgent = true;
  cursor.unlink();
}

void read_cursors::wake(cursor_list& cursors) {
  while (!cursors.empty()) wake(cursors.front());
}

void read_cursors::wake_remote(const partition_key& key) {
  auto* p = table_.find(key);
  if (p == nullptr) return;
  for (auto next = p->readers().cursors.begin(); next != p->readers().cursors.end();) {
    if (auto& cursor = *next++; cursor.is_remote) wake(cursor);
  }
}

void read_cursors::wake(fetch_key reader, session_slot slot) {
  const auto found = readers_.find(reader);
  if (found == readers_.end()) return;
  set_due(reader, slot);
  found->second.news.is_urgent = true;
}

void read_cursors::add_row(fetch_key reader, read_item row) {
  news_for(readers_.at(reader)).rows.push_back(std::move(row));
}

void read_cursors::set_due(fetch_key reader, session_slot slot) {
  auto& news = news_for(readers_.at(reader));
  news.due.push_back(slot);
  ++news.bytes;
}

// The cursor is silent, and returns to the partition's list if it needs more news.
void read_cursors::notify(read_cursor& cursor, partition& p, const partition_news& news, const push_function& push) {
  const auto& terms = cursor.reader->terms;
  const bool is_replica = terms.reader.is_replica();
  const bool has_records = (is_replica ? news.end_moved : news.high_watermark_moved) && !cursor.is_remote &&
                           bound_of(p, terms) > cursor.read_to;
  const auto bytes = !has_records                                       ? 0
                     : terms.read_committed && !terms.reader.sees_all() ? news.stable_bytes
                                                                        : news.bytes;
  if (bytes > 0 && cursor.is_armed) return push(p, cursor);
  // Consumers that read from a follower wait for its high watermark.
  if (is_replica && news.high_watermark_moved && !cursor.is_remote && shard_.config().replicas_serve_clients)
    return wake(cursor);
  const bool is_visible = is_replica || news.high_watermark_moved || !news.end_moved;
  if (bytes > 0) {
    auto& out = news_for(*cursor.reader);
    out.due.push_back(cursor.slot);
    out.bytes += bytes;
    cursor.wanted_bytes -= bytes;
  } else if (is_visible && terms.is_session && !std::exchange(cursor.has_changed, true)) {
    news_for(*cursor.reader).changed.push_back(cursor.slot);
  }
  if (cursor.wanted_bytes > 0) p.readers().cursors.push_back(cursor);
}

void read_cursors::end_of_batch(const push_function& push) {
  for (std::size_t i = 0; i < news_.size(); ++i) {
    const auto news = news_[i];
    auto* p = table_.find(news.key);
    if (p == nullptr) continue;
    for (cursor_list waiting = std::move(p->readers().cursors); !waiting.empty();) {
      auto& cursor = waiting.front();
      waiting.pop_front();
      notify(cursor, *p, news, push);
    }
    if (news.high_watermark_moved) release_committed_batch(*p);
  }
  news_.clear();
  for (std::size_t i = 0; i < with_news_.size(); ++i) {
    auto& reader = *with_news_[i];
    auto& news = reader.news;
    reader.has_news = false;
    events_.cursors_found(reader.terms.watcher, news);
    news.rows.clear();
    // Thousands of consumers can be idle.
    if (news.rows.capacity() > 4 && !reader.terms.reader.is_replica()) news.rows.shrink_to_fit();
    news.due.clear();
    news.changed.clear();
    news.bytes = 0;
    news.is_urgent = false;
  }
  with_news_.clear();
}

}  // namespace jackdaw::broker
