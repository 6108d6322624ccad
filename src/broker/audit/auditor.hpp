// Creates a shard's audit records. A request is recorded by the node that executes it, because only that node knows the
// authorization decisions and the result.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "context/timer.hpp"
#include "entry/request_observer.hpp"
#include "jackdaw/audit/aggregator.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

class shard_state;
struct api_entry;

// Exists only if the audit log is enabled. The shard's thread only.
class auditor final : public request_observer {
 public:
  auditor(shard_state& shard, audit::sink& out);
  auditor(const auditor&) = delete;
  auditor& operator=(const auditor&) = delete;
  ~auditor() override;

  // ---- request_observer
  std::unique_ptr<audit_notes> begin(const request& r) override;
  void allowed(const request& r, metadata::resource_type on, std::string_view name) override;
  void denied(const request& r, metadata::acl_operation what, metadata::resource_type on, std::string_view name,
              protocol::error_code error) override;
  void finish(const request& r, std::unique_ptr<audit_notes> notes) override;
  void authenticated(const connection& c, std::string_view mechanism) override;
  void authentication_failed(const refused_login& login) override;
  void rejected(const connection& c, std::string_view operation, std::string_view reason) override;
  void acts_as_node(connection& c) override;
  // Submits the pending counts. Later requests are submitted immediately.
  void stop() override;

  // ---- HTTP (jackdaw/broker/http_audit.hpp)
  void http_authenticated(const audit::actor& who);
  void http_request(audit::record entry);

 private:
  static audit::access access_of(const caller& from, const connection* client) noexcept;

  audit::access access_of(const request& r, const audit_notes& notes, audit::activity action);
  bool is_from_node(const request& r, const audit_notes& notes, const api_entry& entry) const;
  void record_request(const request& r, audit_notes& notes);
  void count_request(const audit_notes& notes, const audit::access& whole, bool skips_denials);
  void submit_change(const audit_notes& notes, const audit::access& whole);
  void count(const audit::access& key, std::span<const audit::offset_range> ranges = {});
  void schedule_flush();
  void flush();

  shard_state& shard_;
  audit::sink& out_;
  audit::aggregator counts_;
  timer flush_timer_;
  bool is_stopped_ = false;
  std::set<std::string> http_callers_;  // whose authentication was recorded in this interval
  std::vector<std::unique_ptr<audit_notes>> spare_notes_;
  std::size_t spare_bytes_ = 0;
  // Buffers that keep their capacity between requests.
  std::vector<audit::offset_range> ranges_;
  std::string detail_;
  std::string error_;
};

}  // namespace jackdaw::broker
