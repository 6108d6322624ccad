// A node's conversion is one file, which appears atomically: a line with the sizes of the fingerprint and the
// inventory, then those two, then the parts.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node_survey.hpp"

namespace jackdaw::migration::importing {

class conversion_file {
 public:
  static result<void> write(const locked_node& node, const node_survey& survey);
  static result<conversion_file> open(const locked_node& node);

  const std::string& fingerprint() const noexcept { return fingerprint_; }
  const node_inventory& inventory() const noexcept { return inventory_; }
  // Verifies the part's CRC.
  result<std::vector<std::byte>> read(const part_info& part) const;

 private:
  result<void> read_header();
  result<std::vector<std::byte>> read_range(std::uint64_t position, std::uint64_t size) const;
  error corrupt() const;

  std::string path_;
  std::shared_ptr<log::file> file_;
  std::string fingerprint_;
  node_inventory inventory_;
  std::uint64_t parts_start_ = 0;
};

}  // namespace jackdaw::migration::importing
