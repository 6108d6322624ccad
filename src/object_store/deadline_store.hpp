// Adds timeouts and a prompt shut_down() to a store whose system calls can block forever, as on a hard NFS mount.
#pragma once

#include <memory>
#include <set>
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/net/cancellation.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::store {

// Each call runs on a thread of its own, which is abandoned if it makes no progress for `timeout`. Sources and sinks
// run on that thread, but never after the call has returned.
class deadline_store final : public tier::object_store {
 public:
  deadline_store(std::shared_ptr<tier::object_store> inner, duration timeout)
      : inner_(std::move(inner)), timeout_(timeout) {}

  result<void> put(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source) override {
    return put_paced(key, size_bytes, source, {});
  }
  result<void> put_paced(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source,
                         const tier::upload_pacer& pace) override;
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;
  result<tier::object_page> list(const std::string& prefix, const std::string& after) override;
  result<void> remove(std::span<const std::string> keys) override;
  void shut_down() override;
  std::string url() const override { return inner_->url(); }

 private:
  class call;
  struct call_table {
    std::set<std::shared_ptr<call>> running;
    std::vector<std::weak_ptr<call>> abandoned;
  };

  // `work` can use the caller's memory only inside call::while_awaited().
  result<void> run(const std::function<result<void>(tier::object_store&, call&)>& work);

  const std::shared_ptr<tier::object_store> inner_;
  const duration timeout_;
  net::cancellation cancellation_;
  guarded<call_table> calls_;
};

}  // namespace jackdaw::store
