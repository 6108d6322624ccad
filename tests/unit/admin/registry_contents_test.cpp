// What an import has to do, and what it finds different afterwards.
#include "jackdaw/admin/registry_contents.hpp"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace jackdaw::admin {
namespace {

void add(registry_contents& to, const std::string& subject, std::int32_t version, std::int32_t id,
         const std::string& members = R"("schema":"\"string\"")", bool is_deleted = false) {
  to.versions[{subject, version}] = {subject, version, id, is_deleted, boost::json::parse('{' + members + '}')};
  if (std::find(to.scopes.begin(), to.scopes.end(), subject) == to.scopes.end()) to.scopes.push_back(subject);
}

std::string reference_to(const std::string& subject, int version) {
  return R"("schema":"\"string\"","references":[{"name":"a","subject":")" + subject + R"(","version":)" +
         std::to_string(version) + "}]";
}

std::vector<std::string> found(const registry_contents& from, const registry_contents& to) {
  std::vector<std::string> lines;
  for (const auto& d : compare(from, to)) lines.push_back(d.subject + ' ' + std::to_string(d.version) + ' ' + d.what);
  return lines;
}

using version_keys = std::vector<version_key>;

TEST(registry_contents, what_others_refer_to_is_registered_first_and_deleted_last) {
  registry_contents from;
  add(from, ":.sales:a", 1, 3, reference_to("z", 1), true);
  add(from, ":.sales:z", 1, 1, reference_to(":.other:m", 2), true);
  add(from, ":.other:m", 2, 7);
  const auto plan = plan_import(from, {});
  EXPECT_EQ(plan.registered, (version_keys{{":.other:m", 2}, {":.sales:z", 1}, {":.sales:a", 1}}));
  EXPECT_EQ(plan.deleted, (version_keys{{":.sales:a", 1}, {":.sales:z", 1}}));
}

TEST(registry_contents, only_what_is_missing_is_planned) {
  registry_contents from, to;
  add(from, "there", 1, 1);
  add(to, "there", 1, 1);
  add(from, "missing", 1, 2);
  add(from, "deleted since", 1, 3, R"("schema":"\"int\"")", true);
  add(to, "deleted since", 1, 3, R"("schema":"\"int\"")");
  add(from, "came back", 1, 4);
  add(to, "came back", 1, 4, R"("schema":"\"string\"")", true);
  add(from, "another", 1, 5, R"("schema":"\"string\"")", true);
  add(to, "another", 1, 6);
  add(to, "of its own", 1, 9);
  const auto plan = plan_import(from, to);
  EXPECT_EQ(plan.registered, (version_keys{{"came back", 1}, {"missing", 1}}));
  EXPECT_EQ(plan.deleted, (version_keys{{"deleted since", 1}}));
  EXPECT_EQ(found(from, to), (std::vector<std::string>{"another 1 has ID 6, not 5", "came back 1 is deleted",
                                                       "deleted since 1 is not deleted", "missing 1 is missing"}));
}

TEST(registry_contents, texts_may_be_laid_out_in_another_way) {
  registry_contents from, to;
  add(from, "a", 1, 1, R"("schemaType":"AVRO","schema":"{\"type\":\"string\"}")");
  add(to, "a", 1, 1, R"("schema":"\"string\"")");
  EXPECT_EQ(found(from, to), std::vector<std::string>());
  add(to, "a", 1, 1, R"("schema":"\"int\"")");
  EXPECT_EQ(found(from, to), std::vector<std::string>{"a 1 has a different schema"});
  add(to, "a", 1, 1, R"("schemaType":"JSON","schema":"{\"type\":\"string\"}")");
  EXPECT_EQ(found(from, to), std::vector<std::string>{"a 1 differs in type, references, metadata or rules"});
}

TEST(registry_contents, levels_and_modes_count) {
  registry_contents from, to;
  from.scopes = {"", "a"};
  from.settings["a"] = {{"compatibility", "FULL"}};
  from.modes["a"] = "READONLY";
  EXPECT_EQ(found(from, to), (std::vector<std::string>{"a 0 has no compatibility level set", "a 0 has no mode set"}));
  to.settings["a"] = {{"compatibility", "NONE"}};
  to.modes["a"] = "IMPORT";
  to.modes["b"] = "READONLY";  // of its own
  EXPECT_EQ(found(from, to),
            (std::vector<std::string>{R"(a 0 has {"compatibility":"NONE"})", "a 0 is in mode IMPORT"}));
}

}  // namespace
}  // namespace jackdaw::admin
