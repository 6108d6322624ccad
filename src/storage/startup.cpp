// Opens a node's data directories: survey, migrate, decide, apply (docs/development/architecture.md#startup).
#include <algorithm>
#include <utility>

#include "checkpoint_topic_ids.hpp"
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

  result<void> lock_metadata_directory();
  // Then, for each of log.dirs in order: lock_log_dir(), and add_log_dir() or set_offline().
  result<std::unique_ptr<log::log_directory>> lock_log_dir(std::size_t i);
  void add_log_dir(std::unique_ptr<log::log_directory> directory, log_inventory found);
  // Returns the error if startup cannot continue without the directory.
  result<void> set_offline(std::size_t i, const error& why);
  result<void> finish();

 private:
  result<std::unique_ptr<log::log_directory>> lock(std::size_t i) const;
  result<void> check_list_unchanged(const std::optional<directory_list>& surveyed) const;
  void add_log(const log::topic_partition& tp, const found_log& found);
  void find_vanished();
  void record(directory_list_file file);

  data_directories& out_;
  const broker_config& config_;
  const std::span<const directory_facts> facts_;
  const startup_plan& plan_;
  const directory_facts& metadata_;
  std::optional<directory_list_file> list_file_;
};

result<std::unique_ptr<data_directories>> data_directories::open(log::disk& d, const broker_config& config,
                                                                 random_source& random) {
  auto facts = survey_directories(d, config);
  if (!facts) return facts.error();
  for (auto& one : *facts) one = migrate_facts(std::move(one));
  const auto plan = decide_startup(*facts, config, random);
  if (!plan) return plan.error();
  std::unique_ptr<data_directories> opened(new data_directories(d, plan->cluster_id, config.log_dirs.size()));
  startup node(*opened, config, *facts, *plan);
  if (auto locked = node.lock_metadata_directory(); !locked) return locked.error();
  for (std::size_t i = 0; i < config.log_dirs.size(); ++i) {
    auto directory = node.lock_log_dir(i);
    // The logs' own survey and migration, which need the lock. reconcile() decides what happens to them.
    auto logs = directory ? take_inventory(**directory, i) : directory.error();
    if (logs) logs = migrate_checkpoints(d, **directory, std::move(*logs));
    if (logs) {
      node.add_log_dir(std::move(*directory), std::move(*logs));
    } else if (auto skipped = node.set_offline(i, logs.error()); !skipped) {
      return skipped.error();
    }
  }
  if (auto finished = node.finish(); !finished) return finished.error();
  return opened;
}

// The metadata directory is first: it lists the others, so a startup that is interrupted after it can be repeated.
result<void> startup::lock_metadata_directory() {
  auto metadata = lock(plan_.metadata_index);
  if (!metadata) return metadata.error();
  const auto stored = metadata_.has_list_file ? std::optional(*metadata_.list) : std::nullopt;
  if (auto unchanged = check_list_unchanged(stored); !unchanged) {
    auto& directory = **metadata;
    if (directory.was_clean()) static_cast<void>(directory.close_clean(directory.previous_broker_epoch()));
    return unchanged;
  }
  // Once the node uses a directory that an operator has formatted, only the list shows which one it replaces.
  list_file_.emplace(out_.disk_, metadata_.path, stored).store(plan_.list);
  out_.metadata_index_ = plan_.metadata_index;
  out_.metadata_only_ = std::move(*metadata);  // until lock_log_dir() finds it among log.dirs
  return {};
}

result<void> startup::finish() {
  if (out_.failed_count() == out_.directory_count()) return out_.failed_at_start_.back();
  out_.count_partitions();
  find_vanished();
  record(std::move(*list_file_));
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

result<std::unique_ptr<log::log_directory>> startup::lock_log_dir(std::size_t i) {
  if (i == plan_.metadata_index) return std::exchange(out_.metadata_only_, nullptr);
  return lock(i);
}

result<void> startup::set_offline(std::size_t i, const error& why) {
  if (i == plan_.metadata_index || (!plan_.directories[i].offline_reason && why.code != errc::io)) return why;
  out_.directories_.push_back(log::log_directory::missing(out_.disk_, facts_[i].path));
  out_.set_failed(i);
  out_.failed_at_start_.push_back(why);
  return {};
}

void startup::add_log_dir(std::unique_ptr<log::log_directory> directory, log_inventory found) {
  out_.directories_.push_back(std::move(directory));
  for (const auto& [tp, one] : found.logs) add_log(tp, one);
  std::ranges::move(found.futures, std::back_inserter(out_.futures_));
  std::ranges::move(found.orphans, std::back_inserter(out_.orphans_));
}

// A crash right after a move can leave a partition in two directories, and so can a directory that was away while the
// partition was copied again.
void startup::add_log(const log::topic_partition& tp, const found_log& found) {
  const auto [first, is_only] = out_.found_.try_emplace(tp, found);
  if (is_only) return;
  const auto path_of = [&](const found_log& one) { return out_.directories_[one.directory]->partition_path(tp); };
  const auto [selected, other] = survey_duplicates(out_.disk_, path_of(first->second), path_of(found));
  switch (decide_duplicate(selected, other)) {
    case duplicate_kind::other_topic: out_.namesakes_.emplace_back(tp, found); return;
    case duplicate_kind::older_copy: out_.older_copies_.emplace_back(tp, found); return;
    case duplicate_kind::newer_copy: out_.older_copies_.emplace_back(tp, std::exchange(first->second, found)); return;
  }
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
