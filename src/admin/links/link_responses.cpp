#include "link_responses.hpp"

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {

void load_brokers(net::client& client) {
  if (client.metadata().brokers().empty()) need(client.refresh_metadata(std::vector<std::string>{}));
}

failure link_call_failure(const error& why) {
  if (why.code != errc::unsupported) return failure(why);
  failure unsupported(failure_kind::failed,
                      "Cluster links are not supported by this cluster: " + why.detail +
                          ". The destination of a link must be a Jackdaw cluster",
                      "--bootstrap-server is the destination, and --from is the source");
  unsupported.code = protocol::error_code::unsupported_version;
  return unsupported;
}

failure link_refusal(std::string_view what, protocol::error_code code, std::optional<std::string_view> message) {
  auto why = refused(what, code, without_control_characters(message.value_or("")));
  // These codes have their own meaning for links, so their names and the usual advice would mislead.
  const auto as = [&](failure_kind kind, std::string_view advice) {
    failure specific(kind, why.message.empty() ? std::string(why.reason()) : std::string(what) + ": " + why.message,
                     advice);
    specific.code = why.code;
    specific.message = why.message;
    return specific;
  };
  switch (code) {
    case protocol::error_code::resource_not_found: return as(failure_kind::not_found, "see: jackdaw link list");
    case protocol::error_code::duplicate_resource: return as(failure_kind::already_exists, "see: jackdaw link list");
    case protocol::error_code::invalid_config: return as(failure_kind::usage, "see: jackdaw link create --help");
    case protocol::error_code::invalid_request:
    case protocol::error_code::coordinator_not_available:
    case protocol::error_code::request_timed_out: return as(failure_kind::failed, {});
    default: return why;
  }
}

std::string without_control_characters(std::string_view text) {
  constexpr std::size_t bytes_max = 4096;
  std::string out;
  if (append_escaped(out, text, quote_escaping::off, bytes_max) < text.size()) out += "...";
  return out;
}

}  // namespace jackdaw::admin
