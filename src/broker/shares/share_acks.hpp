// Acknowledgements of share groups' members, which come by ShareAcknowledge and beside a ShareFetch.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "handlers/partition_answers.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {

// Acknowledgements of one partition, and their outcome.
struct share_acks : partition_question {
  std::string group;
  std::string member;
  std::vector<acknowledgement> all;
};

// Acknowledgements in the order of offsets, each range with one type or one for each record; RENEW only where it
// `may_renew`. Nothing if the batches are invalid.
template <class Batch>
std::optional<std::vector<acknowledgement>> read_acks(const std::vector<Batch>& batches, bool may_renew) {
  std::vector<acknowledgement> all;
  offset end{0};
  for (const auto& b : batches) {
    if (b.first_offset < end || b.last_offset < b.first_offset || b.last_offset.value() == INT64_MAX) return {};
    end = b.last_offset + 1;
    const auto& types = b.acknowledge_types;
    if (types.empty() || (types.size() > 1 && static_cast<std::int64_t>(types.size()) != end - b.first_offset))
      return {};
    const auto last_type = static_cast<std::int8_t>(may_renew ? acknowledge_type::renew : acknowledge_type::reject);
    for (std::size_t i = 0; i < types.size(); ++i) {
      if (types[i] < 0 || types[i] > last_type) return {};
      const auto type = static_cast<acknowledge_type>(types[i]);
      const auto at = b.first_offset + static_cast<std::int64_t>(i);
      if (i > 0 && all.back().type == type) {
        all.back().last = at;
      } else {
        all.push_back({at, types.size() == 1 ? b.last_offset : at, type});
      }
    }
  }
  return all;
}

// Acknowledgements for all partitions that the request names. Topics go by their ids.
template <class Topics>
std::vector<share_acks> acks_of(const metadata::image& image, const std::string& group, const std::string& member,
                                const Topics& topics, bool may_renew) {
  std::vector<share_acks> out;
  for (const auto& t : topics) {
    const auto* topic = image.find_topic(t.topic_id);
    for (const auto& p : t.partitions) {
      if (p.acknowledgement_batches.empty()) continue;
      auto& a = out.emplace_back();
      a.topic_id = t.topic_id;
      a.partition = p.partition_index;
      a.group = group;
      a.member = member;
      auto all = read_acks(p.acknowledgement_batches, may_renew);
      if (topic == nullptr) {
        a.error = protocol::error_code::unknown_topic_id;
      } else if (!topic->has(p.partition_index)) {
        a.error = protocol::error_code::unknown_topic_or_partition;
      } else if (!all) {
        a.error = protocol::error_code::invalid_request;
        a.error_message =
            "Acknowledgement batches must be in ascending offset order, with one type per batch or one per offset.";
      } else {
        a.all = std::move(*all);
      }
    }
  }
  return out;
}

// The work for scatter: finished once the acknowledgements are stored.
void acknowledge_there(shard_state& owner, share_acks& a, unique_function<void()> finished);

}  // namespace jackdaw::broker
