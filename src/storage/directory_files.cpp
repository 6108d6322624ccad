#include "directory_files.hpp"

#include <fmt/format.h>

#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::storage {
namespace {

constexpr const char* lock_name = "/.lock";

}  // namespace

std::pair<std::string_view, std::string_view> key_and_value(std::string_view line) {
  const auto sign = line.find('=');
  return {line.substr(0, sign == std::string_view::npos ? 0 : sign), line.substr(sign + 1)};
}

// Nothing reads `kept`. After a rollback, 0.5.0 overwrites both lines in place, and would corrupt a shorter header.
std::string encode_registration(broker_epoch epoch) {
  return fmt::format("registered.as={:020}\nkept=0\n", epoch.value());
}

broker_epoch decode_broker_epoch(std::string_view value) { return broker_epoch{log::parse_number(value).value_or(-1)}; }

std::string lock_file::encode() const {
  return encode_registration(registration) + "metadata.directory.path=" + metadata_path + '\n';
}

lock_file lock_file::decode(std::string_view text) {
  lock_file lock;
  for (log::text_lines lines(text); !lines.at_end();) {
    const auto [key, value] = key_and_value(lines.next());
    if (key == "registered.as") lock.registration = decode_broker_epoch(value);
    if (key == "metadata.directory.path") lock.metadata_path = value;
  }
  return lock;
}

result<std::string> read_lock_text(log::disk& d, const std::string& directory) {
  const auto bytes = log::read_whole(d, directory + lock_name, 1 << 16);
  if (!bytes && bytes.error().code == errc::io) return bytes.error();
  return bytes ? std::string(as_text(*bytes)) : std::string();
}

bool write_lock_text(log::disk& d, const std::string& directory, const std::string& text, bool is_durable) {
  auto file = d.open(directory + lock_name, log::open_mode::write_existing);
  if (!file) return false;
  const bytes_view parts[] = {as_bytes(text)};
  const bool is_written = (*file)->write_at(parts, 0).has_value();
  return (*file)->truncate(is_written ? text.size() : 0) && is_written && (!is_durable || (*file)->sync());
}

directory_list_file::directory_list_file(log::disk& d, const std::string& directory,
                                         const std::optional<directory_list>& stored)
    : disk_(d), path_(directory + directory_list_name), stored_(stored ? stored->encode() : "") {}

bool directory_list_file::store(const directory_list& list) {
  auto text = list.encode();
  if (text == stored_) return true;
  if (!log::replace_file(disk_, path_, as_bytes(text), true)) return false;
  stored_ = std::move(text);
  return true;
}

void directory_list_file::store_registration(directory_list& list, broker_epoch epoch) {
  const auto file = disk_.open(path_, log::open_mode::write_existing);
  const auto lines = encode_registration(epoch);
  const bytes_view parts[] = {as_bytes(lines)};
  if (!file || !(*file)->write_at(parts, directory_list_header.size())) return;
  list.registration = epoch;
  stored_ = list.encode();
}

}  // namespace jackdaw::storage
