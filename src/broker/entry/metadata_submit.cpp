#include "metadata_submit.hpp"

#include <memory>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "member/cluster_member.hpp"
#include "request_checks.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using prepare_function = unique_function<bool(shard_state& control_shard)>;

error outdated() { return fail(errc::not_leader, "the request is outdated"); }

// A decision without records, such as a rejection, commits nothing that would confirm the leadership.
void submit_confirmed(shard_state& control_shard, prepare_function prepare, decide_function decide,
                      unique_function<void(result<void>)> done, const events::origin& from) {
  if (!prepare(control_shard)) return done(outdated());
  enum class progress : std::uint8_t { prepared, is_outdated, has_records, has_no_records };
  const auto state = std::make_shared<progress>(progress::prepared);
  control_shard.metadata->submit_planned(
      [&control_shard, state, prepare = std::move(prepare), decide = std::move(decide)](const metadata::image& image,
                                                                                        random_source& random) mutable {
        // After a handover, the client may have sent a later request.
        if (*state != progress::prepared && !prepare(control_shard)) {
          *state = progress::is_outdated;
          return std::vector<metadata::record>{};
        }
        auto records = decide(image, random);
        *state = records.empty() ? progress::has_no_records : progress::has_records;
        return records;
      },
      [&control_shard, state, done = std::move(done)](result<void> outcome) mutable {
        if (*state == progress::is_outdated) return done(outdated());
        if (!outcome || *state == progress::has_records) return done(std::move(outcome));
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
    submit_confirmed(control_shard, std::move(prepare), std::move(decide), std::move(finish), from);
  });
}

}  // namespace jackdaw::broker
