#include "remote_store.hpp"

#include <unistd.h>

#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/object_store/open.hpp"

namespace jackdaw::app {

result<std::shared_ptr<tier::object_store>> open_remote_store(remote_storage_config& config) {
  if (!config.is_enabled()) return nullptr;
  auto opened =
      store::open_store(config, environment_variables(environ), [](store::notice_level level, const std::string& text) {
        net::server_log().write(level == store::notice_level::info ? spdlog::level::info : spdlog::level::warn, "{}",
                                text);
      });
  if (opened || !config.is_from_plugin_settings) return opened;
  net::server_log().warn("Tiered storage is disabled: {}", opened.error().detail);
  config.url.clear();
  return nullptr;
}

}  // namespace jackdaw::app
