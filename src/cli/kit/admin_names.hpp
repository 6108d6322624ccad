// The CLI is a front end of the admin library, and uses its names without qualification.
#pragma once

#include "jackdaw/admin/failure.hpp"

namespace jackdaw::cli {

using namespace admin;
using admin::refused;  // the CLI overloads it

}  // namespace jackdaw::cli
