// Owns one object for each feature, and finds it by its type. The owner needs to know only their base class.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

// Filled while its owner is constructed, and unchanged afterwards, so any thread may search it. Iterates in the order
// of add(), and destroys in the reverse order.
template <class Base>
class feature_list {
 public:
  feature_list() = default;
  feature_list(const feature_list&) = delete;
  feature_list& operator=(const feature_list&) = delete;
  ~feature_list() {
    while (!objects_.empty()) objects_.pop_back();
  }

  // At most once for each type.
  template <class T, class... Arguments>
  T& add(Arguments&&... arguments) {
    objects_.push_back(std::make_unique<T>(std::forward<Arguments>(arguments)...));
    types_.push_back(&type_tag<T>);
    return get<T>();
  }
  // Null unless a T was added. Compares one pointer for each earlier object.
  template <class T>
  T* find() const noexcept {
    for (std::size_t i = 0; i < objects_.size(); ++i) {
      if (types_[i] == &type_tag<T>) return static_cast<T*>(objects_[i].get());
    }
    return nullptr;
  }
  template <class T>
  T& get() const {
    auto* found = find<T>();
    JD_ASSERT(found != nullptr);
    return *found;
  }

  auto begin() const noexcept { return objects_.begin(); }
  auto end() const noexcept { return objects_.end(); }

 private:
  template <class T>
  static inline char type_tag = 0;  // its address identifies T

  std::vector<std::unique_ptr<Base>> objects_;
  std::vector<const char*> types_;  // parallel to objects_
};

}  // namespace jackdaw::broker
