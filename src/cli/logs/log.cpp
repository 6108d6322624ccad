// jackdaw log dump
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>

#include "jackdaw/net/unique_fd.hpp"
#include "kit/verbs.hpp"
#include "log_files.hpp"
#include "transaction_outcomes.hpp"

namespace jackdaw::cli {

namespace fs = std::filesystem;

mapped_file mapped_file::open(const std::string& path) {
  const auto failed = [&] { return failure{exit_status::failed, path + ": " + std::strerror(errno)}; };
  const net::unique_fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd) throw failed();
  struct stat about {};
  if (::fstat(fd.get(), &about) != 0) throw failed();
  const auto size = static_cast<std::size_t>(about.st_size);
  if (size == 0) return mapped_file{nullptr, 0};
  void* at = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd.get(), 0);
  if (at == MAP_FAILED) throw failed();
  ::madvise(at, size, MADV_SEQUENTIAL);
  return mapped_file{static_cast<const std::byte*>(at), size};
}

mapped_file::mapped_file(mapped_file&& other) noexcept
    : data_(std::exchange(other.data_, nullptr)), size_(std::exchange(other.size_, 0)) {}

mapped_file::~mapped_file() {
  if (data_ != nullptr) ::munmap(const_cast<std::byte*>(data_), size_);
}

std::optional<std::int64_t> base_offset_of(const std::string& path) {
  const std::string stem = fs::path(path).stem().string();
  std::int64_t value = 0;
  const auto [end, status] = std::from_chars(stem.data(), stem.data() + stem.size(), value);
  if (stem.empty() || status != std::errc{} || end != stem.data() + stem.size()) return std::nullopt;
  return value;
}

namespace {

using dump_function = void (*)(const context&, const std::string&, const dump_options&);

struct file_kind {
  std::string_view extension;
  dump_function dump;
};

constexpr file_kind file_kinds[] = {{".log", dump_segment},
                                    {".index", dump_offset_index},
                                    {".timeindex", dump_time_index},
                                    {".txnindex", dump_transaction_index},
                                    {".snapshot", dump_producer_snapshot},
                                    {".cut", dump_segment}};

dump_function function_for(const fs::path& path) {
  for (const auto& kind : file_kinds)
    if (path.extension() == kind.extension) return kind.dump;
  return nullptr;
}

// A directory stands for its segments.
std::vector<std::string> files_of(const std::string& path) {
  if (!fs::is_directory(path)) return {path};
  std::vector<std::string> out;
  for (const auto& entry : fs::directory_iterator(path)) {
    if (entry.path().extension() == ".log") out.push_back(entry.path().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

// "orders-0". A data directory may have such a name, too, but it has meta.properties.
bool is_named_like_partition(const fs::path& directory) {
  std::error_code ignored;
  const std::string name = fs::canonical(directory, ignored).filename().string();
  const auto dash = name.find_last_not_of("0123456789");
  return dash != std::string::npos && name[dash] == '-' && dash + 1 < name.size() &&
         !fs::exists(directory / "meta.properties", ignored);
}

void dump(context& ctx, const dump_options& o) {
  if (o.includes_uncommitted && !o.exports) throw usage("--uncommitted requires --export");
  transaction_outcomes outcomes;
  std::vector<failure> errors;
  for (const auto& given : o.paths) {
    const auto files = files_of(given);
    if (files.empty()) {
      const char* const why =
          is_named_like_partition(given) ? ": the partition has no records yet" : "; specify a partition directory";
      errors.emplace_back(exit_status::not_found, given + " contains no .log files" + why);
    }
    for (const auto& path : files) {
      const dump_function function = function_for(path);
      if (function == nullptr)
        throw usage(path + ": unsupported file type; expected .log, .index, .timeindex, .txnindex, .snapshot or .cut");
      if (o.exports && function != dump_segment)
        throw usage(path + " has no records; --export reads .log and .cut files");
      if (o.prints_text(ctx)) context::print(path + "\n");
      const auto done = attempt([&] { o.exports ? export_segment(ctx, path, o, outcomes) : function(ctx, path, o); });
      if (!done) {
        errors.push_back(done.error());
        if (o.prints_text(ctx)) context::print("DAMAGED: " + done.error().text + "\n");
      }
    }
  }
  context::report_failures(std::move(errors));
}

}  // namespace

void add_log(command app, context& ctx) {
  const command noun = add_noun(app, "log", "Inspect partition logs, retention and compaction");
  add_verb<dump_options>(
      noun, ctx, "dump", "Print and verify segments, indexes and producer snapshots",
      [](command verb, dump_options& o) {
        verb.add_option("paths", o.paths, "Files or partition directories").required().existing_path();
        verb.add_flag("-d,--deep", o.deep, "Also print each record");
        verb.add_flag("-p,--print", o.print, "Include record keys and values");
        verb.add_flag("--export", o.exports, "Print only the records, as JSON Lines for `record import`");
        verb.add_flag("--uncommitted", o.includes_uncommitted,
                      "With --export: include the records of open and aborted transactions");
        verb.add_option("--from", o.from, "Show batches that end at or after this offset").show_default();
        verb.add_option("--until", o.until, "Show batches that start before this offset");
        verb.footer("With -o json, each line is a JSON object.");
      },
      dump);
  add_log_explain(noun, ctx);
  add_log_orphans(noun, ctx);
  add_log_discard_corrupt(noun, ctx);
}

}  // namespace jackdaw::cli
