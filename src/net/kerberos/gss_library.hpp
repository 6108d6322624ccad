// The functions of MIT Kerberos, and owners for its handles. Nothing links against the library: a process that does
// not use Kerberos does not need it.
#pragma once

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <krb5.h>

#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/kerberos.hpp"

namespace jackdaw::net {

// To use another function, add a member here and a line to bind_gss_functions().
struct gss_library {
  decltype(&::gss_accept_sec_context) accept_sec_context = nullptr;
  decltype(&::gss_acquire_cred_from) acquire_cred_from = nullptr;
  decltype(&::gss_delete_sec_context) delete_sec_context = nullptr;
  decltype(&::gss_display_name) display_name = nullptr;
  decltype(&::gss_display_status) display_status = nullptr;
  decltype(&::gss_import_name) import_name = nullptr;
  decltype(&::gss_init_sec_context) init_sec_context = nullptr;
  decltype(&::gss_inquire_context) inquire_context = nullptr;
  decltype(&::gss_release_buffer) release_buffer = nullptr;
  decltype(&::gss_release_cred) release_cred = nullptr;
  decltype(&::gss_release_name) release_name = nullptr;
  decltype(&::gss_unwrap) unwrap = nullptr;
  decltype(&::gss_wrap) wrap = nullptr;
  decltype(&::krb5_free_context) free_context = nullptr;
  decltype(&::krb5_free_default_realm) free_default_realm = nullptr;
  decltype(&::krb5_get_default_realm) get_default_realm = nullptr;
  decltype(&::krb5_init_context) init_context = nullptr;
  // For keytabs.
  decltype(&::krb5_free_keytab_entry_contents) free_keytab_entry_contents = nullptr;
  decltype(&::krb5_kt_add_entry) kt_add_entry = nullptr;
  decltype(&::krb5_kt_end_seq_get) kt_end_seq_get = nullptr;
  decltype(&::krb5_kt_next_entry) kt_next_entry = nullptr;
  decltype(&::krb5_kt_start_seq_get) kt_start_seq_get = nullptr;
  decltype(&::krb5_principal_compare) principal_compare = nullptr;
  // For clients.
  decltype(&::krb5_build_principal) build_principal = nullptr;
  decltype(&::krb5_cc_close) cc_close = nullptr;
  decltype(&::krb5_cc_default) cc_default = nullptr;
  decltype(&::krb5_cc_destroy) cc_destroy = nullptr;
  decltype(&::krb5_cc_get_name) cc_get_name = nullptr;
  decltype(&::krb5_cc_get_principal) cc_get_principal = nullptr;
  decltype(&::krb5_cc_initialize) cc_initialize = nullptr;
  decltype(&::krb5_cc_new_unique) cc_new_unique = nullptr;
  decltype(&::krb5_cc_resolve) cc_resolve = nullptr;
  decltype(&::krb5_cc_store_cred) cc_store_cred = nullptr;
  decltype(&::krb5_free_cred_contents) free_cred_contents = nullptr;
  decltype(&::krb5_free_creds) free_creds = nullptr;
  decltype(&::krb5_free_error_message) free_error_message = nullptr;
  decltype(&::krb5_free_host_realm) free_host_realm = nullptr;
  decltype(&::krb5_free_principal) free_principal = nullptr;
  decltype(&::krb5_free_unparsed_name) free_unparsed_name = nullptr;
  decltype(&::krb5_get_credentials) get_credentials = nullptr;
  decltype(&::krb5_get_error_message) get_error_message = nullptr;
  decltype(&::krb5_get_host_realm) get_host_realm = nullptr;
  decltype(&::krb5_get_init_creds_keytab) get_init_creds_keytab = nullptr;
  decltype(&::krb5_get_init_creds_opt_alloc) get_init_creds_opt_alloc = nullptr;
  decltype(&::krb5_get_init_creds_opt_free) get_init_creds_opt_free = nullptr;
  decltype(&::krb5_get_init_creds_opt_set_pa) get_init_creds_opt_set_pa = nullptr;
  decltype(&::krb5_kt_close) kt_close = nullptr;
  decltype(&::krb5_kt_default) kt_default = nullptr;
  decltype(&::krb5_kt_resolve) kt_resolve = nullptr;
  decltype(&::krb5_parse_name) parse_name = nullptr;
  decltype(&::krb5_timeofday) timeofday = nullptr;
  decltype(&::krb5_unparse_name) unparse_name = nullptr;
};

// Loads the library once and never unloads it. Any thread. Everything below requires that this has succeeded.
result<void> load_gss_library();
const gss_library& gss();

struct gss_release {
  void operator()(gss_name_t name) const noexcept;
  void operator()(gss_cred_id_t credential) const noexcept;
  void operator()(gss_ctx_id_t context) const noexcept;
};
using unique_gss_name = std::unique_ptr<std::remove_pointer_t<gss_name_t>, gss_release>;
using unique_gss_credential = std::unique_ptr<std::remove_pointer_t<gss_cred_id_t>, gss_release>;
using unique_gss_context = std::unique_ptr<std::remove_pointer_t<gss_ctx_id_t>, gss_release>;

gss_OID gss_kerberos_mechanism();
// An input buffer that refers to `bytes`.
gss_buffer_desc gss_input(std::string_view bytes);
// Copies an output buffer and releases it.
std::string take_gss_output(gss_buffer_desc& output);
// Call it on the thread of the failed call, where the library keeps the details. The code is errc::busy for the errors
// that Kafka treats as retriable.
error gss_failure(OM_uint32 major_status, OM_uint32 minor_status);

// "kafka/host@REALM"; the realm is optional. Does no DNS lookup.
result<unique_gss_name> import_gss_principal(std::string_view principal);
// Empty on failure.
std::string display_gss_name(gss_name_t name);
// For the Kerberos mechanism only. The keys of `store` are keytab, client_keytab, ccache and rcache.
result<unique_gss_credential> acquire_gss_credential(gss_cred_usage_t usage,
                                                     std::vector<gss_key_value_element_desc> store);
std::unique_ptr<security::gss_context> established_gss_context(unique_gss_context context);

}  // namespace jackdaw::net
