// Where the shells write: each component's lines go to spdlog's logger of its name.
#pragma once

#include <fmt/format.h>
#include <spdlog/common.h>

#include "jackdaw/broker/log_component.hpp"

namespace jackdaw::net {

using broker::log_component;

// Any thread. Each line looks its logger up by name, so this class isn't for work that is done for each request. A
// component without a logger, as in tests, writes to the default logger. The shared library of fmt does the formatting:
// spdlog's templates would compile all of fmt again in each unit that logs.
class component_log {
 public:
  explicit component_log(log_component component) noexcept : component_(component) {}

  template <class... Values>
  void write(spdlog::level::level_enum level, fmt::format_string<Values...> format, Values&&... values) const {
    write_formatted(level, format, fmt::make_format_args(values...));
  }
  template <class... Values>
  void debug(fmt::format_string<Values...> format, Values&&... values) const {
    write_formatted(spdlog::level::debug, format, fmt::make_format_args(values...));
  }
  template <class... Values>
  void info(fmt::format_string<Values...> format, Values&&... values) const {
    write_formatted(spdlog::level::info, format, fmt::make_format_args(values...));
  }
  template <class... Values>
  void warn(fmt::format_string<Values...> format, Values&&... values) const {
    write_formatted(spdlog::level::warn, format, fmt::make_format_args(values...));
  }
  template <class... Values>
  void error(fmt::format_string<Values...> format, Values&&... values) const {
    write_formatted(spdlog::level::err, format, fmt::make_format_args(values...));
  }

 private:
  void write_formatted(spdlog::level::level_enum level, fmt::string_view format, fmt::format_args values) const;

  log_component component_;
};

inline component_log log_of(log_component component) noexcept { return component_log(component); }
inline component_log server_log() noexcept { return component_log(log_component::server); }

}  // namespace jackdaw::net
