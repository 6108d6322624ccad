// The file system that the log works on. The real one is disk::posix_disk; tests have one that tears writes and loses
// unsynced ones.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::writeback {
class device;
}

namespace jackdaw::log {

// An open file. It stays readable until the last reference goes, even when it has been renamed or removed by name.
// Reads are safe from any thread at any time; writes, truncate and sync from one thread at a time (a sync may run
// beside writes, and then covers those that had returned before it began).
// Errors: errc::no_space (full; may go away by itself), errc::io (the disk failed).
class file {
 public:
  virtual ~file() = default;

  // Fills `into` from `position`; fewer bytes than asked only at the end of the file.
  virtual result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) = 0;
  // The same from memory only: nothing if the read would have to wait for the disk.
  virtual std::optional<result<std::size_t>> try_read_at(mutable_bytes into, std::uint64_t position) = 0;
  // Writes all parts one after the other from `position`, in one system call if the system allows. After an error
  // any part of the range may have been written.
  virtual result<void> write_at(std::span<const bytes_view> parts, std::uint64_t position) = 0;
  virtual result<void> truncate(std::uint64_t size) = 0;
  // Extends the file to `size` and reserves its disk space, without writing it.
  virtual result<void> allocate(std::uint64_t /*size*/) { return fail(errc::unsupported, "cannot preallocate space"); }
  virtual result<std::uint64_t> size() = 0;
  // Waits until the bytes and the size are on the disk (fdatasync). After an error nothing since the last successful
  // sync can be trusted to be there, whatever a later sync says, until it is written again.
  virtual result<void> sync() = 0;
  // Sends the range to the disk (sync_file_range), without any promise of durability. It can block while the disk's
  // queue is full. errc::unsupported: the system lacks the call.
  virtual result<void> start_writeback(std::uint64_t /*position*/, std::uint64_t /*length*/) {
    return fail(errc::unsupported, "cannot start writeback");
  }
  // Waits for a started range. An error can concern any part of the file, and no later sync() reports it again.
  virtual result<void> await_writeback(std::uint64_t /*position*/, std::uint64_t /*length*/) { return {}; }
  // True if reading the range probably needs no disk. A hint: it may be wrong a moment later.
  virtual bool is_cached(std::uint64_t position, std::uint64_t length) = 0;
  // Starts reading the range into memory, without waiting.
  virtual void prefetch(std::uint64_t position, std::uint64_t length) = 0;
  // For sendfile; -1 if there is none (simulated).
  virtual int native_handle() const noexcept = 0;
};

enum class open_mode {
  read_existing,   // errc::not_found if it isn't there
  write_existing,  // read and write; errc::not_found if it isn't there
  create,          // read and write; made if it isn't there
  truncate,        // read and write; made if it isn't there, emptied if it is
};

// Where a scan gets its bytes.
enum class scan_source : std::uint8_t {
  device,           // even if they are cached, where the file system has direct I/O
  cache_or_device,  // the page cache has priority
};

struct directory_entry {
  std::string name;
  bool is_directory = false;
};

// Identifies the file or directory behind a name. Another one with the same name differs, unless the first was released
// before.
struct file_identity {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  bool operator==(const file_identity&) const = default;
};

// A lock that one process at a time can hold, as long as this object lives.
class file_lock {
 public:
  virtual ~file_lock() = default;
};

// All calls may come from any thread. A new, renamed or removed name is on the disk for sure only after
// sync_directory of the directory that holds it.
class disk {
 public:
  virtual ~disk() = default;

  virtual result<std::shared_ptr<file>> open(const std::string& path, open_mode mode) = 0;
  // For read_at() on one thread. Its reads neither add pages to the page cache nor evict any.
  virtual result<std::shared_ptr<file>> open_for_scan(const std::string& path, scan_source /*source*/) {
    return open(path, open_mode::read_existing);
  }
  // Creates the file if necessary. Its writes bypass the page cache where the file system allows that, so their memory,
  // position and size must be multiples of 4 KiB. They still need a sync.
  virtual result<std::shared_ptr<file>> open_direct(const std::string& path) { return open(path, open_mode::create); }
  // A new file without a name on the directory's file system. It is deleted when it is closed, also by a crash.
  virtual result<std::shared_ptr<file>> create_unnamed(const std::string& /*directory*/) {
    return fail(errc::unsupported, "this disk has no unnamed files");
  }
  // errc::not_found if there is no such directory. In no particular order, without "." and "..".
  virtual result<std::vector<directory_entry>> list(const std::string& directory) = 0;
  // Fine if it exists; errc::not_found if its parent isn't there.
  virtual result<void> create_directory(const std::string& path) = 0;
  // Makes missing parents, too; fine if it exists.
  virtual result<void> create_directories(const std::string& path) = 0;
  // Removes a directory and everything in it; fine if it isn't there.
  virtual result<void> remove_all(const std::string& path) = 0;
  // Replaces `to` if it is a file.
  virtual result<void> rename(const std::string& from, const std::string& to) = 0;
  // Removes a file; errc::not_found if it isn't there.
  virtual result<void> remove(const std::string& path) = 0;
  // errc::unsupported if this process may not read the directory, or its file system doesn't sync directories: the disk
  // didn't fail.
  virtual result<void> sync_directory(const std::string& path) = 0;
  virtual result<std::uint64_t> file_size(const std::string& path) = 0;
  virtual bool exists(const std::string& path) = 0;
  // errc::not_found if no file or directory has that name.
  virtual result<file_identity> identify(const std::string& path) = 0;
  virtual result<std::uint64_t> free_bytes(const std::string& path) = 0;
  virtual result<std::uint64_t> total_bytes(const std::string& path) = 0;
  // Names this run of the machine, and this mount of the file system that holds `path`: after another boot or mount,
  // unsynced writes may be lost. One line of text. Empty: unknown.
  virtual std::string mount_id(const std::string& path) = 0;
  // The inode number and birth time of a file, as one line of text. They survive a rename, a reboot and a block-level
  // copy, but not a file copy. Empty: unknown.
  virtual std::string birth_id(const std::string& /*path*/) { return {}; }
  // Calls step(0) to step(count - 1), on any threads and in any order, and returns when all have returned: for steps
  // that do little but wait for the disk, which takes many of them in the time of a few.
  virtual void do_together(std::size_t count, const std::function<void(std::size_t)>& step) {
    for (std::size_t i = 0; i < count; ++i) step(i);
  }
  // Paces the writeback of the files that are opened below `directory` from now on. Call it before other threads use
  // the disk. After a writeback error, the file's next sync() fails, and `on_error` runs on any thread. Directories on
  // one disk share a device. Null: this disk does not pace.
  virtual std::shared_ptr<writeback::device> pace(const std::string& /*directory*/,
                                                  const std::function<void()>& /*on_error*/) {
    return nullptr;
  }
  // Makes the file if needed; errc::busy if another process (or another holder in this one) has it.
  virtual result<std::unique_ptr<file_lock>> lock(const std::string& path) = 0;
};

// The whole file, at most `size_max` bytes (else errc::too_large).
result<std::vector<std::byte>> read_whole(disk& d, const std::string& path, std::uint64_t size_max = 1 << 30);
// Replaces `path` so that after a crash it holds the old bytes or the new, never a mixture: written beside it under
// the name path + ".tmp", synced, renamed. With `durable` the directory is synced, too.
result<void> replace_file(disk& d, const std::string& path, bytes_view content, bool durable);
// "a/b/c" -> "a/b"
std::string parent_directory(const std::string& path);

}  // namespace jackdaw::log
