// What the verbs of `acl` share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/acl_plans.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_acl_explain(command noun, context& ctx);

void print_acls(const context& ctx, const std::vector<metadata::acl>& entries);

// What an entry is about, as on the command line.
struct resource_options {
  std::string topic;
  std::string group;
  std::string transactional_id;
  bool cluster = false;
  bool is_prefix = false;
};
// --topic, --group, --transactional-id
void add_names(command verb, resource_options& o);

std::vector<resource_pattern> resources_of(const resource_options& o);

}  // namespace jackdaw::cli
