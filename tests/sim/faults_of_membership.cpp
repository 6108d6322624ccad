// Brokers that an operator strikes off, since they seem to be gone for good.
#include <algorithm>
#include <utility>

#include "client.hpp"
#include "fault.hpp"
#include "jackdaw/protocol/messages/unregister_broker.hpp"
#include "replaced_disk_recovery.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule unregister_options[] = {fault_every,
                                              fault_odds,
                                              {"lasts", option_type::wait, "10ms-2s"},  // after it was unregistered
                                              {"what", option_type::word, "any", "any dead paused new"}};

// A broker doesn't answer any more, and is unregistered. Then it is back: as it was, dead or only paused, or as a new
// machine under the same id. That has empty disks, so others must have what was on the old ones.
class unregister final : public fault {
 public:
  explicit unregister(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    constexpr const char* kinds[] = {"dead", "paused", "new"};
    auto& n = *w.brokers()[random.below(w.brokers().size())];
    auto what = options_.word("what");
    if (what == "any") what = kinds[random.below(3)];
    if (gone_ != nullptr || !n.is_serving() || !w.can_be_spared(n)) return false;
    if (what == "new" && !(w.is_held_without(n) && w.can_vote_without(n))) return false;
    if (!operator_) operator_ = std::make_unique<client>(w.time(), w.net(), w.next_client());
    gone_ = &n;
    ++strikes_;
    n.may_fail();  // it may end because it isn't known any more
    const auto comes_back_after = options_.wait("lasts", random);
    if (what == "paused") n.pause(std::chrono::seconds(1) + comes_back_after);
    if (what != "paused") n.crash(testing::crash_kind::process, random.one_in(2));
    if (what == "new") replace_disks(n, random.one_in(2));
    ask(w, random, comes_back_after);
    w.time().after(longest, [this, number = strikes_] {
      if (number == strikes_) come_back();
    });
    w.struck("unregistered broker, " + what);
    return true;
  }
  void heal(world& w) override {
    come_back();
    operator_.reset();
    recovery_.start(w);
  }

 private:
  static constexpr auto longest = std::chrono::seconds(4);

  static void replace_disks(sim_node& n, bool are_formatted) {
    for (const auto& disk : n.disks().all()) n.replace_disk(disk, are_formatted);
  }
  // Again and again: a broker can't be unregistered before it counts as down.
  void ask(world& w, random_source& random, duration comes_back_after) {
    if (gone_ == nullptr) return;
    protocol::unregister_broker_request asked;
    asked.broker_id = gone_->id();
    auto other = w.any_broker(random);
    while (other == gone_->id()) other = w.any_broker(random);
    operator_->call<protocol::unregister_broker_response>(
        other, 0, asked, std::chrono::seconds(1),
        [this, &w, &random, comes_back_after, number = strikes_](const protocol::unregister_broker_response* r) {
          if (gone_ == nullptr || number != strikes_) return;
          const bool is_done = r != nullptr && r->error_code == protocol::error_code::none;
          if (is_done) gone_->say("is unregistered");
          w.time().after(is_done ? comes_back_after : std::chrono::milliseconds(50),
                         [this, &w, &random, comes_back_after, is_done, number] {
                           if (number != strikes_) return;
                           is_done ? come_back() : ask(w, random, comes_back_after);
                         });
        });
  }
  void come_back() {
    if (auto* n = std::exchange(gone_, nullptr)) n->start();
  }

  option_values options_;
  std::unique_ptr<client> operator_;
  replaced_disk_recovery recovery_;
  sim_node* gone_ = nullptr;
  std::uint64_t strikes_ = 0;
};

}  // namespace

std::span<const fault_kind> membership_faults() {
  static const fault_kind kinds[] = {
      {{"unregister", unregister_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<unregister>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
