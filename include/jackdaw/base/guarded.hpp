// A value that all shards of a node share, with its lock. This is the only lock that cores may use.
#pragma once

#include <mutex>
#include <utility>

namespace jackdaw {

// Hold the lock only to compute. I/O under it would let one stalled shard stall the others.
template <class T>
class guarded {
 public:
  template <class U>
  class access {
   public:
    access(std::mutex& mutex, U& value) : lock_(mutex), value_(value) {}
    U* operator->() const noexcept { return &value_; }
    U& operator*() const noexcept { return value_; }

   private:
    std::lock_guard<std::mutex> lock_;
    U& value_;
  };

  guarded() : value_() {}
  explicit guarded(T value) : value_(std::move(value)) {}

  access<T> lock() { return {mutex_, value_}; }
  access<const T> lock() const { return {mutex_, value_}; }

 private:
  mutable std::mutex mutex_;
  T value_;
};

}  // namespace jackdaw
