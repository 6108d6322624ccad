#include "jackdaw/log/kafka_directories.hpp"

#include <algorithm>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {
namespace {

constexpr const char* metadata_log_folder = "/__cluster_metadata-0";

// Empty if the file can't be read: whoever opens the directory tells of that.
std::string small_file(disk& d, const std::string& path) {
  if (!d.exists(path)) return {};
  const auto bytes = read_whole(d, path, 1 << 20);
  return bytes ? std::string(as_text(*bytes)) : std::string();
}

// Kafka's quorum-state is JSON. Its first snapshot, which kafka-storage writes, begins with a control batch. No release
// of Jackdaw writes either.
bool has_kafka_metadata_log(disk& d, const std::string& path) {
  const auto folder = path + metadata_log_folder;
  if (small_file(d, folder + "/quorum-state").starts_with("{\"")) return true;
  const auto snapshot = small_file(d, folder + "/00000000000000000000-0000000000.checkpoint");
  return snapshot.size() >= protocol::batch_header_bytes &&
         (snapshot[protocol::batch_field::attributes + 1] & protocol::attribute_bits::control) != 0;
}

// Only a broker with ZooKeeper writes version 0. Such a broker has no metadata log.
bool is_of_zookeeper_broker(disk& d, const std::string& path) {
  const auto meta = small_file(d, path + "/meta.properties");
  return meta.find("\nversion=0\n") != std::string::npos && meta.find("\nbroker.id=") != std::string::npos;
}

}  // namespace

result<void> refuse_kafka_directories(disk& d, const std::vector<std::string>& paths) {
  const bool has_metadata_log =
      std::ranges::any_of(paths, [&d](const auto& path) { return d.exists(path + metadata_log_folder); });
  const auto found = std::ranges::find_if(paths, [&](const auto& path) {
    return has_metadata_log ? has_kafka_metadata_log(d, path) : is_of_zookeeper_broker(d, path);
  });
  if (found == paths.end()) return {};
  return fail(errc::invalid_argument,
              "Unsupported data directory: " + *found +
                  " is an Apache Kafka data directory. Jackdaw cannot read Kafka's metadata and changed no files. Set "
                  "log.dirs to an empty directory; it does not need kafka-storage. To migrate topics and offsets, run "
                  "Kafka on the old directory and copy them with MirrorMaker 2");
}

}  // namespace jackdaw::log
