// Puts a compacted segment in place of the segments that it was made of. The files are renamed in such an order that
// after a crash the next start can finish or undo the swap (docs/development/formats/log.md).
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

struct segment_swap {
  std::string directory;
  std::vector<offset> replaced;      // the first is the base of the new segment, too; its files end in ".cleaned"
  timestamp_ms due;                  // when the old files may be removed
  std::vector<std::string> deleted;  // the old files' new names

  bool is_done() const noexcept { return step_ == steps; }
  // errc::io. Goes on where it stopped when it is called again.
  result<void> run(disk& d);

 private:
  static constexpr int steps = 6;

  result<void> do_step(disk& d);
  result<void> remove_strangers(disk& d) const;
  result<void> put_old_away(disk& d);

  int step_ = 0;
};

}  // namespace jackdaw::log
