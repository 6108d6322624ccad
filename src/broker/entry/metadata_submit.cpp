#include "metadata_submit.hpp"

#include <memory>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "member/cluster_member.hpp"
#include "request_checks.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

// A decision without records, such as a rejection, commits nothing that would confirm the leadership.
void submit_confirmed(shard_state& control_shard, decide_function decide, unique_function<void(result<void>)> done,
                      const events::origin& from) {
  const auto has_records = std::make_shared<bool>(false);
  control_shard.metadata->submit(
      [has_records, decide = std::move(decide)](const metadata::image& image, random_source& random) mutable {
        auto records = decide(image, random);
        *has_records = !records.empty();
        return records;
      },
      [&control_shard, has_records, done = std::move(done)](result<void> outcome) mutable {
        if (!outcome || *has_records) return done(std::move(outcome));
        confirm_leadership(control_shard, std::move(done));
      },
      from);
}

}  // namespace

void submit_metadata(shard_state& shard, decide_function decide, unique_function<void(result<void>)> done) {
  submit_metadata(
      shard, {}, [](shard_state&) { return true; }, std::move(decide), std::move(done));
}

void submit_metadata(shard_state& shard, const events::origin& from,
                     unique_function<bool(shard_state& control_shard)> prepare, decide_function decide,
                     unique_function<void(result<void>)> done) {
  shard.env.post(control_shard_id, [prepare = std::move(prepare), decide = std::move(decide), done = std::move(done),
                                    from, to = shard.id()](broker::shard& s) mutable {
    auto& control_shard = s.state();
    JD_ASSERT(control_shard.metadata != nullptr, to.value());
    auto finish = [&control_shard, to, done = std::move(done)](result<void> outcome) mutable {
      control_shard.env.post(to, [done = std::move(done), outcome = std::move(outcome)](broker::shard&) mutable {
        done(std::move(outcome));
      });
    };
    if (!prepare(control_shard)) return finish(fail(errc::not_leader, "the request is outdated"));
    submit_confirmed(control_shard, std::move(decide), std::move(finish), from);
  });
}

}  // namespace jackdaw::broker
