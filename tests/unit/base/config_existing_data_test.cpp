#include "config_image_fixture.hpp"
#include "jackdaw/base/image_variables.hpp"

namespace jackdaw {
namespace {

using ::testing::HasSubstr;

// A host whose settings can refer to ${env:DATA}.
class config_existing_data : public config_image {
 protected:
  config_existing_data() { in.environment = {{"DATA", "/new"}}; }

  const config_input& with_file(const std::string& lines) {
    in.file_name = "server.properties";
    in.file_text =
        "config.providers=env\n"
        "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n" +
        lines;
    return in;
  }
};

TEST_F(config_existing_data, data_under_an_unresolved_reference_fails_startup_with_both_paths) {
  files = {{"${env:DATA}/meta.properties", "a"}, {"/other/meta.properties", "b"}};
  const auto has_both_paths = HasSubstr("unused=${env:DATA} configured=/new");
  for (const std::string prefix : {"log.dirs=", "log.dir=", "log.dirs=/other, ", "log.dirs=/other\nmetadata.log.dir="})
    EXPECT_THAT(problems(with_file(prefix + "${env:DATA}")), has_both_paths) << prefix;
  in.overrides = {"log.dirs=${env:DATA}"};
  EXPECT_THAT(problems(with_file("")), has_both_paths);
}

TEST_F(config_existing_data, accepts_a_node_that_has_run_in_the_configured_directory) {
  files = {{"${env:DATA}/meta.properties", "a"}, {"/new/meta.properties", "b"}};
  EXPECT_EQ(problems(with_file("log.dirs=${env:DATA}")), "");
  files["/new/meta.properties"] = "a";
  EXPECT_EQ(problems(with_file("log.dirs=${env:DATA},/empty")), "") << "two paths of one directory";
}

TEST_F(config_existing_data, a_copy_without_the_metadata_log_fails_startup) {
  files = {{"${env:DATA}/meta.properties", "a"},
           {"/new/meta.properties", "a"},
           {"${env:DATA}/__cluster_metadata-0/quorum-state", "q"}};
  EXPECT_THAT(problems(with_file("log.dirs=${env:DATA}")), HasSubstr("unused=${env:DATA} configured=/new"));
}

TEST_F(config_existing_data, a_new_file_does_not_hide_the_directory_of_a_variable) {
  files = {{"/one/meta.properties", "a"},
           {std::string("/one") + image_rules_file, ""},
           {"/bitnami/kafka/config/server.properties", "log.dirs=/two"}};
  set({{"JACKDAW_CONTAINER", "1"}, {"KAFKA_LOG_DIRS", "/one"}});
  EXPECT_THAT(problems(in), HasSubstr("unused=/one configured=/two"));
}

TEST_F(config_existing_data, nodes_on_a_host_can_override_the_directory_of_a_shared_file) {
  files = {{"/first/meta.properties", "a"}};
  in.overrides = {"log.dirs=/second"};
  EXPECT_EQ(problems(with_file("log.dirs=/first")), "");
}

TEST_F(config_existing_data, a_container_leaves_only_marked_data_or_kafka_data_unused) {
  files = {{"/old/meta.properties", "a"}, {"/mnt/shared/config/server.properties", "log.dirs=/new"}};
  set({{"JACKDAW_CONTAINER", "1"}, {"KAFKA_LOG_DIR", "/old"}});
  EXPECT_THAT(problems(in), HasSubstr("unused=/old configured=/new"));
  files["/old/meta.properties"] = "#written by Java";
  EXPECT_EQ(problems(in), "");
  files["/old/meta.properties"] = "a";
  files[std::string("/old") + image_rules_file] = "";
  EXPECT_EQ(problems(in), "");
}

}  // namespace
}  // namespace jackdaw
