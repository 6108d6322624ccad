#include <algorithm>

#include "jackdaw/base/text.hpp"
#include "jackdaw/security/kerberos.hpp"

namespace jackdaw::security {

std::optional<kerberos_login> kerberos_login_of(const jaas_modules& modules) {
  const auto found = std::find_if(modules.begin(), modules.end(),
                                  [](const jaas_module& m) { return m.name.ends_with("Krb5LoginModule"); });
  if (found == modules.end()) return std::nullopt;
  const auto option = [&found](std::string_view name) {
    const auto value = found->options.find(name);
    return value == found->options.end() ? std::string() : value->second;
  };
  kerberos_login login;
  login.principal = option("principal");
  login.keytab = option("keyTab");
  // Java accepts a file URL, and the library's own notation differs only in case.
  if (to_lower(login.keytab).starts_with("file:")) login.keytab.erase(0, std::string_view("file:").size());
  login.ticket_cache = option("ticketCache");
  login.service_name = option("serviceName");
  login.uses_keytab = to_lower(option("useKeyTab")) == "true";
  login.uses_ticket_cache = to_lower(option("useTicketCache")) == "true";
  return login;
}

result<std::string> kerberos_service_name(const kerberos_login& login, std::string_view configured) {
  if (login.service_name.empty()) return std::string(configured);
  if (configured.empty() || configured == login.service_name) return login.service_name;
  return fail(errc::invalid_argument, "conflicting Kerberos service names: the JAAS option serviceName is " +
                                          login.service_name + ", but sasl.kerberos.service.name is " +
                                          std::string(configured));
}

}  // namespace jackdaw::security
