// Mistakes about which disk is which, and which log may lead. The linker puts the functions below between the broker
// and its cores (--wrap, see CMakeLists.txt): they do what the product does, unless a mistake is planted.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "files_of_logs.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/log/journal_format.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "plants.hpp"
#include "storage/directory_list.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

enum class confusion { none, disks_are_alike, logs_are_alike, strangers_are_known, shutdowns_are_clean };
confusion is_confused = confusion::none;  // in the one run that there is at a time in a process

using registered = controller::decision<controller::registered>;
using elected = controller::decision<std::vector<controller::decided_topic>>;

}  // namespace

bool true_has_directory(const metadata::partition_state& state, const metadata::broker_registered& broker) noexcept
    asm("__real_" JACKDAW_HAS_ITS_DIRECTORY);
bool seen_has_directory(const metadata::partition_state& state, const metadata::broker_registered& broker) noexcept
    asm("__wrap_" JACKDAW_HAS_ITS_DIRECTORY);
elected true_elect(const metadata::image& image, const protocol::elect_leaders_request& request,
                   const broker_config& config,
                   const controller::log_extents& extents) asm("__real_" JACKDAW_ELECT_LEADERS);
elected seen_elect(const metadata::image& image, const protocol::elect_leaders_request& request,
                   const broker_config& config,
                   const controller::log_extents& extents) asm("__wrap_" JACKDAW_ELECT_LEADERS);
registered true_register(const metadata::image& image, const controller::registration& request, broker_epoch epoch,
                         bool is_alive) asm("__real_" JACKDAW_REGISTER_BROKER);
registered seen_register(const metadata::image& image, const controller::registration& request, broker_epoch epoch,
                         bool is_alive) asm("__wrap_" JACKDAW_REGISTER_BROKER);

bool seen_has_directory(const metadata::partition_state& state, const metadata::broker_registered& broker) noexcept {
  const bool is_taken_for_another =
      is_confused == confusion::disks_are_alike || is_confused == confusion::strangers_are_known;
  return is_taken_for_another || true_has_directory(state, broker);
}

elected seen_elect(const metadata::image& image, const protocol::elect_leaders_request& request,
                   const broker_config& config, const controller::log_extents& extents) {
  auto seen = extents;
  for (auto& [partition, of] : seen) {
    for (auto& [id, extent] : of) {
      if (is_confused == confusion::logs_are_alike) extent = {leader_epoch{0}, offset{1}};
    }
  }
  return true_elect(image, request, config, seen);
}

registered seen_register(const metadata::image& image, const controller::registration& request, broker_epoch epoch,
                         bool is_alive) {
  auto out = true_register(image, request, epoch, is_alive);
  const bool is_trusted = is_confused == confusion::strangers_are_known && image.find_broker(request.id) == nullptr;
  if (!is_trusted && is_confused != confusion::shutdowns_are_clean) return out;
  for (auto& r : out.records) {
    auto* broker = std::get_if<metadata::broker_registered>(&r);
    if (broker == nullptr) continue;
    broker->unclean_end = false;
    if (is_trusted) broker->missing_directories.clear();
  }
  return out;
}

namespace {

template <confusion What>
class confused final : public mistake {
 public:
  confused() { is_confused = What; }
  ~confused() override { is_confused = confusion::none; }
};

std::vector<std::string> all_directories(testing::sim_disk& disk) {
  std::vector<std::string> out;
  const auto all = disk.list("/");
  for (std::size_t i = 0; all && i < all->size(); ++i) {
    if ((*all)[i].name.find("data") != std::string::npos) out.push_back('/' + (*all)[i].name);
  }
  return out;
}

// Nothing: the directory isn't formatted.
std::optional<log::meta_properties> identity_of(testing::sim_disk& disk, const std::string& directory) {
  const auto path = directory + "/meta.properties";
  if (!disk.exists(path)) return std::nullopt;
  const auto bytes = disk.content(path);
  auto meta = log::meta_properties::decode(as_text(bytes));
  return meta ? std::optional(std::move(*meta)) : std::nullopt;
}
void identify(testing::sim_disk& disk, const std::string& directory, const log::meta_properties& as) {
  const auto text = as.encode();
  (void)log::replace_file(disk, directory + "/meta.properties", as_bytes(text), true);
}

// An empty disk in the place of one with a metadata log takes over its id, and so its vote.
class inherited_vote final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    for (const auto& at : all_directories(disk)) {
      auto now = identity_of(disk, at);
      if (!now) continue;
      const std::pair location(&disk, at);
      const bool has_log = disk.exists(at + "/__cluster_metadata-0");
      if (has_log) first_.insert_or_assign(location, now->directory_id);
      const auto before = first_.find(location);
      if (has_log || before == first_.end()) continue;
      now->directory_id = before->second;
      identify(disk, at, *now);
    }
  }

 private:
  std::map<std::pair<const testing::sim_disk*, std::string>, uuid> first_;
};

