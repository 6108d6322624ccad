// What every verb gets: the global options, a client when it asks for one, and where output goes.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "failure.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/json_printer.hpp"
#include "login_settings.hpp"
#include "table.hpp"

namespace jackdaw::cli {

class context {
 public:
  std::string bootstrap = "localhost:9092";
  std::string output = "table";
  std::string timeout = "30s";
  std::string config;                // a file of client properties; empty: none
  std::string registry;              // URLs of the schema registry; empty: the one beside the brokers
  client_settings typed_properties;  // of the command line: they count before the file's
  std::string client_id = "jackdaw";
  std::chrono::milliseconds patience{0};  // so long client() waits for a broker that isn't up yet
  bool is_bootstrap_given = false;
  bool is_timeout_given = false;
  std::string version;
  // What the verb does with the cluster, as `acl explain` takes it: "consume orders --group billing".
  std::string use = "OPERATION RESOURCE";
  // The verb that the command line names.
  std::function<void()> verb;

  bool is_json() const noexcept { return output == "json"; }
  // The file's and the typed ones.
  client_settings client_properties() const;
  // Made at the first call; without patience it connects with the first request.
  net::client& client();
  // Another client, for optional information that must not delay the command.
  std::unique_ptr<net::client> advisory_client();
  // As a table that fits the terminal, or as a JSON array.
  void print(const table& rows) const;
  static void print(const protocol::json_printer& json);
  static void print(std::string_view text);
  // A line for people, on standard error; nothing with -o json.
  void note(std::string_view text) const;
  // The same, also with -o json: for an incomplete result or a risk that the output does not show.
  void warn(std::string_view text) const;
  // For a command that continues after failures. Throws one, and prints the others on standard error.
  static void report_failures(std::vector<failure> failures);

 private:
  std::unique_ptr<net::client> make_client(std::chrono::milliseconds timeout_max);

  std::unique_ptr<net::client> client_;
};

}  // namespace jackdaw::cli
