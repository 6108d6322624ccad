// jackdaw cluster log-dirs
#include "cluster.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/data_directories.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct log_dirs_options {
  std::vector<std::string> topics;
  std::vector<std::int32_t> brokers;
  bool partitions = false;
};

cell bytes(const context& ctx, std::int64_t count) {
  if (count < 0) return {};
  return ctx.is_json() ? cell{count} : cell{format_bytes(static_cast<double>(count))};
}

cell state_of(const data_directory& d) {
  return std::string(d.error == error_code::none ? "online" : name_of(d.error));
}

table directory_rows(const context& ctx, const std::vector<data_directory>& all) {
  table rows({{"broker"}, {"directory"}, {"state"}, {"partitions"}, {"size", true}, {"free", true}, {"volume", true}});
  for (const auto& d : all) {
    rows.add({std::int64_t{d.broker}, d.path, state_of(d), static_cast<std::int64_t>(d.replicas.size()),
              bytes(ctx, d.size_bytes()), bytes(ctx, d.usable_bytes), bytes(ctx, d.total_bytes)});
  }
  return rows;
}

// The largest first, by broker and directory.
table topic_rows(const context& ctx, const std::vector<data_directory>& all) {
  struct sum {
    std::int64_t partitions = 0;
    std::int64_t size_bytes = 0;
  };
  table rows({{"broker"}, {"directory"}, {"topic"}, {"partitions"}, {"size", true}});
  for (const auto& d : all) {
    std::map<std::string, sum> by_topic;
    for (const auto& r : d.replicas) {
      ++by_topic[r.topic].partitions;
      by_topic[r.topic].size_bytes += r.size_bytes;
    }
    std::vector<std::pair<std::string, sum>> sorted(by_topic.begin(), by_topic.end());
    std::stable_sort(sorted.begin(), sorted.end(),
                     [](const auto& a, const auto& b) { return a.second.size_bytes > b.second.size_bytes; });
    for (const auto& [topic, s] : sorted) {
      rows.add({std::int64_t{d.broker}, d.path, topic, s.partitions, bytes(ctx, s.size_bytes)});
    }
  }
  return rows;
}

table partition_rows(const context& ctx, const std::vector<data_directory>& all) {
  table rows({{"broker"}, {"directory"}, {"topic"}, {"partition"}, {"size", true}, {"offset_lag"}, {"moving_in"}});
  for (const auto& d : all) {
    auto sorted = d.replicas;
    std::sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) {
      return std::tie(a.topic, a.partition) < std::tie(b.topic, b.partition);
    });
    for (const auto& r : sorted) {
      rows.add({std::int64_t{d.broker}, d.path, r.topic, std::int64_t{r.partition}, bytes(ctx, r.size_bytes),
                r.offset_lag, r.is_future});
    }
  }
  return rows;
}

void log_dirs(context& ctx, const log_dirs_options& o) {
  auto selection = parse_selection(o.topics);
  auto& client = ctx.client();
  const auto all = directories_of_brokers(client, brokers_to_ask(client, o.brokers), selection);
  const table directories = directory_rows(ctx, all);
  const table rows = o.partitions ? partition_rows(ctx, all) : topic_rows(ctx, all);
  if (!ctx.is_json()) {
    ctx.print(directories);
    if (rows.empty()) return;
    context::print("\n");
    ctx.print(rows);
    return;
  }
  protocol::json_printer json;
  json.begin_object();
  json.key("directories");
  directories.print(json);
  json.key(o.partitions ? "partitions" : "topics");
  rows.print(json);
  json.end_object();
  context::print(json);
}

}  // namespace

void add_cluster_log_dirs(command noun, context& ctx) {
  add_verb<log_dirs_options>(
      noun, ctx, "log-dirs", "Show log directories and disk usage by topic",
      [](command verb, log_dirs_options& o) {
        verb.add_option("-t,--topic", o.topics, "Filter by topic or partition: topic or topic:0,2-4").repeatable();
        verb.add_option("--broker", o.brokers, "Filter by broker ID: 1,2").delimiter(',');
        verb.add_flag("-p,--partitions", o.partitions, "Show one row per partition instead of per topic");
      },
      log_dirs);
}

}  // namespace jackdaw::cli
