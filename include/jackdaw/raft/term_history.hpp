// The first entries of a log's latest terms, including those that a snapshot has replaced.
//
// Raft assumes that an index and a term identify an entry, but voters restored from a backup repeat terms. A leader's
// first entry contains random bytes, so its checksum distinguishes two leaders of the same term.
#pragma once

#include <cstddef>
#include <vector>

#include "jackdaw/raft/log_reader.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::raft {

class term_history {
 public:
  static constexpr std::size_t terms_max = 256;

  term_history(const snapshot_info& snapshot, const restored_log& log);

  void append(const term_identity& term);
  void truncate_from(raft_index index);
  void reset(const snapshot_info& snapshot) { terms_ = snapshot.terms; }

  // The known terms of the entries up to `index`, and of the entries from `index` on.
  std::vector<term_identity> up_to(raft_index index) const;
  std::vector<term_identity> from(raft_index index) const;

  // Whether a log that ends with the terms `theirs` provably lacks the entry at `committed`, or had another leader in
  // one of this log's terms.
  bool conflicts_with(const std::vector<term_identity>& theirs, const log_position& committed) const;

 private:
  // Oldest first. Earlier terms may be unknown, but none is missing between the first element and the end of the log.
  std::vector<term_identity> terms_;
};

}  // namespace jackdaw::raft
