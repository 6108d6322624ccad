// How converted nodes agree on the first metadata of their cluster. Reads no clock and opens no connection.
//
// Every node polls every controller. The coordinator, which is the voter with the lowest ID, selects parts and builds
// a snapshot, and every node stages it. The coordinator's cutover then commits the import. The other nodes cut over
// when a controller that has started normally returns the snapshot's manifest.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/inventory.hpp"
#include "jackdaw/migration/staged_log.hpp"

namespace jackdaw::migration {

// One node, and the cluster according to its own copy of Kafka's metadata.
struct import_member {
  node_inventory inventory;
  endpoint_config controller_address;      // empty unless it is a controller
  std::vector<initial_controller> voters;  // empty for a static quorum
  std::vector<broker_id> replica_hosts;
};

struct internal_partition {
  std::string topic;
  uuid topic_id;
  partition_id partition{0};
  std::vector<broker_id> eligible;  // the replicas that may lead it
};

struct collected_part {
  part_info info;
  std::vector<std::byte> content;
};

struct assembled_cluster {
  std::vector<metadata::record> records;
  findings found;
};

// The contents of parts, which the session does not interpret.
class part_assembler {
 public:
  virtual ~part_assembler() = default;
  virtual result<std::vector<std::byte>> read_local(const part_info& part) = 0;
  virtual result<std::vector<internal_partition>> internal_partitions(bytes_view metadata_part) = 0;
  virtual result<assembled_cluster> assemble(bytes_view metadata_part, std::vector<collected_part> state,
                                             const std::vector<node_inventory>& nodes) = 0;
};

struct import_session_options {
  import_member self;
  std::vector<initial_controller> static_voters;
  std::vector<endpoint_config> bootstrap_servers;
  std::vector<broker_id> skipped;
  std::uint64_t random_seed = 0;
  std::size_t chunk_bytes = 4U << 20U;  // of parts or the snapshot, in one message
  std::function<void(const std::string&)> warn;
};

struct import_status {
  std::string reason;  // names only nodes, because health checks show it without authentication
  std::string advice;  // empty while the import is making progress
  bool operator==(const import_status&) const = default;
};

// Not thread-safe. Calls can block on the disk.
class import_session {
 public:
  // `parts` and `log` outlive it.
  import_session(import_session_options options, part_assembler& parts, staged_log& log, time_point now);
  ~import_session();

  // The controllers to poll. The list only grows; the functions below take an index into it.
  const std::vector<endpoint_config>& controllers() const noexcept;
  result<std::vector<std::byte>> make_request(std::size_t controller);
  // Returns whether a transfer is in progress, so that the next request should follow immediately.
  result<bool> on_response(std::size_t controller, bytes_view payload);
  void on_request_failed(std::size_t controller, const std::string& why);

  std::vector<std::byte> handle_request(bytes_view payload, time_point now);

  // Returns true when the staged log is final and the node must cut over.
  bool advance(time_point now);
  import_status status() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace jackdaw::migration
