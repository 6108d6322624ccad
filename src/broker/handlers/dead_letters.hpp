// Dead-letter queues of share groups (KIP-1191): for each record that members rejected, or that was delivered too often
// in vain, a letter is written to the topic that the group names, with headers that say where the record was. If the
// group wants copies of its records, a letter has the record's key and value; without the record no letter is written.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/config_share.hpp"
#include "jackdaw/metadata/topic.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "shares/share_outside.hpp"

namespace jackdaw::broker {

class shard_state;

// Copied from the record.
struct letter_content {
  std::optional<std::vector<std::byte>> key;
  std::optional<std::vector<std::byte>> value;
};

// Lives on the shard that owns the records' partition.
class dead_letters {
 public:
  explicit dead_letters(shard_state& shard) : shard_(shard) {}

  // `done` runs when the letters are written, or have failed after some tries: then the broker's log names the records
  // that have none.
  void write(const share_key& key, const dead_records& dead, const share_config& config, unique_function<void()> done);

 private:
  struct letters;  // one range of records, on its way
  using letters_ptr = std::shared_ptr<letters>;

  void go_on(const letters_ptr& l);
  const metadata::topic* find_queue(const letters_ptr& l);
  void create(const letters_ptr& l);
  void read(const letters_ptr& l);
  void copy_records(const letters_ptr& l, const std::shared_ptr<file_slice>& slice);
  void skip(const letters_ptr& l, offset end, const std::string& why);
  offset fill(protocol::batch_builder& builder, const letters& l) const;
  void send(const letters_ptr& l);
  void sent(const letters_ptr& l, protocol::error_code code);
  void written(const letters_ptr& l);
  void log_lost(const letters& l, offset last, const std::string& why) const;
  // Tries again a little later, up to `tries` times.
  void failed(const letters_ptr& l, const std::string& why, int tries);

  shard_state& shard_;
};

}  // namespace jackdaw::broker
