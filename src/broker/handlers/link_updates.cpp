// UpdateClusterLink and MirrorOffsets: what the active controller stores for cluster links.
#include "entry/request.hpp"
#include "handlers.hpp"

namespace jackdaw::broker {

void handle_update_cluster_link(request_ptr r) { r->close_connection("UpdateClusterLink is not supported"); }
void handle_mirror_offsets(request_ptr r) { r->close_connection("MirrorOffsets is not supported"); }

}  // namespace jackdaw::broker
