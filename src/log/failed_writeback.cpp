#include "jackdaw/log/failed_writeback.hpp"

#include "recovery.hpp"

namespace jackdaw::log {

void note_failed_writeback(disk& d, const std::string& path) {
  for (const std::string_view suffix : {".log", ".index", ".timeindex", ".txnindex", ".txncrc", ".snapshot"}) {
    if (path.ends_with(suffix)) note_failed_sync(d, parent_directory(path));
  }
}

}  // namespace jackdaw::log
