#include "jackdaw/raft/term_history.hpp"

#include <algorithm>
#include <iterator>

namespace jackdaw::raft {
namespace {

// Searches backward, because the index is nearly always in the last term.
auto first_term_after(const std::vector<term_identity>& terms, raft_index index) {
  return std::find_if(terms.rbegin(), terms.rend(), [index](const auto& t) { return t.first.index <= index; }).base();
}

}  // namespace

term_history::term_history(const snapshot_info& snapshot, const restored_log& log) : terms_(snapshot.terms) {
  for (const auto& t : log.terms()) {
    // The log may begin in the middle of a term that the snapshot covers.
    if (t.term > snapshot.position.term) append({{t.first, t.term}, t.checksum});
  }
}

void term_history::append(const term_identity& term) {
  if (terms_.size() >= terms_max) terms_.erase(terms_.begin());
  terms_.push_back(term);
}

void term_history::truncate_from(raft_index index) { terms_.erase(first_term_after(terms_, index - 1), terms_.end()); }

std::vector<term_identity> term_history::up_to(raft_index index) const {
  return {terms_.begin(), first_term_after(terms_, index)};
}

std::vector<term_identity> term_history::from(raft_index index) const {
  const auto after = first_term_after(terms_, index);
  return {after == terms_.begin() ? after : std::prev(after), terms_.end()};
}

bool term_history::conflicts_with(const std::vector<term_identity>& theirs, const log_position& committed) const {
  const auto after = first_term_after(theirs, committed.index);
  if (after != theirs.begin() && std::prev(after)->first.term != committed.term) return true;
  // Uncommitted terms count too: the commit index can lag after a restart, and replication would merge the two logs.
  return std::ranges::any_of(theirs, [this](const term_identity& other) {
    const auto own = std::partition_point(terms_.begin(), terms_.end(),
                                          [&](const auto& t) { return t.first.term < other.first.term; });
    return own != terms_.end() && own->first.term == other.first.term && *own != other;
  });
}

}  // namespace jackdaw::raft
