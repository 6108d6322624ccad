#include "jackdaw/metrics/table.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "docs.hpp"
#include "support/source_path.hpp"

namespace jackdaw::metrics {
namespace {

std::set<std::string> split_labels(std::string text) {
  std::replace(text.begin(), text.end(), '+', ',');
  std::set<std::string> all;
  std::istringstream in(text);
  for (std::string one; std::getline(in, one, ',');) all.insert(one);
  return all;
}

// What is written of a name, whatever its family is called.
struct served_series {
  std::string type;
  std::set<std::string> labels;
  dialect known_from{};
};

std::map<std::string, served_series> all_served() {
  std::map<std::string, served_series> all;
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) {
      for (const auto& name : row.names()) {
        served_series s{std::string(type_of(row, name)), split_labels(std::string(name.labels.value_or(row.labels))),
                        name.known_from};
        if (row.kind == metric_kind::summary) {
          all.emplace(std::string(name.text) + "_count", s);
          s.labels.insert("quantile");
        }
        EXPECT_TRUE(all.emplace(name.text, s).second) << name.text << " is there twice";
      }
    }
  }
  return all;
}

// A line of kafka_names.txt.
struct kafka_name {
  std::string name;
  std::string dialects;
  std::string types;
  std::string labels;
  int places = 0;
};

std::vector<kafka_name> kafka_names() {
  std::vector<kafka_name> all;
  std::ifstream file(jackdaw::testing::source_path("tests/unit/metrics/kafka_names.txt"));
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream words(line);
    kafka_name n;
    words >> n.name >> n.dialects >> n.types >> n.labels >> n.places;
    if (n.labels == "-") n.labels.clear();
    all.push_back(std::move(n));
  }
  return all;
}

TEST(metrics_table, has_a_row_for_each_metric_in_their_order) {
  std::size_t next = 0;
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) {
      EXPECT_EQ(static_cast<std::size_t>(row.id), next) << row.all_names[0].text;
      ++next;
      EXPECT_EQ(&row_of(row.id), &row);
    }
  }
  EXPECT_EQ(next, metric_count);
}

TEST(metrics_table, rows_need_no_escapes_and_say_what_is_measured) {
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) {
      const auto name = row.all_names[0].text;
      EXPECT_FALSE(row.names().empty()) << static_cast<std::size_t>(row.id);
      EXPECT_TRUE(row.help.ends_with('.')) << name;
      EXPECT_EQ(row.help.find_first_of("\"\\\n|"), std::string_view::npos) << name;
      EXPECT_FALSE(row.unit.empty()) << name;
      // Only of series that each come from one shard may there be so many that comparing them takes long.
      const bool is_of_partitions = row.labels.find("partition") != std::string_view::npos;
      EXPECT_TRUE(!is_of_partitions || row.merge == merge_rule::apart) << name;
    }
  }
}

TEST(metrics_table, every_name_that_boards_ask_kafka_for_is_served_with_its_type_and_labels) {
  // Measured with a quota for users only, or without any failure.
  const std::set<std::string> more_labels = {
      "kafka_consumergroup_lag_sum",
      "kafka_server_brokertopicmetrics_failedfetchrequests_total",
      "kafka_server_brokertopicmetrics_failedfetchrequestspersec",
      "kafka_server_fetch_byte_rate",
      "kafka_server_fetch_throttle_time",
      "kafka_server_produce_byte_rate",
      "kafka_server_produce_throttle_time",
      "kafka_server_request_request_time",
      "kafka_server_request_throttle_time",
  };
  const auto served = all_served();
  int asked = 0;
  for (const auto& theirs : kafka_names()) {
    asked += theirs.places > 0;
    const auto found = served.find(theirs.name);
    ASSERT_NE(found, served.end()) << theirs.name;
    const auto& ours = found->second;
    const auto labels = split_labels(theirs.labels);
    if (more_labels.contains(theirs.name)) {
      EXPECT_TRUE(std::includes(ours.labels.begin(), ours.labels.end(), labels.begin(), labels.end())) << theirs.name;
    } else {
      EXPECT_EQ(ours.labels, labels) << theirs.name;
    }
    EXPECT_TRUE(ours.type == "summary" || ours.type == "untyped" || theirs.types.find("untyped") != std::string::npos ||
                theirs.types == ours.type)
        << theirs.name << ": " << ours.type << " for " << theirs.types;
    for (const auto& [letter, one] :
         {std::pair('J', dialect::jmx), {'C', dialect::confluent}, {'E', dialect::exporter}}) {
      EXPECT_TRUE(has(ours.known_from, one) || theirs.dialects.find(letter) == std::string::npos) << theirs.name;
    }
  }
  EXPECT_EQ(asked, 117);
}

TEST(metrics_table, no_name_is_given_to_kafka_that_it_does_not_have) {
  std::set<std::string> known;
  for (const auto& theirs : kafka_names()) known.insert(theirs.name);
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) {
      for (const auto& name : row.names()) {
        const std::string text(name.text);
        const bool is_ours = has(name.known_from, dialect::jackdaw) || has(name.known_from, dialect::article);
        EXPECT_NE(is_ours, known.contains(text) || known.contains(text + "_count")) << text;
      }
    }
  }
}

TEST(metrics_docs, the_page_is_made_from_the_table) {
  const std::string path = jackdaw::testing::source_path("docs/reference/metrics.md");
  const std::string page = metrics_page();
  if (std::getenv("JACKDAW_WRITE_DOCS") != nullptr) std::ofstream(path) << page;
  std::ostringstream file;
  file << std::ifstream(path).rdbuf();
  EXPECT_TRUE(file.str() == page) << "docs/reference/metrics.md differs from the tables in src/metrics: run "
                                     "JACKDAW_WRITE_DOCS=1 build/release/bin/unit_metrics";
}

}  // namespace
}  // namespace jackdaw::metrics
