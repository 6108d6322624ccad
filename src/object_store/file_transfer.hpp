// Streams an object to or from a file. Large transfers use direct I/O where the file system has it, which takes a
// fraction of the CPU time and leaves the page cache to the local segments.
#pragma once

#include "directory.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::store {

// Creates and syncs the file.
result<void> write_file(const directory& parent, const std::string& name, std::uint64_t size,
                        const tier::object_source& source);
// Returns false if the file ends before the range does.
result<bool> read_file(const directory& parent, const std::string& name, std::uint64_t position, std::uint64_t size,
                       const tier::object_sink& sink);

}  // namespace jackdaw::store
