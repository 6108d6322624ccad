#include "sim_store.hpp"

#include <array>

#include "sim_clock.hpp"
#include "store_audit.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

error store_timeout() { return fail(errc::timed_out, "simulated object store timeout"); }

// A copy of a cluster would need the original's value.
std::chrono::milliseconds draw_undo_period(world& w) {
  constexpr std::array periods_ms{0, 0, 1'500, 4'000};
  return std::chrono::milliseconds(w.scenario().clone ? 0 : periods_ms.at(w.source(31).below(periods_ms.size())));
}

constexpr option_rule store_fault_options[] = {
    fault_every,
    fault_odds,
    {"lasts", option_type::wait, "200ms-3s"},
    {"what", option_type::word, "errors", "outage errors corruption slowness"}};

class store_fault final : public fault {
 public:
  explicit store_fault(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (w.store() == nullptr) return false;
    const auto& what = options_.word("what");
    auto& ends = w.store()->faults;
    auto& end = what == "outage"       ? ends.outage
                : what == "errors"     ? ends.errors
                : what == "corruption" ? ends.corruption
                                       : ends.slowness;
    end = w.time().now() + options_.wait("lasts", random);
    w.told().say(0, w.time().now(), "store " + what + " until " + in_seconds(end));
    w.struck("store " + what);
    return true;
  }

 private:
  option_values options_;
};

}  // namespace

std::span<const fault_kind> store_faults() {
  static const fault_kind kinds[] = {
      {{"store", store_fault_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<store_fault>(o); }}};
  return kinds;
}

sim_store::sim_store(world& w)
    : undo_period(draw_undo_period(w)),
      bucket_(w.layout().is_copy ? w.peer()->store()->bucket() : own_bucket_),
      world_(w),
      random_(w.source(3)) {
  bucket_.page_size = 25;
}

// Checks the request and not its effect, so that a store fault hides no violation.
void sim_store::check_copy(const char* action, const std::string& key) {
  if (!world_.layout().is_copy) return;
  const bool is_record = key.find("/topics/") != std::string::npos || key.find("/backup") != std::string::npos;
  const bool is_allowed = key.find("/cluster-dispute-") != std::string::npos ||
                          (may_take_root && (!is_record || std::string_view(action) == "puts"));
  if (world_.peer()->audit()->is_in_roots(key)) {
    if (is_allowed) return world_.struck("clone: the copy writes to the original's root");
    world_.violated("a copy never changes the original's objects", std::string(action) + ' ' + key);
  }
  if (key.ends_with(".log")) world_.struck("clone: the copy " + std::string(action) + " a segment in its own root");
}

bool sim_store::is_active(duration fault_end) const {
  return world_.time().now() < fault_end && !world_.are_faults_over();
}

bool sim_store::should_fail() { return is_active(faults.outage) || (is_active(faults.errors) && random_.one_in(4)); }

duration sim_store::next_delay() {
  return std::chrono::microseconds(1 + random_.below(is_active(faults.slowness) ? 600'000 : 8'000));
}

result<void> sim_store::mutate(timeline::task effect) {
  if (!should_fail()) {
    effect();
    return {};
  }
  if (is_active(faults.outage) || random_.one_in(3)) return store_timeout();
  world_.struck("store call failed, but took effect");
  if (random_.one_in(2)) {
    effect();
    return store_timeout();
  }
  ++late_calls_;
  world_.time().after(std::chrono::milliseconds(random_.below(1'000)), [this, effect = std::move(effect)]() mutable {
    --late_calls_;
    effect();
  });
  return store_timeout();
}

result<void> sim_store::put(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source) {
  check_copy("puts", key);
  testing::memory_store received;
  // A retry reads the source again.
  for (int attempts = random_.one_in(10) ? 2 : 1; attempts > 0; --attempts) {
    if (auto read = received.put(key, size_bytes, source); !read) return read;
  }
  return mutate([this, key, by = caller, content = std::move(received.objects[key])]() mutable {
    if (auto* audit = world_.audit()) audit->before_put(key, content, by);
    bucket_.objects[key] = std::move(content);
    bucket_.modified[key] = sim_clock({}, 0, 0).read(world_.time().now()).wall;
  });
}

result<void> sim_store::get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                            const tier::object_sink& sink) {
  if (is_active(faults.outage)) return store_timeout();
  auto content = tier::get_bytes(bucket_, key, position, size_bytes);
  if (!content) return content.error();
  if (content->empty()) return {};
  if (should_fail()) {
    auto taken = sink(bytes_view(*content).first(random_.below(content->size())));
    return taken ? result<void>(store_timeout()) : taken;
  }
  if (is_active(faults.corruption) && random_.one_in(3)) {
    (*content)[random_.below(content->size())] ^= std::byte{1};
    world_.struck("store returned corrupt bytes");
  }
  if (key.ends_with(".log")) world_.struck("tiered: chunk downloaded");
  if (key.ends_with(".index") && position > 0) world_.struck("tiered: replica state downloaded");
  return sink(*content);
}

result<tier::object_page> sim_store::list(const std::string& prefix, const std::string& after) {
  if (should_fail()) return store_timeout();
  return bucket_.list(prefix, after);
}

result<void> sim_store::remove(std::span<const std::string> keys) {
  world_.remember_newest_image();  // the caller can crash before a late effect
  result<void> outcome;
  for (const auto& key : keys) {
    check_copy("removes", key);
    auto removed = mutate([this, key, by = caller] {
      if (!bucket_.objects.contains(key)) return;
      if (auto* audit = world_.audit()) audit->before_remove(key, by);
      bucket_.objects.erase(key);
      bucket_.modified.erase(key);
    });
    if (!removed) outcome = std::move(removed);
  }
  return outcome;
}

}  // namespace jackdaw::sim
