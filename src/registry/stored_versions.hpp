// Versions of subjects as users find them: by number, by what they say, in whichever context they are.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "inquiry.hpp"
#include "schema_request.hpp"

namespace jackdaw::registry {

// Points into the table that it was found in.
struct found_version {
  subject_name subject;
  std::int32_t version = 0;
  const stored_version* stored = nullptr;
  const metadata::registered_schema* schema = nullptr;
};

// "latest", in any case, and "-1" are 0 here.
refusable<std::int32_t> read_version(std::string_view text);

// Version 0 is the latest that isn't deleted.
std::optional<found_version> find_version(const registry_table& table, const subject_name& subject,
                                          std::int32_t version, bool with_deleted);
// Of a name without a context: the first that any context has, the default one before the others.
std::optional<found_version> find_in_contexts(
    const registry_table& table, const subject_name& subject,
    const std::function<std::optional<found_version>(const subject_name&)>& find);

// Which versions count for somebody who looks for a schema.
struct searched_versions {
  bool with_deleted = false;
  std::int32_t number = 0;  // above 0: only this one; a schema may have several
};

// The newest version with this very schema. One that was stored with a version among its properties is found without.
std::optional<found_version> find_same(const registry_table& table, const subject_name& subject,
                                       const metadata::registered_schema& schema, const searched_versions& among);

// The same for what a user sent, alone or with what it would inherit from settings and the latest version.
refusable<std::optional<found_version>> look_up(const inquiry& q, const subject_name& subject,
                                                const schema_request& request, const searched_versions& among);

// Takes over what settings and the last version (null: there is none) say about metadata and rules. True if there are
// any.
bool inherit_contract(const metadata::registry_settings& settings, const metadata::registered_schema* last,
                      schema_request& request);

// Whether somebody may see a version of it.
bool has_versions(const registry_table& table, const subject_name& subject, bool with_deleted) noexcept;

// What belongs to a schema, for answers. `subject`: whose context its references count from, if they are to name it.
void put_schema(boost::json::object& into, const metadata::registered_schema& schema, const subject_name* qualify_from);
boost::json::object json_of(const inquiry& q, const found_version& found);

}  // namespace jackdaw::registry
