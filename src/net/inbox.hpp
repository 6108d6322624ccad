// Messages from many threads to one, in bundles: a bundle costs one atomic exchange, and the receiver is woken only
// when it sleeps.
#pragma once

#include <atomic>
#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <memory>
#include <utility>

namespace jackdaw::net {

// Messages of one sender arrive in the order sent. Nothing here blocks or takes a lock.
template <class Message>
class inbox {
  struct bundle {
    // Most bundles are small, and then need one allocation.
    boost::container::small_vector<Message, 4> messages;
    bundle* next = nullptr;
  };

 public:
  // Collects one sender's messages for one send(). Moving from it leaves it empty.
  class outbox {
   public:
    bool empty() const noexcept { return bundle_ == nullptr; }
    template <class Value>
    void push(Value&& message) {
      if (empty()) bundle_ = std::make_unique_for_overwrite<bundle>();
      bundle_->messages.emplace_back(std::forward<Value>(message));
    }

   private:
    friend class inbox;
    std::unique_ptr<bundle> bundle_;
  };

  inbox() = default;
  inbox(const inbox&) = delete;
  inbox& operator=(const inbox&) = delete;
  ~inbox() { destroy(arrived_.load(std::memory_order_acquire)); }

  // Any thread. True: the receiver sleeps, and this sender, alone among all, has to wake it.
  [[nodiscard]] bool send(outbox messages) {
    if (messages.empty()) return false;
    bundle* b = messages.bundle_.release();
    b->next = arrived_.load(std::memory_order_relaxed);
    while (!arrived_.compare_exchange_weak(b->next, b, std::memory_order_seq_cst, std::memory_order_relaxed)) {
    }
    // Only looked at first, because nearly every bundle finds its receiver awake.
    return asleep_.load(std::memory_order_seq_cst) && asleep_.exchange(false, std::memory_order_seq_cst);
  }

  // The receiver, before it waits: from now on senders wake it. False: messages are there already, don't wait.
  [[nodiscard]] bool fall_asleep() {
    asleep_.store(true, std::memory_order_seq_cst);
    if (arrived_.load(std::memory_order_seq_cst) == nullptr) return true;
    asleep_.store(false, std::memory_order_seq_cst);
    return false;
  }

  // The receiver, after it waited. A wake-up that comes nevertheless does no harm.
  void wake_up() { asleep_.store(false, std::memory_order_relaxed); }

  // The receiver: hands each message that has arrived to `take`, oldest first, and returns how many there were.
  template <class Take>
  std::size_t receive(Take&& take) {
    if (arrived_.load(std::memory_order_relaxed) == nullptr) return 0;
    bundle* newest = arrived_.exchange(nullptr, std::memory_order_acquire);
    bundle* oldest = nullptr;
    while (newest != nullptr) {
      bundle* before = std::exchange(newest->next, oldest);
      oldest = std::exchange(newest, before);
    }
    std::size_t count = 0;
    while (oldest != nullptr) {
      for (Message& message : oldest->messages) {
        take(message);
        ++count;
      }
      delete std::exchange(oldest, oldest->next);
    }
    return count;
  }

 private:
  static void destroy(bundle* b) {
    while (b != nullptr) delete std::exchange(b, b->next);
  }

  // Apart, so that senders and the receiver's flag don't share a cache line.
  alignas(64) std::atomic<bundle*> arrived_{nullptr};
  alignas(64) std::atomic<bool> asleep_{false};
};

}  // namespace jackdaw::net
