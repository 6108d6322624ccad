// Rebuilds the contents of an external schema registry from the records of its storage topic, usually `_schemas`.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/registry_contents.hpp"

namespace jackdaw::admin {

class schemas_topic_replay {
 public:
  // Takes the records in offset order. Returns false, and changes nothing, if the key is invalid or of an unknown type.
  bool apply(std::string_view key, std::optional<std::string_view> value);

  bool has_schemas() const noexcept { return !contents_.versions.empty(); }
  registry_contents contents() const;
  // The keys whose latest value could not be read.
  std::vector<contents_difference> invalid_values() const;

 private:
  registry_contents contents_;
  std::map<std::string, contents_difference> invalid_;  // by record key
};

}  // namespace jackdaw::admin
