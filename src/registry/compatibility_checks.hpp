// A schema against the versions of a subject that count.
#pragma once

#include <string>
#include <vector>

#include "candidates.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {

// Applies if an earlier version references a subject that the caller is not authorized to read. Registration only omits
// the reasons, because a serializer with a self-contained schema needs no permission on that subject.
enum class unreadable_references : bool { deny, omit_reasons };

// Why it doesn't fit, in Confluent's words; empty if it does. `earlier`: oldest first.
refusable<std::vector<std::string>> why_incompatible(const inquiry& q, const subject_name& subject,
                                                     const candidate& brought,
                                                     const std::vector<found_version>& earlier,
                                                     unreadable_references if_unreadable);

// All versions that aren't deleted, oldest first.
std::vector<found_version> live_versions(const registry_table& table, const subject_name& subject);

refusable<rest_decision> check_against_version(const inquiry& q);
refusable<rest_decision> check_against_all(const inquiry& q);

}  // namespace jackdaw::registry
