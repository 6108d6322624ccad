// The completeness report of a link: what it does not or cannot copy, and when the clusters were last compared.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/link/omissions.hpp"

namespace jackdaw::link {

inline constexpr std::size_t omission_kind_count = static_cast<std::size_t>(omission_kind::source_only) + 1;
// The limit is per kind, so that many topics cannot hide one group.
inline constexpr std::size_t omissions_per_kind_max = 250;

// As in JSON: "topic", "group".
std::string_view name_of(omission_kind kind) noexcept;
// Whether the entry's name is that of a topic.
bool names_topic(const omission& entry) noexcept;
// Whether it reports such records in a promoted topic, or that it is unknown whether there are any.
bool is_about_source_only_records(const omission& entry) noexcept;

struct completeness_report {
  std::int64_t age_ms = -1;  // -1: the clusters have not been fully compared, so more may be missing
  std::vector<omission> entries;
  std::array<std::int32_t, omission_kind_count> unlisted{};  // by kind: the entries that were only counted

  // Keeps the entries sorted, distinct, short and printable. Those beyond the limit are only counted.
  void add(std::vector<omission> more);
  void count_unlisted(omission_kind kind, std::int64_t count);
  std::int64_t total() const noexcept;
  // Without the entries of the kind `unchecked`.
  std::int64_t known_omissions() const noexcept;
  // As in JSON: "complete", "incomplete" or "unknown".
  std::string_view status() const noexcept;
};

// One line for each distinct reason, such as "Groups a, b: REASON", and one for each kind with unlisted entries.
std::vector<std::string> grouped_lines(const completeness_report& report);

// `Message` is an AlterClusterLink response, or a link of a DescribeClusterLinks response. It gets views into `report`.
template <class Message>
void write_report(const completeness_report& report, Message& out) {
  out.report_age_ms = report.age_ms;
  for (const auto& entry : report.entries)
    out.omissions.push_back({static_cast<std::int8_t>(entry.kind), entry.name, entry.reason, {}});
  if (report.total() > std::ssize(report.entries))
    out.unlisted_omissions.assign(report.unlisted.begin(), report.unlisted.end());
}

template <class Message>
completeness_report read_report(const Message& in) {
  completeness_report report;
  report.age_ms = in.report_age_ms;
  std::vector<omission> entries;
  for (const auto& row : in.omissions)
    entries.push_back({omission_kind{row.kind}, std::string(row.name), std::string(row.reason)});
  report.add(std::move(entries));
  for (std::size_t i = 0; i < in.unlisted_omissions.size(); ++i)
    report.count_unlisted(i < omission_kind_count ? static_cast<omission_kind>(i) : omission_kind::source,
                          in.unlisted_omissions[i]);
  return report;
}

// The latest findings of each part of a link's synchronization.
class comparison {
 public:
  enum class part : std::uint8_t { brokers, topics, offsets, access, schemas };

  void record(part of, std::vector<omission> found, time_point now);
  // The entries of the part's last successful round remain, because a failed round cannot show that they are fixed.
  void record_failure(part of, std::vector<omission> found, std::string_view error);
  // For a round that covered only some topics, so it does not make the report any newer.
  void replace_entries(part of, std::vector<omission> found);
  // Its age is that of the oldest part.
  completeness_report report(time_point now) const;

 private:
  struct findings {
    std::optional<time_point> at;
    std::vector<omission> known;
    std::vector<omission> of_failure;
  };
  findings& findings_of(part of) { return parts_[static_cast<std::size_t>(of)]; }

  std::array<findings, static_cast<std::size_t>(part::schemas) + 1> parts_;
};

}  // namespace jackdaw::link
