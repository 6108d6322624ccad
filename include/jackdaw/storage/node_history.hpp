// What startup has concluded about the node's previous runs. It does not change while the process runs.
#pragma once

#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::storage {

// The broker epochs that a registration reports.
struct startup_epochs {
  // Every online directory is as the clean shutdown of this registration left it.
  std::optional<broker_epoch> clean_shutdown{};
  // Kafka's PreviousBrokerEpoch: the same, unless a directory has gone missing since.
  std::optional<broker_epoch> previous{};
  // The newest registration in a lock file, whatever the directories have lost since; -1 if none.
  broker_epoch last_registration{};
};

// The directories that the node had, and does not use now.
struct missing_directories {
  std::vector<uuid> given_up{};    // an operator has formatted a replacement
  bool has_away = false;           // one may return
  bool has_replacement = false;    // of any directory, including the metadata directory
  bool may_have_replicas = false;  // one is away, or was given up since the last run
};

struct node_history {
  startup_epochs epochs{};
  missing_directories missing{};
};

}  // namespace jackdaw::storage
