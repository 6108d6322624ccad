// What the tools that write and read records share.
#pragma once

#include "given_flags.hpp"
#include "records/topic_reader.hpp"

namespace jackdaw::cli {

inline constexpr std::int64_t java_int_max = std::numeric_limits<std::int32_t>::max();

// The properties of the file that `file_flag` names, and before them the KEY=VALUE of `pair_flag`.
client_settings properties_of_flags(const given_flags& given, std::string_view file_flag, std::string_view pair_flag);
// The client's properties with the values of the flags that stand for some: {flag, property}. These tools wait for
// brokers as long as their own flags say, and end in order on a signal.
client_settings prepare_client(context& ctx, const given_flags& given, const std::string& usual_client_id,
                               std::initializer_list<std::pair<std::string_view, std::string_view>> flags);
// After the tool's last words: the status of a process that a signal has ended, if one came.
void exit_if_signalled();
// Throws when standard output takes no more.
void write_out(std::string_view text);

// The flags of both console consumers, behind `own`.
std::vector<flag> with_console_flags(std::vector<flag> own);
// Prints what `read` hands to the sink, as the flags of a console consumer say, and then how many records that were.
void consume_to_console(const given_flags& given, reading_options& options,
                        const std::function<reading_end(record_sink&)>& read);

// A line of JSON of the verifiable tools.
class json_event {
 public:
  explicit json_event(std::string_view name);

  template <class Value>
  json_event& add(std::string_view key, const Value& value) {
    json.key(key);
    json.value(value);
    return *this;
  }
  json_event& add_text(std::string_view key, std::optional<std::string_view> text);
  // Into the buffer of standard output.
  void print();
  void append_to(std::string& text);

  protocol::json_printer json;
};

// The table of --print-metrics: {name, value}.
void print_client_metrics(std::string_view group, const std::string& client_id,
                          const std::vector<std::pair<std::string_view, double>>& metrics);

}  // namespace jackdaw::cli
