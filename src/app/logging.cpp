#include "logging.hpp"

#include <spdlog/async.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <mutex>
#include <optional>

#include "log_text.hpp"

namespace jackdaw::app {

namespace {

using level_enum = spdlog::level::level_enum;

// %* in a pattern: the message, on one line.
class message_flag final : public spdlog::custom_flag_formatter {
 public:
  explicit message_flag(log_format format) : format_(format) {}

  void format(const spdlog::details::log_msg& message, const std::tm&, spdlog::memory_buf_t& out) override {
    text_.clear();
    const std::string_view payload(message.payload.data(), message.payload.size());
    const std::string_view logger(message.logger_name.data(), message.logger_name.size());
    if (format_ == log_format::text) {
      append_message(text_, payload, format_);
    } else if (logger == name_of(broker::log_component::events)) {
      text_ = payload;  // only log_event() writes to this logger, and it has rendered the JSON
    } else {
      append_json_string(text_, payload);
    }
    out.append(text_.data(), text_.data() + text_.size());
  }
  std::unique_ptr<custom_flag_formatter> clone() const override { return std::make_unique<message_flag>(format_); }

 private:
  log_format format_;
  std::string text_;
};

std::unique_ptr<spdlog::formatter> formatter_for(const std::string& format, broker_id node) {
  const bool is_json = format == "json";
  auto out = std::make_unique<spdlog::pattern_formatter>(is_json ? spdlog::pattern_time_type::utc
                                                                 : spdlog::pattern_time_type::local);
  out->add_flag<message_flag>('*', is_json ? log_format::json : log_format::text);
  out->set_pattern(is_json ? R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l","node":)" + std::to_string(node.value()) +
                                 R"(,"component":"%n","message":%*})"
                           : "%Y-%m-%d %H:%M:%S.%e %-7l %-11n %*");
  return out;
}

struct level_name {
  const char* kafka;
  level_enum level;
};
constexpr std::array levels{level_name{"FATAL", spdlog::level::critical}, level_name{"ERROR", spdlog::level::err},
                            level_name{"WARN", spdlog::level::warn},      level_name{"INFO", spdlog::level::info},
                            level_name{"DEBUG", spdlog::level::debug},    level_name{"TRACE", spdlog::level::trace}};

const char* name_of_level(level_enum level) {
  const auto* const row =
      std::find_if(levels.begin(), levels.end(), [level](const auto& l) { return l.level == level; });
  return row == levels.end() ? "FATAL" : row->kafka;
}

constexpr std::size_t components = broker::log_components.size();
constexpr std::string_view root = "root";
constexpr std::size_t lines_waiting_at_most = 1024;

// One logger of spdlog's for each component, all writing by one thread.
class component_loggers final : public broker::logger_control {
 public:
  component_loggers(level_enum configured, std::unique_ptr<spdlog::formatter> formatter)
      : configured_(configured), root_(configured) {
    const auto sink = std::make_shared<spdlog::sinks::stdout_sink_mt>();
    sink->set_formatter(std::move(formatter));
    for (std::size_t i = 0; i < components; ++i) {
      all_[i] = std::make_shared<spdlog::async_logger>(std::string(broker::log_components[i].name), sink, writer_,
                                                       spdlog::async_overflow_policy::overrun_oldest);
      all_[i]->set_level(inherited_level(i));
      // A program that reads the log through a pipe gets each line at once.
      all_[i]->flush_on(spdlog::level::trace);
    }
  }

  std::vector<logger> loggers() const override {
    const std::lock_guard guard(lock_);
    std::vector<logger> out{{std::string(root), name_of_level(root_)}};
    for (const auto& one : all_) out.push_back({one->name(), name_of_level(one->level())});
    return out;
  }
  bool set_level(std::string_view name, std::string_view level) override {
    const auto* const row =
        std::find_if(levels.begin(), levels.end(), [level](const level_name& l) { return level == l.kafka; });
    return row != levels.end() && change(name, row->level);
  }
  bool unset_level(std::string_view name) override { return change(name, std::nullopt); }

