// A cluster that made no backups before its upgrade makes them only on request. The controller cannot see the brokers'
// files, so it changes the default instead of deciding for them: with jackdaw.log.remote.backup.opt.in, the default is
// `none`, and a setting or an undo period in any layer overrides it (base/config/layers.cpp).
//
// Release 0.5.0 does not know that key, so jackdaw.log.remote.backup=none is stored with it as a placeholder.
#pragma once

#include <vector>

#include "config_edits.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// Adds nothing if the cluster-wide configs select the backups already.
void make_backups_opt_in(const metadata::image& image, std::vector<metadata::record>& records);

// For a request that changes the cluster-wide broker configs from `before` to `after`. Setting
// jackdaw.log.remote.backup, even to `none`, ends the opt-in. AlterConfigs does not end it by omitting the keys.
void adjust_backup_opt_in(const resource_edits& request, const config_map& before, config_map& after);

}  // namespace jackdaw::controller
