#include <fmt/core.h>

#include <algorithm>

#include "jackdaw/audit/ocsf.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::audit {
namespace {

constexpr std::string_view product_json = R"({"name":"Jackdaw","vendor_name":"Jackdaw"})";
constexpr int other_id = 99;

class json_line {
 public:
  explicit json_line(std::string& out) : out_(out) { out_ += '{'; }

  // An empty key starts an array element.
  void raw(std::string_view key, std::string_view json) {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
    if (!key.empty()) out_.append("\"").append(key).append("\":");
    out_ += json;
  }
  void number(std::string_view key, std::int64_t value) { raw(key, std::to_string(value)); }
  void text(std::string_view key, std::string_view value) {
    raw(key, "\"");
    if (append_escaped(out_, value, quote_escaping::on, max_text_bytes) < value.size()) out_ += "...";
    out_ += '"';
  }
  void optional_text(std::string_view key, std::string_view value) {
    if (!value.empty()) text(key, value);
  }
  void named_object(std::string_view key, std::string_view name) {
    raw(key, "{");
    text("name", name);
    close("}");
  }
  void close(std::string_view brackets) { out_ += brackets; }

 private:
  std::string& out_;
};

bool is_authentication_class(const record& entry) noexcept {
  return entry.kind == record_kind::authentication || entry.kind == record_kind::sign_out;
}

int ocsf_activity(const record& entry) noexcept {
  if (is_authentication_class(entry)) return entry.kind == record_kind::authentication ? 1 : 2;
  if (entry.kind != record_kind::lifecycle)
    return entry.action == activity::other ? other_id : static_cast<int>(entry.action);
  if (entry.operation == start_operation) return 3;
  return entry.operation == stop_operation || entry.operation == unclean_stop_operation ? 4 : other_id;
}

// Hosts come from sockets, so this only has to recognize an empty host, a name and an address with a zone.
bool is_ip_address(std::string_view host) noexcept {
  if (host.size() > 40 || host.find_first_not_of("0123456789abcdefABCDEF.:") != std::string_view::npos) return false;
  return std::ranges::count(host, ':') >= 2 ||
         (std::ranges::count(host, '.') == 3 && host.find_first_not_of("0123456789.") == std::string_view::npos);
}

void put_classification(json_line& json, const record& entry) {
  const int class_uid = is_authentication_class(entry) ? 3002 : entry.kind == record_kind::lifecycle ? 6002 : 6003;
  const bool is_success = entry.result == outcome::success;
  json.number("time", entry.time.value);
  json.number("category_uid", class_uid / 1000);
  json.number("class_uid", class_uid);
  json.number("activity_id", ocsf_activity(entry));
  if (ocsf_activity(entry) == other_id) json.text("activity_name", entry.operation);
  json.number("type_uid", class_uid * 100 + ocsf_activity(entry));
  json.number("severity_id", is_success ? 1 : entry.result == outcome::failed ? 2 : 3);
  json.number("status_id", is_success ? 1 : 2);
  json.text("status", is_success ? "Success" : "Failure");
  json.optional_text("status_code", entry.error);
  json.optional_text("message", entry.detail);
  if (entry.count == 1 && entry.kind != record_kind::data_access) return;
  json.number("count", static_cast<std::int64_t>(entry.count));
  json.number("start_time", entry.time.value);
  json.number("end_time", std::max(entry.time, entry.last_time).value);
}

void put_user(json_line& json, const actor& who) {
  json.raw("user", "{");
  json.text("name", who.principal);
  json.optional_text("credential_uid", who.token_id);
  json.optional_text("full_name", who.identity.full_name);
  json.optional_text("email_addr", who.identity.email);
  json.optional_text("uid_alt", who.identity.user_name);
  json.optional_text("uid", who.identity.directory_id);
  if (!who.groups.empty()) {
    json.raw("groups", "[");
    for (const auto& group : who.groups) json.named_object("", group);
    json.close("]");
  }
  json.close("}");
}

void put_client(json_line& json, const record& entry) {
  const auto& who = entry.who;
  json.raw("actor", "{");
  put_user(json, who);
  json.optional_text("app_name", who.client_id);
  json.close("}");
  json.raw("src_endpoint", "{");
  json.text(is_ip_address(who.host) ? "ip" : "name", who.host);
  json.close("}");
  if (!who.listener.empty()) json.named_object("dst_endpoint", who.listener);
}

void put_authentication(json_line& json, const actor& who) {
  json.named_object("user", who.principal);
  json.named_object("service", path_name(who.path));
  if (who.mechanism.empty()) return;
  json.number("auth_protocol_id", other_id);
  json.text("auth_protocol", who.mechanism);
}

void put_api(json_line& json, const record& entry) {
  json.raw("api", "{");
  json.text("operation", entry.operation);
  json.named_object("service", path_name(entry.who.path));
  json.close("}");
  if (entry.resources.empty()) return;
  json.raw("resources", "[");
  for (const auto& one : entry.resources) {
    json.raw("", "{");
    json.text("type", one.type);
    json.text("name", one.name);
    if (!one.error.empty() || !one.pattern.empty()) {
      json.raw("data", "{");
      json.optional_text("error", one.error);
      json.optional_text("pattern", one.pattern);
      json.close("}");
    }
    json.close("}");
  }
  json.close("]");
}

void put_unmapped(json_line& json, const record& entry, const origin& source) {
  json.raw("unmapped", "{");
  json.text("cluster_id", source.cluster_id);
  json.number("node_id", source.node.value());
  json.text("result", outcome_name(entry.result));
  json.optional_text("mechanism", entry.who.mechanism);
  if (entry.kind == record_kind::data_access) json.raw("aggregated", "true");
  if (entry.has_widened_ranges) json.raw("offset_ranges_widened", "true");
  if (!entry.ranges.empty()) {
    json.raw("offset_ranges", "[");
    for (const auto& range : entry.ranges) {
      json.raw("", fmt::format(R"({{"partition":{},"first":{},"last":{}}})", range.partition.value(),
                               range.first.value(), range.last.value()));
    }
    json.close("]");
  }
  json.close("}");
}

}  // namespace

std::string_view outcome_name(outcome value) noexcept {
  return value == outcome::success ? "success" : value == outcome::denied ? "denied" : "failed";
}

std::string_view path_name(access_path value) noexcept {
  switch (value) {
    case access_path::kafka: return "kafka";
    case access_path::console: return "console";
    case access_path::registry: return "registry";
    case access_path::metrics: return "metrics";
    case access_path::link: return "link";
    case access_path::http: return "http";
  }
  return "unknown";
}

void append_line(std::string& out, const record& entry, const origin& source, std::int64_t sequence) {
  json_line json(out);
  put_classification(json, entry);
  if (entry.kind == record_kind::lifecycle) {
    json.raw("app", product_json);
  } else {
    put_client(json, entry);
    is_authentication_class(entry) ? put_authentication(json, entry.who) : put_api(json, entry);
  }
  put_unmapped(json, entry, source);
  json.raw("metadata", "{");
  json.text("version", "1.3.0");
  json.raw("product", product_json);
  json.text("event_code", entry.operation);
  json.text("log_name", source.log_name);
  json.number("sequence", sequence);
  json.close("}}\n");
}

}  // namespace jackdaw::audit