  const std::shared_ptr<spdlog::logger>& at(broker::log_component component) const {
    return all_[static_cast<std::size_t>(component)];
  }
  // Writes the lines that wait. Later lines are dropped.
  void drain_and_stop() {
    for (const auto& one : all_) one->set_level(spdlog::level::off);
    writer_.reset();
  }

 private:
  // Kafka writes the authorizer's lines to a separate file. Here they would displace all other lines.
  level_enum inherited_level(std::size_t component) const noexcept {
    return component == static_cast<std::size_t>(broker::log_component::authorizer) ? spdlog::level::warn : root_;
  }

  // Without a level: the component gets the level of root again, and root the configured one.
  bool change(std::string_view name, std::optional<level_enum> level) {
    const std::lock_guard guard(lock_);
    if (name == root) {
      root_ = level.value_or(configured_);
    } else {
      const auto it = std::find_if(all_.begin(), all_.end(), [name](const auto& l) { return l->name() == name; });
      if (it == all_.end()) return false;
      own_[static_cast<std::size_t>(it - all_.begin())] = level;
    }
    for (std::size_t i = 0; i < components; ++i) all_[i]->set_level(own_[i].value_or(inherited_level(i)));
    return true;
  }

  std::shared_ptr<spdlog::details::thread_pool> writer_ =
      std::make_shared<spdlog::details::thread_pool>(lines_waiting_at_most, 1);  // the loggers hold it weakly
  std::array<std::shared_ptr<spdlog::logger>, components> all_;
  mutable std::mutex lock_;  // of the levels below
  const level_enum configured_;
  level_enum root_;
  std::array<std::optional<level_enum>, components> own_;
};

// Made before the threads that log. Stays to the end of the process, since some threads log while another one ends the
// log.
std::shared_ptr<component_loggers> current;
bool is_json_log = false;

spdlog::logger& logger_of(broker::log_component component) {
  return current ? *current->at(component) : *spdlog::default_logger_raw();
}

level_enum level_of(broker::log_level level) noexcept {
  switch (level) {
    case broker::log_level::debug: return spdlog::level::debug;
    case broker::log_level::info: return spdlog::level::info;
    case broker::log_level::warning: return spdlog::level::warn;
    case broker::log_level::error: return spdlog::level::err;
  }
  return spdlog::level::err;
}

}  // namespace

std::shared_ptr<broker::logger_control> start_logging(const std::string& level, const std::string& format,
                                                      broker_id node) {
  current = std::make_shared<component_loggers>(spdlog::level::from_str(level), formatter_for(format, node));
  is_json_log = format == "json";
  spdlog::drop_all();
  for (const auto& row : broker::log_components) spdlog::register_logger(current->at(row.component));
  spdlog::set_default_logger(current->at(broker::log_component::server));
  return current;
}

void end_logging() {
  if (current) current->drain_and_stop();
}

void log_for_shard(broker::log_level level, broker::log_component component, const std::string& sentence) {
  logger_of(component).log(level_of(level), spdlog::string_view_t(sentence));
}

void log_event(const events::event& e) {
  auto& logger = logger_of(broker::log_component::events);
  auto level = level_of(broker::log_level_of(e));
  // The log must show who silenced it, and the new level is in effect already.
  const auto* resource = e.type == events::event_type::config_changed ? e.text("resource") : nullptr;
  if (resource != nullptr && *resource == "broker-logger" && logger.level() != spdlog::level::off)
    level = std::max(level, logger.level());
  if (logger.should_log(level)) logger.log(level, spdlog::string_view_t(is_json_log ? event_as_json(e) : to_string(e)));
}

bool is_logged(broker::log_level level, broker::log_component component) {
  return logger_of(component).should_log(level_of(level));
}

}  // namespace jackdaw::app
