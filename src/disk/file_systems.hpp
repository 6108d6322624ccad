// What the node must know about particular file systems.
#pragma once

#include <cstdint>

namespace jackdaw::disk {

// Each extent takes its own disk request, but a growing file wastes up to one. A thousand such files waste at most 0.4%
// of a volume of 16 GiB or more.
std::uint32_t extent_size_for(std::uint64_t volume_bytes) noexcept;

// XFS preallocates up to a growing file's size beyond its end, and reports that space as used until a write would fail.
// An extent size hint turns that off. It applies only to an empty file. A failure is harmless, so it is not reported.
void limit_preallocation(int descriptor) noexcept;

// Whether sync_file_range succeeds without writing anything, because the file's dirty data is in another layer.
bool ignores_sync_file_range(int descriptor) noexcept;

}  // namespace jackdaw::disk
