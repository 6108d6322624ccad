// The sizes of group changes, in memory and in a payload, and their comparison.
#include "jackdaw/metadata/group_changes.hpp"

namespace jackdaw::metadata {

std::size_t bytes_of(const std::vector<topic_partitions>& all) noexcept {
  std::size_t bytes = 0;
  for (const auto& t : all) bytes += sizeof t + t.partitions.size() * sizeof(partition_id);
  return bytes;
}

std::size_t bytes_of(const consumer_group_head& head) noexcept { return sizeof head + head.assignor.size(); }

std::size_t bytes_of(const consumer_member& m) noexcept {
  constexpr std::size_t node = 128;  // of the map that it lies in
  std::size_t bytes = node + sizeof m + 2 * m.member_id.size() + m.client_id.size() + m.client_host.size();
  if (m.instance_id) bytes += m.instance_id->size();
  if (m.rack) bytes += m.rack->size();
  for (const auto& t : m.topics) bytes += sizeof t + t.size();
  for (const auto& p : m.classic_protocols) bytes += sizeof p + p.name.size() + p.metadata.size();
  bytes += m.since_epochs.size() * sizeof(std::int32_t);
  return bytes + m.topic_regex.size() + bytes_of(m.assigned) + bytes_of(m.to_revoke) + bytes_of(m.target);
}

std::size_t bytes_of(const share_group_head& head) noexcept { return sizeof head; }

std::size_t bytes_of(const share_member& m) noexcept {
  constexpr std::size_t node = 128;  // of the map that it lies in
  std::size_t bytes = node + sizeof m + 2 * m.member_id.size() + m.client_id.size() + m.client_host.size();
  if (m.rack) bytes += m.rack->size();
  for (const auto& t : m.topics) bytes += sizeof t + t.size();
  return bytes;
}

std::size_t bytes_of(const share_partition_change& p) noexcept {
  constexpr std::size_t node = 96;
  return node + sizeof p + p.batches.size() * sizeof(share_batch);
}

namespace {

template <class T>
bool same_target(const std::shared_ptr<const T>& a, const std::shared_ptr<const T>& b) {
  return a == b || (a && b && *a == *b);
}

std::size_t bytes_of_texts(const std::vector<std::string>& all) noexcept {
  std::size_t bytes = 0;
  for (const auto& t : all) bytes += sizeof t + t.size();
  return bytes;
}

std::size_t bytes_of_pairs(const text_pairs& all) noexcept {
  std::size_t bytes = 0;
  for (const auto& [key, value] : all) bytes += sizeof key + sizeof value + key.size() + value.size();
  return bytes;
}

std::size_t bytes_of_topics(const std::vector<streams_topic>& all) noexcept {
  std::size_t bytes = 0;
  for (const auto& t : all) bytes += sizeof t + t.name.size() + bytes_of_pairs(t.configs);
  return bytes;
}

std::size_t bytes_of_tasks(const task_list& all) noexcept {
  std::size_t bytes = 0;
  for (const auto& t : all) bytes += sizeof t + t.id.subtopology.size();
  return bytes;
}

}  // namespace

bool streams_group_change::operator==(const streams_group_change& other) const {
  return members == other.members && same_target(topology, other.topology) &&
         same_target(description, other.description);
}

std::size_t bytes_of(const streams_group_head& head) noexcept {
  std::size_t bytes = sizeof head + head.shutdown_by.size();
  for (const auto& s : head.sizes) bytes += sizeof s + s.id.size();
  return bytes;
}

std::size_t bytes_of(const streams_member& m) noexcept {
  constexpr std::size_t node = 128;  // of the map that it lies in
  std::size_t bytes = node + sizeof m + 2 * m.member_id.size() + m.client_id.size() + m.client_host.size() +
                      m.process_id.size() + bytes_of_pairs(m.client_tags);
  if (m.instance_id) bytes += m.instance_id->size();
  if (m.rack) bytes += m.rack->size();
  if (m.endpoint) bytes += m.endpoint->host.size();
  return bytes + bytes_of_tasks(m.assigned) + bytes_of_tasks(m.to_revoke) + bytes_of_tasks(m.target);
}

std::size_t bytes_of(const streams_topology& topology) noexcept {
  std::size_t bytes = sizeof topology;
  for (const auto& s : topology.subtopologies) {
    bytes += sizeof s + s.id.size() + bytes_of_texts(s.source_topics) + bytes_of_texts(s.repartition_sinks) +
             bytes_of_topics(s.repartition_sources) + bytes_of_topics(s.changelogs);
    for (const auto& names : s.copartitioned) bytes += sizeof names + bytes_of_texts(names);
  }
  return bytes;
}

namespace {

template <class Head, class Member>
std::size_t bytes_of_change(const members_change<Head, Member>& c) noexcept {
  std::size_t bytes = bytes_of(c.head);
  for (const auto& m : c.members) bytes += bytes_of(m);
  for (const auto& id : c.gone) bytes += id.size();
  return bytes;
}

std::size_t bytes_of_change(const share_group_change& c) noexcept {
  std::size_t bytes = bytes_of_change(c.group);
  for (const auto& p : c.partitions) bytes += bytes_of(p);
  return bytes;
}

std::size_t bytes_of_change(const streams_group_change& c) noexcept {
  std::size_t bytes = bytes_of_change(c.members);
  if (c.topology) bytes += bytes_of(*c.topology);
  if (c.description) bytes += c.description->message.size();
  return bytes;
}

}  // namespace

std::size_t roughly_bytes(const group_change& c) noexcept {
  return std::visit([](const auto& what) { return bytes_of_change(what); }, c.what);
}

}  // namespace jackdaw::metadata
