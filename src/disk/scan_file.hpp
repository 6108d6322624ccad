// A read-only file whose reads leave the page cache as it was.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::disk {

// As log::disk::open_for_scan.
result<std::shared_ptr<log::file>> open_scan_file(const std::string& path, log::scan_source source);

}  // namespace jackdaw::disk
