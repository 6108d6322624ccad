// Prints the completeness report of a link.
#include <fmt/format.h>

#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/base/counted.hpp"
#include "link.hpp"

namespace jackdaw::cli {

std::string age_text(std::int64_t ms) {
  if (ms < 60'000) return fmt::format("{:.1f} s ago", static_cast<double>(ms) / 1000);
  return format_long_duration(ms) + " ago";
}

void print_report(const link::completeness_report& report) {
  const auto basis = report.age_ms >= 0 ? "compared with the source " + age_text(report.age_ms)
                                        : "no full comparison with the source is available, so more may be missing";
  const auto count = static_cast<std::uint64_t>(report.known_omissions());
  auto text = count == 0 ? fmt::format("Completeness: {} ({}).\n", report.status(), basis)
                         : fmt::format("Completeness: {} ({}):\n", counted(count, "omission"), basis);
  for (const auto& line : link::grouped_lines(report)) text += fmt::format("  - {}\n", line);
  context::print(text);
}

void put_report_json(protocol::json_printer& json, const link::completeness_report& report) {
  table entries({{"kind"}, {"name"}, {"reason"}});
  for (const auto& entry : report.entries)
    entries.add({std::string(link::name_of(entry.kind)), entry.name, entry.reason});
  json.key("completeness");
  json.begin_object();
  put_json(json, "status", std::string(report.status()));
  put_json(json, "age_ms", if_known(report.age_ms));
  json.key("omissions");
  entries.print(json);
  json.key("unlisted");
  json.begin_object();
  for (std::size_t kind = 0; kind < report.unlisted.size(); ++kind) {
    if (report.unlisted[kind] != 0)
      put_json(json, link::name_of(static_cast<link::omission_kind>(kind)), std::int64_t{report.unlisted[kind]});
  }
  json.end_object();
  json.end_object();
}

}  // namespace jackdaw::cli
