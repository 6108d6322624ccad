// The files of migration::staged_log.
#include <fmt/format.h>

#include "jackdaw/broker/import_mode.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/state_import.hpp"
#include "raft_snapshot.hpp"

namespace jackdaw::broker {
namespace {

class imported_log final : public migration::staged_log {
 public:
  imported_log(log::disk& d, std::string data_directory) : disk_(d), parent_(std::move(data_directory)) {}

  result<void> clear() override {
    if (disk_.exists(manifest_path_)) {
      if (auto removed = disk_.remove(manifest_path_); !removed) return removed;
      if (auto synced = disk_.sync_directory(directory_); !synced) return synced;
    }
    if (disk_.exists(directory_)) {
      if (auto removed = disk_.remove_all(directory_); !removed) return removed;
    }
    if (auto created = disk_.create_directory(directory_); !created) return created;
    // This also syncs the new directory's name.
    return log::replace_file(disk_, parent_ + std::string(initial_controllers_file),
                             as_bytes(encode_initial_controllers({})), true);
  }

  result<metadata::log_position> write_snapshot(const uuid& log_id, const std::vector<initial_controller>& voters,
                                                std::vector<metadata::record> records) override {
    metadata::image_builder builder(metadata::image::empty());
    state_parts parts;
    for (auto& slot : records) {
      const auto r = std::move(slot);  // freed as the state grows
      if (parts.replay_committed(r)) continue;
      if (auto applied = builder.apply(r); !applied) return applied.error();
    }
    if (const auto broken = parts.groups.take_broken(); !broken.empty())
      return fail(errc::corrupt, fmt::format("invalid state of {}: {}", broken.front().name, broken.front().why));
    const raft_index index{builder.current().import_index()};
    if (index < raft_index{1}) return fail(errc::corrupt, "the converted metadata does not create a cluster");
    const auto term = migration::first_term(builder.current());
    raft::snapshot_info info{{index, term}, {}};
    info.voters.log = log_id;
    for (const auto& v : voters) info.voters.voters.push_back({v.id, v.directory, v.at.host, v.at.port});
    const auto image = builder.finish({index, term}).after;
    if (auto written = broker::write_snapshot(disk_, directory_, *image, parts, info); !written) return written.error();
    // A snapshot that does not load must be found while Kafka can still start.
    parts = {};
    if (auto loaded = load_newest_snapshot(disk_, directory_); !loaded) return loaded.error();
    return image->position();
  }

  result<migration::snapshot_chunk> read_snapshot(const metadata::log_position& at, std::uint64_t position,
                                                  std::size_t max_bytes) override {
    auto piece = read_snapshot_bytes(disk_, directory_, {at.index, at.term}, position, max_bytes);
    if (!piece) return piece.error();
    return migration::snapshot_chunk{std::move(piece->bytes), piece->is_last};
  }

  result<void> append_snapshot(const metadata::log_position& at, std::uint64_t position, bytes_view content,
                               bool is_last) override {
    auto kept = keep_snapshot_bytes(disk_, directory_, {at.index, at.term}, position, content);
    if (!kept || !is_last) return kept;
    const auto loaded = finish_snapshot(disk_, directory_, {at.index, at.term});
    return loaded ? result<void>() : result<void>(loaded.error());
  }

  result<void> write_manifest(bytes_view manifest) override {
    return log::replace_file(disk_, manifest_path_, manifest, true);
  }

  result<std::vector<std::byte>> read_manifest() override {
    if (!disk_.exists(manifest_path_)) return std::vector<std::byte>();
    return log::read_whole(disk_, manifest_path_);
  }

 private:
  log::disk& disk_;
  const std::string parent_;
  const std::string directory_ = parent_ + "/__cluster_metadata-0";
  const std::string manifest_path_ = directory_ + "/import-manifest";
};

}  // namespace

std::unique_ptr<migration::staged_log> open_staged_log(log::disk& d, const std::string& directory) {
  return std::make_unique<imported_log>(d, directory);
}

}  // namespace jackdaw::broker
