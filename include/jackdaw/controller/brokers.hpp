// Brokers that come and go, and the producer ids that they hand out.
//
// The states of a broker: registered, fenced -> unfenced -> shutting down -> fenced -> registered again, or removed;
// and it is fenced whenever it is silent. Its partitions then change by a walk (walks.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

struct registration {
  broker_id id;
  uuid incarnation;  // drawn at each start of the process
  std::vector<metadata::broker_endpoint> endpoints;
  std::optional<std::string> rack;
  // The epoch that it had when it closed its logs last; -1: it didn't close them, or never had one (KIP-966).
  broker_epoch previous_epoch;
  std::vector<uuid> directories = {};  // the ids of its data directories that can be used (KIP-858)
  std::vector<metadata::feature_support> features = {};
  std::string node_listener = {};                                 // the endpoint for other nodes
  std::optional<metadata::config_map> coordinator_settings = {};  // as metadata::broker_registered has them
  // The same as previous_epoch of the directories that it names: what others had counts as missing.
  broker_epoch kept_epoch = {};
  bool is_noted = false;          // its data directories name the epoch that it has now
  broker_epoch noted_epoch = {};  // the last one that they named at its start
  std::optional<metadata::fast_failover_policy> fast_failover = {};
};

// Applies a repeated registration of the same process. Returns false if it changes nothing.
bool update_registration(metadata::broker_registered& known, const registration& request);

struct registered {
  verdict outcome;
  broker_epoch epoch;
};

// `epoch` must be above all earlier ones: it is the raft index that the record will have. A broker that registers again
// under a new incarnation takes over from the old one, unless that `is_alive`. It starts fenced, and with an unclean
// end unless its previous epoch is the one it was registered with. It counts as emptied if none of its old directories
// is there. Refused if its program doesn't know a feature at the level that the cluster has.
decision<registered> register_broker(const metadata::image& image, const registration& request, broker_epoch epoch,
                                     bool is_alive);

// The broker is ready for clients: it may lead. Some partitions without a leader get one by the same decision, the
// others by the walk that has to follow. After an unclean end it first leaves every ISR and ELR, and leads on in new
// leader epochs only: while too many partitions are left for one decision, the broker stays fenced, and has to ask
// again.
decision<verdict> unfence_broker(const metadata::image& image, const broker_config& config, broker_id id,
                                 broker_epoch epoch);

// The broker is gone, or silent. Only the broker's state changes; its partitions follow by the walk.
decision<verdict> fence_broker(const metadata::image& image, broker_id id, broker_epoch epoch);

// The broker wants to stop (controlled shutdown): other brokers get its partitions by the walk, and may_shut_down
// (walks.hpp) says when it may stop. It can't be unfenced before it registers again. `has_full_copy` is for
// metadata::broker_changed.
decision<verdict> begin_shutdown(const metadata::image& image, broker_id id, broker_epoch epoch,
                                 bool has_full_copy = false);

// Forgets a broker that is gone for good (UnregisterBroker): it leaves the ISR of all partitions, except where it alone
// has all records. For an active broker the request is refused with INVALID_REQUEST, since the broker would go on
// serving clients; Kafka unregisters it all the same.
struct unregistered {
  verdict outcome;
};
decision<unregistered> unregister_broker(const metadata::image& image, const broker_config& config, broker_id id);

// Producer ids first to first + count - 1 belong to the broker.
struct producer_ids {
  verdict outcome;
  producer_id first;
  std::int32_t count = 0;
};

inline constexpr std::int32_t producer_ids_per_block = 1000;

decision<producer_ids> allocate_producer_ids(const metadata::image& image, broker_id id, broker_epoch epoch);
// The same for the coordinator of transactions, which may run on no broker.
decision<producer_ids> allocate_producer_ids(const metadata::image& image);

}  // namespace jackdaw::controller
