// Writes one YAML document, with libyaml.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct yaml_emitter_s;
struct yaml_event_s;

namespace jackdaw::admin {

class yaml_writer {
 public:
  yaml_writer();
  ~yaml_writer();
  yaml_writer(const yaml_writer&) = delete;
  yaml_writer& operator=(const yaml_writer&) = delete;

  void begin_mapping();
  void end_mapping();
  void begin_list(bool is_inline = false);
  void end_list();
  // Quoted if any YAML parser could read it as another type. Throws a failure if it is not UTF-8.
  void text(std::string_view value);
  // A number or a boolean.
  void literal(std::string_view value);
  void text(std::string_view key, std::string_view value);
  void literal(std::string_view key, std::string_view value);
  std::string finish();

 private:
  void scalar(std::string_view value, bool is_quoted);
  void emit(int is_initialized, yaml_event_s& event);

  std::unique_ptr<yaml_emitter_s> emitter_;
  std::string output_;
};

}  // namespace jackdaw::admin
