// The output of `jackdaw storage restore`.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/restore/plan.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

inline constexpr std::string_view outdated_checkpoints_advice =
    "The original cluster changed its checkpoints while the bucket was read. Repeat the command, or set "
    "jackdaw.remote.storage.undo.ms on that cluster and add --before=-1s";

struct restore_report {
  std::string url;
  restore::snapshot source;
  restore::survey bucket;
  restore::plan plan;
};

std::string restore_text(const restore_report& report);
// `cluster_id` is empty without --execute.
protocol::json_printer restore_json(const restore_report& report, const std::string& cluster_id);

}  // namespace jackdaw::cli
