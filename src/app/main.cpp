// jackdawd: reads its configuration, runs a broker until it is told to stop.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <system_error>

#include "broker_process.hpp"
#include "command_line.hpp"
#include "crash_handler.hpp"
#include "directory_names.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "jackdaw/disk/secret_files.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/migration/layout.hpp"
#include "jackdaw/net/kerberos.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/outlets.hpp"
#include "kafka_import.hpp"
#include "logging.hpp"
#include "machine_fit.hpp"
#include "process.hpp"
#include "service_manager.hpp"

namespace jackdaw::app {
namespace {

int complain(const std::string& sentence) {
  fmt::print(stderr, "jackdawd: {}\n", sentence);
  return 1;
}

result<loaded_config> load(const command_line& called) {
  config_input input;
  input.environment = environment_variables(environ);
  if (const auto ok = check_command_variables(input.environment); !ok) return ok.error();
  input.overrides = called.overrides;
  input.read_file = disk::whole_file;
  if (!called.properties_file.empty()) {
    auto text = disk::whole_file(called.properties_file);
    if (!text)
      return fail(
          text.error().code,
          text.error().detail + ": specify the path of a server.properties file, or omit it to use the defaults");
    input.file_name = called.properties_file;
    input.file_text = std::move(*text);
  }
  return load_broker_config(input);
}

int report_failed_start(const error& why) {
  if (why.code == errc::closed && is_stop_signal_pending()) {
    net::server_log().info("Stopped: {}", why.detail);
    return 0;
  }
  net::server_log().error("{}", why.detail);
  return 1;
}

// Kafka and earlier releases created these files readable by all users.
void restrict_existing_data(const broker_config& config) {
  for (const auto& directory : migration::node_directories(config)) {
    if (const auto restricted = disk::restrict_data_directory(directory); !restricted) {
      net::server_log().warn("Data is readable by other users: {}. As the owner, run chmod -R o-rwx {}",
                             restricted.error().detail, directory);
    }
  }
}

int serve(loaded_config loaded, time_point started_at) {
  std::shared_ptr<broker::logger_control> loggers;
  try {
    loggers = start_logging(loaded.config.log_level, loaded.config.log_format, loaded.config.node_id);
  } catch (const std::system_error& refused) {
    return complain(
        fmt::format("failed to start the logging thread ({}): {}", refused.what(), disk::thread_limit_advice));
  }
  for (const auto& warning : loaded.warnings) net::server_log().warn("{}", warning);
  notify_service_manager(service_state::starting);
  if (const auto checked = check_directory_encodings(migration::node_directories(loaded.config)); !checked)
    return report_failed_start(checked.error());
  if (const auto imported = import_kafka_cluster(loaded.config); !imported)
    return report_failed_start(imported.error());
  restrict_existing_data(loaded.config);
  auto process = broker_process::start(std::move(loaded.config), this_build(), std::move(loggers), started_at,
                                       is_stop_signal_pending);
  if (!process) return report_failed_start(process.error());
  notify_service_manager(service_state::ready);
  net::server_log().info("Stopping because of {}: starting graceful shutdown. A second signal forces an immediate exit",
                         wait_for_stop_signal());
  notify_service_manager(service_state::stopping);
  (*process)->stop();
  process->reset();
  net::server_log().info("Stopped");
  return 0;
}

int run(const command_line& called, time_point started_at) {
  install_crash_handler(this_build());
  net::use_krb5_conf_of_kafka_opts();
  prepare_process();
  auto loaded = load(called);
  if (!loaded) return complain(loaded.error().detail);
  if (const auto ok = check_supported(loaded->config); !ok) return complain(ok.error().detail);
  const int status = serve(std::move(*loaded), started_at);
  end_logging();
  return status;
}

int main_of(int argc, char** argv) {
  const time_point started_at = net::system_now().steady;
  const auto called = parse_command_line({argv + 1, argv + argc});
  if (!called) return complain(called.error().detail);
  switch (called->what) {
    case command_line::action::version: return std::puts(("jackdawd " + this_build().text()).c_str()), 0;
    case command_line::action::help: return std::fputs(help_text().c_str(), stdout), 0;
    case command_line::action::help_config: return std::fputs(config_help(called->help_word).c_str(), stdout), 0;
    case command_line::action::run: break;
  }
  return run(*called, started_at);
}

}  // namespace
}  // namespace jackdaw::app

int main(int argc, char** argv) { return jackdaw::app::main_of(argc, argv); }
