// The help of a tool, made from its table. Pure.
#pragma once

#include <string>
#include <string_view>

#include "tool.hpp"

namespace jackdaw::cli {

// Of the action `worded`, or of the whole tool if that is null.
std::string help_of(const tool& table, std::string_view name, const action* worded);

}  // namespace jackdaw::cli
