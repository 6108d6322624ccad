// Client quotas.
#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct quota_selection : admin::client_quota {};
struct quota_assignment : admin::client_quota {};

namespace {

constexpr std::string_view quota_keys_text =
    "producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate or, for IP addresses, "
    "connection_creation_rate";

std::optional<std::string> quota_name_or_null(const std::string& name) {
  return name.empty() ? std::nullopt : std::optional(name);
}

// An empty name is rejected, because ignoring it would select another entity.
template <class T>
std::vector<json_field> quota_request_fields() {
  return {field<T, std::string>("user", &T::user).range(1, default_string_bytes_max).example("billing-service"),
          field<T, bool>("user_default", &T::user_default, "The default for users, instead of a name"),
          field<T, std::string>("client_id", &T::client_id).range(1, default_string_bytes_max),
          field<T, bool>("client_id_default", &T::client_id_default),
          field<T, std::string>("ip", &T::ip, "Cannot be combined with a user or client ID")
              .range(1, default_string_bytes_max),
          field<T, bool>("ip_default", &T::ip_default),
          field<T, std::string>("quota", &T::key, quota_keys_text).required().example("producer_byte_rate")};
}

}  // namespace

inline json_type describe(tag<admin::client_quota>) {
  using T = admin::client_quota;
  const auto user = +[](const T& q) { return quota_name_or_null(q.user); };
  const auto client = +[](const T& q) { return quota_name_or_null(q.client_id); };
  const auto ip = +[](const T& q) { return quota_name_or_null(q.ip); };
  return object_type(
      "Quota",
      {computed("user", user).searchable(), field<T, bool>("user_default", &T::user_default),
       computed("client_id", client).searchable(), field<T, bool>("client_id_default", &T::client_id_default),
       computed("ip", ip).searchable(), field<T, bool>("ip_default", &T::ip_default),
       field("quota", &T::key, quota_keys_text).searchable(), field("value", &T::value, "The limit on each broker")});
}

inline json_type describe(tag<quota_selection>) { return object_type({}, quota_request_fields<quota_selection>()); }

inline json_type describe(tag<quota_assignment>) {
  using T = quota_assignment;
  auto fields = quota_request_fields<T>();
  fields.push_back(field<T, double>("value", &T::value, "Greater than 0").required().example("1048576"));
  return object_type("NewQuota", std::move(fields));
}

namespace {

page<admin::client_quota> get_quotas(api_call& call, const nothing&) {
  return paginate(call.list, admin::list_client_quotas(call.client, {}));
}

nothing put_quota(api_call& call, const nothing&, const quota_assignment& body) {
  admin::check_quota_names(body.user, body.client_id);
  admin::change_quotas(call.client, admin::quota_entity_parts(body), {{body.key, body.value}}, false);
  return {};
}

nothing delete_quota(api_call& call, const quota_selection& selected) {
  admin::change_quotas(call.client, admin::quota_entity_parts(selected), {{selected.key, std::nullopt}}, false);
  return {};
}

}  // namespace

void add_quota_routes(route_table& routes) {
  routes.get("/quotas", {"listQuotas", "List client quotas"}, get_quotas);
  routes.change("PUT", "/quotas", {"setQuota", "Set one quota of an entity"}, put_quota);
  routes.change("DELETE", "/quotas",
                {"deleteQuota", "Remove one quota of an entity", "Succeeds if the quota is not set."}, delete_quota);
}

}  // namespace jackdaw::console
