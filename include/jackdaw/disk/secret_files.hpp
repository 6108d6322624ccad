// Keeps other users of the machine out of the files that hold credentials and keys: the metadata log with its
// snapshots, its orphaned copies, the files of a migration, and the initial users. The group's permissions do not
// change, because containers with arbitrary UIDs and Kubernetes' fsGroup rely on them.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::disk {

// Whether `path` is such a file or directory, or is inside one.
bool holds_secrets(std::string_view path) noexcept;

// Removes the permissions of other users from such files and from the partition directories in a data directory.
// Returns the first error, but continues after it.
result<void> restrict_data_directory(const std::string& data_directory);

// If root has created the file, gives it to the owner of its directory, so that the server can read it.
result<void> give_to_directory_owner(const std::string& path);

}  // namespace jackdaw::disk
