// An operator who requests an unclean election where the last leader's disk was replaced and the other eligible
// replicas were killed. Such a partition stays offline by design, because the controller cannot distinguish a killed
// replica from a restored copy. The election excuses no loss: the checkers still require every acknowledged record.
#pragma once

#include <memory>

#include "client.hpp"

namespace jackdaw::sim {

class world;

class replaced_disk_recovery {
 public:
  // Checks the partitions now and then periodically, until the run ends.
  void start(world& w);

 private:
  std::unique_ptr<client> operator_;
};

}  // namespace jackdaw::sim
