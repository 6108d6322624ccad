// What holds for a subject: its own settings and mode, else its context's, else everybody's.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/registry/registry_table.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "modes.hpp"
#include "refusal.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {

// Each field comes from the nearest scope that sets it. An alias is not inherited.
metadata::registry_settings settings_in_scope(const registry_table& table, const subject_name& subject);
std::optional<std::string> policy_name_in_scope(const registry_table& table, const subject_name& subject);
schema::compatibility_policy policy_in_scope(const registry_table& table, const subject_name& subject);
registry_mode mode_in_scope(const registry_table& table, const subject_name& subject);

schema::compatibility level_of(const metadata::registry_settings& settings, std::string_view otherwise);

// Whether something may be changed there; else a refusal says so.
refusable<void> check_writable(const registry_table& table, const subject_name& subject);

// How messages call it.
std::string described(const subject_name& subject);

}  // namespace jackdaw::registry
