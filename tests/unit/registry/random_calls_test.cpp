// Random calls, some of whose changes are lost, with snapshots in between: no id is given twice, no version changes,
// and a snapshot is worth the changes that led to it.
#include <gtest/gtest.h>

#include <array>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "jackdaw/base/random.hpp"
#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::array subjects{"orders", "items", "money", ":.a:orders", ":.a:items", ":.b:orders"};
constexpr std::array types{"string", "int", "long", "float", "double", "bytes", "boolean", "null"};

class random_calls {
 public:
  explicit random_calls(std::uint64_t seed) : random_(seed) {}

  void run(int steps) {
    client_.call("PUT", {"config"}, R"({"compatibility":"NONE"})");
    for (int i = 0; i < steps; ++i) {
      step();
      remember();
      client_.table.check();
      ASSERT_TRUE(client_.table.take_invalid_records().empty());
      if (random_.one_in(10)) restart();
      if (testing::Test::HasFatalFailure()) return;
    }
  }

 private:
  template <class Choices>
  std::string one_of(const Choices& choices) {
    return choices[random_.below(choices.size())];
  }

  void step() {
    const std::string subject = one_of(subjects);
    const std::string version = std::to_string(1 + random_.below(6));
    const std::vector<std::pair<std::string, std::string>> query{{"permanent", random_.one_in(2) ? "true" : "false"}};
    rest_decision decision;
    switch (random_.below(8)) {
      case 0: decision = client_.decide("DELETE", {"subjects", subject}, "", query); break;
      case 1: decision = client_.decide("DELETE", {"subjects", subject, "versions", version}, "", query); break;
      case 2: decision = client_.decide("DELETE", {"contexts", one_of(std::array{".a", ".b"})}); break;
      default: decision = client_.decide("POST", {"subjects", subject, "versions"}, random_body()); break;
    }
    ASSERT_NE(decision.answer.status, 500) << decision.answer.body;
    if (random_.one_in(5)) return;  // lost with the leader that decided it
    for (const auto& change : decision.changes) client_.table.replay(change);
  }

  // Now and then it refers to some other version.
  std::string random_body() {
    std::string body = rest_client::body_of(one_of(types));
    if (!random_.one_in(4)) return body;
    body.pop_back();
    return body + R"(,"references":[{"name":"other","subject":")" + one_of(subjects) + R"(","version":-1}]})";
  }

  void restart() {
    registry_table restored;
    client_.table.for_each_record([&](const metadata::registry_change& change) { restored.replay(change); });
    ASSERT_EQ(restored, client_.table);
    client_.table = std::move(restored);
  }

  void remember() {
    for (const auto& [context, entry] : client_.table.contexts()) {
      for (const auto& [id, schema] : entry.schemas) {
        const auto& [known, is_new] = texts_.emplace(std::pair(context, id), schema.schema->guid);
        ASSERT_EQ(known->second, schema.schema->guid) << "id " << id << " of " << context << " was given twice";
      }
    }
    for (const auto& [subject, entry] : client_.table.subjects()) {
      for (const auto& [version, stored] : entry.versions) {
        const auto& [known, is_new] = versions_.emplace(std::pair(subject, version), stored.schema_id);
        ASSERT_EQ(known->second, stored.schema_id) << subject << " " << version << " changed";
      }
    }
    // A version that was deleted for good may come again.
    std::erase_if(versions_, [this](const auto& known) {
      const auto* entry = client_.table.find_subject(known.first.first);
      return !entry || !entry->versions.find(known.first.second);
    });
  }

  random_source random_;
  rest_client client_;
  std::map<std::pair<std::string, std::int32_t>, uuid> texts_;  // by context and id, those that are gone, too
  std::map<std::pair<std::string, std::int32_t>, std::int32_t> versions_;
};

TEST(random_calls, give_each_id_once_and_change_no_version) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    random_calls(seed).run(200);
    if (HasFatalFailure()) return;
  }
}

}  // namespace
}  // namespace jackdaw::registry
