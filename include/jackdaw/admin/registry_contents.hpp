// All of a registry that can be seen from outside: to copy it into another one, and to compare the two.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/admin/registry_listing.hpp"

namespace jackdaw::admin {

// A subject and a version of it.
using version_key = std::pair<std::string, std::int32_t>;

struct registry_contents {
  std::map<version_key, listed_version> versions;
  // By what they hold for: a subject, a context as in ":.sales:", or empty for all.
  std::map<std::string, boost::json::object> settings;  // as they are sent
  std::map<std::string, std::string> modes;
  std::map<std::string, std::string> levels_of_contexts;  // in effect, wherever they are set
  std::vector<std::string> scopes;                        // all for which they were looked for
};

// What is set here holds for each context that has no such setting.
inline constexpr const char* scope_of_all_contexts = ":.__GLOBAL:";

// ":.sales:" of ":.sales:orders-value"; empty in the default context.
std::string context_scope_of(const std::string& subject);

struct schema_reference;
// The version that a reference in the subject `referrer` names.
version_key reference_target(const schema_reference& reference, const std::string& referrer);

// What a registry has to be sent to have this version, id included.
boost::json::object registration_of(const listed_version& version);

// Converts settings from the form that a registry returns to the form that it accepts.
boost::json::object sendable(const boost::json::value& settings);

struct import_plan {
  // What others refer to comes first.
  std::vector<version_key> registered;
  // After that: what refers to others comes first.
  std::vector<version_key> deleted;
};
// What has to happen for `to` to have all that `from` has. What is in `to` with another meaning stays: see compare().
import_plan plan_import(const registry_contents& from, const registry_contents& to);

struct contents_difference {
  std::string subject;       // or a context; empty: what holds for all
  std::int32_t version = 0;  // 0: its settings or mode
  std::string what;
};
// What `to` lacks of `from`, or has otherwise. What only `to` has is no difference.
std::vector<contents_difference> compare(const registry_contents& from, const registry_contents& to);

}  // namespace jackdaw::admin
