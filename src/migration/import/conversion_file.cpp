#include "conversion_file.hpp"

#include <fmt/format.h>

#include "../switch/switch_files.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::migration::importing {
namespace {

constexpr std::uint64_t sizes_line_bytes = 22;

}  // namespace

result<void> conversion_file::write(const locked_node& node, const node_survey& survey) {
  auto& d = node.disk();
  const auto inventory = encode_inventory(survey.report.inventory);
  const auto header = fmt::format("{:010} {:010}\n{}{}", survey.fingerprint.size(), inventory.size(),
                                  survey.fingerprint, as_text(inventory));
  std::vector<bytes_view> pieces{as_bytes(header)};
  pieces.insert(pieces.end(), survey.parts.begin(), survey.parts.end());
  const auto path = node.metadata_directory() + '/' + switching::conversion_name();
  const auto temporary = path + ".tmp";
  if (auto written = switching::write_unsynced(d, temporary, pieces); !written) return written;
  if (auto synced = switching::path_set{.files = {temporary}}.sync(d); !synced) return synced;
  if (auto renamed = d.rename(temporary, path); !renamed) return renamed;
  return d.sync_directory(log::parent_directory(path));
}

result<conversion_file> conversion_file::open(const locked_node& node) {
  conversion_file out;
  out.path_ = node.metadata_directory() + '/' + switching::conversion_name();
  auto opened = node.disk().open(out.path_, log::open_mode::read_existing);
  if (!opened) {
    return switching::with_next_step(opened.error(), "Cannot read the Kafka conversion",
                                     "start jackdawd as the user that owns the data directories");
  }
  out.file_ = std::move(*opened);
  if (auto loaded = out.read_header(); !loaded) return loaded.error();
  return out;
}

result<void> conversion_file::read_header() {
  const auto line = read_range(0, sizes_line_bytes - 1);
  if (!line) return line.error();
  log::text_words sizes(as_text(*line));
  const auto fingerprint_bytes =
      read_range(sizes_line_bytes, static_cast<std::uint64_t>(sizes.next_number().value_or(0)));
  if (!fingerprint_bytes) return fingerprint_bytes.error();
  fingerprint_ = as_text(*fingerprint_bytes);
  const auto start = sizes_line_bytes + fingerprint_.size();
  const auto encoded = read_range(start, static_cast<std::uint64_t>(sizes.next_number().value_or(0)));
  if (!encoded) return encoded.error();
  auto decoded = decode_inventory(*encoded);
  if (!decoded) return corrupt();
  inventory_ = std::move(*decoded);
  parts_start_ = start + encoded->size();
  return {};
}

result<std::vector<std::byte>> conversion_file::read(const part_info& part) const {
  auto position = parts_start_;
  if (part != inventory_.metadata) {
    position += inventory_.metadata.size_bytes;
    for (auto at = inventory_.state.begin(); at != inventory_.state.end() && *at != part; ++at)
      position += at->size_bytes;
  }
  auto content = read_range(position, part.size_bytes);
  if (content && crc32c(*content) != part.crc) return corrupt();
  return content;
}

result<std::vector<std::byte>> conversion_file::read_range(std::uint64_t position, std::uint64_t size) const {
  const auto total = file_->size();
  if (!total) return total.error();
  if (position > *total || size > *total - position) return corrupt();
  std::vector<std::byte> content(size);
  if (const auto got = file_->read_at(content, position); !got) return got.error();
  return content;
}

error conversion_file::corrupt() const {
  return fail(errc::corrupt, "Kafka conversion is corrupt: " + path_ +
                                 ". Run `jackdaw storage import-kafka --config FILE --execute` again");
}

}  // namespace jackdaw::migration::importing
