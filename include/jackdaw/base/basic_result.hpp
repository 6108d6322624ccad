// A value or an error. Unlike std::expected, it converts from an error, and value() asserts instead of throwing.
//
// Nearly every function returns one, so its cost to compile matters. It is a plain union, because a variant, as in
// boost::system::result, instantiates about forty functions for each type.
#pragma once

#include <new>
#include <type_traits>
#include <utility>

namespace jackdaw {

template <class E>
[[gnu::noinline]] const E& default_error() noexcept {
  static const E none{};
  return none;
}

// E must be default constructible, and its move must not throw. value() reports an error with
// `[[noreturn]] on_missing_value(const E&, const char* file, int line)`, which must be in E's namespace.
template <class T, class E>
class basic_result {
  struct no_value {};
  using stored = std::conditional_t<std::is_void_v<T>, no_value, T>;

 public:
  basic_result() : value_() {}
  // Constructs the value in place, also from arguments that could construct an error.
  template <class... Arguments>
  basic_result(std::in_place_t, Arguments&&... arguments) : value_(std::forward<Arguments>(arguments)...) {}
  template <class Value = stored>
    requires(!std::is_same_v<std::remove_cvref_t<Value>, basic_result> &&
             !std::is_same_v<std::remove_cvref_t<Value>, E> && std::is_convertible_v<Value, stored>)
  basic_result(Value&& value) : value_(std::forward<Value>(value)) {}
  basic_result(const E& why) : error_(why), has_value_(false) {}
  basic_result(E&& why) noexcept : error_(std::move(why)), has_value_(false) {}

  basic_result(const basic_result& other) : has_value_(other.has_value_) {
    if (has_value_) {
      ::new (static_cast<void*>(&value_)) stored(other.value_);
    } else {
      ::new (&error_) E(other.error_);
    }
  }
  basic_result(basic_result&& other) noexcept(std::is_nothrow_move_constructible_v<stored>) { take(other); }
  // By value, because the argument can be part of the value that it replaces.
  basic_result& operator=(basic_result other) noexcept(std::is_nothrow_move_constructible_v<stored>) {
    destroy();
    if constexpr (std::is_nothrow_move_constructible_v<stored>) {
      take(other);
    } else {
      try {
        take(other);
      } catch (...) {
        ::new (&error_) E();
        has_value_ = false;
        throw;
      }
    }
    return *this;
  }
  ~basic_result() { destroy(); }

  bool has_value() const noexcept { return has_value_; }
  explicit operator bool() const noexcept { return has_value_; }

  // These require a value. A temporary returns its value by value, so that a reference or a loop keeps it alive.
  stored& operator*() & noexcept { return value_; }
  const stored& operator*() const& noexcept { return value_; }
  stored operator*() && { return std::move(value_); }
  // Null for an error.
  stored* operator->() noexcept { return has_value_ ? &value_ : nullptr; }
  const stored* operator->() const noexcept { return has_value_ ? &value_ : nullptr; }

  stored& value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) & {
    if (!has_value_) on_missing_value(error_, file, line);
    return value_;
  }
  const stored& value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) const& {
    if (!has_value_) on_missing_value(error_, file, line);
    return value_;
  }
  stored value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) && {
    return std::move(value(file, line));
  }

  // E() if there is a value.
  const E& error() const& noexcept { return has_value_ ? default_error<E>() : error_; }
  E error() const&& { return error(); }

 private:
  void take(basic_result& other) {
    if (other.has_value_) {
      ::new (static_cast<void*>(&value_)) stored(std::move(other.value_));
    } else {
      ::new (&error_) E(std::move(other.error_));
    }
    has_value_ = other.has_value_;
  }
  void destroy() noexcept {
    if (has_value_) {
      value_.~stored();
    } else {
      error_.~E();
    }
  }

  union {
    stored value_;
    E error_;
  };
  bool has_value_ = true;
};

}  // namespace jackdaw
