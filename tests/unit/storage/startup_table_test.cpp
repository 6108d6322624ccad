// What startup makes of a node's data directories, after each history and each fault. startup_table.txt has the
// expected outcomes. Run with JACKDAW_WRITE_DOCS=1 to rewrite it, and review every changed row.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/text.hpp"
#include "storage_fixture.hpp"
#include "support/golden_table.hpp"

namespace jackdaw::storage {
namespace {

using fault_names = std::vector<std::string_view>;

// log.dirs is /a,/b. The metadata log is in /a, or in /m if it is `separate`.
class startup_scenario : public storage_test {
 public:
  startup_scenario(bool is_separate, std::string_view history) : metadata_(is_separate ? "/m" : "/a") {
    config.log_dirs = {"/a", "/b"};
    config.metadata_log_dir = metadata_;
    config.cluster_id = cluster;
    if (history != "unused") replay(history);
    config.cluster_id.clear();
  }

  std::string run(std::string_view metadata_fault, std::string_view data_fault) {
    inject(metadata_fault, metadata_);
    inject(data_fault, "/b");
    const auto before = digest();
    auto s = start();
    if (!s) return fmt::format("fails{}: {}", digest() == before ? "" : " after writes", trim(why.substr(0, 44)));
    auto text = fmt::format("{} files={:08x}", outcome_of(*s), digest());
    s->record_registration(broker_epoch{20});
    static_cast<void>(s->close_clean(broker_epoch{20}));
    s.reset();
    s = start();
    return text + " | " + (s ? outcome_of(*s) : "fails");
  }

 private:
  static constexpr const char* cluster = "5L6g3nShT-eMCtK--X86sw";
  void TestBody() override {}

  void replay(std::string_view history) {
    run_as(10, true);
    for (const auto* log : {"/a/t-0", "/b/t-1"}) EXPECT_TRUE(disk.create_directories(log));
    run_as(11, true);
    for (const auto& path : {metadata_, std::string("/b")}) copy(path, path + "-11");
    run_as(12, !history.starts_with("killed"));
    if (!history.contains('+')) return;
    EXPECT_TRUE(disk.rename("/b", "/b-12"));
    if (history.ends_with("replaced")) inject("formatted", "/b");
    run_as(13, true);
    if (history.ends_with("away")) EXPECT_TRUE(disk.rename("/b-12", "/b"));
  }
  void run_as(std::int64_t epoch, bool is_clean) {
    const auto s = open();
    s->record_registration(broker_epoch{epoch});
    if (is_clean) EXPECT_TRUE(s->close_clean(broker_epoch{epoch}));
  }
  std::unique_ptr<data_directories> start() {
    disk.set_fault_hook([this](testing::disk_operation what, const std::string& path) -> std::optional<errc> {
      const auto fault = io_faults_.find(path.substr(0, 2));
      if (fault == io_faults_.end()) return std::nullopt;
      if (fault->second == "unreadable") return errc::io;
      if (fault->second == "full") return path.ends_with(".tmp") ? std::optional(errc::no_space) : std::nullopt;
      return what == testing::disk_operation::remove ? std::optional(errc::io) : std::nullopt;
    });
    auto opened = data_directories::open(disk, config, random);
    if (!opened) why = opened.error().detail;
    if (opened) static_cast<void>(disk.create_directories((*opened)->metadata_directory() + "/__cluster_metadata-0"));
    return opened ? std::move(*opened) : nullptr;
  }