// A directory without an id, or with another one's, gets a new one.
class new_identities final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    std::vector<uuid> known;
    std::optional<log::meta_properties> any;
    for (const auto& at : all_directories(disk)) {
      if (!any) any = identity_of(disk, at);
    }
    for (const auto& at : all_directories(disk)) {
      auto now = identity_of(disk, at);
      const bool is_copy = now && std::find(known.begin(), known.end(), now->directory_id) != known.end();
      if (any && (!now || is_copy)) {
        now = log::meta_properties{any->cluster_id, any->node, uuid{11, ++last_}};
        identify(disk, at, *now);
      }
      if (now) known.push_back(now->directory_id);
    }
  }

 private:
  std::uint64_t last_ = 0;
};

// An empty mount point gets the ID of the directory that was there. Removing the node's list of directories would be
// harmless, because the metadata also records the directory of each replica.
class forgotten_directories final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    for (const auto& at : all_directories(disk)) {
      const auto own = identity_of(disk, at);
      const auto known = storage::read_directory_list(disk, at);
      if (!own || !known || !*known) continue;
      for (const auto& d : (*known)->entries) {
        if (!identity_of(disk, d.path)) identify(disk, d.path, {own->cluster_id, own->node, d.id});
      }
    }
  }
};

// The journal gets an entry that continues a log with a batch from its past, as if a truncation had not voided it.
class stale_journal final : public mistake {
 public:
  void before_start(testing::sim_disk& disk) override {
    log::recovered_journal journal(disk, "/data");
    const auto files = disk.list("/data/t-0");
    if (!files || !journal.load(false)) return;
    for (const auto& file : *files) {
      const auto id = log::id_of_journal_id_file(file.name).value_or(log::journal_id{});
      const offset end = journal.end_of(id);
      (void)journal.for_each(id, end - 1, [&](const log::journal_entry& last) {
        std::vector<std::byte> block(log::journal_block_header_bytes + log::journal_entry_header_bytes);
        const auto batch = last.batches.first(protocol::peek_batch_size(last.batches).value());
        log::encode_journal_entry_header(&block[log::journal_block_header_bytes], {id, end, 0, batch});
        block.insert(block.end(), batch.begin(), batch.end());
        protocol::mutable_batch(mutable_bytes(block).last(batch.size())).set_base_offset(end);
        log::seal_journal_block(block, 1, 0);
        (void)log::replace_file(disk, "/data/" + log::journal_file_name(0, 0), block, true);
        return false;
      });
    }
  }
};

template <class Mistake>
std::unique_ptr<mistake> disk_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant disk_plants[] = {
    {"any-disk-counts", "a replica counts as what it was, whichever disk it is on now", "last-copies",
     disk_mistake<confused<confusion::disks_are_alike>>},
    {"elect-any-log", "where nobody surely has all records the first replica leads, not the longest log", "last-copies",
     disk_mistake<confused<confusion::logs_are_alike>>},
    {"trust-new-machine", "a new machine under the id of an unregistered broker counts as that one", "unregistered",
     disk_mistake<confused<confusion::strangers_are_known>>},
    {"hide-power-cut", "a broker that lost unsynced records registers as after a clean shutdown", "power-pairs",
     disk_mistake<confused<confusion::shutdowns_are_clean>>},
    {"forget-directories", "a node takes an empty mount point for its missing data directory", "empty-directories",
     disk_mistake<forgotten_directories>},
    {"replay-stale-journal", "a log replays a journal entry of an earlier history", "durable-alone",
     disk_mistake<stale_journal>},
    {"inherit-vote", "who has lost the metadata log goes on voting", "lost-votes", disk_mistake<inherited_vote>},
    {"format-unmounted", "the mount point of a disk that isn't mounted counts as a new disk", "unmounted",
     disk_mistake<new_identities>},
    {"name-disks-anew", "a disk without an id, or with another one's, gets a new one", "identities",
     disk_mistake<new_identities>},
};

}  // namespace

std::span<const plant> plants_of_disks() { return disk_plants; }

}  // namespace jackdaw::sim
