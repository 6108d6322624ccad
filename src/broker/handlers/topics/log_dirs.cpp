// DescribeLogDirs and AlterReplicaLogDirs (KIP-113, KIP-827): which data directory holds what, how full its disk is,
// and moves between directories.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/protocol/block_device_tag.hpp"
#include "jackdaw/protocol/messages/alter_replica_log_dirs.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "jackdaw/protocol/remote_size.hpp"
#include "log_outlook.hpp"

namespace jackdaw::broker {
namespace {

using protocol::describe_log_dirs_request;
using protocol::describe_log_dirs_response;
using protocol::error_code;

struct size_question : partition_question {
  std::size_t directory = 0;
  std::uint64_t size_bytes = 0;
  std::optional<log_mover::progress> move;
  bool wants_outlook = false;
  std::string outlook;
  std::string remote_size;  // encoded; empty unless requested for a tiered partition
};

void add_remote_size(const metadata::image& image, size_question& q) {
  if (!image.is_tiered(q.topic_id)) return;
  const auto* remote = image.find_remote_log(q.topic_id, q.partition);
  q.remote_size.resize(sizeof(std::int64_t));
  store_be<std::int64_t>(std::as_writable_bytes(std::span(q.remote_size)).data(),
                         remote != nullptr ? remote->size_bytes() : 0);
}

std::uint64_t bytes_of_segments(log::disk& disk, const std::string& directory) {
  std::uint64_t bytes = 0;
  const auto entries = disk.list(directory);
  if (!entries) return 0;
  for (const auto& entry : *entries) {
    if (!entry.name.ends_with(".log")) continue;
    if (const auto size = disk.file_size(directory + '/' + entry.name)) bytes += *size;
  }
  return bytes;
}

void note_size(shard_state& owner, const partition& p, size_question& q) {
  q.directory = p.directory();
  q.size_bytes = p.log().size_bytes();
  q.move = owner.partitions.find_move(p);
}

// A closed log needn't be opened for its size: the file system knows it.
task<> measure_size(shard_state& owner, size_question* q) {
  if (q->error != error_code::none) co_return;
  if (q->wants_outlook) {
    const auto* held = co_await open_partition(owner, q, true);
    if (held == nullptr) co_return;
    note_size(owner, *held, *q);
    q->outlook = co_await encoded_outlook(owner, held);
    co_return;
  }
  if (const auto* open = owner.partitions.find_readable({q->topic_id, q->partition}))
    co_return note_size(owner, *open, *q);
  const log::topic_partition name{std::string(q->topic), q->partition};
  const auto directory = owner.partitions.found_in(name);
  if (!directory) {
    const auto* led = co_await open_partition(owner, q);
    if (led != nullptr) note_size(owner, *led, *q);
    co_return;
  }
  q->directory = *directory;
  const auto disks = owner.options.server->storage;
  if (disks->is_failed(*directory)) {
    q->error = error_code::kafka_storage_error;
    co_return;
  }
  const auto path = disks->directory_path(*directory) + '/' + log::directory_name(name);
  q->size_bytes = co_await on_worker(owner, work_class::bulk, [&] { return bytes_of_segments(disks->disk(), path); });
}

// Only about partitions of which `self` has a replica.
std::vector<size_question> size_questions(const metadata::image& image, const describe_log_dirs_request& asked,
                                          broker_id self) {
  std::vector<size_question> questions;
  const auto ask = [&](const metadata::topic* topic, partition_id p) {
    if (topic != nullptr && topic->has(p) && topic->partition(p).replicas.contains(self))
      questions.push_back(ask_partition<size_question>(image, topic->name(), p));
  };
  protocol::for_each_partition(asked, [&](const auto& name, partition_id p) { ask(image.find_topic(name.topic), p); });
  if (asked.topics) return questions;
  for (const auto& [name, id] : image.names()) {
    const auto* topic = image.find_topic(id);
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) ask(topic, partition_id{p});
  }
  return questions;
}

struct directory_space {
  error_code error = error_code::none;
  std::int64_t total_bytes = -1;
  std::int64_t usable_bytes = -1;
  std::string block_device;
};

// Empty for major number 0. Such file systems, like ZFS datasets and Btrfs subvolumes, can share their free space.
std::string block_device_of(log::disk& disk, const std::string& path) {
  constexpr std::uint64_t major_number_bits = 0xfff00;
  const auto identity = disk.identify(path);
  return identity && (identity->device & major_number_bits) != 0 ? std::to_string(identity->device) : std::string();
}

std::vector<directory_space> measure_space(storage::data_directories& s, bool wants_devices) {
  std::vector<directory_space> all(s.directory_count());
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto total = s.disk().total_bytes(s.directory_path(i));
    const auto usable = s.disk().free_bytes(s.directory_path(i));
    if (!total || !usable || s.is_failed(i)) {
      all[i].error = error_code::kafka_storage_error;
      continue;
    }
    constexpr std::uint64_t most = INT64_MAX;  // -1 would read as unknown
    all[i].total_bytes = static_cast<std::int64_t>(std::min(*total, most));
    all[i].usable_bytes = static_cast<std::int64_t>(std::min(*usable, most));
    if (wants_devices) all[i].block_device = block_device_of(s.disk(), s.directory_path(i));
  }
  return all;
}