  void inject(std::string_view fault, const std::string& path) {
    const auto id = uuid{9, ++last_id_};
    const auto meta = path + "/meta.properties";
    if (fault == "unreadable" || fault == "full" || fault == "read-only") io_faults_[path] = fault;
    for (const auto* replacing : {"absent", "empty", "formatted", "other-cluster", "other-node", "other-history"}) {
      if (fault == replacing) EXPECT_TRUE(disk.remove_all(path));
    }
    if (fault == "empty") EXPECT_TRUE(disk.create_directories(path));
    if (fault == "formatted") put(meta, log::meta_properties{cluster, broker_id{1}, id}.encode());
    if (fault == "other-cluster") put(meta, log::meta_properties{"other", broker_id{1}, id}.encode());
    if (fault == "other-node") put(meta, log::meta_properties{cluster, broker_id{2}, id}.encode());
    if (fault == "other-history") {
      put(meta, log::meta_properties{cluster, broker_id{1}, id, uuid{8, 8}}.encode());
      put(path + "/.lock", "registered.as=00000000000000000007\nkept=0\nmetadata.directory.path=/a\n");
    }
    if (fault == "copy-of-11") copy(path + "-11", path);
    if (fault == "copy-of-12") copy(path + "-12", path);
    if (fault == "duplicate") put(meta, content("/a/meta.properties"));
    if (fault == "lock-of-11") put(path + "/.lock", content(path + "-11/.lock"));
    if (fault == "bad-meta") put(meta, "version=9\n");
    if (fault == "bad-list") put(path + "/data-directories", "version=9\n");
    if (fault == "partition") EXPECT_TRUE(disk.create_directories(path + "/u-0"));
    if (fault == "no-lock") remove(path + "/.lock");
    if (fault == "no-marker") remove(path + "/.kafka_cleanshutdown");
    if (fault == "no-meta") remove(meta);
    if (fault == "no-list") remove(path + "/data-directories");
    if (fault == "no-log") EXPECT_TRUE(disk.remove_all(path + "/__cluster_metadata-0"));
    if (fault == "unlisted" || fault == "renamed") config.log_dirs.pop_back();
    if (fault == "added" || fault == "renamed") config.log_dirs.emplace_back("/c");
    if (fault == "renamed") static_cast<void>(disk.rename(path, "/c"));
    if (fault.starts_with("format-")) convert_to_old_format(fault, path);
  }
  // The formats are those of tests/system/releases.
  void convert_to_old_format(std::string_view format, const std::string& path) {
    auto meta = log::meta_properties::decode(content(path + "/meta.properties"));
    if (!meta) return;
    if (format == "format-6") {
      put(path + "/.lock", content(path + "/.lock") + "mount=m\nlog.end.offsets=1\n");
      return put(path + "/log-end-offsets", "0");
    }
    meta->metadata_directory = {};
    put(path + "/meta.properties", meta->encode());
    put(path + "/.lock", "");
    put(path + "/registered-broker", "12\nboot\n");
    remove(path + "/data-directories");
    for (const auto* other : {"/a", "/b"}) {
      const auto listed = log::meta_properties::decode(content(other + std::string("/meta.properties")));
      if (listed && path == metadata_ && path != other)
        put(path + "/replicas-in-" + to_string(listed->directory_id), "0\n0\n");
    }
  }

  std::string content(const std::string& path) { return disk.exists(path) ? text(path) : ""; }
  void remove(const std::string& path) { static_cast<void>(disk.remove(path)); }
  void put(const std::string& path, const std::string& bytes) {
    EXPECT_TRUE(disk.create_directories(log::parent_directory(path)));
    EXPECT_TRUE(log::replace_file(disk, path, as_bytes(bytes), true));
  }
  void copy(const std::string& from, const std::string& to) {
    const auto entries = disk.list(from);
    if (!entries) return;
    EXPECT_TRUE(disk.remove_all(to) && disk.create_directories(to));
    for (const auto& [name, is_directory] : *entries)
      is_directory ? copy(from + '/' + name, to + '/' + name) : put(to + '/' + name, text(from + '/' + name));
  }

