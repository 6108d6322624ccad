// `jackdaw storage format`: which directories get what, and what is refused as Kafka's tool does.
#include "cluster/storage_format.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::cli {
namespace {

const std::string cluster = "4L6g3nShT-eMCtK--X86sw";
const std::string three_voters = "1@one:9093:3Db5QLSqSZieL3rJBUUegA,2@two:9093:JEXY6aqzQY-32P5TStzaFg";

class storage_format : public ::testing::Test {
 protected:
  static broker_config config(std::vector<std::string> settings = {}) {
    settings.insert(settings.begin(), {"node.id=1", "controller.listener.names=CONTROLLER", "log.dirs=/a,/b",
                                       "metadata.log.dir=/b", "listeners=PLAINTEXT://one:9092,CONTROLLER://one:9093"});
    auto loaded = load_broker_config({"", "", {}, std::move(settings)});
    EXPECT_TRUE(loaded) << loaded.error().detail;
    return loaded->config;
  }
  static broker_config plain_broker() {
    return config(
        {"process.roles=broker", "listeners=PLAINTEXT://one:9092", "controller.quorum.bootstrap.servers=two:9093"});
  }
  static storage_wish standalone() {
    storage_wish w{cluster};
    w.standalone = true;
    return w;
  }
  static storage_wish initial(const std::string& controllers) {
    storage_wish w{cluster};
    w.initial_controllers = controllers;
    return w;
  }
  static storage_wish none() {
    storage_wish w{cluster};
    w.no_initial_controllers = true;
    return w;
  }
  outcome<std::vector<std::string>> run(const broker_config& c, const storage_wish& w) {
    return attempt([&] { return format_storage(disk, c, w, random); });
  }
  std::string refused(const broker_config& c, const storage_wish& w) {
    const auto came = run(c, w);
    EXPECT_FALSE(came);
    return came ? "" : came.error().text;
  }
  log::meta_properties meta(const std::string& directory) {
    const auto bytes = log::read_whole(disk, directory + "/meta.properties");
    EXPECT_TRUE(bytes) << directory;
    return bytes ? *log::meta_properties::decode(as_text(*bytes)) : log::meta_properties{};
  }
  // What the file says; nothing: there is none.
  std::optional<std::string> controllers() {
    const auto bytes = log::read_whole(disk, "/b/initial-controllers");
    if (!bytes) return std::nullopt;
    const auto decoded = decode_initial_controllers(as_text(*bytes));
    EXPECT_TRUE(decoded);
    return to_string(*decoded);
  }

  testing::sim_disk disk{1};
  random_source random{2};
};

TEST_F(storage_format, makes_a_controller_alone_the_first_voter) {
  const auto came = run(config(), standalone());
  ASSERT_TRUE(came) << came.error().text;
  EXPECT_EQ(*came, (std::vector<std::string>{"Formatting data directory /a.",
                                             "Formatting dynamic metadata voter directory /b."}));
  EXPECT_EQ(meta("/a").cluster_id, cluster);
  EXPECT_EQ(meta("/a").node, broker_id{1});
  EXPECT_NE(meta("/a").directory_id, meta("/b").directory_id);
  EXPECT_EQ(controllers(), "1@one:9093:" + to_string(meta("/b").directory_id));
}

TEST_F(storage_format, gives_each_initial_controller_the_directory_id_that_the_others_know) {
  ASSERT_TRUE(run(config(), initial(three_voters)));
  EXPECT_EQ(to_string(meta("/b").directory_id), "3Db5QLSqSZieL3rJBUUegA");
  EXPECT_EQ(controllers(), three_voters);
}

TEST_F(storage_format, leaves_no_voters_to_who_joins_and_the_settings_to_who_has_some) {
  ASSERT_TRUE(run(config(), none()));
  EXPECT_EQ(controllers(), "");
  EXPECT_TRUE(disk.remove_all("/a"));
  EXPECT_TRUE(disk.remove_all("/b"));
  ASSERT_TRUE(run(config({"controller.quorum.voters=1@one:9093"}), storage_wish{cluster}));
  EXPECT_EQ(controllers(), std::nullopt);
  EXPECT_TRUE(disk.remove_all("/a"));
  EXPECT_TRUE(disk.remove_all("/b"));
  ASSERT_TRUE(run(plain_broker(), storage_wish{cluster}));
  EXPECT_EQ(controllers(), std::nullopt);
}

TEST_F(storage_format, refuses_what_makes_no_sense) {
  const auto voters = config({"controller.quorum.voters=1@one:9093"});
  EXPECT_TRUE(refused(config(), storage_wish{cluster}).starts_with("Because controller.quorum.voters is not set"));
  EXPECT_TRUE(refused(voters, standalone()).starts_with("You cannot specify controller.quorum.voters and format"));
  EXPECT_TRUE(
      refused(voters, initial(three_voters)).starts_with("You cannot specify controller.quorum.voters and format"));
  EXPECT_EQ(refused(plain_broker(), standalone()), "You can only use --standalone on a controller.");
  auto two_ways = standalone();
  two_ways.no_initial_controllers = true;
  EXPECT_NE(refused(config(), two_ways).find("mutually exclusive"), std::string::npos);
  EXPECT_NE(refused(config(), initial("1@one")).find("ID@HOST:PORT:DIRECTORY-ID"), std::string::npos);
  EXPECT_FALSE(disk.exists("/a")) << "nothing was touched";
}

TEST_F(storage_format, formats_nothing_twice) {
  ASSERT_TRUE(run(config(), standalone()));
  const auto before = meta("/b").directory_id;
  EXPECT_EQ(refused(config(), standalone()),
            "Log directory /a is already formatted. Use --ignore-formatted to ignore this directory and format the "
            "others.");
  auto again = standalone();
  again.ignore_formatted = true;
  EXPECT_EQ(*run(config(), again), std::vector<std::string>{"All of the log directories are already formatted."});
  EXPECT_TRUE(disk.remove_all("/a"));
  EXPECT_EQ(*run(config(), again), std::vector<std::string>{"Formatting data directory /a."});
  EXPECT_EQ(meta("/b").directory_id, before);
  again.cluster_id = "JEXY6aqzQY-32P5TStzaFg";
  EXPECT_EQ(refused(config(), again),
            "Invalid cluster.id in: /a/meta.properties. Expected JEXY6aqzQY-32P5TStzaFg, but read " + cluster);
}

}  // namespace
}  // namespace jackdaw::cli
