// Makes the base64 functions available as security::to_base64 and security::from_base64.
#pragma once

#include "jackdaw/base/base64.hpp"

namespace jackdaw::security {

using jackdaw::from_base64;
using jackdaw::to_base64;

}  // namespace jackdaw::security
