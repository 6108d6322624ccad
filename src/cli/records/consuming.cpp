#include "consuming.hpp"

#include <algorithm>

#include "jackdaw/admin/stable_offsets.hpp"
#include "registered_values.hpp"
#include "search_topics.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::size_t flush_bytes = 64 * 1024;

}  // namespace

offsets_by_topic resolve(net::client& client, const partitions_by_topic& partitions, const position_spec& at) {
  using kind = position_spec::kind;
  if (at.at == kind::offset) {
    offsets_by_topic out;
    for (const auto& [topic, ids] : partitions) {
      for (const partition_id p : ids) out[topic][p] = offset{at.value};
    }
    return out;
  }
  if (at.at == kind::beginning) return list_offsets(client, partitions, earliest_offset);
  auto ends = list_offsets(client, partitions, latest_offset);
  if (at.at == kind::end) return ends;
  auto found = list_offsets(client, partitions, at.at == kind::last ? earliest_offset : at.value);
  for (auto& [topic, positions] : found) {
    for (auto& [p, position] : positions) {
      const offset end = ends[topic][p];
      if (at.at == kind::last) {
        position = std::max(position, end - at.value);
      } else if (position.value() < 0) {  // no record is that new yet
        position = end;
      }
    }
  }
  return found;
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
  partitions_by_topic partitions;
  for (const auto& p : fetcher.positions()) {
    positions[p.topic][p.partition] = p.next;
    partitions[p.topic].push_back(p.partition);
  }
  // In this order, so that records produced between the two requests do not count as hidden.
  auto watermarks = list_offsets(client, partitions, latest_offset);
  for (const auto& [topic, stable_offsets] : last_stable_offsets(client, partitions)) {
    const auto& next = positions[topic];
    const auto& ends = watermarks[topic];
    const auto limits = until.find(topic);
    for (const auto& [p, stable] : stable_offsets) {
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
  const auto names = distinct_topics(plan.topics);
  find_topics(client, names);
  partitions_by_topic partitions;
  for (const auto& name : names) {
    const auto* topic = client.metadata().topic(name);
    const auto& ids = partitions[name] = plan.partitions ? *plan.partitions : all_partitions(*topic);
    for (const partition_id p : ids) {
      if (client.metadata().partition(name, p) == nullptr) {
        throw usage("topic '" + name + "' has no partition " + std::to_string(p.value()) + "; its partition count is " +
                    std::to_string(topic->partitions.size()));
      }
    }
  }
  auto from = resolve(client, partitions, plan.from);
  offsets_by_topic ends;
  if (plan.until) {
    ends = plan.stops_at_stable_offset ? last_stable_offsets(client, partitions)
                                       : resolve(client, partitions, *plan.until);
  }
  for (const auto& name : names) {
    for (const partition_id p : partitions[name])
      fetcher.add(name, p, from[name][p], plan.until ? ends[name][p] : offset{INT64_MAX});
  }
  return ends;
}

}  // namespace jackdaw::cli
