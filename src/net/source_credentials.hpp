// One shard's TLS contexts and OAuth tokens for the sources of cluster links. Workers create them.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "jackdaw/broker/environment.hpp"
#include "jackdaw/net/cancellation.hpp"
#include "source_jobs.hpp"
#include "source_setup.hpp"

namespace jackdaw::net {

// Runs jobs on the `dns` workers of `environment`, which must outlive the result.
peer_names::run_function on_dns_worker(broker::environment& environment);

class source_credentials final : public source_setup {
 public:
  source_credentials(broker::environment& environment, detached_jobs::post_function post);

  void prepare(const std::shared_ptr<const link::source_security>& security, prepared_function done) override;
  void reject_token(const std::shared_ptr<const link::source_security>& security) override;
  void run_lookup(unique_function<void()> work, unique_function<void()> done) override;
  void run_sasl_step(unique_function<void()> work, unique_function<void()> done) override;
  void run_node_sasl_step(unique_function<void()> work, unique_function<void()> done) override;
  // Interrupts token requests and abandons lookups, which would delay the shutdown.
  void cancel() noexcept;

 private:
  struct entry {
    std::shared_ptr<const tls_context> tls;  // kept when the token is renewed
    result<prepared_security> outcome = prepared_security{};
    time_point prepared_at{};
    time_point valid_until = time_point::min();
    std::vector<prepared_function> waiting;  // not empty while a worker prepares it
  };

  broker::environment& environment_;
  detached_jobs lookup_threads_;
  limited_jobs lookups_;
  limited_jobs token_requests_;
  std::map<std::weak_ptr<const link::source_security>, entry, std::owner_less<>> entries_;
  std::shared_ptr<cancellation> cancellation_;  // created with the first token request: it uses a file descriptor
};

}  // namespace jackdaw::net
