#include "jackdaw/metrics/exposition.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <string>
#include <vector>

namespace jackdaw::metrics {
namespace {

// A broker with one topic and a group; what each test expects is all that is written of it.
samples small_broker() {
  samples all;
  const auto topic = all.keep({"orders"});
  const auto partition = all.keep({"orders", label_value(0)});
  all.add(metric::messages_in, 7);
  all.add(metric::messages_in, 5, topic);
  all.add(metric::total_time, time_distribution{3, 2500, {{5, 2}, {9, 1}}}, all.keep({"Produce"}));
  all.add(metric::delayed_operations, 1, all.keep({"Fetch"}));
  all.add(metric::handlers_idle, 0.985);
  all.add(metric::log_end_offset, 5, partition);
  all.add(metric::under_replicated, 0, partition);
  all.add(metric::lag_sum, 2, all.keep({"the \"A\" team", "orders"}));
  all.add(metric::cpu_time, 12.25);
  return all;
}

constexpr const char* small_broker_text =
    R"(# HELP kafka_server_brokertopicmetrics_messagesin_total Records appended by producers.
# TYPE kafka_server_brokertopicmetrics_messagesin_total counter
kafka_server_brokertopicmetrics_messagesin_total 7
kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} 5
# HELP kafka_server_brokertopicmetrics_messagesinpersec Records appended by producers.
# TYPE kafka_server_brokertopicmetrics_messagesinpersec untyped
kafka_server_brokertopicmetrics_messagesinpersec 7
kafka_server_brokertopicmetrics_messagesinpersec{topic="orders"} 5
# HELP kafka_messages_produced_total Records appended by producers.
# TYPE kafka_messages_produced_total counter
kafka_messages_produced_total 7
# HELP kafka_topic_messages_in_total Records appended by producers.
# TYPE kafka_topic_messages_in_total counter
kafka_topic_messages_in_total 7
kafka_topic_messages_in_total{topic="orders"} 5
# HELP kafka_network_requestmetrics_totaltimems Time from receiving the last byte of a request to sending its response.
# TYPE kafka_network_requestmetrics_totaltimems summary
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.5"} 0.005
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.75"} 0.009
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.95"} 0.009
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.98"} 0.009
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.99"} 0.009
kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.999"} 0.009
kafka_network_requestmetrics_totaltimems_sum{request="Produce"} 2.5
kafka_network_requestmetrics_totaltimems_count{request="Produce"} 3
# HELP kafka_server_delayedoperationpurgatory_purgatorysize Requests in purgatory: Produce waiting for replication, Fetch waiting for records.
# TYPE kafka_server_delayedoperationpurgatory_purgatorysize gauge
kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation="Fetch",delayedoperation="Fetch"} 1
# HELP kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent Fraction of the last minute that the shards that own partitions were idle, from 0 to 1.
# TYPE kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent gauge
kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.985
# HELP kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate Fraction of the last minute that the shards that own partitions were idle, from 0 to 1.
# TYPE kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate gauge
kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate 0.985
# HELP kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total Fraction of the last minute that the shards that own partitions were idle, from 0 to 1.
# TYPE kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total untyped
kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total 0.985
# HELP kafka_log_log_logendoffset Log end offset: the offset of the next record appended to this replica.
# TYPE kafka_log_log_logendoffset gauge
kafka_log_log_logendoffset{topic="orders",partition="0"} 5
# HELP kafka_cluster_partition_underreplicated 1 if the partition is under-replicated.
# TYPE kafka_cluster_partition_underreplicated gauge
kafka_cluster_partition_underreplicated{topic="orders",partition="0"} 0
# HELP kafka_topic_partition_under_replicated_partition 1 if the partition is under-replicated.
# TYPE kafka_topic_partition_under_replicated_partition gauge
kafka_topic_partition_under_replicated_partition{topic="orders",partition="0"} 0
# HELP kafka_consumergroup_lag_sum Sum of the group's lag in the topic's partitions.
# TYPE kafka_consumergroup_lag_sum gauge
kafka_consumergroup_lag_sum{consumergroup="the \"A\" team",group="the \"A\" team",topic="orders"} 2
# HELP process_cpu_seconds_total CPU time used by the process.
# TYPE process_cpu_seconds_total counter
process_cpu_seconds_total 12.25
)";

TEST(exposition, text_format_of_a_small_broker) {
  EXPECT_EQ(write(small_broker(), exposition_format::text), small_broker_text);
}

TEST(exposition, open_metrics_differs_in_families_of_counters_and_in_its_end) {
  const std::vector<std::string> chosen{"kafka_server_brokertopicmetrics_messagesin",
                                        "kafka_server_brokertopicmetrics_messagesinpersec",
                                        "kafka_consumergroup_lag_sum"};
  EXPECT_EQ(write(small_broker(), exposition_format::open_metrics, name_choice(chosen)),
            R"(# HELP kafka_server_brokertopicmetrics_messagesin Records appended by producers.
# TYPE kafka_server_brokertopicmetrics_messagesin counter
kafka_server_brokertopicmetrics_messagesin_total 7
kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} 5
# HELP kafka_server_brokertopicmetrics_messagesinpersec Records appended by producers.
# TYPE kafka_server_brokertopicmetrics_messagesinpersec unknown
kafka_server_brokertopicmetrics_messagesinpersec 7
kafka_server_brokertopicmetrics_messagesinpersec{topic="orders"} 5
# HELP kafka_consumergroup_lag_sum Sum of the group's lag in the topic's partitions.
# TYPE kafka_consumergroup_lag_sum gauge
kafka_consumergroup_lag_sum{consumergroup="the \"A\" team",group="the \"A\" team",topic="orders"} 2
# EOF
)");
}

