// The standard AWS credential providers.
#pragma once

#include "credential_files.hpp"
#include "renewing_credentials.hpp"
#include "s3_settings.hpp"

namespace jackdaw::store {

// The first provider that is configured decides. Its failure is an error, because the next provider would silently
// authenticate as another principal. Used by one thread at a time.
class credential_chain {
 public:
  credential_chain(const s3_settings& settings, http_pool& http) : settings_(settings), http_(http) {}

  // Reads files again on every call, because they are rotated.
  result<credentials> load();

 private:
  struct shared_files {
    aws_profiles profiles;
    aws_profile selected;
    std::optional<error> failure;  // a file that could change the principal is unreadable
    std::string why_missing;       // for an error if the selected profile has no credentials
  };

  shared_files read_shared_files() const;
  result<std::optional<credentials>> from_selected_profile(const shared_files& files);
  // `depth` is the number of source_profile references that led here.
  result<credentials> from_profile(const aws_profiles& profiles, const aws_profile& profile, int depth);
  result<credentials> source_of_role(const aws_profiles& profiles, const aws_profile& profile, int depth);
  result<credentials> from_web_identity(query_parameters form, const std::string& token_file);
  // Signs the request if there is a `caller`.
  result<credentials> call_sts(query_parameters form, const credentials* caller, std::string_view secret);
  result<credentials> from_container(const net::web_address& address);
  result<credentials> from_instance_metadata();
  std::string env(std::string_view name) const { return variable(settings_.environment, {name}); }

  const s3_settings& settings_;
  http_pool& http_;
  // A file that is being rewritten must not lead to another principal.
  bool has_used_profile_ = false;
  bool has_used_role_ = false;
};

// The ECS or EKS Pod Identity endpoint, if the environment specifies one.
result<std::optional<net::web_address>> container_endpoint(const variables& environment);

}  // namespace jackdaw::store
