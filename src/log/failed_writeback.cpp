#include "jackdaw/log/failed_writeback.hpp"

#include "recovery.hpp"

namespace jackdaw::log {

void note_failed_writeback(disk& d, const std::string& path) {
  if (path.ends_with(".log")) note_failed_sync(d, parent_directory(path));
}

}  // namespace jackdaw::log
