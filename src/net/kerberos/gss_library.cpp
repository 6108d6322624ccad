#include "gss_library.hpp"

#include <dlfcn.h>

#include <cstdlib>
#include <utility>

#include "jackdaw/base/java_options.hpp"
#include "jackdaw/net/kerberos.hpp"

namespace jackdaw::net {
namespace {

constexpr const char* gss_library_file = "libgssapi_krb5.so.2";
// 1.2.840.113554.1.2.2.1, the name type of Kerberos principals (RFC 1964).
constexpr std::string_view principal_name_oid = "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01";

gss_OID_desc gss_oid_of(std::string_view der) { return {static_cast<OM_uint32>(der.size()), gss_input(der).value}; }

template <class Resolve>
void bind_keytab_functions(gss_library& to, const Resolve& resolve) {
  resolve(to.free_keytab_entry_contents, "krb5_free_keytab_entry_contents");
  resolve(to.kt_add_entry, "krb5_kt_add_entry");
  resolve(to.kt_end_seq_get, "krb5_kt_end_seq_get");
  resolve(to.kt_next_entry, "krb5_kt_next_entry");
  resolve(to.kt_start_seq_get, "krb5_kt_start_seq_get");
  resolve(to.principal_compare, "krb5_principal_compare");
}

template <class Resolve>
void bind_ticket_functions(gss_library& to, const Resolve& resolve) {
  resolve(to.build_principal, "krb5_build_principal");
  resolve(to.cc_close, "krb5_cc_close");
  resolve(to.cc_default, "krb5_cc_default");
  resolve(to.cc_destroy, "krb5_cc_destroy");
  resolve(to.cc_get_name, "krb5_cc_get_name");
  resolve(to.cc_get_principal, "krb5_cc_get_principal");
  resolve(to.cc_initialize, "krb5_cc_initialize");
  resolve(to.cc_new_unique, "krb5_cc_new_unique");
  resolve(to.cc_resolve, "krb5_cc_resolve");
  resolve(to.cc_store_cred, "krb5_cc_store_cred");
  resolve(to.free_cred_contents, "krb5_free_cred_contents");
  resolve(to.free_creds, "krb5_free_creds");
  resolve(to.free_error_message, "krb5_free_error_message");
  resolve(to.free_host_realm, "krb5_free_host_realm");
  resolve(to.free_principal, "krb5_free_principal");
  resolve(to.free_unparsed_name, "krb5_free_unparsed_name");
  resolve(to.get_credentials, "krb5_get_credentials");
  resolve(to.get_error_message, "krb5_get_error_message");
  resolve(to.get_host_realm, "krb5_get_host_realm");
  resolve(to.get_init_creds_keytab, "krb5_get_init_creds_keytab");
  resolve(to.get_init_creds_opt_alloc, "krb5_get_init_creds_opt_alloc");
  resolve(to.get_init_creds_opt_free, "krb5_get_init_creds_opt_free");
  resolve(to.get_init_creds_opt_set_pa, "krb5_get_init_creds_opt_set_pa");
  resolve(to.kt_close, "krb5_kt_close");
  resolve(to.kt_default, "krb5_kt_default");
  resolve(to.kt_resolve, "krb5_kt_resolve");
  resolve(to.parse_name, "krb5_parse_name");
  resolve(to.timeofday, "krb5_timeofday");
  resolve(to.unparse_name, "krb5_unparse_name");
}

result<gss_library> bind_gss_functions(void* handle) {
  gss_library to;
  std::string missing;
  const auto resolve = [&]<class Function>(Function& function, const char* name) {
    function = reinterpret_cast<Function>(::dlsym(handle, name));
    if (function == nullptr) missing = name;
  };
  resolve(to.accept_sec_context, "gss_accept_sec_context");
  resolve(to.acquire_cred_from, "gss_acquire_cred_from");
  resolve(to.delete_sec_context, "gss_delete_sec_context");
  resolve(to.display_name, "gss_display_name");
  resolve(to.display_status, "gss_display_status");
  resolve(to.import_name, "gss_import_name");
  resolve(to.init_sec_context, "gss_init_sec_context");
  resolve(to.inquire_context, "gss_inquire_context");
  resolve(to.release_buffer, "gss_release_buffer");
  resolve(to.release_cred, "gss_release_cred");
  resolve(to.release_name, "gss_release_name");
  resolve(to.unwrap, "gss_unwrap");
  resolve(to.wrap, "gss_wrap");
  resolve(to.free_context, "krb5_free_context");
  resolve(to.free_default_realm, "krb5_free_default_realm");
  resolve(to.get_default_realm, "krb5_get_default_realm");
  resolve(to.init_context, "krb5_init_context");
  bind_keytab_functions(to, resolve);
  bind_ticket_functions(to, resolve);
  if (missing.empty()) return to;
  return fail(errc::unsupported,
              std::string(gss_library_file) + " has no function " + missing + ": install MIT Kerberos 1.18 or later");
}

result<gss_library> open_gss_library() {
  if (void* const handle = ::dlopen(gss_library_file, RTLD_NOW | RTLD_LOCAL)) return bind_gss_functions(handle);
  return fail(errc::unsupported, "cannot load the Kerberos library (" + std::string(::dlerror()) +
                                     "): install libgssapi-krb5-2 (Debian, Ubuntu) or krb5-libs (RHEL, Fedora)");
}

const result<gss_library>& opened_gss_library() {
  static const result<gss_library> library = open_gss_library();
  return library;
}

std::string gss_status_text(OM_uint32 status, int type) {
  OM_uint32 ignored = 0;
  OM_uint32 position = 0;
  gss_buffer_desc text{};
  gss().display_status(&ignored, status, type, gss_kerberos_mechanism(), &position, &text);
  return take_gss_output(text);
}

class mit_gss_context final : public security::gss_context {
 public:
  explicit mit_gss_context(unique_gss_context context) : context_(std::move(context)) {}

