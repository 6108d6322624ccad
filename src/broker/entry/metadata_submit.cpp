#include "metadata_submit.hpp"

#include "jackdaw/base/assert.hpp"
#include "quorum/cluster_member.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

void submit_metadata(shard_state& shard, decide_function decide, unique_function<void(result<void>)> done) {
  submit_metadata(
      shard, {}, [](shard_state&) {}, std::move(decide), std::move(done));
}

void submit_metadata(shard_state& shard, const events::origin& from,
                     unique_function<void(shard_state& control_shard)> prepare, decide_function decide,
                     unique_function<void(result<void>)> done) {
  shard.env.post(control_shard_id, [prepare = std::move(prepare), decide = std::move(decide), done = std::move(done),
                                    from, to = shard.id()](broker::shard& s) mutable {
    auto& control_shard = s.state();
    JD_ASSERT(control_shard.metadata != nullptr, to.value());
    prepare(control_shard);
    control_shard.metadata->submit(
        std::move(decide),
        [&control_shard, to, done = std::move(done)](result<void> outcome) mutable {
          control_shard.env.post(to, [done = std::move(done), outcome = std::move(outcome)](broker::shard&) mutable {
            done(std::move(outcome));
          });
        },
        from);
  });
}

}  // namespace jackdaw::broker
