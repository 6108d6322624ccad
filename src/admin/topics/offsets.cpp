#include "jackdaw/admin/offsets.hpp"

#include "common/offset_lookup.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

using protocol::error_code;
using clock = std::chrono::steady_clock;

namespace {

constexpr int tries_max = 20;

// What has to be asked for again, and why, where a leader can't be reached.
struct open_questions {
  std::vector<partition_id> partitions;
  std::optional<failure> silence;
};

void ask_leaders(net::client& client, std::string_view topic, const std::vector<partition_id>& partitions,
                 std::int64_t timestamp, std::map<partition_id, offset>& found, open_questions& again) {
  std::vector<offset_lookup> lookups;
  for (const partition_id p : partitions) {
    if (client.metadata().partition(topic, p) == nullptr)
      throw usage("topic '" + std::string(topic) + "' has no partition " + std::to_string(p.value()));
    lookups.push_back({topic, p});
  }
  look_up_offsets(client, lookups, timestamp);
  for (const auto& lookup : lookups) {
    if (const auto& cause = lookup.transport_error) {
      // A leader that closed the connection may be stopping, and then gets a successor.
      if (cause->code != errc::closed) throw failure(*cause);
      again.silence = failure(*cause);
    }
    if (lookup.code == error_code::none) {
      found[lookup.partition] = lookup.at;
    } else if (is_retriable(lookup.code)) {
      again.partitions.push_back(lookup.partition);
    } else {
      throw refused("topic '" + std::string(topic) + "' partition " + std::to_string(lookup.partition.value()),
                    lookup.code);
    }
  }
}

}  // namespace

std::map<partition_id, offset> list_offsets(net::client& client, std::string_view topic,
                                            const std::vector<partition_id>& partitions, std::int64_t timestamp) {
  std::map<partition_id, offset> found;
  open_questions left{partitions, std::nullopt};
  const auto until = clock::now() + succession_time;
  for (int tries = 0; !left.partitions.empty();) {
    open_questions again;
    ask_leaders(client, topic, left.partitions, timestamp, found, again);
    left = std::move(again);
    if (left.partitions.empty()) break;
    if (left.silence && clock::now() >= until) throw *left.silence;
    if (!left.silence && ++tries == tries_max) throw no_leader(topic, left.partitions.front());
    client.poll(retry_pause);
    if (left.silence && client.has_expired()) throw *left.silence;
    const auto fresh = client.refresh_metadata(std::vector{std::string(topic)});
    if (!fresh && fresh.error().code != errc::closed) throw failure(fresh.error());
  }
  return found;
}

std::vector<partition_id> all_partitions(const net::topic_metadata& topic) {
  std::vector<partition_id> out;
  for (const auto& p : topic.partitions) out.push_back(p.id);
  return out;
}

const net::topic_metadata* find_topic(net::client& client, std::string_view name) {
  auto found = client.topic(name, std::chrono::milliseconds(0));
  if (found) return *found;
  failure f(found.error());
  if (f.status == failure_kind::not_found) f = {f.status, f.text, "see: jackdaw topic list"};
  if (const auto* known = client.metadata().topic(name)) f.code = known->error;
  f.message = f.text;  // the kafka-* tools would otherwise print a generic sentence for the code
  throw f;
}

failure no_leader(std::string_view topic, partition_id p) {
  return {failure_kind::failed,
          "topic '" + std::string(topic) + "' partition " + std::to_string(p.value()) + " has no leader",
          "see: jackdaw topic describe " + std::string(topic)};
}

}  // namespace jackdaw::admin
