#include "yaml_writer.hpp"

#include <yaml.h>

#include <algorithm>
#include <new>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

int append_yaml_output(void* output, unsigned char* bytes, std::size_t size) {
  static_cast<std::string*>(output)->append(reinterpret_cast<const char*>(bytes), size);
  return 1;
}

// libyaml quotes what its syntax requires, but does not know types.
bool could_be_another_yaml_type(std::string_view value) {
  constexpr std::string_view keywords[] = {"true", "false", "yes", "no", "on", "off", "y", "n", "null"};
  if (value.empty()) return true;
  const char first = to_lower(value.front());
  if ((first < 'a' || first > 'z') && first != '_') return true;
  return std::ranges::any_of(keywords, [value](std::string_view word) { return equal_ignoring_case(value, word); });
}

}  // namespace

yaml_writer::yaml_writer() : emitter_(std::make_unique<yaml_emitter_t>()) {
  if (yaml_emitter_initialize(emitter_.get()) == 0) throw std::bad_alloc();
  yaml_emitter_set_output(emitter_.get(), append_yaml_output, &output_);
  yaml_emitter_set_unicode(emitter_.get(), 1);
  yaml_emitter_set_width(emitter_.get(), -1);
  yaml_event_t event;
  emit(yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING), event);
  emit(yaml_document_start_event_initialize(&event, nullptr, nullptr, nullptr, 1), event);
}

yaml_writer::~yaml_writer() { yaml_emitter_delete(emitter_.get()); }

void yaml_writer::emit(int is_initialized, yaml_event_t& event) {
  if (is_initialized == 0 || yaml_emitter_emit(emitter_.get(), &event) == 0)
    throw failure(failure_kind::failed,
                  std::string("cannot write YAML: ") + (emitter_->problem ? emitter_->problem : "no memory"));
}

void yaml_writer::begin_mapping() {
  yaml_event_t event;
  emit(yaml_mapping_start_event_initialize(&event, nullptr, nullptr, 1, YAML_BLOCK_MAPPING_STYLE), event);
}

void yaml_writer::end_mapping() {
  yaml_event_t event;
  emit(yaml_mapping_end_event_initialize(&event), event);
}

void yaml_writer::begin_list(bool is_inline) {
  yaml_event_t event;
  const auto style = is_inline ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE;
  emit(yaml_sequence_start_event_initialize(&event, nullptr, nullptr, 1, style), event);
}

void yaml_writer::end_list() {
  yaml_event_t event;
  emit(yaml_sequence_end_event_initialize(&event), event);
}

void yaml_writer::scalar(std::string_view value, bool is_quoted) {
  std::string copy(value);
  yaml_event_t event;
  const auto style = is_quoted ? YAML_DOUBLE_QUOTED_SCALAR_STYLE : YAML_ANY_SCALAR_STYLE;
  if (yaml_scalar_event_initialize(&event, nullptr, nullptr, reinterpret_cast<yaml_char_t*>(copy.data()),
                                   static_cast<int>(copy.size()), 1, 1, style) == 0)
    throw failure(failure_kind::failed, "cannot write YAML: '" + copy + "' is not valid UTF-8");
  emit(1, event);
}

void yaml_writer::text(std::string_view value) { scalar(value, could_be_another_yaml_type(value)); }

void yaml_writer::literal(std::string_view value) { scalar(value, false); }

void yaml_writer::text(std::string_view key, std::string_view value) {
  text(key);
  text(value);
}

void yaml_writer::literal(std::string_view key, std::string_view value) {
  text(key);
  literal(value);
}

std::string yaml_writer::finish() {
  yaml_event_t event;
  emit(yaml_document_end_event_initialize(&event, 1), event);
  emit(yaml_stream_end_event_initialize(&event), event);
  return std::move(output_);
}

}  // namespace jackdaw::admin
