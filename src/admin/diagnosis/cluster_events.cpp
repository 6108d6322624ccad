#include "jackdaw/admin/cluster_events.hpp"

#include <algorithm>
#include <iterator>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/events/codec.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::admin {
namespace {

result<std::vector<events::named_event>> events_in_response(const protocol::describe_cluster_response& response) {
  const auto* tag = response.unknown_tags.find(events::describe_cluster_tag);
  if (tag == nullptr) return fail(errc::unsupported, "cluster events require a Jackdaw cluster");
  return events::decode_named_events(tag->value);
}

}  // namespace

// Queries every broker, because each has local events, and a restarted one has fewer replicated events.
std::vector<events::named_event> read_events(net::client& client, events::query wanted, omissions& omitted) {
  need(client.refresh_metadata(std::vector<std::string>{}));
  return read_events_from(client, brokers_up(client), std::move(wanted), omitted);
}

std::vector<events::named_event> read_events_from(net::client& client, const std::set<broker_id>& brokers,
                                                  events::query wanted, omissions& omitted) {
  if (wanted.group) wanted.group = events::truncated(*wanted.group);
  const auto query = events::encode(wanted);
  protocol::describe_cluster_request request;
  request.unknown_tags.add({events::describe_cluster_tag, query});
  const auto make = [&request](broker_id, std::int16_t) { return request; };
  std::vector<events::named_event> all;
  bool has_response = false;
  for (const auto& [broker, response] : fan_out<protocol::describe_cluster_response>(client, brokers, make, omitted)) {
    auto found = events_in_response(response.body);
    if (!found) {
      omitted.push_back({broker, found.error().detail});
      continue;
    }
    has_response = true;
    std::ranges::move(*found, std::back_inserter(all));
    events::merge(all, static_cast<std::size_t>(wanted.limit));
  }
  if (!has_response) throw failure(failure_kind::failed, "No broker returned its events");
  return all;
}

}  // namespace jackdaw::admin
