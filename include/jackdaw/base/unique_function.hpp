// Like std::move_only_function, with twice its inline storage, so that the data path's callbacks do not allocate.
#pragma once

#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw {

template <class Signature>
class unique_function;

// Callables up to `inline_size` bytes are held in place; larger ones cost one allocation.
template <class R, class... Args>
class unique_function<R(Args...)> {
 public:
  static constexpr std::size_t inline_size = 48;

  unique_function() noexcept = default;
  unique_function(std::nullptr_t) noexcept {}

  template <class F>
    requires(!std::is_same_v<std::decay_t<F>, unique_function> && std::is_invocable_r_v<R, std::decay_t<F>&, Args...>)
  unique_function(F&& f) {
    using D = std::decay_t<F>;
    if constexpr (sizeof(D) <= inline_size && alignof(D) <= alignof(std::max_align_t) &&
                  std::is_nothrow_move_constructible_v<D>) {
      ::new (static_cast<void*>(storage_)) D(std::forward<F>(f));
      ops_ = &held_inline<D>::ops;
    } else {
      ::new (static_cast<void*>(storage_)) D*(new D(std::forward<F>(f)));
      ops_ = &held_on_heap<D>::ops;
    }
  }

  unique_function(unique_function&& other) noexcept { take(other); }
  unique_function& operator=(unique_function&& other) noexcept {
    if (this != &other) {
      reset();
      take(other);
    }
    return *this;
  }
  unique_function(const unique_function&) = delete;
  unique_function& operator=(const unique_function&) = delete;
  ~unique_function() { reset(); }

  explicit operator bool() const noexcept { return ops_ != nullptr; }

  R operator()(Args... args) {
    JD_ASSERT(ops_ != nullptr);
    return ops_->call(storage_, std::forward<Args>(args)...);
  }

 private:
  struct operations {
    R (*call)(void*, Args&&...);
    void (*move)(void* to, void* from) noexcept;
    void (*destroy)(void*) noexcept;
  };

  // Named functions, because a lambda that converts to a pointer is two functions to compile.
  template <class D>
  struct held_inline {
    static R call(void* s, Args&&... args) { return (*static_cast<D*>(s))(std::forward<Args>(args)...); }
    static void move(void* to, void* from) noexcept {
      ::new (to) D(std::move(*static_cast<D*>(from)));
      static_cast<D*>(from)->~D();
    }
    static void destroy(void* s) noexcept { static_cast<D*>(s)->~D(); }
    static constexpr operations ops{call, move, destroy};
  };

  template <class D>
  struct held_on_heap {
    static R call(void* s, Args&&... args) { return (**static_cast<D**>(s))(std::forward<Args>(args)...); }
    static void move(void* to, void* from) noexcept { ::new (to) D*(*static_cast<D**>(from)); }
    static void destroy(void* s) noexcept { delete *static_cast<D**>(s); }
    static constexpr operations ops{call, move, destroy};
  };

  void take(unique_function& other) noexcept {
    ops_ = std::exchange(other.ops_, nullptr);
    if (ops_) ops_->move(storage_, other.storage_);
  }
  void reset() noexcept {
    if (ops_) std::exchange(ops_, nullptr)->destroy(storage_);
  }

  const operations* ops_ = nullptr;
  alignas(std::max_align_t) std::byte storage_[inline_size];
};

}  // namespace jackdaw
