// The verbs of `schema` that have a file of their own.
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_schema_check(command noun, context& ctx);
void add_schema_diff(command noun, context& ctx);
void add_schema_settings(command noun, context& ctx);
void add_schema_import(command noun, context& ctx);

}  // namespace jackdaw::cli