TEST(exposition, numbers_are_written_shortly_and_exactly) {
  const std::pair<double, std::string> cases[] = {
      {0, "0"},
      {-1, "-1"},
      {9007199254740991, "9007199254740991"},
      {0.1, "0.1"},
      {1e300, "1e+300"},
      {std::numeric_limits<double>::infinity(), "+Inf"},
      {-std::numeric_limits<double>::infinity(), "-Inf"},
      {std::numeric_limits<double>::quiet_NaN(), "NaN"},
  };
  const std::vector<std::string> chosen{"kafka_brokers"};
  for (const auto& [value, text] : cases) {
    samples all;
    all.add(metric::brokers, value);
    const auto written = write(all, exposition_format::text, name_choice(chosen));
    EXPECT_TRUE(written.ends_with("\nkafka_brokers " + text + "\n")) << written;
  }
}

TEST(exposition, a_choice_names_families_or_their_series) {
  const std::vector<std::string> asked{"kafka_network_requestmetrics_totaltimems_count", "kafka_log_log_size",
                                       "kafka_log_log_siz", "kafka_log_log_size_count", ""};
  const name_choice some(asked);
  EXPECT_TRUE(some.has(metric::total_time));
  EXPECT_TRUE(some.has(metric::log_size));
  EXPECT_FALSE(some.has(metric::local_time));
  EXPECT_FALSE(some.has(metric::messages_in));
  EXPECT_TRUE(name_choice().has(metric::messages_in));
  const std::vector<std::string> unknown{"kafka_log_log_siz"};
  EXPECT_EQ(write(small_broker(), exposition_format::text, name_choice(unknown)), "");
  EXPECT_EQ(write(small_broker(), exposition_format::open_metrics, name_choice(unknown)), "# EOF\n");
}

TEST(exposition, a_histogram_counts_what_stayed_within_each_time) {
  samples all;
  time_distribution times;
  times.count = 4;
  times.sum_us = 3'502'000;
  for (const std::uint64_t us : {100, 900, 1000, 3'500'000}) {
    time_histogram one;
    one.add(std::chrono::microseconds(us), time_point{});
    times.buckets.push_back(one.read_all().buckets.at(0));
  }
  all.add(metric::produce_time, times);
  const std::vector<std::string> chosen{"kafka_produce_duration_seconds_bucket"};
  const auto written = write(all, exposition_format::open_metrics, name_choice(chosen));
  const auto has = [&written](const char* line) { return written.find(line) != std::string::npos; };
  EXPECT_TRUE(has("# TYPE kafka_produce_duration_seconds histogram\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_bucket{le=\"0.0005\"} 1\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_bucket{le=\"0.0025\"} 3\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_bucket{le=\"2.5\"} 3\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_bucket{le=\"5.0\"} 4\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_bucket{le=\"+Inf\"} 4\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_sum 3.502\n")) << written;
  EXPECT_TRUE(has("\nkafka_produce_duration_seconds_count 4\n")) << written;
}

TEST(exposition, some_names_come_only_on_request_and_settings_leave_out_others) {
  samples all;
  all.add(metric::lag, 5, all.keep({"g", "orders", "0"}));
  all.add(metric::log_size, 7, all.keep({"orders", "0"}));
  const auto text = [&all](const name_choice& chosen) { return write(all, exposition_format::text, chosen); };
  const std::vector<std::string> asked{"kafka_consumer_lag"};
  EXPECT_EQ(text({}).find("kafka_consumer_lag"), std::string::npos);
  EXPECT_NE(text({}).find("kafka_consumergroup_lag{"), std::string::npos);
  EXPECT_TRUE(text(name_choice(asked)).ends_with("{consumer_group=\"g\",topic=\"orders\",partition=\"0\"} 5\n"));
  const std::vector<std::string> excluded{"kafka_consumergroup_", "kafka_log_log_end"};
  const auto rest = text(name_choice::without(excluded));
  EXPECT_EQ(rest.find("lag"), std::string::npos) << rest;
  EXPECT_NE(rest.find("kafka_log_log_size{"), std::string::npos) << rest;
}

TEST(exposition, accept_chooses_the_format) {
  using enum exposition_format;
  const std::pair<const char*, exposition_format> cases[] = {
      {"", text},
      {"*/*", text},
      {"text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8", text},
      {"application/openmetrics-text;version=1.0.0", open_metrics},
      {"Application/OpenMetrics-Text; Version=\"1.0.0\" ; charset=utf-8", open_metrics},
      {"application/openmetrics-text", open_metrics},
      {"application/openmetrics-text;version=2.0.0", text},
      {"application/openmetrics-text;version=1.0.0;q=0", text},
      {"application/openmetrics-text;version=1.0.0;q=x", text},
      // Prometheus 2 and 3
      {"application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;q=0.75,"
       "text/plain;version=0.0.4;q=0.5,*/*;q=0.1",
       open_metrics},
      {"application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.5,"
       "application/openmetrics-text;version=0.0.1;q=0.4,text/plain;version=1.0.0;escaping=allow-utf-8;q=0.3,"
       "text/plain;version=0.0.4;q=0.2,*/*;q=0.1",
       open_metrics},
      {"text/plain;version=0.0.4;q=0.6,application/openmetrics-text;version=1.0.0;q=0.5", text},
      {"*/*;q=0.9,application/openmetrics-text;q=0.5,text/plain;q=0.3", open_metrics},
      {",;=;,;;q,", text},
  };
  for (const auto& [accept, format] : cases) EXPECT_EQ(format_for(accept), format) << accept;
  EXPECT_EQ(content_type_of(text), "text/plain; version=0.0.4; charset=utf-8");
}

}  // namespace
}  // namespace jackdaw::metrics
