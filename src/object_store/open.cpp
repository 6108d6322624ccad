#include "jackdaw/object_store/open.hpp"

#include "deadline_store.hpp"
#include "directory_store.hpp"
#include "s3_store.hpp"

namespace jackdaw::store {

result<std::shared_ptr<tier::object_store>> open_store(const remote_storage_config& config,
                                                       const variables& environment, notice_function notice) {
  if (config.url.starts_with("s3://")) {
    auto settings = resolve_s3_settings(config, environment);
    if (!settings) return settings.error();
    if (!settings->ca_file.empty() && bucket_address(*settings, settings->region).is_secure) {
      if (const auto tls = load_tls_context(settings->ca_file); !tls) return tls.error();
    }
    return std::make_shared<s3_store>(std::move(*settings), std::move(notice));
  }
  const auto url = config.url.substr(0, config.url.find_last_not_of('/') + 1);
  if (!url.starts_with("file:///"))
    return fail(errc::invalid_argument,
                "Invalid value for jackdaw.remote.storage.url: expected s3://BUCKET/PREFIX or file:///ABSOLUTE/PATH");
  notice(notice_level::info, "Using remote store " + url);
  return std::make_shared<deadline_store>(std::make_shared<directory_store>(url.substr(url.find("//") + 2)),
                                          duration_of_ms(config.request_timeout_ms));
}

}  // namespace jackdaw::store
