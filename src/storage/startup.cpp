// Opens a node's data directories: survey, migrate, decide, apply (docs/development/architecture.md#startup).
#include <algorithm>
#include <utility>

#include "directory_rules.hpp"
#include "epoch_rules.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "legacy_files.hpp"
#include "log_inventory.hpp"
#include "registration_writer.hpp"

namespace jackdaw::storage {

// Step 4: applies a plan. Only an I/O error can still take a directory offline.
class startup {
 public:
  startup(data_directories& out, const broker_config& config, std::span<const directory_facts> facts,
          const startup_plan& plan)
      : out_(out), config_(config), facts_(facts), plan_(plan), metadata_(facts[plan.metadata_index]) {}

  result<void> apply();

 private:
  result<std::unique_ptr<log::log_directory>> lock(std::size_t i) const;
  result<void> check_list_unchanged(const std::optional<directory_list>& surveyed) const;
  result<void> open_log_dir(std::size_t i);
  result<void> add_log_dir(std::unique_ptr<log::log_directory> directory);
  void add_log(const log::topic_partition& tp, const found_log& found);
  void find_vanished();
  void record(directory_list_file file);

  data_directories& out_;
  const broker_config& config_;
  const std::span<const directory_facts> facts_;
  const startup_plan& plan_;
  const directory_facts& metadata_;
};

result<std::unique_ptr<data_directories>> data_directories::open(log::disk& d, const broker_config& config,
                                                                 random_source& random) {
  auto facts = survey_directories(d, config);
  if (!facts) return facts.error();
  for (auto& one : *facts) one = migrate_facts(std::move(one));
  const auto plan = decide_startup(*facts, config, random);
  if (!plan) return plan.error();
  std::unique_ptr<data_directories> opened(new data_directories(d, plan->cluster_id, config.log_dirs.size()));
  if (auto applied = startup(*opened, config, *facts, *plan).apply(); !applied) return applied.error();
  return opened;
}

// The metadata directory is first: it lists the others, so a startup that is interrupted after it can be repeated.
result<void> startup::apply() {
  auto metadata = lock(plan_.metadata_index);
  if (!metadata) return metadata.error();
  const auto stored = metadata_.has_list_file ? std::optional(*metadata_.list) : std::nullopt;
  if (auto unchanged = check_list_unchanged(stored); !unchanged) {
    auto& directory = **metadata;
    if (directory.was_clean()) static_cast<void>(directory.close_clean(directory.previous_broker_epoch()));
    return unchanged;
  }
  // Once the node uses a directory that an operator has formatted, only the list shows which one it replaces.
  directory_list_file file(out_.disk_, metadata_.path, stored);
  file.store(plan_.list);
  const auto count = config_.log_dirs.size();
  out_.metadata_index_ = plan_.metadata_index;
  if (plan_.metadata_index == count) out_.metadata_only_ = std::move(*metadata);
  for (std::size_t i = 0; i < count; ++i) {
    if (auto added = i == plan_.metadata_index ? add_log_dir(std::move(*metadata)) : open_log_dir(i); !added)
      return added;
  }
  if (out_.failed_count() == count) return out_.failed_at_start_.back();
  out_.count_partitions();
  find_vanished();
  record(std::move(file));
  return {};
}

// The survey had no lock.
result<void> startup::check_list_unchanged(const std::optional<directory_list>& surveyed) const {
  const auto stored = read_directory_list(out_.disk_, metadata_.path);
  if (!stored) return stored.error();
  if (*stored == surveyed) return {};
  return fail(errc::busy, "Data directory changed during startup: another process has used " + metadata_.path +
                              ". Start the node again");
}

// Formats an empty directory, removes the clean-shutdown marker, and indexes the journal for the logs to replay.
result<std::unique_ptr<log::log_directory>> startup::lock(std::size_t i) const {
  const auto& planned = plan_.directories[i];
  if (planned.offline_reason) return *planned.offline_reason;
  return log::log_directory::open(out_.disk_, facts_[i].path,
                                  {plan_.cluster_id, config_.node_id, uuid{}, plan_.metadata_id}, planned.new_id);
}

result<void> startup::open_log_dir(std::size_t i) {
  auto locked = lock(i);
  auto added = locked ? add_log_dir(std::move(*locked)) : result<void>(locked.error());
  const bool is_offline = !added && (plan_.directories[i].offline_reason || added.error().code == errc::io);
  if (!is_offline) return added;
  out_.directories_.push_back(log::log_directory::missing(out_.disk_, facts_[i].path));
  out_.set_failed(i);
  out_.failed_at_start_.push_back(added.error());
  return {};
}

result<void> startup::add_log_dir(std::unique_ptr<log::log_directory> directory) {
  auto found = take_inventory(out_.disk_, *directory, out_.directories_.size());
  if (!found) return found.error();
  out_.directories_.push_back(std::move(directory));
  for (const auto& [tp, one] : found->logs) add_log(tp, one);
  std::ranges::move(found->futures, std::back_inserter(out_.futures_));
  std::ranges::move(found->orphans, std::back_inserter(out_.orphans_));
  return {};
}

// A crash right after a move can leave a partition in two directories, and so can a directory that was away while the
// partition was copied again. reconcile() confirms the choice with the metadata.
void startup::add_log(const log::topic_partition& tp, const found_log& found) {
  const auto [first, is_only] = out_.found_.try_emplace(tp, found);
  if (is_only) return;
  auto& disk = out_.disk_;
  const auto path = out_.directories_[found.directory]->partition_path(tp);
  const auto first_path = out_.directories_[first->second.directory]->partition_path(tp);
  const auto topic = log::topic_id_of(disk, path);
  const auto first_topic = log::topic_id_of(disk, first_path);
  if (topic && first_topic && *topic != *first_topic) {
    out_.namesakes_.emplace_back(tp, found);
    return;
  }
  const bool has_moved = disk.exists(path + log::moved_here_marker);
  const bool is_newer = has_moved == disk.exists(first_path + log::moved_here_marker)
                            ? log::extent_of(disk, path) > log::extent_of(disk, first_path)
                            : has_moved;
  out_.older_copies_.emplace_back(tp, is_newer ? std::exchange(first->second, found) : found);
}

void startup::find_vanished() {
  for (std::size_t i = 0; i < out_.directory_count(); ++i) {
    if (out_.is_failed(i)) continue;
    for (const auto* ends : {&out_.directory(i).recovery_points(), &out_.directory(i).high_watermarks()}) {
      for (const auto& [tp, end] : ends->written()) {
        if (end.value > offset{0} && !out_.found_.contains(tp)) out_.vanished_.emplace(tp, end);
      }
    }
  }
}

void startup::record(directory_list_file file) {
  std::vector<opened_directory> opened;
  std::vector<std::string> lock_texts(out_.directory_count());
  for (std::size_t i = 0; i < out_.directory_count(); ++i) {
    auto& d = opened.emplace_back(opened_directory{facts_[i].path, !out_.is_failed(i)});
    if (!d.is_online) continue;
    const auto text = read_lock_text(out_.disk_, d.path);
    lock_texts[i] = text ? *text : facts_[i].lock.encode();
    d.id = out_.directory_id(i);
    d.clean_shutdown = out_.directory(i).previous_broker_epoch();
    d.registration = lock_file::decode(lock_texts[i]).registration;
    d.has_logs = std::ranges::any_of(out_.found_, [i](const auto& one) { return one.second.directory == i; });
  }
  const auto& before = *metadata_.list;
  auto list = complete_list(before, plan_.list, opened, {out_.metadata_directory_id(), metadata_.path});
  out_.history_ = decide_history(before, list, opened);
  out_.writer_ = std::make_unique<registration_writer>(out_, std::move(file), std::move(list), std::move(lock_texts));
  if (!out_.writer_->record_startup()) return;
  for (std::size_t i = 0; i < facts_.size(); ++i) {
    if (i == plan_.metadata_index || !out_.is_failed(i)) remove_legacy_files(out_.disk_, facts_[i]);
  }
}

}  // namespace jackdaw::storage
