// The requests about ACLs that all front ends share. Refusals are thrown.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::admin {

// A field that is left as it is matches all entries.
struct acl_filter {
  metadata::resource_type type = metadata::resource_type::any;
  metadata::pattern_type pattern = metadata::pattern_type::any;
  std::optional<std::string> name = {};
  std::optional<std::string> principal = {};
  metadata::acl_permission permission = metadata::acl_permission::any;
  metadata::acl_operation operation = metadata::acl_operation::any;
  std::optional<std::string> host = {};
};

acl_filter filter_for(const metadata::acl& entry);

std::vector<metadata::acl> fetch_acls(net::client& client, const acl_filter& filter = {});
void create_acls(net::client& client, const std::vector<metadata::acl>& entries);
// Returns the entries that are deleted.
std::vector<metadata::acl> delete_acls(net::client& client, const std::vector<acl_filter>& filters);

struct operation_on {
  metadata::acl_operation what = metadata::acl_operation::any;
  metadata::resource_type on = metadata::resource_type::topic;
};

// What clients need to "produce" or to "consume"; empty for any other word.
std::vector<operation_on> operations_of_role(std::string_view role);

}  // namespace jackdaw::admin
