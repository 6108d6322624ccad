// A journal file, and the replay of its entries. The input becomes the batches of an entry in a valid block, and also
// the raw bytes after that block.
#include <algorithm>
#include <memory>
#include <vector>

#include "fuzz_input.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/log/journal_format.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "support/sim_disk.hpp"
#include "support/test_batch.hpp"

namespace {

using namespace jackdaw;

constexpr std::uint32_t salt = 7;
constexpr log::journal_id id{1};

void repair_checksums(mutable_bytes batches) {
  protocol::batch_iterator rest(batches);
  for (auto batch = rest.next(); batch && *batch && (*batch)->magic() == protocol::batch_magic; batch = rest.next()) {
    const auto bytes = batches.subspan(rest.position() - (*batch)->size_bytes(), (*batch)->size_bytes());
    store_be(bytes.data() + protocol::batch_field::crc, crc32c(bytes.subspan(protocol::batch_field::attributes)));
  }
}

std::vector<std::byte> journal_file_of(bytes_view input) {
  std::vector<std::byte> file(log::journal_block_header_bytes + log::journal_entry_header_bytes);
  log::encode_journal_entry_header(file.data() + log::journal_block_header_bytes, {id, offset{1}, 0, input});
  file.insert(file.end(), input.begin(), input.end());
  repair_checksums(mutable_bytes(file).last(input.size()));
  log::seal_journal_block(file, 1, salt);
  file.resize(log::padded_to_journal_pages(file.size()));
  file.insert(file.end(), input.begin(), input.end());
  return file;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  testing::sim_disk disk(1);
  log::open_options options;
  options.directory = "/d/t-0";
  options.config = std::make_shared<const log::log_config>();
  fuzz::expect(disk.create_directories("/d").has_value(), "no directory");
  {
    const auto first = log::partition_log::open(disk, options);
    auto batch = testing::make_batch(1, "v", 1000);
    log::append_scratch scratch;
    fuzz::expect(first && (*first)->append(batch, {leader_epoch{0}, timestamp_ms{1000}}, scratch).ok(),
                 "no first batch");
    log::enter_journal(**first, id);
  }
  const auto file = journal_file_of({reinterpret_cast<const std::byte*>(data), size});
  log::recovered_journal journal(disk, "/d");
  fuzz::expect(log::replace_file(disk, "/d/" + log::journal_file_name(salt, 1), file, false) && journal.load(false),
               "a readable journal is rejected");
  options.journal = &journal;
  if (const auto replayed = log::partition_log::open(disk, options)) {
    (*replayed)->check();
    fuzz::expect((*replayed)->log_end_offset() <= std::max(journal.end_of(id), offset{1}), "replay invents records");
  }
  return 0;
}
