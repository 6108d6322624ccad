#include "jackdaw/tier/tail_plan.hpp"

#include <fmt/core.h>

#include "jackdaw/tier/frame.hpp"
#include "tier.pb.h"
#include "wire_message.hpp"
#include "wire_range.hpp"
#include "wire_sources.hpp"

namespace jackdaw::tier {
namespace {

// About 30 TB of records. A corrupt size must not exhaust the memory.
constexpr std::uint64_t tail_plan_bytes_max = 256U << 20U;

void encode_archive(const source_archive& archive, wire::TailPlan::Archive& out) {
  for (const auto& root : archive.where.roots) out.add_roots(root);
  out.set_topic_id(to_string(archive.where.topic));
  out.set_generation(archive.where.generation.value());
  out.set_partition(archive.where.partition.value());
  out.set_start(archive.start.value());
  for (const auto& segment : archive.segments) {
    auto& entry = *out.add_segments();
    encode_range(segment.range, *entry.mutable_range());
    entry.set_is_missing(segment.is_missing);
  }
}

source_archive decode_archive(const wire::TailPlan::Archive& in) {
  source_archive archive;
  archive.where.roots.assign(in.roots().begin(), in.roots().end());
  if (const auto topic = parse_uuid(in.topic_id())) archive.where.topic = *topic;
  archive.where.generation = metadata::remote_generation{in.generation()};
  archive.where.partition = partition_id{in.partition()};
  archive.start = offset{in.start()};
  for (const auto& entry : in.segments()) archive.segments.push_back({decode_range(entry.range()), entry.is_missing()});
  return archive;
}

tail_plan decode_tail_plan(const wire::TailPlan& in) {
  tail_plan plan{offset{in.start()}, offset{in.end()}, decode_sources(in), {}};
  for (const auto id : in.committed()) plan.committed.push_back(producer_id{id});
  if (in.archive().segments().empty()) return plan;
  plan.archive = decode_archive(in.archive());
  plan.start = plan.archive.segments.back().range.end;
  return plan;
}

}  // namespace

std::string tail_plan_key(std::string_view cluster_id, const uuid& topic, partition_id partition) {
  return fmt::format("restores/{}/{}-{}.tail", cluster_id, to_string(topic), partition.value());
}

std::string topic_tail_plan_key(std::string_view root, const uuid& restore, partition_id partition) {
  return fmt::format("{}/restores/{}-{}.tail", root, to_string(restore), partition.value());
}

result<void> store_tail_plan(object_store& store, const std::string& key, const tail_plan& plan) {
  wire::TailPlan out;
  out.set_start(plan.archive.segments.empty() ? plan.start.value() : -1);
  if (!plan.archive.segments.empty()) encode_archive(plan.archive, *out.mutable_archive());
  out.set_end(plan.end.value());
  encode_sources(plan.sources, out);
  for (const auto id : plan.committed) out.add_committed(id.value());
  std::vector<std::byte> content;
  append_frame(content, as_bytes(out.SerializeAsString()));
  if (content.size() > tail_plan_bytes_max) return fail(errc::out_of_range, "Tail plan too large (key=" + key + ")");
  return put_bytes(store, key, content);
}

result<tail_plan> load_tail_plan(object_store& store, const std::string& key) {
  const auto header = get_bytes(store, key, 0, frame_overhead_bytes);
  if (!header) return header.error();
  const auto size_bytes = frame_size_bytes(*header);
  if (size_bytes > tail_plan_bytes_max) return corrupt_object(key, "invalid size");
  wire::TailPlan in;
  if (const auto loaded = load_message(store, key, 0, size_bytes, in); !loaded) return loaded.error();
  auto plan = decode_tail_plan(in);
  if (plan.start < offset{0} || plan.start > plan.end) return corrupt_object(key, "invalid payload");
  return plan;
}

}  // namespace jackdaw::tier
