#include "protobuf/printer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "protobuf/extent.hpp"
#include "protobuf/file_printer.hpp"

namespace jackdaw::schema::proto {

result<std::string> print_as_written(const pb::FileDescriptorProto& file, const continuations& continued) {
  layout out(file_bytes_max);
  file_printer(out, spelling(continued)).print(file);
  if (out.is_cut()) {
    return fail(errc::too_large,
                fmt::format("The Protobuf schema exceeds {} bytes after formatting: split it into imported files.",
                            file_bytes_max));
  }
  return out.take();
}

std::string print_normalized(const pb::FileDescriptorProto& file, const pb::DescriptorPool& types) {
  // As many lines as the stored text, and names that check_declarations() has bounded.
  layout out(std::numeric_limits<std::size_t>::max());
  file_printer(out, spelling(types)).print(file);
  return out.take();
}

}  // namespace jackdaw::schema::proto
