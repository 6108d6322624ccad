#include "remote_store.hpp"

#include <unistd.h>

#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/object_store/open.hpp"

namespace jackdaw::app {

result<std::shared_ptr<tier::object_store>> open_remote_store(const remote_storage_config& config) {
  if (!config.is_enabled()) return nullptr;
  const auto notice = [](store::notice_level level, const std::string& text) {
    net::server_log().write(level == store::notice_level::info ? spdlog::level::info : spdlog::level::warn, "{}", text);
  };
  return store::open_store(config, environment_variables(environ), notice);
}

}  // namespace jackdaw::app
