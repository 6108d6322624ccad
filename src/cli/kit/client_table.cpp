#include "client_table.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/usage_advice.hpp"

namespace jackdaw::cli {
namespace {

cell usage_as_bytes(const cell& c) { return format_bytes(std::get<double>(c)); }
cell usage_as_count(const cell& c) {
  const double count = std::get<double>(c);
  return count > 0 && count < 10 ? to_text(c) : format_count(count);
}

// Clients choose these names, and a terminal would act on control characters.
cell printable_client_name(std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, '?');
  return name.empty() ? cell{} : cell{std::move(name)};
}

cell quota_command_of(const client_usage& client) {
  return client.suggested_quota ? cell{quota_command(*client.suggested_quota)} : cell{};
}

}  // namespace

listing<client_usage> client_usage_fields() {
  using row = const client_usage&;
  return {{"principal", "", [](row r) { return printable_client_name(r.principal); }},
          {"", "principal", [](row r) { return r.principal; }},
          {"client_id", "", [](row r) { return printable_client_name(r.client_id); }},
          {"", "client_id", [](row r) { return r.client_id; }},
          {"", "is_truncated", [](row r) { return r.is_truncated; }},
          {"address", "address", [](row r) { return r.address; }},
          {"software", "software", [](row r) { return printable_client_name(r.software.value_or("")); }},
          {"topic", "topic", [](row r) { return r.topic ? cell{*r.topic} : cell{}; }},
          {"in/s", "bytes_in_per_s", [](row r) { return r.bytes_in_per_second; }, usage_as_bytes},
          {"out/s", "bytes_out_per_s", [](row r) { return r.bytes_out_per_second; }, usage_as_bytes},
          {"req/s", "requests_per_s", [](row r) { return r.requests_per_second; }, usage_as_count},
          {"throttle_ms", "average_throttle_ms", [](row r) { return r.average_throttle_ms(); }, usage_as_count},
          {"", "has_written", [](row r) { return r.has_written; }},
          {"", "has_read", [](row r) { return r.has_read; }},
          {"", "last_seen_ms", [](row r) { return r.last_seen_ms; }},
          {"", "quota_command", quota_command_of}};
}

listing<client_usage> principal_usage_fields() {
  auto fields = client_usage_fields();
  std::erase_if(fields, [](const auto& f) {
    return f.title == "client_id" || f.key == "client_id" || f.key == "topic" || f.key.starts_with("has_");
  });
  fields.front().title = "total_of_principal";
  return fields;
}

}  // namespace jackdaw::cli