  static std::string outcome_of(const data_directories& s) {
    std::vector<std::string> states;
    auto failure = s.failed_at_start().begin();
    for (std::size_t i = 0; i < s.directory_count(); ++i) {
      const std::string_view reason = s.is_failed(i) ? std::string_view(failure++->detail) : "";
      states.emplace_back(reason.empty()                     ? "online"
                          : reason.contains("is empty")      ? "unmounted"
                          : reason.contains("was replaced")  ? "replaced"
                          : reason.contains("an older copy") ? "stale"
                                                             : "failed");
      if (!s.is_failed(i) && s.directory_path(i) == s.metadata_directory()) states.back() += '*';
    }
    const auto number = [](std::optional<broker_epoch> e) { return e ? std::to_string(e->value()) : "-"; };
    return fmt::format("{} {}/{}/{}{}{}", fmt::join(states, ","), number(s.epochs().previous),
                       number(s.epochs().clean_shutdown), s.epochs().last_registration.value(),
                       s.is_one_away() ? " away" : "", s.is_given_up({}) ? " given-up" : "");
  }
  // Of the files from which the next startup decides.
  std::uint32_t digest() {
    disk.set_fault_hook({});
    std::string all;
    for (const std::string path : {"/a", "/b", "/c", "/m"}) {
      for (const auto* name : {"/meta.properties", "/.lock", "/.kafka_cleanshutdown", "/data-directories"})
        all += content(path + name) + '|';
    }
    return crc32c(as_bytes(all));
  }

  std::string metadata_;
  std::map<std::string, std::string_view> io_faults_;
  std::uint64_t last_id_ = 0;
};

// One row for each outcome, with the faults of /b that lead to it.
void add_startup_rows(std::vector<std::string>& rows, bool is_separate, std::string_view history,
                      std::string_view metadata_fault) {
  const fault_names data_faults{"intact",   "absent",     "empty",         "formatted",  "unreadable",    "read-only",
                                "full",     "copy-of-11", "copy-of-12",    "no-lock",    "no-marker",     "no-meta",
                                "bad-meta", "duplicate",  "other-cluster", "other-node", "other-history", "unlisted",
                                "renamed",  "added",      "format-3",      "format-6"};
  std::vector<std::pair<std::string, fault_names>> outcomes;
  for (const auto fault : data_faults) {
    const auto outcome = startup_scenario(is_separate, history).run(metadata_fault, fault);
    auto same = std::ranges::find_if(outcomes, [&](const auto& one) { return one.first == outcome; });
    if (same == outcomes.end()) same = outcomes.insert(same, {outcome, {}});
    same->second.push_back(fault);
  }
  rows.push_back(
      fmt::format("{} {}, metadata directory {}", is_separate ? "separate" : "shared", history, metadata_fault));
  for (const auto& [outcome, faults] : outcomes)
    rows.push_back(fmt::format("  {}: {}", fmt::join(faults, " "), outcome));
}

TEST(startup_table, lists_the_outcome_of_each_directory_fault) {
  const fault_names metadata_faults{"empty",      "formatted", "unreadable", "read-only", "full",    "copy-of-11",
                                    "lock-of-11", "no-lock",   "no-marker",  "no-meta",   "no-list", "bad-list",
                                    "no-log",     "partition", "other-node", "format-3",  "format-6"};
  std::vector<std::string> rows{
      "# A heading has the layout, the history and the fault of the metadata directory. Its rows are",
      "#   faults of /b: first startup | next startup, after a clean shutdown in epoch 20",
      "# A startup has the state of each of log.dirs (*: with the metadata log), and the epochs",
      "# previous/clean shutdown/last registration. The history ends in epoch 12, or in 13 without the first /b."};
  for (const bool is_separate : {false, true}) {
    for (const std::string_view history :
         {"unused", "clean", "killed", "clean+away", "killed+away", "clean+replaced"}) {
      add_startup_rows(rows, is_separate, history, "intact");
      if (history != "clean" && (history != "killed" || is_separate)) continue;
      for (const auto fault : metadata_faults) add_startup_rows(rows, is_separate, history, fault);
    }
  }
  testing::expect_golden_table("tests/unit/storage/startup_table.txt", rows);
}

}  // namespace
}  // namespace jackdaw::storage
