#include "migration_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "jackdaw/base/counted.hpp"

namespace jackdaw::cli {
namespace {

bool is_migration_blocker(const migration::finding& f) { return f.level == migration::severity::blocker; }

protocol::json_printer migration_json(const migration_report& report) {
  protocol::json_printer json;
  const auto field = [&json]<class T>(std::string_view name, const T& value) {
    json.key(name);
    if constexpr (std::is_same_v<T, std::vector<std::string>>) {
      json.begin_array();
      for (const std::string_view item : value) json.value(item);
      json.end_array();
    } else {
      json.value(value);
    }
  };
  json.begin_object();
  field("status", report.status);
  for (const auto& fact : report.facts) std::visit([&](const auto& value) { field(fact.first, value); }, fact.second);
  json.key("findings");
  json.begin_array();
  for (const auto& f : report.found) {
    json.begin_object();
    field("severity", std::string(is_migration_blocker(f) ? "blocker" : "warning"));
    field("code", f.code);
    field("message", f.message);
    field("fix", f.fix);
    json.end_object();
  }
  json.end_array();
  field("unchecked", report.unchecked);
  field("next_step", report.next_step);
  json.end_object();
  return json;
}

std::string migration_text(const migration_report& report) {
  const auto text_of = []<class T>(const T& value) {
    if constexpr (std::is_same_v<T, std::vector<std::string>>) {
      return fmt::to_string(fmt::join(value, ", "));
    } else {
      return fmt::to_string(value);
    }
  };
  std::string text;
  for (auto [name, value] : report.facts) {
    std::ranges::replace(name, '_', ' ');
    text += fmt::format("{:<25}{}\n", name, std::visit(text_of, value));
  }
  for (const auto& f : report.found) {
    text += fmt::format("\n{} {}: {}\n", is_migration_blocker(f) ? "BLOCKER" : "WARNING", f.code, f.message);
    if (!f.fix.empty()) text += "  Fix: " + f.fix + '\n';
  }
  for (const auto& line : report.unchecked) text += "\nNOT CHECKED: " + line + '\n';
  text += fmt::format("\nStatus: {}\n{}\n", report.status, report.next_step);
  return text.substr(text.find_first_not_of('\n'));
}

}  // namespace

void migration_report::add(const migration::findings& more) {
  for (const auto& f : more) {
    if (std::ranges::count(found, f.message, &migration::finding::message) == 0) found.push_back(f);
  }
}

void migration_report::add_error(const error& why) {
  found.push_back(
      {migration::severity::blocker, why.code == errc::busy ? "directory_in_use" : "error", why.detail, {}});
}

void print_migration_report(const context& ctx, migration_report report) {
  // Blockers come last, where a terminal still shows them.
  std::ranges::stable_sort(report.found, {}, &migration::finding::level);
  std::string rejection;
  if (const auto blockers = std::ranges::count_if(report.found, is_migration_blocker); blockers != 0) {
    report.status = "blocked";
    report.next_step = "Follow the instructions for each blocker.";
    rejection = counted(static_cast<std::uint64_t>(blockers), "blocker") +
                " found; the first: " + std::ranges::find_if(report.found, is_migration_blocker)->message;
  } else if (!report.unchecked.empty()) {
    report.status = "incomplete";
    report.next_step = "Provide access to what was not checked, and run this command again.";
    rejection = "the check is incomplete";
  }
  ctx.is_json() ? context::print(migration_json(report)) : context::print(migration_text(report));
  if (!rejection.empty()) throw failure{exit_status::failed, rejection};
}

}  // namespace jackdaw::cli
