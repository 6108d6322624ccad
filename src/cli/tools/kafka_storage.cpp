// kafka-storage
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "cluster/releases.hpp"
#include "cluster/storage.hpp"
#include "cluster/storage_format.hpp"
#include "jackdaw/admin/features.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "node_flags.hpp"

namespace jackdaw::cli::kafka_storage {
namespace {

// A directory holds no feature levels: the first controller gives a new cluster the latest. So others can't be
// promised.
void check_levels(const given_flags& given, const broker_config& config) {
  auto latest = levels_with_release(latest_release_level);
  latest.emplace_back(metadata_version_name, latest_release_level);
  // With voters in the settings, kraft.version=0 says no more than they do.
  if (!config.controller_quorum_voters.empty()) latest.emplace_back("kraft.version", 0);
  const auto refuse = [](std::string_view flag_name, const std::string& value) {
    return usage(
        fmt::format("{0} {1}: a new cluster starts with the feature levels of {2}. Omit {0}; disable features later "
                    "with: kafka-features downgrade",
                    flag_name, value, release_of_level(latest_release_level)));
  };
  const auto release = given.find("--release-version");
  if (release && level_of_release(*release) != latest_release_level) throw refuse("--release-version", *release);
  for (const auto& text : given.values("--feature")) {
    if (std::ranges::count(latest, parse_feature_level(text)) == 0) throw refuse("--feature", text);
  }
}

void format(context&, const given_flags& given) {
  const storage_wish wish{.cluster_id = given.value("--cluster-id"),
                          .standalone = given.has("--standalone"),
                          .no_initial_controllers = given.has("--no-initial-controllers"),
                          .initial_controllers = given.find("--initial-controllers").value_or(""),
                          .ignore_formatted = given.has("--ignore-formatted"),
                          .users = given.values("--add-scram"),
                          .release = release_of_level(latest_release_level)};
  // It becomes a line of meta.properties.
  if (wish.cluster_id.empty() ||
      std::ranges::any_of(wish.cluster_id, [](unsigned char c) { return std::isspace(c) != 0; }))
    throw misuse("--cluster-id must be a single word, as printed by kafka-storage random-uuid, not '" +
                 wish.cluster_id + "'");
  const auto config = settings_of_node(given.value("--config"));
  check_levels(given, config);
  auto random = seeded_random();
  disk::posix_disk disk;
  for (const auto& line : format_storage(disk, config, wish, random)) context::print(line + '\n');
}

void print_paragraph(std::string_view one, std::string_view many, const std::vector<std::string>& lines) {
  if (!lines.empty())
    context::print(fmt::format("Found {}:\n  {}\n\n", lines.size() == 1 ? one : many, fmt::join(lines, "\n  ")));
}

void info(context&, const given_flags& given) {
  auto directories = directories_of_node(settings_of_node(given.value("--config")));
  std::ranges::sort(directories);
  disk::posix_disk disk;
  std::vector<std::string> found;
  std::vector<std::string> problems;
  std::optional<log::meta_properties> first;
  for (const auto& directory : directories) {
    if (!disk.exists(directory)) {
      problems.push_back(directory + " does not exist");
      continue;
    }
    found.push_back(directory);
    const auto meta = meta_properties_in(disk, directory);
    if (!first) first = meta;
    if (!meta) {
      problems.push_back(directory + " is not formatted.");
    } else if (meta->cluster_id != first->cluster_id) {
      problems.emplace_back("Mismatched cluster IDs between storage directories.");
    } else if (meta->node != first->node) {
      problems.emplace_back("Mismatched node IDs between storage directories.");
    }
  }
  print_paragraph("log directory", "log directories", found);
  if (first) {
    context::print(fmt::format("Found metadata: {{cluster.id={}, directory.id={}, node.id={}, version=1}}\n\n",
                               first->cluster_id, to_string(first->directory_id), first->node.value()));
  }
  print_paragraph("problem", "problems", problems);
  if (!problems.empty()) throw tool_exit(1);
}

void print_uuid(context&, const given_flags&) {
  auto random = seeded_random();
  context::print(to_string(random_uuid(random)) + '\n');
}

}  // namespace

tool declare() {
  constexpr flag config{"--config -c", "FILE", "The node's server.properties"};
  return {.summary = "Format and inspect the log directories of a stopped node",
          .syntax = flag_syntax::words,
          .actions =
              {{"info", "Show the IDs stored in the log directories", "storage info", info, "--config", "", {config}},
               {"format",
                "Format log directories with a cluster ID and the initial voters",
                "storage format",
                format,
                "--config --cluster-id",
                "",
                {config,
                 {"--cluster-id -t", "ID", "Cluster ID; must be the same on all nodes"},
                 {"--add-scram -S", "USER",
                  "Initial SCRAM credential (repeatable): SCRAM-SHA-256=[name=alice,password=secret]"},
                 {"--ignore-formatted -g", "", "Skip directories that are already formatted"},
                 {"--release-version -r", "RELEASE", "Only the latest release is supported"},
                 {"--feature -f", "NAME=LEVEL", "Only the default level is supported"},
                 {"--standalone -s", "", "Bootstrap a quorum with this controller as its only voter"},
                 {"--no-initial-controllers -N", "", "Join an existing quorum"},
                 {"--initial-controllers -I", "VOTERS",
                  "Initial voters of a new cluster, identical on each: ID@HOST:PORT:DIRECTORY-ID,..."}}},
               version_mapping_action(),
               feature_dependencies_action(),
               {"random-uuid", "Generate a cluster ID or directory ID", "storage random-uuid", print_uuid}},
          .help_status = 0};
}

}  // namespace jackdaw::cli::kafka_storage
