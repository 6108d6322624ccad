// Lists clients and their rates, for `top` and `topic clients`.
#pragma once

#include "admin_names.hpp"
#include "jackdaw/admin/usage.hpp"
#include "listing.hpp"

namespace jackdaw::cli {

listing<client_usage> client_usage_fields();
listing<client_usage> principal_usage_fields();

}  // namespace jackdaw::cli
