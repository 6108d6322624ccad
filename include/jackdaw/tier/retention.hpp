// Total retention of a tiered partition: retention.ms and retention.bytes over both tiers.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/upload_plan.hpp"

namespace jackdaw::tier {

// The last manifest that was loaded at each level. A walk in offset order needs no others.
class manifest_path {
 public:
  // Null unless it is loaded.
  const std::vector<remote_range>* children_of(const remote_range& manifest) const noexcept;
  void add(const remote_range& manifest, std::vector<remote_range> children);

 private:
  struct entry {
    remote_range manifest;
    std::vector<remote_range> children;
  };
  std::vector<entry> entries_;
};

struct expiry_plan {
  std::optional<metadata::advance_start> change;  // nothing if the remote log is up to date
  // More segments may have expired in this manifest. `change` is valid without it, so expiry continues in an outage.
  std::optional<remote_range> manifest_to_load;
  const char* reason = "";  // what determined the new start
};

// The start that the remote log must have before retention applies. A replica's own log start offset can be higher than
// that of the uploader, so it applies only while there are no ranges that it could delete.
offset required_start(const metadata::remote_log& remote, const local_view& local) noexcept;

// Expires whole segments from required_start() on, oldest first, including local ones that were never uploaded.
expiry_plan plan_expiry(const metadata::remote_log& remote, const manifest_path& manifests, const local_view& local,
                        const topic_config& config);

struct segment_totals {
  std::int64_t bytes = 0;
  std::int64_t segments = 0;
  bool operator==(const segment_totals&) const = default;
};

// The segments that `change` expires. Those in a partly expired manifest count only if `change` has their totals.
segment_totals expired_by(const metadata::remote_log& remote, const metadata::advance_start& change) noexcept;
// The segments that expired between two images, and whose objects are not deleted yet.
segment_totals expired_between(const metadata::remote_log& before, const metadata::remote_log& after) noexcept;

// Whether objects may have expired since `deleted_to`. A start that moves inside one segment expires none.
bool has_expired_objects(const metadata::remote_log& remote) noexcept;

}  // namespace jackdaw::tier
