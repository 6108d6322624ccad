// Converts folded partitions to Jackdaw's records. Pure.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "finding_tally.hpp"
#include "jackdaw/metadata/share_group_records.hpp"
#include "jackdaw/migration/state_import.hpp"
#include "state_part.hpp"

namespace jackdaw::migration {

class state_converter {
 public:
  explicit state_converter(const metadata::image& image) : image_(image) {}

  // The partitions of __consumer_offsets come last, because groups refer to the other two topics. Without `partition`,
  // the records are only checked and counted.
  void add(coordinator::state_topic topic, std::optional<partition_id> partition,
           std::span<const folded_record> records);
  converted_state finish() &&;

 private:
  using record_list = std::vector<folded_record>;

  result<void> add_transaction(const std::string& id, const record_list& records);
  result<void> add_share_partitions(const std::string& group, const record_list& records);
  result<void> add_group(const std::string& group, const record_list& records);
  result<void> add_pending_offsets(const std::string& group, const record_list& records, std::size_t first_record);
  void add_pending_offset(const std::string& group, const folded_record& record, metadata::committed_offset pending);

  const metadata::image& image_;
  std::optional<partition_id> partition_;
  std::vector<metadata::transaction_stored> transactions_;
  std::map<producer_id, std::size_t> by_producer_;                                         // indexes into transactions_
  std::map<std::string, std::vector<metadata::share_partition_change>> share_partitions_;  // by group
  findings found_;                                                                         // of the current name
  finding_tally tally_;
  converted_state out_;
};

}  // namespace jackdaw::migration
