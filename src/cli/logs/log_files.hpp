// Printing the files of a partition's directory: offline, with no broker.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "kit/command_line.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

class transaction_outcomes;

struct dump_options {
  std::vector<std::string> paths;
  bool deep = false;
  bool print = false;
  bool exports = false;
  bool includes_uncommitted = false;
  std::int64_t from = 0;
  std::int64_t until = std::numeric_limits<std::int64_t>::max();

  bool prints_text(const context& ctx) const noexcept { return !exports && !ctx.is_json(); }
};

// A file's bytes for reading; none when it is empty.
class mapped_file {
 public:
  static mapped_file open(const std::string& path);
  mapped_file(mapped_file&& other) noexcept;
  mapped_file& operator=(mapped_file&&) = delete;
  ~mapped_file();
  bytes_view bytes() const noexcept { return {data_, size_}; }

 private:
  mapped_file(const std::byte* data, std::size_t size) noexcept : data_(data), size_(size) {}
  const std::byte* data_;
  std::size_t size_;
};

// The offset that a file is named after: "00000000000000000042.log". Nothing for other names.
std::optional<std::int64_t> base_offset_of(const std::string& path);

inline constexpr std::size_t dump_memory_limit_bytes = 256 * 1024 * 1024;
// Whether the rest of a segment is zeros, which a broker that runs or was killed has reserved.
bool is_reserve(bytes_view rest);
result<void> each_record_of(const protocol::batch_view& batch, protocol::record_reader& reader,
                            const std::function<void(const protocol::record_view&)>& function);

void add_log_explain(command noun, context& ctx);
void add_log_discard_corrupt(command noun, context& ctx);
void add_log_orphans(command noun, context& ctx);

// Each fails when the file is damaged, after printing what is whole.
void dump_segment(const context& ctx, const std::string& path, const dump_options& o);
void export_segment(const context& ctx, const std::string& path, const dump_options& o, transaction_outcomes& outcomes);
void dump_offset_index(const context& ctx, const std::string& path, const dump_options& o);
void dump_time_index(const context& ctx, const std::string& path, const dump_options& o);
void dump_transaction_index(const context& ctx, const std::string& path, const dump_options& o);
void dump_producer_snapshot(const context& ctx, const std::string& path, const dump_options& o);

}  // namespace jackdaw::cli
