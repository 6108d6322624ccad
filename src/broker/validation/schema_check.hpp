// One batch whose records are held against their schemas on a worker thread, while its partition takes no other batch.
// Finds out which records don't fit and, where the topic has a dead-letter queue, makes the letters and a batch of the
// other records.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/batch_check.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "schema_validator.hpp"

namespace jackdaw::broker {

// Batches of refused records, each with headers that say why.
using letter_batches = std::vector<std::vector<std::byte>>;

class schema_check {
 public:
  struct place {
    std::string topic;
    partition_id partition;
  };
  struct refusal {
    protocol::error_code code = protocol::error_code::invalid_record;
    std::string why;
  };

  // `records` must outlive it.
  schema_check(mutable_bytes records, const log::append_options& options, const log::log_config& config, place where,
               std::shared_ptr<const record_validation_config> rules)
      : batch_(records, options, config), where_(std::move(where)), rules_(std::move(rules)) {}

  // Before run(). `record_bytes` is server_info::record_memory_bytes().
  void limit_memory(std::size_t record_bytes) {
    batch_.limit_memory(record_bytes);
    record_memory_bytes_ = record_bytes;
  }
  void bypass_queue() noexcept { bypasses_queue_ = true; }

  // On any thread, again with newer schemas if is_unsure(). `is_newest`: there are no newer schemas.
  void run(const known_schemas& known, bool is_newest);

  log::batch_check& batch() noexcept { return batch_; }
  const place& where() const noexcept { return where_; }
  const std::string& queue() const noexcept { return rules_->dead_letter_topic; }
  bool is_unsure() const noexcept { return is_unsure_; }
  const std::vector<log::record_error>& refused() const noexcept { return refused_; }
  read_schemas& newly_read() noexcept { return newly_read_; }
  // If there are letters, the other records can be appended once these are written.
  letter_batches& letters() noexcept { return letters_; }
  void leave_out_refused() { batch_.replace(std::move(rest_)); }

  // Why no record of the batch is appended.
  void refuse(protocol::error_code code, std::string why) { refusal_ = refusal{code, std::move(why)}; }
  const std::optional<refusal>& refused_for() const noexcept { return refusal_; }

 private:
  result<void> divide(const protocol::batch_view& batch, protocol::record_reader& reader);

  log::batch_check batch_;
  place where_;
  std::shared_ptr<const record_validation_config> rules_;
  std::vector<log::record_error> refused_;
  read_schemas newly_read_;
  std::size_t record_memory_bytes_ = SIZE_MAX;
  bool is_unsure_ = false;
  bool bypasses_queue_ = false;
  letter_batches letters_;
  std::vector<std::byte> rest_;
  std::optional<refusal> refusal_;
};

}  // namespace jackdaw::broker
