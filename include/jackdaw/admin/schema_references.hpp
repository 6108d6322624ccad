// Schemas that others refer to.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::admin {

struct schema_reference {
  std::string name;  // that the text has for it
  std::string subject;
  std::int32_t version = 0;
};

// The member `references` of a registry's answer; empty if there is none.
std::vector<schema_reference> references_in(const boost::json::value& answer);

// A registry's answer about a version, with its members `schema` and `references`.
using version_lookup = std::function<boost::json::value(const schema_reference& wanted)>;

// All that `references` lead to, in the order that schema::parse wants.
std::vector<schema::dependency> dependencies_of(const std::vector<schema_reference>& references,
                                                const version_lookup& look_up);

}  // namespace jackdaw::admin
