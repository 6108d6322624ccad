// Hands each fact to every checker.
#pragma once

#include <cstdint>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {

class history {
 public:
  explicit history(checker::violation_function violated)
      : violated_(std::move(violated)), checkers_(all_checkers(violated_)) {}
  history(const history&) = delete;
  history& operator=(const history&) = delete;

  template <class Fact>
  void add(const Fact& fact) {
    ++facts_;
    for (auto& c : checkers_) c->on(fact);
    for (auto* listener : listeners_) listener->on(fact);
  }
  // It also gets every later fact, and must exist while facts are added.
  void add_listener(checker& listener) { listeners_.push_back(&listener); }
  void end() {
    for (auto& c : checkers_) c->at_end();
  }
  std::uint64_t facts() const noexcept { return facts_; }

 private:
  checker::violation_function violated_;
  checker_list checkers_;
  std::vector<checker*> listeners_;
  std::uint64_t facts_ = 0;
};

}  // namespace jackdaw::sim
