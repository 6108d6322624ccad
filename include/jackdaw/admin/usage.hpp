// Which clients use the cluster, and when each topic was last written and read. Only Jackdaw brokers report this.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

struct quota_suggestion {
  std::string user;
  std::optional<std::string> client_id;  // nothing: all clients of the user share the quota
  std::string quota;
  std::int64_t value = 0;
};

// Rates are averages over the last 10 to 20 seconds, summed over all brokers.
struct client_usage {
  std::string principal;
  std::string client_id;
  bool is_principal_total = false;   // of all client IDs
  bool is_truncated = false;         // the principal or the client ID is only a prefix
  std::optional<std::string> topic;  // in a client's total: its busiest topic that the caller may describe
  std::string address;               // of its most recent connection
  std::optional<std::string> software;
  double bytes_in_per_second = 0;
  double bytes_out_per_second = 0;
  double requests_per_second = 0;
  double throttle_ms_per_second = 0;
  double other_load_per_second = 0;  // of requests that transferred no records
  // On the client's busiest broker, because quotas apply per broker.
  double peak_record_bytes_in_per_second = 0;
  double peak_record_bytes_out_per_second = 0;
  bool has_written = false;
  bool has_read = false;
  std::int64_t last_seen_ms = 0;
  std::optional<quota_suggestion> suggested_quota;  // see usage_advice.hpp

  double load() const noexcept;
  double average_throttle_ms() const noexcept {
    return requests_per_second > 0 ? throttle_ms_per_second / requests_per_second : 0;
  }
};

struct topic_last_use {
  std::optional<std::int64_t> write_ms;
  std::optional<std::int64_t> read_ms;
};

struct usage_scope {
  bool clients = false;
  bool last_use = false;
  std::vector<std::string> topics{};  // empty: all. It does not limit the totals.
  omissions unreachable{};            // brokers that are not queried, because a request has just failed
};

struct cluster_usage {
  // Each has the heaviest first.
  std::vector<client_usage> principals;
  std::vector<client_usage> clients;
  std::vector<client_usage> by_topic;
  double max_error_per_second = 0;  // by which a client's load can be too low
  bool are_clients_denied = false;
  std::map<std::string, topic_last_use> last_use;
  std::set<broker_id> reported;  // the brokers whose report is complete
  std::int64_t last_start_ms = 0;
  omissions omitted;
};

// Adds up the reports of single brokers, and suggests quotas.
cluster_usage merge_usage(std::vector<cluster_usage> brokers);
// Queries the brokers in the client's metadata, which the caller has refreshed.
cluster_usage read_usage(net::client& client, const usage_scope& scope);
// The same for the clients alone. Throws if access is denied or no broker reports them.
cluster_usage read_clients(net::client& client, std::vector<std::string> topics);

// Brokers keep last use in memory. It is complete since the returned time, and unknown before it. Returns nothing if a
// broker did not report.
std::optional<std::int64_t> observed_since_ms(const cluster_usage& usage, const net::topic_metadata& topic);

struct topic_use {
  std::string topic;
  std::int64_t partitions = 0;
  std::optional<std::int64_t> last_write_ms;
  std::optional<std::int64_t> last_read_ms;
  std::optional<std::int64_t> observed_since_ms;
};

// The topics in the client's metadata, which the caller has refreshed. A non-empty `topics` selects some of them.
std::vector<topic_use> list_topic_use(net::client& client, std::vector<std::string> topics, bool with_internal,
                                      omissions& omitted);

}  // namespace jackdaw::admin
