// A coordinator with the topics of a word count application, and the instances of that application.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>

#include "coordinator_fixture.hpp"
#include "support/streams_application.hpp"

namespace jackdaw::coordinator {

class streams_fixture : public coordinator_fixture {
 protected:
  streams_fixture() {
    brokers["group.streams.initial.rebalance.delay.ms"] = "0";
    brokers["group.streams.num.warmup.replicas"] = "0";
    settings.broker_configs = &brokers;
    topics.create("lines", 4);
    topics.create("app-words", 4);
    topics.create("app-counts", 4);
    lead_on();
  }
  void lead_on() {
    lead();
    publish();
  }
  void publish() { core->groups.cluster_changed(topics.publish(), true); }

  const streams_answer& ask(const streams_heartbeat& r) {
    coordinator_effects out;
    core->streams.heartbeat("g", r, ++last, now, out);
    take(out);
    const auto asked = last;
    store();
    EXPECT_TRUE(streams.contains(asked));
    return streams[asked];
  }
  const streams_answer& beat(testing::streams_instance& i) {
    const auto& a = ask(i.next());
    if (i.heard(a)) i.reconcile();
    return a;
  }
  testing::streams_instance& add(const std::string& id, const std::string& process) {
    auto& i = instances.emplace_back();
    i.id = id;
    i.process = process;
    return i;
  }
  void converge() {
    for (int round = 0; round < 20; ++round) {
      for (auto& i : instances) beat(i);
    }
    EXPECT_STREQ(state(), "Stable");
  }
  const stored_streams_group& group() const { return *stored_as<stored_streams_group>(table.find("g")); }
  const char* state() const { return state_name(group()); }
  static bool has(const streams_answer& a, streams_status s) {
    return std::any_of(a.status.begin(), a.status.end(), [s](const auto& each) { return each.code == s; });
  }

  config_map brokers;
  testing::topics_of_cluster topics;
  std::deque<testing::streams_instance> instances;
};

}  // namespace jackdaw::coordinator
