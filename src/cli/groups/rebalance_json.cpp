#include "rebalance_json.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/assigned_groups.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

void print_rebalance(protocol::json_printer& out, const protocol::group_history::rebalance& r) {
  const auto number = [&](std::string_view key, std::int64_t value) {
    out.key(key);
    value < 0 ? out.null() : out.value(value);
  };
  const auto text = [&](std::string_view key, std::string_view value) {
    out.key(key);
    value.empty() ? out.null() : out.value(value);
  };
  out.begin_object();
  out.key("began");
  out.value(std::string_view(format_time(r.began_ms)));
  number("generation", r.generation);
  out.key("causes");
  out.begin_array();
  for (const auto& c : r.causes) {
    out.begin_object();
    text("kind", c.kind);
    text("member", c.member_id);
    text("client", c.client_id);
    text("host", host_of(c.client_host));
    text("reason", c.reason);
    out.end_object();
  }
  out.end_array();
  number("joined_after_ms", r.joined_after_ms);
  number("assigned_after_ms", r.synced_after_ms);
  text("slowest_member", r.slowest_member);
  out.key("dropped_members");
  out.begin_array();
  for (const auto& member : r.dropped_members) out.value(member);
  out.end_array();
  number("members", r.member_count);
  number("partitions_moved", r.partitions_moved);
  number("partitions_assigned", r.partitions_assigned);
  out.end_object();
}

}  // namespace jackdaw::cli