void respond_with_sizes(request& r, const std::vector<size_question>& filled,
                        const std::vector<directory_space>& space) {
  describe_log_dirs_response message;
  const auto& storage = *r.home().options.server->storage;
  for (std::size_t i = 0; i < space.size(); ++i) {
    auto& directory = message.results.emplace_back();
    directory.log_dir = storage.directory_path(i);
    directory.error_code = space[i].error;
    directory.total_bytes = space[i].total_bytes;
    directory.usable_bytes = space[i].usable_bytes;
    if (!space[i].block_device.empty())
      directory.unknown_tags.add({protocol::block_device_tag, as_bytes(r.keep(space[i].block_device))});
    directory.is_cordoned = controller::is_cordoned(*r.home().image, r.home().node_id());
    std::map<std::string_view, describe_log_dirs_response::describe_log_dirs_topic> topics;
    for (const auto& q : filled) {
      if (q.error != error_code::none) continue;
      JD_ASSERT(q.directory < space.size(), q.topic, q.directory, space.size());
      const bool is_coming = q.move && q.move->directory == i;
      if (q.directory != i && !is_coming) continue;
      auto& topic = topics[q.topic];
      topic.name = q.topic;
      auto& row = topic.partitions.emplace_back();
      row.partition_index = q.partition;
      row.partition_size = static_cast<std::int64_t>(is_coming ? q.move->size_bytes : q.size_bytes);
      row.is_future_key = is_coming;
      if (is_coming) row.offset_lag = q.move->lag;
      if (!q.outlook.empty() && !is_coming) row.unknown_tags.add({addition_tag, as_bytes(r.keep(q.outlook))});
      if (!q.remote_size.empty()) row.unknown_tags.add({protocol::remote_size_tag, as_bytes(r.keep(q.remote_size))});
    }
    for (auto& [name, topic] : topics) directory.topics.push_back(std::move(topic));
  }
  r.respond(message);
}

}  // namespace

task<> handle_describe_log_dirs(request_ptr r) {
  describe_log_dirs_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  const auto image = shard.image;  // the questions have views of its names
  auto questions = size_questions(*image, asked, shard.node_id());
  const bool wants_outlook = asked.topics && asks_for_addition(asked) && may_see_addition(*r);
  for (auto& q : questions) {
    q.wants_outlook = wants_outlook;
    if (asked.unknown_tags.find(protocol::remote_size_tag) != nullptr) add_remote_size(*image, q);
  }
  co_await on_owners(shard, &questions, measure_size);
  const bool wants_devices = asked.unknown_tags.find(protocol::block_device_tag) != nullptr;
  // statfs of a sick disk may hang, so a worker asks.
  const auto disks = shard.options.server->storage;
  const auto space = co_await on_worker(shard, work_class::bulk, [&] { return measure_space(*disks, wants_devices); });
  respond_with_sizes(*r, questions, space);
}

// ---- AlterReplicaLogDirs

namespace {

using protocol::alter_replica_log_dirs_request;

struct move_question : partition_question {
  std::size_t directory = 0;
};

// Followers move, too: each broker chooses the directories of its replicas itself.
task<> begin_move(shard_state& owner, move_question* q) {
  auto* p = co_await open_partition(owner, q, true);
  if (p != nullptr) q->error = owner.partitions.move(*p, q->directory);
}

// A partition that is named for several directories goes to the last.
std::vector<move_question> move_questions(const shard_state& shard, const alter_replica_log_dirs_request& asked) {
  std::map<std::pair<std::string_view, partition_id>, move_question> items;
  const bool is_cordoned = controller::is_cordoned(*shard.image, shard.node_id());
  for (const auto& d : asked.dirs) {
    const auto directory = shard.options.server->storage->find_directory(d.path);
    for (const auto& t : d.topics) {
      for (const auto p : t.partitions) {
        auto q = ask_partition<move_question>(*shard.image, t.name, p);
        q.directory = directory.value_or(0);
        if (is_cordoned) q.error = error_code::invalid_replica_assignment;
        if (!directory) q.error = error_code::log_dir_not_found;
        if (directory && shard.storage().is_failed(*directory)) q.error = error_code::kafka_storage_error;
        items.insert_or_assign({t.name, p}, std::move(q));
      }
    }
  }
  std::vector<move_question> out;
  for (auto& [key, q] : items) out.push_back(std::move(q));
  return out;
}

}  // namespace

task<> handle_alter_replica_log_dirs(request_ptr r) {
  alter_replica_log_dirs_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  auto questions = move_questions(shard, asked);
  // A replica that does not exist yet has no owner, so all shards record its directory. A reassignment then copies it
  // straight to that directory.
  std::vector<std::pair<log::topic_partition, std::size_t>> future;
  for (const auto& q : questions) {
    const bool is_elsewhere =
        q.error == error_code::none &&
        !shard.image->find_topic(q.topic)->partition(q.partition).replicas.contains(shard.node_id());
    if (is_elsewhere || (q.error == error_code::unknown_topic_or_partition && q.partition.value() >= 0))
      future.push_back({{std::string(q.topic), q.partition}, q.directory});
  }
  const auto prefer = [all = std::make_shared<const decltype(future)>(future)](shard_state& each) {
    for (const auto& [name, directory] : *all) each.partitions.prefer_directory(name, directory);
    return true;
  };
  if (!future.empty()) {
    auto noted = gather_from_shards(shard, prefer);
    co_await std::move(noted);
  }
  co_await on_owners(shard, &questions, begin_move);
  protocol::alter_replica_log_dirs_response response;
  for (const auto& q : questions) {
    // This error tells admin clients that the replica may still come: kafka-reassign-partitions goes on then.
    protocol::add_partition(response, q.topic, q.partition).error_code =
        q.error == error_code::not_leader_or_follower ? error_code::replica_not_available : q.error;
  }
  r->respond(response);
}

}  // namespace jackdaw::broker
