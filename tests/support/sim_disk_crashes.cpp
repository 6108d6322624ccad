// What the simulated disk keeps after a crash, and its copies.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "support/sim_disk_node.hpp"

namespace jackdaw::testing {
namespace {

constexpr std::size_t sector_bytes = 512;

}  // namespace

void sim_disk::crash(crash_kind kind) {
  ++generation_;
  locks_.clear();
  if (kind == crash_kind::process) return;
  ++power_cuts_;
  crash_node(*root_, kind);
}

void sim_disk::mount_again(const std::string& directory, crash_kind kept) {
  const node_ptr n = find(directory);
  JD_ASSERT(n && n->is_directory, directory);
  ++mounts_[directory];
  crash_node(*n, kept);
}

void sim_disk::copy_from(const sim_disk& original) {
  node::copies made;
  root_ = node::copy(original.root_, made);
  power_cuts_ = original.power_cuts_;
  file_copies_ = original.file_copies_;
  mounts_ = original.mounts_;
}

void sim_disk::mount_as_copy(bool is_file_copy) {
  ++power_cuts_;
  if (is_file_copy) ++file_copies_;
}

std::string sim_disk::birth_id(const std::string& path) { return exists(path) ? std::to_string(file_copies_) : ""; }

std::string sim_disk::mount_id(const std::string& path) {
  std::string id = std::to_string(power_cuts_);
  for (const auto& [directory, times] : mounts_) {
    if ((path + '/').starts_with(directory + '/')) id += ' ' + directory + ' ' + std::to_string(times);
  }
  return id;
}

void sim_disk::crash_node(node& n, crash_kind kind) {
  if (!n.is_directory) return crash_file(n, kind);
  // Names change on the disk in the order in which they were changed; the crash comes somewhere between.
  const std::size_t kept = kind == crash_kind::worst ? 0 : random_.below(n.unsynced_names.size() + 1);
  for (std::size_t i = 0; i < kept; ++i) node::apply(n.durable_names, n.unsynced_names[i]);
  n.unsynced_names.clear();
  n.names = n.durable_names;
  for (const auto& [name, child] : n.names) crash_node(*child, kind);
}

void sim_disk::crash_file(node& n, crash_kind kind) {
  for (const auto& change : n.unsynced) {
    if (kind == crash_kind::worst || random_.one_in(3)) continue;
    if (change.is_truncate || random_.one_in(2)) {
      node::apply(n.durable, change);
      continue;
    }
    // Torn: some of its sectors reach the disk.
    const bytes_view bytes(change.bytes);
    std::size_t at = 0;
    while (at < bytes.size()) {
      const std::size_t to_sector_end = sector_bytes - (change.position + at) % sector_bytes;
      const std::size_t size = std::min(to_sector_end, bytes.size() - at);
      if (random_.one_in(2)) node::put(n.durable, change.position + at, bytes.subspan(at, size));
      at += size;
    }
  }
  n.unsynced.clear();
  n.now = n.durable;
}

}  // namespace jackdaw::testing
