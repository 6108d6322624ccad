#include "app.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <span>

#include "cluster/health.hpp"
#include "cluster/storage.hpp"
#include "completion.hpp"
#include "dev/dev.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "kit/bootstrap.hpp"
#include "kit/client_properties.hpp"
#include "kit/missing_rights.hpp"
#include "kit/verbs.hpp"
#include "manifest/manifest_commands.hpp"

namespace jackdaw::cli {

namespace {

constexpr const char* footer =
    "Exit status: 0 success, 1 rejected or partly failed, 2 invalid usage, 3 no broker reachable,\n"
    "4 not found, 5 already exists.";

void add_globals(CLI::App& app, context& ctx) {
  app.add_option("-b,--bootstrap,--bootstrap-server", ctx.bootstrap,
                 "Bootstrap servers: host:port,... (default: from --config or JACKDAW_BOOTSTRAP)")
      ->capture_default_str();
  app.add_option("--config,--command-config", ctx.config,
                 "Kafka client properties file (TLS, SASL) or saved cluster name (default: JACKDAW_CONFIG)");
  app.add_option("--registry", ctx.registry,
                 "Schema registry URL: http://host:8081 or https://user:password@host (default: JACKDAW_REGISTRY or "
                 "the built-in registry)");
  app.add_option("-o,--output", ctx.output, "Output format")
      ->check(CLI::IsMember({"table", "json"}))
      ->capture_default_str();
  app.add_option("--timeout", ctx.timeout, "Request timeout: 500ms, 10s, 1m")->capture_default_str();
}

struct removed_flag {
  std::string_view command;
  std::string_view flag;  // with "=VALUE" if only that form was removed
  std::string_view replacement;

