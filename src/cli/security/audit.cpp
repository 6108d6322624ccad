// jackdaw audit: searches the audit files of one or several nodes, without a broker.
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/audit/report.hpp"
#include "jackdaw/base/utf8.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {
namespace {

struct audit_options {
  std::vector<std::string> paths;
  audit::filter wanted;
  std::string operations;
  std::string since;
  std::string until;
};

timestamp_ms parse_audit_time(const std::string& text, const std::string& flag) {
  constexpr std::int64_t ms_per_day = 86'400'000;
  const auto now = to_ms(std::chrono::system_clock::now().time_since_epoch());
  if (text == "today") return {now - now % ms_per_day};
  if (text == "yesterday") return {now - now % ms_per_day - ms_per_day};
  // A duration that reaches back before 1970 is a time in milliseconds.
  if (const auto ago = parse_duration_ms(text); ago && *ago >= 0 && *ago < now) return {now - *ago};
  if (const auto at = parse_time_ms(text, now)) return {*at};
  throw usage("Invalid value \"" + text + "\" for " + flag +
              ": expected today, yesterday, a duration such as 1h, or a time such as 2024-05-01T10:20:00Z");
}

// Clients choose most of the text, and it must not control the terminal.
std::string escape_audit_text(std::string_view text) {
  std::string escaped;
  append_escaped(escaped, text, quote_escaping::off, SIZE_MAX / 2);
  return escaped;
}

cell audit_cell(std::string_view text) { return text.empty() ? cell() : cell(escape_audit_text(text)); }

// Also with JSON output, so that a script's user sees that records are missing.
void print_audit_notice(std::string_view text) {
  std::fflush(stdout);
  std::fprintf(stderr, "%s\n", escape_audit_text(text).c_str());
}

// Sorted, which puts the files of each series in the order of their sequence numbers.
std::set<std::string> find_audit_files(const std::vector<std::string>& paths) {
  std::set<std::string> found;
  for (const auto& given : paths) {
    std::error_code failed;
    auto path = std::filesystem::canonical(given, failed);
    if (!std::filesystem::is_directory(path, failed)) {
      found.insert(path.empty() ? given : path.string());
      continue;
    }
    if (std::filesystem::is_directory(path / "audit", failed)) path /= "audit";
    bool has_files = false;
    for (std::filesystem::directory_iterator it(path, failed), end; !failed && it != end; it.increment(failed)) {
      if (it->path().extension() == ".jsonl") {
        found.insert(it->path().string());
        has_files = true;
      } else if (it->path().filename().string().find(".jsonl") != std::string::npos) {
        // The coverage report cannot show that the newest file or a whole series is missing.
        print_audit_notice("Compressed or renamed file ignored: " + it->path().string());
      }
    }
    if (failed) throw failure{exit_status::failed, path.string() + ": " + failed.message()};
    if (!has_files)
      throw failure{exit_status::not_found, "No audit files in " + given + ". Check jackdaw.audit.enable on the node"};
  }
  return found;
}

std::string format_audit_resource(const audit::resource& one) {
  return one.type + ':' + one.name + (one.pattern == audit::prefixed_pattern ? "*" : "");
}

void print_audit_summary(const audit::summary& found) {
  table rows({{"principal"},
              {"host"},
              {"client_id"},
              {"via"},
              {"operation"},
              {"resource"},
              {"result"},
              {"count"},
              {"first"},
              {"last"},
              {"offsets"}});
  for (const auto& total : found.totals()) {
    const auto& who = total.who;
    const auto name = total.resources.empty() ? "" : format_audit_resource(total.resources[0]);
    rows.add({audit_cell(who.principal), audit_cell(who.host), audit_cell(who.client_id),
              audit_cell(audit::path_name(who.path)), audit_cell(total.operation), audit_cell(name),
              audit_cell(audit::outcome_name(total.result)), static_cast<std::int64_t>(total.count),
              format_time(total.time.value), format_time(total.last_time.value),
              audit_cell(audit::format_ranges(total.ranges))});
  }
  // The width is not limited, because a truncated name or range would be a wrong answer.
  rows.empty() ? print_audit_notice("No matching audit records") : context::print(rows.text(0));
}

template <class Visitor>
void read_audit_file(const std::string& path, const Visitor& visit) {
  std::ifstream in(path, std::ios::binary);
  if (!in && errno == ENOENT) return print_audit_notice("File deleted during the search: " + path);
  if (!in) throw failure{exit_status::failed, path + ": " + std::strerror(errno)};
  std::uint64_t invalid = 0;
  for (std::string line; std::getline(in, line);) {
    if (const auto stored = audit::parse_line(line)) {
      visit(*stored, line);
    } else if (in.eof()) {
      print_audit_notice("Incomplete last line ignored: " + path);
    } else {
      ++invalid;
    }
  }
  if (in.bad()) throw failure{exit_status::failed, path + ": read failed"};
  if (invalid > 0) print_audit_notice("Invalid lines ignored: " + std::to_string(invalid) + " in " + path);
}

void search_audit_files(context& ctx, const audit_options& o) {
  auto wanted = o.wanted;
  std::istringstream names(o.operations);
  for (std::string name; std::getline(names, name, ',');) wanted.operations.push_back(name);
  if (!o.since.empty()) wanted.since = parse_audit_time(o.since, "--since");
  if (!o.until.empty()) wanted.until = parse_audit_time(o.until, "--until");
  if (wanted.since >= wanted.until) throw usage("Invalid period: --since must be before --until");
  const bool is_json = ctx.is_json();
  audit::summary found;
  audit::annotations notes;
  audit::coverage covered(wanted, format_time);
  for (const auto& path : find_audit_files(o.paths)) {
    read_audit_file(path, [&](const audit::stored_record& stored, const std::string& line) {
      covered.add(stored);
      const bool is_match = !stored.is_repetition() && wanted.matches(stored.entry);
      notes.add(stored.entry, is_match);
      if (!is_match) return;
      is_json ? context::print(line + '\n') : found.add(stored.entry, wanted);
    });
  }
  if (!is_json) print_audit_summary(found);
  for (const auto& line : notes.lines()) print_audit_notice(line);
  for (const auto& line : covered.lines()) print_audit_notice(line);
}

}  // namespace

void add_audit(command app, context& ctx) {
  add_verb<audit_options>(
      app, ctx, "audit", "Search audit log files: who accessed a topic or group, and when",
      [](command verb, audit_options& o) {
        verb.add_option("paths", o.paths, "Audit directories or files of one or several nodes")
            .required()
            .existing_path();
        verb.add_option("-t,--topic", o.wanted.topic, "Only records of this topic");
        verb.add_option("-g,--group", o.wanted.group, "Only records of this consumer or share group");
        verb.add_option("--principal", o.wanted.principal, "Only records of this principal: alice or User:alice");
        verb.add_option("--operation", o.operations, "Only these operations, such as Fetch,ShareFetch");
        verb.add_option("--result", o.wanted.result, "Only records with this result")
            .one_of({"success", "denied", "failed"});
        verb.add_option("--since", o.since, "Start of the period: yesterday, today, 2h or a time; days are in UTC");
        verb.add_option("--until", o.until, "End of the period, in the same formats");
        verb.footer(
            "-o json prints the matching OCSF records, one per line, instead of a summary.\n"
            "Standard error reports the period that the files cover, and any missing records.");
      },
      search_audit_files);
}

}  // namespace jackdaw::cli
