// Takes over what another registry has, in steps that may be repeated.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/registry_contents.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

// Told what is under way, now and then: "120 of 4000 versions".
using import_progress = std::function<void(const std::string& what)>;

// Also reads the settings and modes of `more_scopes`, because a registry does not list subjects without versions.
registry_contents read_contents(registry_client& registry, const import_progress& on_progress,
                                const std::vector<std::string>& more_scopes = {});

// Why a version or setting wasn't taken, by subject and version; version 0 for settings and modes.
using refusals = std::map<version_key, std::string>;

// Makes `to`, which has `there`, have what `from` has. Refusals don't end it; it fails where the registry is away.
refusals import_contents(registry_client& to, const registry_contents& from, const registry_contents& there,
                         const import_progress& on_progress);

}  // namespace jackdaw::cli
