// SCRAM users. Passwords appear only in request bodies.
#include "jackdaw/admin/scram_requests.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct user_path {
  std::string user;
};

struct password_body {
  std::string password;
};

struct new_user_body {
  std::string user;
  std::string password;
  metadata::scram_mechanism mechanism = metadata::scram_mechanism::sha_512;
  std::int32_t iterations = metadata::scram_iterations_min;
};

constexpr std::int64_t credential_bytes_max = 1024;

inline json_type describe(tag<metadata::scram_mechanism>) {
  using T = metadata::scram_mechanism;
  return enum_type<T>({{"SCRAM-SHA-512", T::sha_512}, {"SCRAM-SHA-256", T::sha_256}});
}

inline json_type describe(tag<admin::scram_credential_info>) {
  using T = admin::scram_credential_info;
  return object_type("ScramCredential", {field("mechanism", &T::mechanism), field("iterations", &T::iterations)});
}

inline json_type describe(tag<admin::scram_user>) {
  using T = admin::scram_user;
  return object_type("User", {field("user", &T::name).searchable(), field("credentials", &T::credentials)});
}

inline json_type describe(tag<user_path>) {
  return object_type({}, {field("user", &user_path::user).required().example("billing-service")});
}

inline json_type describe(tag<password_body>) {
  return object_type(
      "NewPassword",
      {field("password", &password_body::password).required().range(1, credential_bytes_max).example("change-me")});
}

inline json_type describe(tag<new_user_body>) {
  using T = new_user_body;
  return object_type("NewUser",
                     {field("user", &T::user).required().range(1, credential_bytes_max).example("billing-service"),
                      field("password", &T::password).required().range(1, credential_bytes_max).example("change-me"),
                      field("mechanism", &T::mechanism, "Default: SCRAM-SHA-512"),
                      field("iterations", &T::iterations, "Default: 4096")
                          .range(metadata::scram_iterations_min, metadata::scram_iterations_max)});
}

namespace {

page<admin::scram_user> get_users(api_call& call, const nothing&) {
  return paginate(call.list, admin::list_scram_users(call.client));
}

nothing post_user(api_call& call, const nothing&, const new_user_body& body) {
  admin::create_scram_user(call.client, body.user, {body.mechanism, body.password, body.iterations});
  return {};
}

nothing put_password(api_call& call, const user_path& path, const password_body& body) {
  admin::replace_scram_password(call.client, path.user, body.password);
  return {};
}

nothing delete_user(api_call& call, const user_path& path) {
  admin::remove_scram_user(call.client, path.user);
  return {};
}

}  // namespace

void add_user_routes(route_table& routes) {
  routes.get("/users", {"listUsers", "List SCRAM users"}, get_users);
  routes.change("POST", "/users", {"createUser", "Create a SCRAM user"}, post_user).status = 201;
  routes.change("PUT", "/users/{user}/password",
                {"changePassword", "Change a password", "Applies to all of the user's SCRAM mechanisms."},
                put_password);
  routes.change("DELETE", "/users/{user}",
                {"deleteUser", "Remove a SCRAM user",
                 "Also revokes the user's delegation tokens, sessions and connections. ACLs and quotas remain."},
                delete_user);
}

}  // namespace jackdaw::console
