#include "consuming.hpp"

#include <algorithm>

#include "jackdaw/admin/stable_offsets.hpp"
#include "registered_values.hpp"

namespace jackdaw::cli {

namespace {

using offsets_by_partition = std::map<partition_id, offset>;

constexpr std::size_t flush_bytes = 64 * 1024;

}  // namespace

offsets_by_partition resolve(net::client& client, const std::string& topic, const std::vector<partition_id>& partitions,
                             const position_spec& at) {
  using kind = position_spec::kind;
  if (at.at == kind::offset) {
    offsets_by_partition out;
    for (const partition_id p : partitions) out[p] = offset{at.value};
    return out;
  }
  if (at.at == kind::beginning) return list_offsets(client, topic, partitions, earliest_offset);
  auto ends = list_offsets(client, topic, partitions, latest_offset);
  if (at.at == kind::end) return ends;
  if (at.at == kind::last) {
    auto begins = list_offsets(client, topic, partitions, earliest_offset);
    for (auto& [p, end] : ends) end = std::max(begins[p], end - at.value);
    return ends;
  }
  auto timed = list_offsets(client, topic, partitions, at.value);
  // -1: nothing is that new yet.
  for (auto& [p, found] : timed)
    if (found.value() < 0) found = ends[p];
  return timed;
}

void record_printer::append(std::string& text, std::string_view topic, partition_id partition,
                            const protocol::record_view& record) {
  const auto registered = registered_ ? registered_->read(topic, partition, record) : registered_parts();
  if (is_json_) {
    append_json(text, topic, partition, record, registered);
    text += '\n';
  } else if (registered.key || registered.value) {
    protocol::record_view shown = record;
    if (registered.key) shown.key = as_bytes(registered.key->json);
    if (registered.value) shown.value = as_bytes(registered.value->json);
    format_.append(text, topic, partition, shown);
  } else {
    format_.append(text, topic, partition, record);
  }
}

void record_printer::add(std::string_view topic, partition_id partition, const protocol::record_view& record) {
  append(text_, topic, partition, record);
  if (text_.size() >= flush_bytes) attempt([this] { flush(); });  // the last flush fails, too, then
}

void record_printer::flush() {
  context::print(text_);
  text_.clear();
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) throw output_lost();
}

void reject_hidden_records(net::client& client, const net::client_fetcher& fetcher, const offsets_by_topic& until) {
  offsets_by_topic positions;
  for (const auto& p : fetcher.positions()) positions[p.topic][p.partition] = p.next;
  for (const auto& [topic, next] : positions) {
    std::vector<partition_id> partitions;
    for (const auto& entry : next) partitions.push_back(entry.first);
    // In this order, so that records produced between the two requests do not count as hidden.
    const auto ends = list_offsets(client, topic, partitions, latest_offset);
    const auto limits = until.find(topic);
    for (const auto& [p, stable] : last_stable_offsets(client, topic, partitions)) {
      const offset end = limits == until.end() ? ends.at(p) : std::min(ends.at(p), limits->second.at(p));
      if (std::max(stable, next.at(p)) >= end) continue;
      throw failure(exit_status::failed,
                    "the output is incomplete: an open transaction blocks topic '" + topic + "' partition " +
                        std::to_string(p.value()) + " at offset " + std::to_string(stable.value()),
                    "wait for it, stop before it with --until stable, or add --uncommitted");
    }
  }
}

offsets_by_topic add_sources(net::client& client, const reading_plan& plan, net::client_fetcher& fetcher) {
  offsets_by_topic ends;
  for (const auto& name : plan.topics) {
    auto topic = find_topic(client, name);
    const std::vector<partition_id> partitions = plan.partitions ? *plan.partitions : all_partitions(*topic);
    for (const partition_id p : partitions) {
      if (client.metadata().partition(name, p) == nullptr) {
        throw usage("topic '" + name + "' has no partition " + std::to_string(p.value()) + "; its partition count is " +
                    std::to_string(topic->partitions.size()));
      }
    }
    auto from = resolve(client, name, partitions, plan.from);
    if (!plan.until) {
      for (const partition_id p : partitions) fetcher.add(name, p, from[p]);
      continue;
    }
    auto& until = ends[name] = plan.stops_at_stable_offset ? last_stable_offsets(client, name, partitions)
                                                           : resolve(client, name, partitions, *plan.until);
    for (const partition_id p : partitions) fetcher.add(name, p, from[p], until[p]);
  }
  return ends;
}

}  // namespace jackdaw::cli
