#include "jackdaw/net/log.hpp"

#include <spdlog/spdlog.h>

#include <string>

namespace jackdaw::net {

void component_log::write_formatted(spdlog::level::level_enum level, fmt::string_view format,
                                    fmt::format_args values) const {
  auto logger = spdlog::get(std::string(name_of(component_)));
  if (!logger) logger = spdlog::default_logger();
  if (logger->should_log(level)) logger->log(level, spdlog::string_view_t(fmt::vformat(format, values)));
}

}  // namespace jackdaw::net
