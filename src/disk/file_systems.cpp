#include "file_systems.hpp"

#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/vfs.h>

#include <algorithm>
#include <bit>

namespace jackdaw::disk {

std::uint32_t extent_size_for(std::uint64_t volume_bytes) noexcept {
  // The minimum is the largest block size, and XFS's own smallest preallocation.
  return static_cast<std::uint32_t>(std::bit_floor(std::clamp<std::uint64_t>(volume_bytes >> 18U, 64 << 10, 1 << 20)));
}

void limit_preallocation(int descriptor) noexcept {
  struct statfs volume {};
  if (::fstatfs(descriptor, &volume) != 0) return;
  // overlayfs forwards the request to its upper file system.
  if (volume.f_type != XFS_SUPER_MAGIC && volume.f_type != OVERLAYFS_SUPER_MAGIC) return;
  fsxattr attributes{};
  // An operator's hint on the directory has priority.
  if (::ioctl(descriptor, FS_IOC_FSGETXATTR, &attributes) != 0 || attributes.fsx_extsize != 0) return;
  attributes.fsx_xflags |= FS_XFLAG_EXTSIZE;
  attributes.fsx_extsize = extent_size_for(volume.f_blocks * static_cast<std::uint64_t>(volume.f_frsize));
  ::ioctl(descriptor, FS_IOC_FSSETXATTR, &attributes);
}

bool ignores_sync_file_range(int descriptor) noexcept {
  constexpr unsigned zfs_super_magic = 0x2fc12fc1;
  struct statfs volume {};
  return ::fstatfs(descriptor, &volume) == 0 &&
         (volume.f_type == OVERLAYFS_SUPER_MAGIC || volume.f_type == zfs_super_magic);
}

}  // namespace jackdaw::disk
