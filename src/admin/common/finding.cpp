#include "jackdaw/admin/finding.hpp"

namespace jackdaw::admin {
namespace {

// Nothing for an empty part.
std::string part_after(std::string_view before, std::string_view part) {
  return part.empty() ? std::string() : std::string(before).append(part);
}

}  // namespace

std::string finding::sentence() const { return what + part_after(": ", why) + part_after("; ", way_out); }

std::string finding::paragraph(std::string_view details) const {
  return what + part_after(": ", why) + part_after("\n  ", details) + part_after("\n  -> ", way_out) + '\n';
}

}  // namespace jackdaw::admin
