// What a producer is told while the markers of its last transaction aren't written: to come again.
#include "coordinator/active_coordinator.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

class transaction_markers : public transactions {
 protected:
  // The end of the transaction is decided, and nobody writes markers.
  void decide_end() {
    const auto decide = [](coordinator::group_runtime& groups, coordinator::waiter w, now_t,
                           coordinator::coordinator_effects& out) {
      auto t = *groups.newest().transactions().find("tx");
      t.state = metadata::transaction_state::prepare_commit;
      groups.propose({std::move(t)}, w, coordinator::producer_answer{}, out);
    };
    b.state(0).groups()->decide<coordinator::producer_answer>(&coordinator::group_coordinator::groups, decide,
                                                              [](const auto&) {});
    b.run();
  }
  error_code commit_offset(const producer& p, std::int16_t version) {
    protocol::txn_offset_commit_request asked;
    asked.transactional_id = "tx";
    asked.group_id = "g";
    asked.producer_id = p.id;
    asked.producer_epoch = p.epoch;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().committed_offset = offset{3};
    return b.call<protocol::txn_offset_commit_response>(version, asked).topics.at(0).partitions.at(0).error_code;
  }
};

TEST_F(transaction_markers, are_waited_for_by_whoever_goes_on) {
  const auto p = init();
  decide_end();
  EXPECT_EQ(write(p, 0, "a"), error_code::concurrent_transactions);
  EXPECT_EQ(write(p, 0, "a", old_produce), error_code::not_enough_replicas) << "older clients come again for that";
  for (const std::int16_t version : {0, 3, 5})
    EXPECT_EQ(commit_offset(p, version), error_code::concurrent_transactions);
  EXPECT_EQ(end(p, true).error_code, error_code::concurrent_transactions);
}

}  // namespace
}  // namespace jackdaw::testing
