#include "jackdaw/tier/final_upload.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "jackdaw/log/orphans.hpp"
#include "jackdaw/log/pinned_segment.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/tier/backup_state.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/segment_upload.hpp"
#include "tier.pb.h"
#include "wire_message.hpp"
#include "wire_sources.hpp"

namespace jackdaw::tier {
namespace {

constexpr std::string_view final_log_extension = ".final";

std::string final_logs_prefix(std::string_view root, const uuid& topic, std::optional<partition_id> partition) {
  const auto prefix = backup_prefix(root, topic) + "final/";
  return partition ? fmt::format("{}{}/", prefix, partition->value()) : prefix;
}

void deleted_log_to_wire(const deleted_log& log, wire::DeletedLog& out) {
  const auto& topic = log.topic;
  out.set_topic_id(to_string(topic.id));
  out.set_topic_name(topic.name);
  for (const auto& [key, value] : topic.configs) {
    auto& entry = *out.add_configs();
    entry.set_key(key);
    entry.set_value(value);
  }
  out.set_partition_count(topic.partition_count);
  out.set_replication_factor(topic.replication_factor);
  std::string bits((topic.unallocated.size() + 7) / 8, '\0');
  for (std::size_t i = 0; i < topic.unallocated.size(); ++i) {
    if (topic.unallocated[i]) bits[i / 8] = static_cast<char>(static_cast<unsigned char>(bits[i / 8]) | 1U << i % 8);
  }
  out.set_unallocated(bits);
  out.set_is_tiered(topic.is_tiered);
  out.set_generation(topic.generation.value());
  out.set_deleted_at(topic.deleted_at.value);
  out.set_partition(log.partition.value());
  out.set_leader_epoch(log.epoch.value());
  out.set_was_leader(log.was_leader);
  out.set_start(log.start.value());
  out.set_recovery_point(log.recovery_point.value());
  out.set_tiered_end(log.tiered_end.value());
  out.set_restored_end(log.restored_end.value());
}

result<deleted_log> deleted_log_from_wire(const wire::DeletedLog& in, std::string_view key) {
  const auto id = parse_uuid(in.topic_id());
  if (!id || in.partition() < 0 || in.partition() >= in.partition_count() || in.start() < 0)
    return corrupt_object(key, "invalid payload");
  topic_definition topic{*id, in.topic_name()};
  for (const auto& entry : in.configs()) topic.configs.emplace(entry.key(), entry.value());
  topic.partition_count = in.partition_count();
  topic.replication_factor = static_cast<std::int16_t>(in.replication_factor());
  for (std::size_t i = 0; i < 8 * in.unallocated().size(); ++i)
    topic.unallocated.push_back((static_cast<unsigned char>(in.unallocated()[i / 8]) & 1U << i % 8) != 0);
  topic.is_tiered = in.is_tiered();
  topic.generation = metadata::remote_generation{in.generation()};
  topic.deleted_at = timestamp_ms{in.deleted_at()};
  return deleted_log{std::move(topic),        partition_id{in.partition()}, leader_epoch{in.leader_epoch()},
                     in.was_leader(),         offset{in.start()},           offset{in.recovery_point()},
                     offset{in.tiered_end()}, offset{in.restored_end()}};
}

std::vector<std::byte> frame_of_message(const google::protobuf::MessageLite& message) {
  std::vector<std::byte> content;
  append_frame(content, as_bytes(message.SerializeAsString()));
  return content;
}

result<void> store_final_log(object_store& store, std::string_view root, std::string_view name,
                             const final_log& stored) {
  wire::FinalLog out;
  deleted_log_to_wire(stored.log, *out.mutable_log());
  out.set_end(stored.end.value());
  out.set_last_epoch(stored.last_epoch.value());
  out.set_base_chain(stored.base_chain);
  out.set_base_end(stored.base_end.value());
  encode_sources(stored.sources, out);
  const auto prefix = final_logs_prefix(root, stored.log.topic.id, stored.log.partition);
  return put_bytes(store, fmt::format("{}{}{}", prefix, name, final_log_extension), frame_of_message(out));
}

result<final_log> load_final_log(object_store& store, const object_info& object) {
  wire::FinalLog in;
  if (const auto loaded = load_message(store, object.key, 0, object.size_bytes, in); !loaded) return loaded.error();
  auto deleted = deleted_log_from_wire(in.log(), object.key);
  if (!deleted) return deleted.error();
  return final_log{std::move(*deleted), offset{in.end()},      leader_epoch{in.last_epoch()},
                   in.base_chain(),     offset{in.base_end()}, decode_sources(in)};
}

result<std::vector<final_log>> load_first_final_logs(object_store& store, const std::string& prefix,
                                                     std::size_t count_max) {
  std::vector<final_log> found;
  result<void> outcome;
  const auto listed = for_each_object(store, prefix, [&](const object_info& object) {
    if (!is_final_log_key(object.key)) return true;
    auto loaded = load_final_log(store, object);
    if (loaded) found.push_back(std::move(*loaded));
    if (!loaded && !is_lost(loaded.error())) outcome = loaded.error();
    return outcome.has_value() && found.size() < count_max;
  });
  if (!listed) return listed.error();
  if (!outcome) return outcome.error();
  return found;
}

}  // namespace

topic_definition topic_definition::of(const metadata::image& image, const metadata::topic& topic, timestamp_ms now) {
  topic_definition out{topic.id(), topic.name(), image.configs(metadata::config_resource::topic, topic.name()),
                       topic.partition_count()};
  const auto& first = topic.partition(partition_id{0});
  out.replication_factor = static_cast<std::int16_t>(first.replicas.size() - first.removing_replicas.size());
  for (std::int32_t p = 0; p < out.partition_count; ++p) {
    if (!topic.partition(partition_id{p}).is_unallocated) continue;
    out.unallocated.resize(static_cast<std::size_t>(p));
    out.unallocated.push_back(true);
  }
  out.is_tiered = image.is_tiered(topic.id());
  out.generation = image.remote_generation_of(topic.id());
  out.deleted_at = now;
  return out;
}

bool topic_definition::is_allocated(partition_id p) const noexcept {
  const auto index = static_cast<std::size_t>(p.value());
  return index >= unallocated.size() || !unallocated[index];
}

std::vector<std::byte> encode_deleted_log(const deleted_log& log) {
  wire::DeletedLog out;
  deleted_log_to_wire(log, out);
  return frame_of_message(out);
}

result<deleted_log> decode_deleted_log(bytes_view content, std::string_view path) {
  const auto payload = take_frame(content, path);
  if (!payload) return payload.error();
  wire::DeletedLog in;
  if (!in.ParseFromArray(payload->data(), static_cast<int>(payload->size())))
    return corrupt_object(path, "invalid payload");
  return deleted_log_from_wire(in, path);
}

bool is_final_log_key(std::string_view key) {
  return key.ends_with(final_log_extension) && key.find("/final/") != std::string_view::npos;
}

result<std::vector<final_log>> load_final_logs(object_store& store, std::string_view root, const uuid& topic,
                                               std::optional<partition_id> partition) {
  return load_first_final_logs(store, final_logs_prefix(root, topic, partition), SIZE_MAX);
}

result<std::optional<topic_definition>> load_topic_definition(object_store& store, std::string_view root,
                                                              const uuid& topic) {
  auto found = load_first_final_logs(store, final_logs_prefix(root, topic, std::nullopt), 1);
  if (!found) return found.error();
  return found->empty() ? std::nullopt : std::optional(std::move(found->front().log.topic));
}

final_upload::final_upload(log::disk& disk, std::string directory, deleted_log deleted)
    : disk_(disk), directory_(std::move(directory)), out_{std::move(deleted)} {}

result<void> final_upload::check_other_replicas(object_store& store, std::string_view root) {
  const auto others = load_final_logs(store, root, out_.log.topic.id, out_.log.partition);
  if (!others) return others.error();
  if (others->empty()) return {};
  if (!local_extent_) local_extent_ = log::extent_of(disk_, directory_);
  is_done_ = std::ranges::any_of(*others, [this](const final_log& other) { return other.extent() >= *local_extent_; });
  return {};
}

result<void> final_upload::advance(object_store& store, const context& with) {
  auto outcome = take_step(store, with);
  if (!outcome || is_done_) local_.reset();  // thousands of logs can wait for the store
  return outcome;
}

result<void> final_upload::take_step(object_store& store, const context& with) {
  if (auto opened = local_ ? result<void>() : open_log(with); !opened) return opened;
  const offset end = local_->log_end_offset();
  if (end < out_.log.restored_end) {
    is_done_ = true;
    return {};
  }
  const log_location where{with.roots, out_.log.topic.id, {}, out_.log.partition};
  auto outcome = chain_.empty() ? find_uploaded_records(store, where, with.random) : result<void>();
  if (outcome && out_.end < end) outcome = upload_segment(store, where, with);
  if (!outcome || out_.end < end) return outcome;
  out_.last_epoch = local_->epochs().epoch_at(end - 1).value_or(out_.log.epoch);
  outcome = store_final_log(store, with.roots.back(), fmt::format("{}-{}", with.broker.value(), chain_), out_);
  is_done_ = outcome.has_value();
  return outcome;
}

result<void> final_upload::open_log(const context& with) {
  log::open_options options;
  options.directory = directory_;
  options.topic_id = out_.log.topic.id;
  options.partition = out_.log.partition;
  options.config = std::make_shared<const log::log_config>();
  options.recovery_point = out_.log.recovery_point;
  options.log_start_offset = out_.log.start;
  options.now = with.now;
  options.journal = with.journal;
  options.must_exist = true;
  options.keeps_corrupt_batches = true;  // a truncation would make a short upload look complete
  auto opened = log::partition_log::open(disk_, options);
  if (!opened) return opened.error();
  local_ = std::move(*opened);
  return {};
}

result<void> final_upload::find_uploaded_records(object_store& store, const log_location& where, std::uint64_t random) {
  auto& deleted = out_.log;
  offset uploaded_to = deleted.tiered_end;
  if (!deleted.topic.is_tiered) {
    auto listing = list_backup(store, where);
    if (!listing) return listing.error();
    deleted.start = local_->local_log_start_offset();
    backup_state backup(deleted.epoch);
    // Without sizes, only a removed tombstone or marker prevents the use of a backup that is a prefix of the log.
    const backed_up_log local{deleted.start, local_->log_end_offset(), UINT64_MAX / 4, 0, log::removals(*local_).mark};
    backup.load(std::move(*listing), local, local_->epochs());
    const auto next = backup.plan(local, random);
    if (next.chain == backup.stored().chain) out_.base_chain = next.chain;
    uploaded_to = next.to;
  }
  out_.end = out_.base_end = std::max({uploaded_to, deleted.start, local_->local_log_start_offset()});
  // Replicas can upload concurrently, so none continues an existing chain.
  chain_ = next_chain_name(deleted.epoch, "", random);
  return {};
}

result<void> final_upload::upload_segment(object_store& store, log_location where, const context& with) {
  const auto segment = log::pinned_segment::open(*local_, disk_, out_.end, local_->log_end_offset());
  const auto source = segment ? segment->locate() : segment.error();
  if (!source) return source.error();
  where.backup_chain = chain_;
  segment_upload upload{out_.log.epoch, metadata::upload_id{static_cast<std::int64_t>(with.random)}, with.pace};
  auto index = upload.run(store, where, *source);
  if (!index) return index.error();
  if (!index->chunks.empty())
    out_.sources.push_back({key_of(where, index->range, object_kind::log), std::move(index->chunks)});
  out_.end = index->range.end;
  uploaded_bytes_ += index->range.size_bytes;
  return {};
}

}  // namespace jackdaw::tier
