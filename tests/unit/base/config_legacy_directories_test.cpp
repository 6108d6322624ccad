#include <gmock/gmock.h>

#include <map>

#include "config_support.hpp"

namespace jackdaw {
namespace {

class config_legacy_directories : public ::testing::Test {
 protected:
  config_legacy_directories() { files.clear(); }

  static config_input input(const std::string& lines) {
    auto in = file(
        "config.providers=env\n"
        "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n" +
        lines);
    in.environment = {{"DATA", "/new"}};
    in.read_file = [](const std::string& path) -> result<std::string> {
      if (!files.contains(path)) return fail(errc::not_found, path);
      return files.at(path);
    };
    return in;
  }

  static inline std::map<std::string, std::string> files;
};

TEST_F(config_legacy_directories, data_under_an_unresolved_reference_fails_startup_with_both_paths) {
  files = {{"${env:DATA}/meta.properties", "a"}, {"/other/meta.properties", "b"}};
  for (const std::string prefix : {"log.dirs=", "log.dir=", "log.dirs=/other, ", "log.dirs=/other\nmetadata.log.dir="})
    EXPECT_THAT(problems(input(prefix + "${env:DATA}")), ::testing::HasSubstr("previous=${env:DATA} configured=/new"));
}

TEST_F(config_legacy_directories, overrides_and_environment_variables_are_checked) {
  files = {{"${env:DATA}/meta.properties", "a"}};
  auto in = input("");
  in.environment.emplace_back("KAFKA_LOG_DIRS", "${env:DATA}");
  EXPECT_THAT(problems(in), ::testing::HasSubstr("previous=${env:DATA}"));
  in.overrides = {"log.dirs=/other"};
  EXPECT_EQ(problems(in), "");
  in.overrides.emplace_back("log.dirs=${env:DATA}");
  EXPECT_THAT(problems(in), ::testing::HasSubstr("previous=${env:DATA}"));
}

TEST_F(config_legacy_directories, new_moved_and_linked_directories_are_accepted) {
  const auto in = input("log.dirs=${env:DATA}");
  EXPECT_TRUE(warnings(in).empty());
  files["/new/meta.properties"] = "a";
  EXPECT_TRUE(warnings(in).empty());
  files["${env:DATA}/meta.properties"] = "a";
  EXPECT_TRUE(warnings(in).empty());
}

TEST_F(config_legacy_directories, a_node_with_data_in_both_directories_starts_with_a_warning) {
  files = {{"${env:DATA}/meta.properties", "a"}, {"/new/meta.properties", "b"}};
  EXPECT_THAT(warnings(input("log.dirs=${env:DATA}")),
              ::testing::ElementsAre(::testing::HasSubstr("previous=${env:DATA} configured=/new")));
}

TEST_F(config_legacy_directories, a_new_disk_does_not_fail_a_node_that_has_run_in_the_resolved_directory) {
  files = {{"${env:DATA}/meta.properties", "a"}, {"/new/meta.properties", "b"}};
  EXPECT_EQ(problems(input("log.dirs=${env:DATA},/empty")), "");
}

TEST_F(config_legacy_directories, a_copy_without_the_metadata_log_fails_startup) {
  files = {{"${env:DATA}/meta.properties", "a"},
           {"/new/meta.properties", "a"},
           {"${env:DATA}/__cluster_metadata-0/quorum-state", "q"}};
  EXPECT_THAT(problems(input("log.dirs=${env:DATA}")), ::testing::HasSubstr("previous=${env:DATA} configured=/new"));
}

TEST_F(config_legacy_directories, a_file_variable_does_not_hide_the_default_directory) {
  files = {{"./data/meta.properties", "a"}, {"/run/dirs", "/new\n"}};
  auto in = input("");
  in.environment = {{"JACKDAW_CONTAINER", "1"}, {"KAFKA_LOG_DIRS_FILE", "/run/dirs"}};
  EXPECT_THAT(problems(in), ::testing::HasSubstr("previous=./data configured=/new"));
}

TEST_F(config_legacy_directories, a_mounted_file_does_not_hide_the_directory_of_log_dir) {
  files = {{"/old/meta.properties", "a"}, {"/mnt/shared/config/server.properties", "log.dirs=/new"}};
  auto in = input("");
  in.file_name.clear();
  in.environment = {{"JACKDAW_CONTAINER", "1"}, {"KAFKA_LOG_DIR", "/old"}};
  EXPECT_THAT(problems(in), ::testing::HasSubstr("previous=/old configured=/new"));
}

TEST_F(config_legacy_directories, previous_encodings_of_a_path_are_checked) {
  files = {{"/\xed\xa0\xbd\xed\xb8\x80/meta.properties", "a"}, {"${env:DATA}/\xe9/meta.properties", "b"}};
  for (const char* line : {"log.dirs=/\\ud83d\\ude00", "log.dirs=${env:DATA}/\xe9"})
    EXPECT_THAT(problems(input(line)), ::testing::HasSubstr("Data found in a previous log directory"));
}

}  // namespace
}  // namespace jackdaw
