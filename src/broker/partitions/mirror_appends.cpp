#include "mirror_appends.hpp"

#include "partition_opener.hpp"
#include "partition_table.hpp"

namespace jackdaw::broker {

mirror_appends::mirror_appends(shard_context& shard, partition_table& table, file_budget& files, partition_roles& roles,
                               flush_rounds& flushes, partition_progress& progress, partition_opener& opener)
    : shard_(shard),
      table_(table),
      files_(files),
      roles_(roles),
      flushes_(flushes),
      progress_(progress),
      opener_(opener) {}

}  // namespace jackdaw::broker
