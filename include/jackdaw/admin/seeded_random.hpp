// What the command line draws by chance.
#pragma once

#include <string>

#include "jackdaw/base/random.hpp"

namespace jackdaw::admin {

random_source seeded_random();
// Letters and digits that nobody can guess, none of which looks like another.
std::string new_password();

}  // namespace jackdaw::admin
