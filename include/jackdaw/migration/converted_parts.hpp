// Connects an import session to a node's conversion.
#pragma once

#include <memory>

#include "jackdaw/migration/import_session.hpp"
#include "jackdaw/migration/layout.hpp"

namespace jackdaw::migration {

// The arguments outlive the result.
std::unique_ptr<part_assembler> make_part_assembler(const locked_node& node, const broker_config& config);

}  // namespace jackdaw::migration
