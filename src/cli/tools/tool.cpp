#include "tool.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstdio>

#include "given_flags.hpp"
#include "help.hpp"
#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::cli {
namespace {

// Kafka's clients pass over a listener's name before an address, and take an empty host for the local one.
std::string plain_addresses(std::string_view list) {
  std::vector<std::string> all = split_list(list);
  for (auto& one : all) {
    if (const auto scheme = one.find("://"); scheme != std::string::npos) one.erase(0, scheme + 3);
    if (one.ends_with('/')) one.pop_back();
    if (one.starts_with(':')) one.insert(0, "localhost");
  }
  return fmt::format("{}", fmt::join(all, ","));
}

std::int64_t milliseconds_in(const client_settings& all, const std::string& key, std::int64_t otherwise) {
  const auto text = setting_of(all, key);
  if (text.empty()) return otherwise;
  std::int64_t ms = 0;
  const auto [stop, problem] = std::from_chars(text.data(), text.data() + text.size(), ms);
  if (problem != std::errc() || stop != text.data() + text.size() || ms < 0 ||
      ms > std::numeric_limits<std::int32_t>::max())
    throw usage(key + '=' + text + " is invalid: expected a number of milliseconds");
  return ms;
}

// Only the command line and the files that it names count, as with Kafka's tools: no variable of jackdaw's.
void choose_cluster(const given_flags& given, context& ctx) {
  constexpr std::int64_t request_timeout_ms = 30'000;  // the defaults of Kafka's clients
  constexpr std::int64_t api_timeout_ms = 60'000;
  ctx.bootstrap.clear();
  for (const auto& e : given.entries()) {
    if (e.role == flag_role::servers) ctx.bootstrap = given.value(e.name);
    if (e.role == flag_role::client_file) ctx.config = given.value(e.name);
    if (e.role != flag_role::client_property) continue;
    const auto [key, value] = need(parse_pair(e.value.value_or("")));
    ctx.typed_properties.insert_or_assign(key, value);
  }
  // A name without a slash could be that of a remembered cluster.
  if (!ctx.config.empty() && ctx.config.find('/') == std::string::npos) ctx.config.insert(0, "./");
  const auto all = ctx.client_properties();
  ctx.bootstrap = plain_addresses(ctx.bootstrap.empty() ? setting_of(all, "bootstrap.servers") : ctx.bootstrap);
  ctx.is_bootstrap_given = true;
  ctx.client_id = setting_of(all, "client.id", ctx.client_id);
  ctx.timeout = fmt::format("{}ms", milliseconds_in(all, "request.timeout.ms", request_timeout_ms));
  // Init containers count on it: their first command waits until the broker is up.
  ctx.patience = std::chrono::milliseconds(milliseconds_in(all, "default.api.timeout.ms", api_timeout_ms));
}

void run_action(const tool& table, std::string_view name, const std::vector<std::string>& words, context& ctx) {
  const given_flags given(table, words);
  if (given.has("--help") || words.empty()) {
    const bool is_for_output = table.syntax == flag_syntax::words && !words.empty();
    std::fputs(help_of(table, name, given.worded()).c_str(), is_for_output ? stdout : stderr);
    throw tool_exit(words.empty() ? table.misuse_status : table.help_status);
  }
  if (given.has("--version") && !given.find("--version")) return context::print(std::string(tools_release) + '\n');
  const action& chosen = given.chosen();
  choose_cluster(given, ctx);
  chosen.run(ctx, given);
  if (std::fflush(stdout) != 0) throw output_lost();
}

int tell(std::string_view name, const std::string& text, int status) {
  std::fflush(stdout);
  fmt::print(stderr, "{}: {}\n", name, text);
  return status;
}

}  // namespace

int run_tool(const tool& table, std::string_view name, const std::vector<std::string>& words, context& ctx) {
  try {
    run_action(table, name, words, ctx);
    return 0;
  } catch (const tool_exit& end) {
    return end.status;
  } catch (const misuse& why) {
    return tell(name, fmt::format("{}; see: {} --help", why.text, name), table.misuse_status);
  } catch (const failure& why) {
    return table.report != nullptr ? table.report(why) : tell(name, why.text, 1);
  }
}

}  // namespace jackdaw::cli
