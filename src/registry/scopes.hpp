// What holds for a subject: its own settings and mode, else its context's, else everybody's.
#pragma once

#include <string_view>

#include "jackdaw/registry/registry_table.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "modes.hpp"
#include "refusal.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {

// Without any, settings that say nothing.
const metadata::registry_settings& settings_in_scope(const registry_table& table, const subject_name& subject);
// That of the scope whose settings count.
schema::compatibility_policy policy_in_scope(const registry_table& table, const subject_name& subject);
// The nearest scope that has settings; the subject's own if none has.
std::string scope_of_settings(const registry_table& table, const subject_name& subject);
registry_mode mode_in_scope(const registry_table& table, const subject_name& subject);

schema::compatibility level_of(const metadata::registry_settings& settings, std::string_view otherwise);

// Whether something may be changed there; else a refusal says so.
refusable<void> check_writable(const registry_table& table, const subject_name& subject);

// How messages call it.
std::string described(const subject_name& subject);

}  // namespace jackdaw::registry
