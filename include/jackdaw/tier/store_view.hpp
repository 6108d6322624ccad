// The base of views of an object store. It forwards reads and rejects writes, and a view overrides what differs.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::tier {

class store_view : public object_store {
 public:
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const object_sink& sink) override {
    return store_.get(key, position, size_bytes, sink);
  }
  result<object_page> list(const std::string& prefix, const std::string& after) override {
    return store_.list(prefix, after);
  }
  bool can_start_after_key() const override { return store_.can_start_after_key(); }
  result<std::vector<std::string>> directories(const std::string& prefix) override {
    return store_.directories(prefix);
  }
  result<void> put(const std::string&, std::uint64_t, const object_source&) override { return read_only(); }
  result<void> remove(std::span<const std::string>) override { return read_only(); }
  void shut_down() override { store_.shut_down(); }
  std::string url() const override { return store_.url(); }

 protected:
  explicit store_view(object_store& store) : store_(store) {}
  object_store& inner() const noexcept { return store_; }

 private:
  static result<void> read_only() { return fail(errc::unsupported, "this view of the store is read-only"); }

  object_store& store_;
};

}  // namespace jackdaw::tier
