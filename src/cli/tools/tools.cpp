#include "tools.hpp"

#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "tool.hpp"

namespace jackdaw::cli {

// tool_list.inc has a line JACKDAW_TOOL(kafka_NAME) for each file kafka_NAME.cpp of this folder.
#define JACKDAW_TOOL(name) \
  namespace name {         \
  tool declare();          \
  }
#include "tool_list.inc"
#undef JACKDAW_TOOL

namespace {

struct named_tool {
  std::string_view name;  // with underscores
  tool (*declare)();
};

#define JACKDAW_TOOL(name) {#name, name::declare},
constexpr named_tool all_tools[] = {
#include "tool_list.inc"
};
#undef JACKDAW_TOOL

}  // namespace

std::optional<int> run_as_tool(int argc, char** argv, const char* version) {
  std::string_view called = argc > 0 ? argv[0] : "";
  called.remove_prefix(called.rfind('/') + 1);
  std::string name(called.substr(0, called.size() - (called.ends_with(".sh") ? 3 : 0)));
  std::ranges::replace(name, '-', '_');
  const auto* const found = std::ranges::find(all_tools, name, &named_tool::name);
  if (found == std::end(all_tools)) return std::nullopt;
  // The first process of a container gets no signal for which it has no handler.
  if (::getpid() == 1) {
    for (const int number : {SIGINT, SIGTERM}) std::signal(number, [](int received) { ::_exit(128 + received); });
  }
  context ctx;
  ctx.version = version;
  return run_tool(found->declare(), called, {argv + 1, argv + argc}, ctx);
}

}  // namespace jackdaw::cli
