// What the answers of several apis have in common about brokers and topics.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// Null when the broker has no such listener.
inline const metadata::broker_endpoint* endpoint_of(const metadata::broker_registered& b, std::string_view listener) {
  for (const auto& e : b.endpoints) {
    if (e.listener == listener) return &e;
  }
  return nullptr;
}

// Finds a topic by its id if the request has one, else by its name: which one it has depends on its version.
inline const metadata::topic* topic_of(const metadata::image& image, const uuid& id, std::string_view name) {
  return id.is_zero() ? image.find_topic(name) : image.find_topic(id);
}

using controller::is_internal_topic;

// 1 to 249 of letters, digits, '.', '_', '-'; not "." or "..".
inline bool is_legal_topic_name(std::string_view name) {
  if (name.empty() || name.size() > 249 || name == "." || name == "..") return false;
  for (const char c : name) {
    const bool legal =
        (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '.' || c == '_' || c == '-';
    if (!legal) return false;
  }
  return true;
}

inline std::vector<broker_id> to_vector(const metadata::broker_list& list) { return {list.begin(), list.end()}; }

// Replicas on brokers that are gone or fenced, or on failed disks.
inline std::vector<broker_id> offline_replicas(const metadata::image& image, const metadata::partition_state& state) {
  std::vector<broker_id> offline;
  for (const broker_id id : state.replicas) {
    const auto* b = image.find_broker(id);
    if (b == nullptr || b->fenced || state.lost_replicas.contains(id)) offline.push_back(id);
  }
  return offline;
}

}  // namespace jackdaw::broker
