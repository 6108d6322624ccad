// jackdaw cluster report
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <future>

#include "cluster.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "kit/client_properties.hpp"
#include "report_archive.hpp"
#include "report_sections.hpp"

namespace jackdaw::cli {
namespace {

struct bug_report_options {
  std::string file;
  std::vector<std::string> metrics;
};

struct report_file_closer {
  void operator()(std::FILE* file) const noexcept { std::fclose(file); }
};

failure report_write_failure(const std::string& path) {
  const int code = errno;
  return {code == EEXIST ? exit_status::already_exists : exit_status::failed,
          fmt::format("cannot write {}: {}", path, std::strerror(code)), "specify another file"};
}

metrics_access metrics_access_for(const context& ctx, const bug_report_options& o, std::chrono::milliseconds timeout) {
  metrics_access access;
  for (const auto& url : o.metrics) {
    auto server = net::parse_web_address(url);
    if (!server) throw usage("invalid --metrics URL: " + server.error().detail + "; example: http://localhost:9644");
    access.additional.push_back(std::move(*server));
  }
  access.options.patience = timeout;
  access.options.body_bytes_max = std::size_t{256} << 20;
  if (ctx.config.empty()) return access;
  const auto properties = read_registry_properties(ctx.config);
  access.options.tls = properties.tls;
  access.broker_login = properties.broker_login;
  return access;
}

void connect_report_context(context& copy, const context& ctx, std::chrono::milliseconds timeout) {
  copy.bootstrap = ctx.bootstrap;
  copy.is_bootstrap_given = ctx.is_bootstrap_given;
  copy.config = ctx.config;
  copy.version = ctx.version;
  copy.timeout = fmt::format("{}ms", timeout.count());
  copy.client();
}

// An error's text can quote a credential, so the archive gets only its kind.
std::string reported_cause(const failure& why) {
  if (why.code != protocol::error_code::none) return std::string(name_of(why.code));
  return why.status == exit_status::unreachable ? "unreachable or timed out" : "failed";
}

std::string report_summary(const context& ctx, const report_files::contents& report, std::int64_t now_ms) {
  auto text = fmt::format("Created: {}\nCLI version: {}\n", format_time(now_ms), ctx.version);
  for (const auto& [name, content] : report.files) {
    constexpr std::string_view metric = "jackdaw_build_info{";
    const auto found = name.starts_with("metrics/") ? content.find(metric) : std::string::npos;
    if (found == std::string::npos) continue;
    const auto labels = std::string_view(content).substr(found + metric.size());
    text += fmt::format("Server version ({}): {}\n", name, labels.substr(0, labels.find('}')));
  }
  for (const auto& [name, why] : report.missing) text += fmt::format("Missing: {}: {}\n", name, reported_cause(why));
  return text;
}

void save_report(const context& ctx, const report_files::contents& report, const std::string& path, std::FILE* file) {
  const auto now_ms = wall_clock_ms();
  std::map<std::string, std::string> files{{"jackdaw-report/summary.txt", report_summary(ctx, report, now_ms)}};
  for (const auto& [name, content] : report.files) files["jackdaw-report/" + name] = content;
  const auto archive = make_tar_gz(files, now_ms / 1000);
  if (std::fwrite(archive.data(), 1, archive.size(), file) != archive.size() || std::fflush(file) != 0)
    throw report_write_failure(path);
  for (const auto& [name, why] : report.missing)
    ctx.note(fmt::format("Missing from the report: {}: {}", name, why.reason()));
  if (std::ranges::none_of(report.files, [](const auto& entry) { return entry.first.starts_with("metrics/"); }))
    ctx.note("To include metrics and server versions, add --metrics URL for each node, such as http://localhost:9644");
  if (!ctx.is_json()) return context::print(path + '\n');
  protocol::json_printer json;
  json.begin_object();
  json.key("file");
  json.value(std::string_view(path));
  json.key("complete");
  json.value(report.missing.empty());
  json.end_object();
  context::print(json);
}

void write_bug_report(context& ctx, const bug_report_options& o) {
  const std::chrono::milliseconds timeout(need(parse_duration_ms(ctx.timeout)));
  const auto deadline = net::client::clock::now() + timeout;
  // A section must be able to continue after several requests to a stalled broker.
  const auto request_timeout = timeout / 6;
  const auto metrics = metrics_access_for(ctx, o, request_timeout);
  const auto sections = report_sections();
  std::vector<context> contexts(sections.size());
  for (auto& copy : contexts) connect_report_context(copy, ctx, request_timeout);
  const auto path = o.file.empty() ? fmt::format("jackdaw-report-{}.tar.gz", wall_clock_ms() / 1000) : o.file;
  const std::unique_ptr<std::FILE, report_file_closer> file(std::fopen(path.c_str(), "wxe"));
  if (!file) throw report_write_failure(path);

  report_files collected;
  std::vector<std::future<void>> tasks;
  for (std::size_t i = 0; i < sections.size(); ++i) {
    const report_source from{contexts[i].client(), metrics, collected};
    tasks.push_back(std::async(std::launch::async, sections[i], from));
  }
  const bool is_finished = std::ranges::all_of(
      tasks, [deadline](const auto& task) { return task.wait_until(deadline) == std::future_status::ready; });
  if (!is_finished) collected.omit("unfinished sections", {exit_status::unreachable, "the report's timeout expired"});
  const auto report = collected.snapshot();
  save_report(ctx, report, path, file.get());
  if (!is_finished) {
    // A blocked request cannot be cancelled, and returning would wait for its thread.
    std::fflush(stdout);
    std::_Exit(static_cast<int>(report.files.empty() ? exit_status::unreachable : exit_status::ok));
  }
  for (auto& task : tasks) task.get();
  if (report.files.empty()) throw failure(report.missing.at("brokers.json"));
}

}  // namespace

void add_cluster_report(command noun, context& ctx) {
  add_verb<bug_report_options>(
      noun, ctx, "report", "Write an archive for a bug report, without secrets or record contents",
      [](command verb, bug_report_options& o) {
        verb.add_option("file", o.file, "Archive to create (default: jackdaw-report-TIME.tar.gz)");
        verb.add_option("--metrics", o.metrics, "Additional metrics endpoint: http://[user:password@]host:9644")
            .repeatable();
        verb.footer("--timeout limits the whole report. Parts that cannot be read are listed in its summary.txt.");
      },
      write_bug_report);
}

}  // namespace jackdaw::cli
