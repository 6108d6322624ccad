#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "gss_library.hpp"
#include "jackdaw/net/kerberos.hpp"
#include "keytab.hpp"

namespace jackdaw::net {
namespace {

error unreadable_kerberos_file(std::string_view kind, const std::string& path) {
  const auto reason = std::generic_category().message(errno);
  return fail(errc::not_found, "cannot read " + std::string(kind) + " " + path + ": " + reason);
}

// The library's default replay cache is in /var/tmp, which a read-only container does not have. Like Java, the process
// keeps one cache in memory for all listeners. The library locks the file, so threads can share it.
result<std::string> create_replay_cache() {
  const int fd = ::memfd_create("kerberos-replay-cache", MFD_CLOEXEC);
  const auto path = "/proc/self/fd/" + std::to_string(fd);
  if (fd < 0 || ::access(path.c_str(), R_OK) != 0) return unreadable_kerberos_file("the replay cache", path);
  return "file2:" + path;
}

result<std::string> read_default_realm() {
  // The library ignores a missing file, and KRB5_CONFIG may list several.
  const char* const variable = std::getenv("KRB5_CONFIG");
  const std::string path = variable == nullptr ? "" : variable;
  if (!path.empty() && path.find(':') == std::string::npos && ::access(path.c_str(), R_OK) != 0)
    return unreadable_kerberos_file("the Kerberos configuration", path);
  krb5_context context = nullptr;
  if (const auto code = gss().init_context(&context); code != 0) {
    return fail(errc::invalid_argument, "invalid Kerberos configuration " + (path.empty() ? "/etc/krb5.conf" : path) +
                                            " (error " + std::to_string(code) + "): run klist to see the cause");
  }
  std::string realm;
  if (char* name = nullptr; gss().get_default_realm(context, &name) == 0) {
    realm = name;
    gss().free_default_realm(context, name);
  }
  gss().free_context(context);
  return realm;
}

// Immutable. Each call has its own handles, so workers share no state of the library.
class mit_gss_acceptor final : public security::gss_acceptor {
 public:
  mit_gss_acceptor(const security::kerberos_login& login, std::string replay_cache, std::string realm)
      : principal_(login.principal),
        keytab_(login.keytab),
        replay_cache_(std::move(replay_cache)),
        realm_(std::move(realm)) {}

  // Like Java, accepts a correct key with another version number than the ticket's, as ktutil often writes it. The
  // library tries every key only for a credential without a name, so the keytab limits it to the principal instead.
  result<unique_gss_credential> credential() const {
    principal_keytab own_keys;
    result<std::string> name = keytab_.empty() ? std::string() : "FILE:" + keytab_;
    if (principal_ != "*") name = own_keys.load(keytab_, principal_);
    if (!name) return name.error();
    std::vector<gss_key_value_element_desc> store{{"rcache", replay_cache_.c_str()}};
    if (!name->empty()) store.push_back({"keytab", name->c_str()});
    return acquire_gss_credential(GSS_C_ACCEPT, std::move(store));
  }

  result<security::accepted_ticket> accept(std::string_view token) const override {
    const auto keys = credential();
    // The keytab was usable at startup, so it is probably being replaced. The client is not at fault.
    if (!keys) return fail(errc::busy, "cannot use the keytab: " + keys.error().detail);
    OM_uint32 detail = 0;
    auto input = gss_input(token);
    gss_buffer_desc output{};
    gss_ctx_id_t handle = nullptr;
    const auto status = gss().accept_sec_context(&detail, &handle, keys->get(), &input, nullptr, nullptr, nullptr,
                                                 &output, nullptr, nullptr, nullptr);
    unique_gss_context context(handle);
    security::accepted_ticket ticket;
    ticket.response = take_gss_output(output);
    // Only the DCE and user-to-user variants take a second token, and RFC 4752 uses neither.
    if (status != GSS_S_COMPLETE) return gss_failure(status, detail);
    gss_name_t client = nullptr;
    gss_name_t service = nullptr;
    const auto inquired =
        gss().inquire_context(&detail, handle, &client, &service, nullptr, nullptr, nullptr, nullptr, nullptr);
    if (inquired != GSS_S_COMPLETE) return gss_failure(inquired, detail);
    ticket.client = display_gss_name(unique_gss_name(client).get());
    ticket.service = display_gss_name(unique_gss_name(service).get());
    ticket.context = established_gss_context(std::move(context));
    return ticket;
  }

  const std::string& default_realm() const noexcept override { return realm_; }

 private:
  std::string principal_;
  std::string keytab_;
  std::string replay_cache_;
  std::string realm_;
};

}  // namespace

result<std::shared_ptr<const security::gss_acceptor>> make_gss_acceptor(const security::kerberos_login& login) {
  if (auto loaded = load_gss_library(); !loaded) return loaded.error();
  auto realm = read_default_realm();
  if (!realm) return realm.error();
  if (!login.keytab.empty() && ::access(login.keytab.c_str(), R_OK) != 0)
    return unreadable_kerberos_file("the keytab", login.keytab);
  static const result<std::string> replay_cache = create_replay_cache();
  if (!replay_cache) return replay_cache.error();
  auto acceptor = std::make_shared<const mit_gss_acceptor>(login, *replay_cache, std::move(*realm));
  if (const auto keys = acceptor->credential(); !keys) {
    return fail(errc::not_found, "no usable key for principal " + login.principal + ": " + keys.error().detail +
                                     ". List the keys with: klist -k " + login.keytab);
  }
  return std::shared_ptr<const security::gss_acceptor>(std::move(acceptor));
}

}  // namespace jackdaw::net