  result<std::string> wrap(std::string_view message) override {
    OM_uint32 detail = 0;
    auto input = gss_input(message);
    gss_buffer_desc output{};
    const auto status = gss().wrap(&detail, context_.get(), 0, GSS_C_QOP_DEFAULT, &input, nullptr, &output);
    auto token = take_gss_output(output);
    if (status != GSS_S_COMPLETE) return gss_failure(status, detail);
    return token;
  }

  result<std::string> unwrap(std::string_view token) override {
    OM_uint32 detail = 0;
    auto input = gss_input(token);
    gss_buffer_desc output{};
    const auto status = gss().unwrap(&detail, context_.get(), &input, &output, nullptr, nullptr);
    auto message = take_gss_output(output);
    // Each side wraps one message, so the supplementary bits about the order of messages carry no information.
    if (GSS_ERROR(status) != 0) return gss_failure(status, detail);
    return message;
  }

 private:
  unique_gss_context context_;
};

}  // namespace

void use_krb5_conf_of_kafka_opts() {
  const char* const java_options = std::getenv("KAFKA_OPTS");
  if (java_options == nullptr) return;
  if (const auto path = krb5_conf_in(java_options); !path.empty()) ::setenv("KRB5_CONFIG", path.c_str(), 1);
}

result<void> load_gss_library() {
  if (const auto& library = opened_gss_library(); !library) return library.error();
  return {};
}

const gss_library& gss() { return opened_gss_library().value(); }

void gss_release::operator()(gss_name_t name) const noexcept {
  OM_uint32 ignored = 0;
  gss().release_name(&ignored, &name);
}

void gss_release::operator()(gss_cred_id_t credential) const noexcept {
  OM_uint32 ignored = 0;
  gss().release_cred(&ignored, &credential);
}

void gss_release::operator()(gss_ctx_id_t context) const noexcept {
  OM_uint32 ignored = 0;
  gss().delete_sec_context(&ignored, &context, nullptr);
}

gss_OID gss_kerberos_mechanism() {
  static gss_OID_desc oid = gss_oid_of(security::kerberos_oid);
  return &oid;
}

gss_buffer_desc gss_input(std::string_view bytes) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the library does not modify its input.
  return {bytes.size(), const_cast<char*>(bytes.data())};
}

std::string take_gss_output(gss_buffer_desc& output) {
  if (output.value == nullptr) return {};
  std::string bytes(static_cast<const char*>(output.value), output.length);
  OM_uint32 ignored = 0;
  gss().release_buffer(&ignored, &output);
  return bytes;
}

error gss_failure(OM_uint32 major_status, OM_uint32 minor_status) {
  const auto code = static_cast<krb5_error_code>(minor_status);
  const bool is_retriable =
      code == KRB5KRB_AP_ERR_REPEAT || code == KRB5KRB_AP_ERR_TKT_NYV || code == KRB5KDC_ERR_CLIENT_NOTYET;
  // The library maps a minor status of 0 to a small number of its own, whose text is "Success".
  auto text = minor_status == 0 ? std::string() : gss_status_text(minor_status, GSS_C_MECH_CODE);
  if (text.empty() || text == "Success") text = gss_status_text(major_status, GSS_C_GSS_CODE);
  return fail(is_retriable ? errc::busy : errc::invalid_argument, std::move(text));
}

result<unique_gss_name> import_gss_principal(std::string_view principal) {
  OM_uint32 detail = 0;
  auto input = gss_input(principal);
  auto type = gss_oid_of(principal_name_oid);
  gss_name_t name = nullptr;
  const auto status = gss().import_name(&detail, &input, &type, &name);
  if (status != GSS_S_COMPLETE) return gss_failure(status, detail);
  return unique_gss_name(name);
}

std::string display_gss_name(gss_name_t name) {
  OM_uint32 ignored = 0;
  gss_buffer_desc text{};
  gss().display_name(&ignored, name, &text, nullptr);
  return take_gss_output(text);
}

result<unique_gss_credential> acquire_gss_credential(gss_cred_usage_t usage,
                                                     std::vector<gss_key_value_element_desc> store) {
  OM_uint32 detail = 0;
  gss_OID_set_desc mechanisms{1, gss_kerberos_mechanism()};
  const gss_key_value_set_desc entries{static_cast<OM_uint32>(store.size()), store.data()};
  gss_cred_id_t credential = nullptr;
  const auto status = gss().acquire_cred_from(&detail, nullptr, GSS_C_INDEFINITE, &mechanisms, usage,
                                              store.empty() ? nullptr : &entries, &credential, nullptr, nullptr);
  if (status != GSS_S_COMPLETE) return gss_failure(status, detail);
  return unique_gss_credential(credential);
}

std::unique_ptr<security::gss_context> established_gss_context(unique_gss_context context) {
  return std::make_unique<mit_gss_context>(std::move(context));
}

}  // namespace jackdaw::net
