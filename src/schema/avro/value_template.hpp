#pragma once

#include <string>

#include "avro/types.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema::avro {

// An example value in the readable JSON style. errc::too_large if the type has no value of a size that can be edited.
result<std::string> value_template(const type& of);

}  // namespace jackdaw::schema::avro
