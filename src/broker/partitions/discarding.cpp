#include "discarding.hpp"

#include <fmt/format.h>

#include <memory>

#include "jackdaw/base/random.hpp"

namespace jackdaw::broker {
namespace {

// Long partition names lose their end, so that file systems take the whole name.
std::string discarded_name(const log::topic_partition& tp, const uuid& unique) {
  constexpr std::size_t name_max = 255;
  const auto suffix = fmt::format(".{}-delete", to_string(unique));
  return log::directory_name(tp).substr(0, name_max - suffix.size()) + suffix;
}

struct renaming {
  std::string from;
  std::string to;
  uuid topic;
  result<void> outcome{};
  bool was_there = false;
};

}  // namespace

std::string discarded_path(shard_context& shard, std::size_t directory, const log::topic_partition& tp) {
  return shard.storage().directory_path(directory) + '/' + discarded_name(tp, random_uuid(shard.random));
}

// Each is a job of its own, so that what others want removed isn't behind all of a large topic.
void remove_unused(shard_context& shard, std::vector<std::string> paths) {
  if (paths.empty()) return;
  auto path = std::move(paths.back());
  paths.pop_back();
  shard.env.run_on_worker(
      work_class::removal,
      [storage = shard.options.server->storage, path = std::move(path)] {
        static_cast<void>(storage->disk().remove_all(path));
      },
      [&shard, left = std::move(paths)]() mutable { remove_unused(shard, std::move(left)); });
}

void discard(shard_context& shard, const std::vector<unwanted_directory>& unwanted, unique_function<void()> renamed) {
  auto all = std::make_shared<std::vector<renaming>>();
  for (const auto& u : unwanted) {
    const auto from = shard.storage().directory_path(u.directory) + '/' + log::directory_name(u.name);
    all->push_back({from, discarded_path(shard, u.directory, u.name), u.topic});
  }
  shard.env.run_on_worker(
      work_class::bulk,
      [all, storage = shard.options.server->storage] {
        auto& disk = storage->disk();
        for (auto& r : *all) {
          r.was_there = disk.exists(r.from) && log::topic_id_of(disk, r.from).value_or(r.topic) == r.topic;
          if (r.was_there) r.outcome = disk.rename(r.from, r.to);
        }
      },
      [&shard, all, renamed = std::move(renamed)]() mutable {
        std::vector<std::string> to_remove;
        for (auto& r : *all) {
          if (!r.outcome) {
            shard.log(log_level::error, fmt::format("cannot delete {}: {}", r.from, to_string(r.outcome.error())));
          } else if (r.was_there) {
            to_remove.push_back(std::move(r.to));
          }
        }
        remove_unused(shard, std::move(to_remove));
        renamed();
      });
}

}  // namespace jackdaw::broker
