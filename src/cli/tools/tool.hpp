// The table of one of Kafka's tools: its flags, and which of them lead to which verb. The file kafka_NAME.cpp defines
// `tool kafka_NAME::declare()`; the build finds it by that name.
#pragma once

#include <string_view>
#include <vector>

#include "kit/context.hpp"

namespace jackdaw::cli {

class given_flags;

// What --version prints, since scripts choose their flags by it.
inline constexpr std::string_view tools_release = "4.4.0";

// Flags that all tools have under one name or another. They go into the context before the verb runs.
enum class flag_role { own, servers, client_file, client_property };

struct flag {
  std::string_view names;  // with spaces between; the first is the one to ask for: "--config -c"
  std::string_view value;  // its word in the help: "FILE"; "[GROUP]" may be left out; "ID ..." many; empty: none
  std::string_view help;
  flag_role role = flag_role::own;
};

inline constexpr flag bootstrap_server{"--bootstrap-server", "HOST:PORT", "Bootstrap servers (comma-separated)",
                                       flag_role::servers};
inline constexpr flag bootstrap_controller{"--bootstrap-controller", "HOST:PORT",
                                           "Connect to these controllers instead of brokers", flag_role::servers};
inline constexpr flag command_config{"--command-config", "FILE", "Client properties file (TLS, SASL)",
                                     flag_role::client_file};
inline constexpr flag command_property{"--command-property", "KEY=VALUE",
                                       "Client property; overrides the properties file", flag_role::client_property};

struct action {
  std::string_view name;  // a flag, "--create"; a word, "format"; empty: what the tool does when no other is named
  std::string_view help = {};
  std::string_view verb = {};  // jackdaw's own for the same job, "topic create"; empty: there is none
  void (*run)(context&, const given_flags&) = nullptr;
  std::string_view needs = {};    // flags that must be given, with spaces between; of "--a|--b" exactly one
  std::string_view refuses = {};  // flags that mustn't be given
  std::vector<flag> flags = {};   // those that may stand only behind its word
};

// A flag of an older release, and what to write now.
struct retired_flag {
  std::string_view name;
  std::string_view advice;
};

// Kafka's tools have two parsers. `options`: words that are no flags are passed over, a second value of a flag is an
// error, the help is a table on standard error. `words`: a word may name the action, a flag may be cut short, the last
// value counts, the help begins with "usage:" on standard output.
enum class flag_syntax { options, words };

struct tool {
  std::string_view summary = {};
  flag_syntax syntax = flag_syntax::options;
  std::vector<flag> flags = {};  // beside --help, --version (of `options`), and those that name actions
  std::vector<action> actions = {};
  std::vector<retired_flag> retired = {};  // beside --zookeeper and --broker-list
  int help_status = 1;
  int misuse_status = 1;
  // Prints what an action has thrown, and returns the exit status. Null: a line on standard error, and 1. It doesn't
  // get a `misuse`.
  int (*report)(const failure&) = nullptr;
  std::string_view actions_word = {};  // stands in the usage line for the list of the actions' words
};

// The command line makes no sense: a line on standard error, and the tool's misuse_status.
struct misuse : failure {
  explicit misuse(std::string why) : failure(exit_status::usage, std::move(why)) {}
};

// Thrown by an action that has printed all there is to say, and ends with a status other than 0.
struct tool_exit : std::exception {
  explicit tool_exit(int s) : status(s) {}
  int status;
};

// Parses `words`, runs the action, and returns the exit status. `name`: as the tool was called.
int run_tool(const tool& table, std::string_view name, const std::vector<std::string>& words, context& ctx);

}  // namespace jackdaw::cli