  bool matches(std::string_view argument) const {
    return argument == flag || argument.starts_with(std::string(flag.substr(0, flag.find('='))) + '=');
  }
};

constexpr removed_flag removed_flags[] = {
    {"jackdaw audit", "--json", "-o json"},
    {"jackdaw consume", "--key=FORMAT", "--key --key-format registry"},
    {"jackdaw consume", "--value", "--value-format registry"},
};

// What the parser says, about the verb that it got to, and where to read on.
failure misuse(const CLI::App& app, const CLI::ParseError& e, std::span<char*> arguments) {
  const CLI::App* reached = &app;
  while (!reached->get_subcommands().empty()) reached = reached->get_subcommands().front();
  std::string command = reached->get_name();
  for (const CLI::App* up = reached->get_parent(); up != nullptr; up = up->get_parent())
    command = up->get_name() + ' ' + command;
  for (const auto& removed : removed_flags) {
    const auto is_removed = [&removed](const char* argument) { return removed.matches(argument); };
    if (removed.command == command && std::ranges::any_of(arguments, is_removed))
      return usage(std::string(removed.flag) + " was removed; use " + std::string(removed.replacement));
  }
  std::string what = e.what();
  const bool is_noun = reached->get_require_subcommand_min() > 0;
  const auto unknown = app.remaining(true);
  if (is_noun && !unknown.empty()) {
    what = "unknown command '" + command + ' ' + unknown.front() + "'";
  } else if (is_noun) {
    what = "'" + command + "' requires a subcommand";
  }
  return usage(what + "; see: " + command + " --help");
}

int fail_with(const failure& f) {
  std::fflush(stdout);
  if (!f.text.empty()) std::fprintf(stderr, "jackdaw: %s\n", f.text.c_str());
  return static_cast<int>(f.status);
}

std::string_view variable_named(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string_view() : value;
}

// A file that is typed counts before variables, which may have been exported for another cluster.
void choose_cluster(const CLI::App& app, context& ctx) {
  const auto is_typed = [&app](const char* option) { return app.get_option(option)->count() != 0; };
  const bool is_exported = !variable_named("JACKDAW_BOOTSTRAP").empty();
  ctx.is_timeout_given = is_typed("--timeout");
  if (!is_typed("--config")) ctx.config = variable_named("JACKDAW_CONFIG");
  ctx.is_bootstrap_given = is_typed("--bootstrap") || (is_exported && !is_typed("--config"));
  // The registry URL that `jackdaw dev` exports is wrong for other bootstrap servers, so discover the registry instead.
  const bool is_dev_registry = !is_typed("--registry") && ctx.registry == variable_named("JACKDAW_DEV_REGISTRY");
  if (is_dev_registry && (!ctx.config.empty() || ctx.bootstrap != variable_named("JACKDAW_DEV_BOOTSTRAP")))
    ctx.registry.clear();
  if (!is_exported || ctx.is_bootstrap_given || ctx.registry.empty() || is_typed("--registry")) return;
  // Else records of one cluster would carry the schema ids of another.
  const auto in_file = attempt([&] { return read_registry_properties(ctx.config); });
  if (in_file && !in_file->bootstrap.empty() && in_file->bootstrap != ctx.bootstrap) ctx.registry.clear();
}

// Removes and returns the COMMAND of `jackdaw dev ... -- COMMAND`. The parser would split an argument such as "[a,b]",
// and would take the "--" for the end of a preceding option's values.
std::optional<std::vector<std::string>> take_dev_command(const CLI::App& app, int& argc, char** argv) {
  int noun = 1;
  while (noun < argc && argv[noun][0] == '-') noun += app.get_option_no_throw(argv[noun]) != nullptr ? 2 : 1;
  if (noun >= argc || std::string_view(argv[noun]) != "dev") return std::nullopt;
  char** const end = argv + argc;
  char** const separator = std::find(argv + noun, end, std::string_view("--"));
  if (separator == end) return std::nullopt;
  argc = static_cast<int>(separator - argv);
  return std::vector<std::string>(separator + 1, end);
}

void add_nouns(const command& program, context& ctx) {
  add_topic(program, ctx);
  add_produce(program, ctx);
  add_consume(program, ctx);
  add_record(program, ctx);
  add_schema(program, ctx);
  add_config(program, ctx);
  add_group(program, ctx);
  add_txn(program, ctx);
  add_quota(program, ctx);
  add_user_noun(program, ctx);
  add_token(program, ctx);
  add_acl(program, ctx);
  add_manifest_commands(program, ctx);
  add_security(program, ctx);
  add_audit(program, ctx);
  add_cluster(program, ctx);
  add_quorum(program, ctx);
  add_storage(program, ctx);
  add_reassign(program, ctx);
  add_link(program, ctx);
  add_top(program, ctx);
  add_log(program, ctx);
  add_bench(program, ctx);
  add_health(program, ctx);
  add_completion(program, ctx);
}

}  // namespace

int run(int argc, char** argv, const build_info& build) {
  context ctx;
  ctx.version = build.version;
  ctx.bootstrap = default_bootstrap(environment_variables(environ));
  CLI::App app("Command-line client for Jackdaw and other Kafka-compatible clusters.", "jackdaw");
  app.set_version_flag("--version", "jackdaw " + build.text());
  app.require_subcommand(1);
  app.fallthrough();
  app.footer(footer);
  add_globals(app, ctx);
  const command program(app);
  const auto dev_command = take_dev_command(app, argc, argv);
  if (dev_command && dev_command->empty()) return fail_with(usage("'jackdaw dev' requires a command after --"));
  add_dev(program, ctx, dev_command.value_or(std::vector<std::string>()));
  add_nouns(program, ctx);
  if (const auto exported = variable_named("JACKDAW_BOOTSTRAP"); !exported.empty()) ctx.bootstrap = exported;
  ctx.registry = variable_named("JACKDAW_REGISTRY");
  if (argc > 1 && std::string_view(argv[1]) == completion_word) {
    print_candidates(app, ctx, {argv + 2, argv + argc});
    return static_cast<int>(exit_status::ok);
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& asked) {
    return app.exit(asked);  // --help, --version
  } catch (const CLI::ParseError& e) {
    return fail_with(misuse(app, e, std::span(argv, static_cast<std::size_t>(argc))));
  }
  choose_cluster(app, ctx);
  const auto done = attempt([&] { return ctx.verb(); });
  if (std::fflush(stdout) != 0) return fail_with(output_lost());
  if (done) return static_cast<int>(exit_status::ok);
  return fail_with(with_way_to_rights(ctx, done.error()));
}

}  // namespace jackdaw::cli
