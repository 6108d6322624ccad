// Finds the outcomes of the transactions in segment files from their markers, without a broker or an index.
#pragma once

#include <filesystem>
#include <map>

#include "jackdaw/admin/records.hpp"

namespace jackdaw::cli {

class transaction_outcomes {
 public:
  // For the transactional batch at `position` in the file. `open` means that no marker was found. The marker can be in
  // a later segment, so the first call for a directory reads all of its files with the same extension.
  admin::record_transaction of(const std::filesystem::path& file, std::size_t position, producer_id producer);

 private:
  struct file_outcomes {
    std::size_t scanned_bytes = 0;  // a running broker can append more
    // By producer and by the position of the transaction's first batch in this file.
    std::map<std::pair<producer_id, std::size_t>, admin::record_transaction> transactions;
  };

  void scan_siblings(const std::filesystem::path& file);

  std::map<std::filesystem::path, file_outcomes> files_;
};

}  // namespace jackdaw::cli
