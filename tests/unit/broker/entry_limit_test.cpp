// A proposal above the limit for an entry is rejected, and the quorum continues.
#include "quorum/entry_limit.hpp"

#include "coordinator/active_coordinator.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class entry_limit : public replication_test {
 protected:
  std::optional<error_code> commit(broker_id at, std::size_t metadata_bytes) {
    const auto decide = [&](coordinator::group_runtime& groups, coordinator::waiter w, now_t,
                            coordinator::coordinator_effects& out) {
      metadata::offsets_committed record{"g", {}};
      auto& o = record.offsets.emplace_back();
      o.topic = "t";
      o.metadata.assign(metadata_bytes, 'x');
      std::vector<metadata::record> records;
      records.emplace_back(std::move(record));
      groups.propose(std::move(records), w, coordinator::rows_answer{}, out);
    };
    std::optional<error_code> outcome;
    cluster.state(at).groups()->decide<coordinator::rows_answer>(
        &coordinator::group_coordinator::groups, decide, [&](const coordinator::rows_answer& a) { outcome = a.error; });
    cluster.run_until([&] { return outcome.has_value(); });
    return outcome;
  }
};

TEST_P(entry_limit, rejects_only_the_oversized_proposal) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto at = *controller();
  auto& quorum = cluster.state(at).metadata->peers();
  const auto limit = broker::entry_bytes_max(cluster.state(at), *quorum.raft());
  const auto proposed = quorum.propose(raft::make_payload(std::vector<std::byte>(limit + 1)));
  ASSERT_FALSE(proposed);
  EXPECT_EQ(proposed.error().code, errc::too_large);
  EXPECT_EQ(commit(at, limit), error_code::invalid_commit_offset_size);
  EXPECT_EQ(cluster.state(at).groups()->groups().newest().find("g"), nullptr);
  EXPECT_EQ(commit(at, 1), error_code::none);
}

INSTANTIATE_TEST_SUITE_P(seeds, entry_limit, ::testing::Values(std::uint64_t{1}));

}  // namespace
}  // namespace jackdaw::testing
