// A new cluster with three brokers, the local topic "t", and requests for the link "dr".
#pragma once

#include <gmock/gmock.h>

#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/link/requests.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "support.hpp"

namespace jackdaw::controller {

class linked_cluster_test : public ::testing::Test {
 protected:
  using error_code = protocol::error_code;
  using link_request = protocol::update_cluster_link_request;
  using mirror_update = link_request::mirror_update;

  linked_cluster_test() { c_.apply(records_of_new_cluster("abc", config_)).brokers(3).topic("t"); }

  link_request request_for(link::action action) const {
    link_request request;
    request.name = "dr";
    request.action = static_cast<std::int8_t>(action);
    if (const auto* current = c_.image().find_link("dr")) request.link_id = current->id;
    request.source_cluster_id = "source";
    request.settings.push_back({"bootstrap.servers", as_bytes("a:1"), {}});
    return request;
  }
  verdict send(const link_request& request) {
    auto reply = commit(update_cluster_link({c_.image(), config_, random_}, request));
    results_ = std::move(reply.mirrors);
    return reply.outcome;
  }
  verdict send(link::action action) { return send(request_for(action)); }

  // The source topic has two partitions with three replicas, at leader epoch 7.
  mirror_update update_of(link::mirror_change change, std::string_view name = "orders") const {
    mirror_update update;
    update.name = name;
    if (const auto* topic = c_.image().find_topic(name)) update.topic_id = topic->id();
    update.change = static_cast<std::int8_t>(change);
    update.source_topic_id = {8, 8};
    update.partition_count = 2;
    update.source_epoch = leader_epoch{7};
    update.source_replication_factor = 3;
    return update;
  }
  // Returns the result of the first update.
  verdict update(std::vector<mirror_update> updates, link::action action = link::action::update_mirrors) {
    auto request = request_for(action);
    request.mirrors = std::move(updates);
    EXPECT_EQ(text(send(request)), "0");
    return results_.at(0);
  }
  verdict update(link::mirror_change change, std::string_view name = "orders") {
    return update({update_of(change, name)});
  }
  verdict stop(std::string_view name = "orders") {
    auto stopping = update_of(link::mirror_change::stop, name);
    stopping.state = static_cast<std::int8_t>(metadata::mirror_state::source_deleted);
    return update({stopping});
  }
  metadata::mirror_topic mirror(const std::string& name = "orders") const {
    return *c_.image().find_mirror(c_.id_of(name));
  }

  void expect_rejected(const verdict& outcome, error_code code, const std::string& message) const {
    EXPECT_EQ(outcome.code, code) << text(outcome);
    EXPECT_THAT(text(outcome), ::testing::HasSubstr(message));
    EXPECT_TRUE(records_.empty()) << message;
  }

  template <class Reply>
  Reply commit(decision<Reply> decided) {
    records_ = metadata::compact_records(std::move(decided.records));
    c_.apply(metadata::decode(metadata::encode(records_)).value());
    return std::move(decided.reply);
  }

  broker_config config_;
  random_source random_{1};
  cluster c_;
  std::vector<metadata::record> records_;  // of the last decision
  std::vector<verdict> results_;
};

}  // namespace jackdaw::controller
