// AlterClusterLink and DescribeClusterLinks.
#include "entry/request.hpp"
#include "handlers.hpp"

namespace jackdaw::broker {

task<> handle_alter_cluster_link(request_ptr r) { co_return r->close_connection("AlterClusterLink is not supported"); }
task<> handle_describe_cluster_links(request_ptr r) {
  co_return r->close_connection("DescribeClusterLinks is not supported");
}

}  // namespace jackdaw::broker
