// What the command line takes beside its own words, and what it advises, as far as that needs no broker.
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "jackdaw.hpp"
#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::cli {
namespace {

bool has_words(const std::string& text, std::string_view words) { return text.find(words) != std::string::npos; }

TEST(advice, kafkas_name_for_the_bootstrap_option_is_taken) {
  EXPECT_TRUE(has_words(jackdaw({"--bootstrap-server", "host:99999", "topic", "list"}).err, "1 to 65535"));
  EXPECT_TRUE(has_words(jackdaw({"topic", "list", "--bootstrap-server=host:99999"}).err, "1 to 65535"));
}

TEST(advice, a_star_in_an_acls_name_is_said_to_be_no_wildcard) {
  // The port is no port, so the command ends before it connects.
  const auto said = [](std::vector<std::string> resource) {
    resource.insert(resource.begin(), {"-b", "host:99999", "acl", "add", "alice", "read"});
    return jackdaw(resource).err;
  };
  EXPECT_TRUE(has_words(said({"--topic", "orders-*"}), "--topic 'orders-*' matches nothing"));
  EXPECT_TRUE(has_words(said({"--topic", "orders-*"}), "use --topic orders- --prefix"));
  EXPECT_TRUE(has_words(said({"--topic", "orders-*", "--prefix"}), "use --topic orders- --prefix"));
  EXPECT_TRUE(has_words(said({"--group", "app*"}), "use --group app --prefix"));
  EXPECT_TRUE(has_words(said({"--topic", "*", "--prefix"}), "use --topic '*' without --prefix"));
  EXPECT_FALSE(has_words(said({"--topic", "*"}), "warning"));
  EXPECT_FALSE(has_words(said({"--topic", "orders-", "--prefix"}), "warning"));
}

TEST(advice, units_become_numbers_only_where_the_key_says_bytes_or_ms) {
  const auto value_of = [](std::string_view text) { return parse_setting(text).value().second; };
  EXPECT_EQ(value_of("retention.bytes=50G"), "53687091200");
  EXPECT_EQ(value_of("retention.bytes=2T"), "2199023255552");
  EXPECT_EQ(value_of("log.cleaner.io.max.bytes.per.second=1M"), "1048576");
  EXPECT_EQ(value_of("retention.ms=7d"), "604800000");
  EXPECT_EQ(value_of("retention.ms=1000"), "1000");
  EXPECT_EQ(value_of("retention.ms=-1"), "-1");
  EXPECT_EQ(value_of("retention.ms="), "");
  EXPECT_EQ(value_of("retention.ms=1G"), "1G");
  EXPECT_EQ(value_of("retention.bytes=7d"), "7d");
  EXPECT_EQ(value_of("retention.bytes=99999999999T"), "99999999999T");
  EXPECT_EQ(value_of("log.retention.hours=7d"), "7d");
  EXPECT_EQ(value_of("ssl.key.password=10M"), "10M");
}

TEST(advice, a_partition_without_segments_has_no_records_yet) {
  const auto data = std::filesystem::path(::testing::TempDir()) / ("jackdaw-advice-" + std::to_string(::getpid()));
  std::filesystem::create_directories(data / "payments-0");
  std::ofstream(data / "meta.properties") << "node.id=1\n";
  EXPECT_TRUE(has_words(jackdaw({"log", "dump", data / "payments-0/"}).err, "has no records yet"));
  EXPECT_TRUE(has_words(jackdaw({"log", "dump", data}).err, "specify a partition directory"));
  std::filesystem::remove_all(data);
}

}  // namespace
}  // namespace jackdaw::cli
