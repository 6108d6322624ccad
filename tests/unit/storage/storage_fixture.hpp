// A process's data directories on a simulated disk: two for partitions, one for the metadata log.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "jackdaw/storage/data_directories.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::storage {

class storage_test : public ::testing::Test {
 protected:
  storage_test() {
    config.node_id = broker_id{1};
    config.log_dirs = {"/data/a", "/data/b"};
    config.metadata_log_dir = "/data/meta";
  }
  std::unique_ptr<data_directories> open() {
    auto opened = data_directories::open(disk, config, random);
    if (!opened) {
      why = opened.error().detail;
      return nullptr;
    }
    // As a node does as soon as it runs.
    EXPECT_TRUE(disk.create_directories((*opened)->metadata_directory() + "/__cluster_metadata-0"));
    return std::move(*opened);
  }
  void shut_down_as(std::int64_t epoch) {
    const auto s = open();
    s->record_registration(broker_epoch{epoch});
    ASSERT_TRUE(s->close_clean(broker_epoch{epoch}));
  }
  std::string text(const std::string& path) {
    const auto bytes = disk.content(path);
    return std::string(as_text(bytes));
  }

  broker_config config;
  random_source random{7};
  testing::sim_disk disk{1};
  std::string why;
  uuid topic{5, 6};
};

}  // namespace jackdaw::storage
