// Quoting for the commands that logs and messages offer for pasting, since clients choose the names of topics and
// groups.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw {

// Quoted so that a shell takes it as one word, and runs nothing of it. Control characters become '?': a terminal would
// act on them.
std::string word_for_shell(std::string_view name);

}  // namespace jackdaw
