// What a registry holds, version by version.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "jackdaw/admin/registry_client.hpp"

namespace jackdaw::admin {

struct listed_version {
  std::string subject;
  std::int32_t version = 0;
  std::int32_t id = 0;  // of its schema
  bool is_deleted = false;
  boost::json::value body{};  // the registry's answer about it
};

struct listing_options {
  std::string subject = {};  // empty: all, in every context
  bool is_last_only = false;
  bool with_deleted = false;
  std::function<void(std::size_t count)> on_progress = {};  // maybe null
};

// In the order of subjects and versions. Fails where the subject has none.
std::vector<listed_version> list_versions(registry_client& registry, const listing_options& options);

}  // namespace jackdaw::admin
