// A disk that starts the writeback of its files as they grow, so that no fsync finds a backlog in the disk's queue. It
// runs pacer for each device. All writers use it through log::file, without knowing. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/writeback/limits.hpp"

namespace jackdaw::pacing {

class paced_device;
struct node_totals;

// The system below a paced_disk, or the simulator. Any thread may call it.
class host {
 public:
  virtual ~host() = default;
  // Later, repeats `step` until it returns false. It can block, and must not delay the steps of another disk.
  virtual void run(unique_function<bool()> step) = 0;
  virtual time_point now() = 0;
  // For a few milliseconds. The simulator returns immediately.
  virtual void wait_until(time_point when) = 0;
  virtual writeback::write_sizes sizes() = 0;
  // For all disks together.
  virtual writeback::dirty_limits limits() = 0;
};

class paced_disk final : public log::disk {
 public:
  // Both must outlive the calls to this disk and to its files. Without `is_enabled`, syncs are only timed.
  paced_disk(log::disk& inner, pacing::host& host, bool is_enabled = true);
  ~paced_disk() override;

  std::shared_ptr<writeback::device> pace(const std::string& directory, const std::function<void()>& on_error) override;
  result<std::shared_ptr<log::file>> open(const std::string& path, log::open_mode mode) override;
  result<void> sync_directory(const std::string& path) override;
  // Starts no more writeback in the background. Syncs are still paced.
  void stop();

  // ---- passed through
  result<std::shared_ptr<log::file>> open_for_scan(const std::string& path, log::scan_source source) override {
    return inner_.open_for_scan(path, source);
  }
  result<std::shared_ptr<log::file>> open_direct(const std::string& path) override { return inner_.open_direct(path); }
  // These are caches, which are often deleted before the kernel would write them.
  result<std::shared_ptr<log::file>> create_unnamed(const std::string& directory) override {
    return inner_.create_unnamed(directory);
  }
  result<std::vector<log::directory_entry>> list(const std::string& path) override { return inner_.list(path); }
  result<void> create_directory(const std::string& path) override { return inner_.create_directory(path); }
  result<void> create_directories(const std::string& path) override { return inner_.create_directories(path); }
  result<void> remove_all(const std::string& path) override { return inner_.remove_all(path); }
  result<void> rename(const std::string& from, const std::string& to) override { return inner_.rename(from, to); }
  result<void> remove(const std::string& path) override { return inner_.remove(path); }
  result<std::uint64_t> file_size(const std::string& path) override { return inner_.file_size(path); }
  bool exists(const std::string& path) override { return inner_.exists(path); }
  result<log::file_identity> identify(const std::string& path) override { return inner_.identify(path); }
  result<std::uint64_t> free_bytes(const std::string& path) override { return inner_.free_bytes(path); }
  result<std::uint64_t> total_bytes(const std::string& path) override { return inner_.total_bytes(path); }
  std::string mount_id(const std::string& path) override { return inner_.mount_id(path); }
  std::string birth_id(const std::string& path) override { return inner_.birth_id(path); }
  void do_together(std::size_t count, const std::function<void(std::size_t)>& step) override {
    inner_.do_together(count, step);
  }
  result<std::unique_ptr<log::file_lock>> lock(const std::string& path) override { return inner_.lock(path); }

 private:
  struct paced_directory {
    std::string path;
    std::shared_ptr<paced_device> device;
  };

  const paced_directory* directory_of(const std::string& path) const;

  log::disk& inner_;
  pacing::host& host_;
  const bool is_enabled_;
  const std::shared_ptr<node_totals> totals_;
  std::vector<paced_directory> directories_;
  std::map<std::uint64_t, std::shared_ptr<paced_device>> devices_;  // by file_identity::device
};

}  // namespace jackdaw::pacing
