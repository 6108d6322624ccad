#include "log_outlook_json.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/log_story.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

namespace {

void print_number(protocol::json_printer& out, std::string_view key, std::int64_t value) {
  out.key(key);
  out.value(value);
}

void print_time(protocol::json_printer& out, std::string_view key, std::int64_t at_ms) {
  out.key(key);
  at_ms < 0 ? out.null() : out.value(std::string_view(format_time(at_ms)));
}

void print_transactions(protocol::json_printer& out, const protocol::log_outlook& o) {
  out.key("open_transactions");
  out.begin_array();
  for (const auto& t : o.transactions) {
    out.begin_object();
    print_number(out, "producer", t.producer_id);
    print_number(out, "epoch", t.producer_epoch);
    print_number(out, "from", t.first_offset);
    print_time(out, "last_write", t.last_write_ms);
    out.end_object();
  }
  out.end_array();
}

void print_tiers(protocol::json_printer& out, const protocol::log_outlook& o) {
  const auto& t = o.tiered;
  out.key("tiered");
  out.begin_object();
  print_number(out, "local_log_start", t.local_start_offset);
  print_number(out, "tiered_end", t.tiered_end_offset);
  print_number(out, "remote_bytes", t.remote_bytes);
  out.key("upload_error");
  t.upload_error.empty() ? out.null() : out.value(t.upload_error);
  out.key("local_ranges");
  out.begin_array();
  for (const auto& range : t.local_ranges) {
    out.begin_object();
    print_number(out, "from", range.base_offset);
    print_number(out, "to", range.end_offset);
    print_number(out, "segments", range.segment_count);
    print_number(out, "size_bytes", range.size_bytes);
    out.key("reason");
    out.value(range.reason);
    print_time(out, "expires", range.expires_at_ms);
    out.end_object();
  }
  out.end_array();
  out.end_object();
}

}  // namespace

void print(protocol::json_printer& out, const protocol::log_outlook& o) {
  const auto number = [&](std::string_view key, std::int64_t value) { print_number(out, key, value); };
  const auto time = [&](std::string_view key, std::int64_t at_ms) { print_time(out, key, at_ms); };
  const auto flag = [&](std::string_view key, bool value) {
    out.key(key);
    out.value(value);
  };
  flag("is_leader", o.is_leader);
  number("log_start", o.log_start_offset);
  number("log_end", o.log_end_offset);
  number("high_watermark", o.high_watermark);
  number("last_stable", o.last_stable_offset);
  number("size_bytes", o.size_bytes);
  number("segments", o.segment_count);
  number("last_segment_from", o.active_base_offset);
  time("last_segment_closes", o.active_rolls_at_ms);
  flag("deletes", o.deletes);
  number("oldest_segment_to", o.oldest_end_offset);
  number("oldest_segment_bytes", o.oldest_size_bytes);
  time("oldest_segment_goes", o.deletes ? o.oldest_goes_at_ms : -1);
  flag("compacts", o.compacts);
  number("compacted_to", o.cleaned_to);
  number("may_be_compacted_to", o.cleanable_to);
  out.key("held_back_by");
  out.value(o.held_by);
  number("clean_bytes", o.clean_bytes);
  number("dirty_bytes", o.dirty_bytes);
  out.key("dirty_ratio");
  out.value(dirty_ratio(o));
  flag("is_due", o.is_due);
  time("due", o.due_at_ms);
  flag("is_being_compacted", o.is_running);
  out.key("cannot_be_compacted");
  o.uncleanable_because.empty() ? out.null() : out.value(o.uncleanable_because);
  print_transactions(out, o);
  if (o.tiered.local_start_offset >= 0) print_tiers(out, o);
}

}  // namespace jackdaw::cli
