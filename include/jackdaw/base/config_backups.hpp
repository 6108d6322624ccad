// A cluster that made no backups before its upgrade makes them only on request. The controller cannot see the brokers'
// files, so it changes the default instead of deciding for them.
#pragma once

#include <string_view>

namespace jackdaw {

inline constexpr std::string_view log_remote_backup_key = "jackdaw.log.remote.backup";

// As the cluster-wide dynamic value of that key, this makes `none` its default: a setting or an undo period in any
// layer overrides it. The whitespace marks it. Release 0.5.0 trims that, and so makes no backups either. A separate key
// would not do, because a 0.5.0 controller would keep it when an operator sets `none`.
inline constexpr std::string_view no_backups_by_default = "none \t";

}  // namespace jackdaw
