// What the verbs of `acl` share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "acl_requests.hpp"
#include "jackdaw/security/access.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_acl_explain(command noun, context& ctx);

// "alice" is "User:alice".
std::string principal_named(const std::string& user);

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

struct named_resource {
  metadata::resource_type type = metadata::resource_type::topic;
  std::string name;
};
std::vector<named_resource> resources_of(const resource_options& o);

}  // namespace jackdaw::cli
