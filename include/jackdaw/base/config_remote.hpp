// The broker settings of tiered storage. Their rows are in src/base/config/broker_remote_keys.cpp.
#pragma once

#include <cstdint>
#include <string>

namespace jackdaw {

// The static settings: `broker_config::remote`. An empty string means unset.
struct remote_storage_config {
  // Empty if tiered storage is disabled for any reason. The URL and the endpoint never contain credentials.
  std::string url;
  std::string endpoint;
  std::string region;
  std::string path_style = "auto";           // auto, true, false
  std::string fips_endpoint = "auto";        // auto, true, false
  std::string dual_stack_endpoint = "auto";  // auto, true, false
  std::string sse_type = "none";
  std::string sse_kms_key_id;
  bool sse_bucket_key = false;
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;
  std::string azure_account_name;
  std::string azure_account_key;
  std::string azure_sas_token;
  std::string azure_connection_string;
  std::string gcs_credentials_json;
  std::string gcs_credentials_path;
  std::string ca_file;
  std::int32_t request_timeout_ms = 30000;
  std::int64_t cache_bytes = 1073741824;  // of the whole broker
  std::int64_t min_free_bytes = -1;
  std::int64_t snapshot_interval_ms = 60000;
  std::int64_t sweep_interval_ms = 3600000;
  std::int64_t orphan_grace_ms = 604800000;

  std::int64_t task_interval_ms = 30000;  // remote.log.manager.task.*
  std::int64_t retry_backoff_ms = 500;
  std::int64_t retry_backoff_max_ms = 30000;

  // The URL comes from rsm.config.*.
  bool is_from_plugin_settings = false;
  // Not a setting: `jackdaw storage check-remote` lowers it to test paging.
  std::uint32_t listing_page_size = 1000;

  bool is_enabled() const noexcept { return !url.empty(); }
};

// The dynamic settings: `dynamic_config::remote`. Limits apply to the whole broker.
struct remote_dynamic_config {
  std::int32_t fetch_max_wait_ms = 500;
  std::int64_t list_offsets_timeout_ms = 30000;
  std::int64_t copy_max_bytes_per_second = INT64_MAX;
  std::int64_t fetch_max_bytes_per_second = INT64_MAX;
  std::int32_t copier_threads = 10;
  std::int32_t reader_threads = 10;
  bool follower_fetch_last_tiered_offset = false;
  bool delete_inherited = false;
  std::string read_only_root;
  std::int64_t restart_grace_ms = 86400000;
  std::string dismissed_dispute;
  std::int64_t undo_ms = 0;

  bool operator==(const remote_dynamic_config&) const = default;
};

}  // namespace jackdaw
