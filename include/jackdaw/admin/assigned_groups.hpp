// Groups whose coordinator assigns (KIP-848, KIP-932, KIP-1071). Each kind has a request of its own that describes it,
// and all are asked and answered alike.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// Without the slash that Java puts before an address.
inline std::string host_of(std::string_view host) { return std::string(host.substr(host.starts_with('/') ? 1 : 0)); }

// What a member has, by the names of topics.
template <class TopicPartitions>
net::assigned_partitions assigned_of(const TopicPartitions& topics) {
  net::assigned_partitions all;
  for (const auto& t : topics) {
    auto& partitions = all[std::string(t.topic_name)];
    partitions.assign(t.partitions.begin(), t.partitions.end());
    std::sort(partitions.begin(), partitions.end());
  }
  return all;
}

// Hands the group to `take` if it is of the kind that `Request` asks for. False when it is none, or the broker doesn't
// know that kind.
template <class Request, class Response, class Take>
bool describe_assigned(coordinators& directory, const std::string& name, const Take& take, Request request = {}) {
  auto at = directory.of(name);
  request.group_ids.emplace_back(name);
  auto answered = directory.client().call<Response>(request, at);
  if (!answered && answered.error().code == errc::unsupported) return false;
  if (!answered) throw failure(answered.error());
  if (answered->body.groups.empty()) return false;
  const auto& g = answered->body.groups.front();
  if (g.error_code == protocol::error_code::group_id_not_found) return false;
  if (g.error_code != protocol::error_code::none) throw refused(group_named(name), g.error_code, g.error_message);
  take(g);
  return true;
}

}  // namespace jackdaw::admin
