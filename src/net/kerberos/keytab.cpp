#include "keytab.hpp"

#include <atomic>
#include <cstdint>

namespace jackdaw::net {

krb5_error_code open_keytab(krb5_context context, const std::string& path, krb5_keytab& keytab) {
  return path.empty() ? gss().kt_default(context, &keytab)
                      : gss().kt_resolve(context, ("FILE:" + path).c_str(), &keytab);
}

krb5_error_code for_each_key(krb5_context context, krb5_keytab keytab, krb5_const_principal principal,
                             const std::function<krb5_error_code(krb5_keytab_entry&)>& visit) {
  krb5_kt_cursor cursor = nullptr;
  auto code = gss().kt_start_seq_get(context, keytab, &cursor);
  if (code != 0) return code;
  krb5_keytab_entry entry{};
  while (code == 0 && (code = gss().kt_next_entry(context, keytab, &entry, &cursor)) == 0) {
    if (gss().principal_compare(context, entry.principal, principal) != 0) code = visit(entry);
    gss().free_keytab_entry_contents(context, &entry);
  }
  gss().kt_end_seq_get(context, keytab, &cursor);
  return code == KRB5_KT_END ? 0 : code;
}

principal_keytab::~principal_keytab() {
  if (context_ == nullptr) return;
  if (copy_ != nullptr) gss().kt_close(context_, copy_);
  if (source_ != nullptr) gss().kt_close(context_, source_);
  if (principal_ != nullptr) gss().free_principal(context_, principal_);
  gss().free_context(context_);
}

result<std::string> principal_keytab::load(const std::string& path, const std::string& principal) {
  // The names of memory keytabs are shared by the whole process.
  static std::atomic<std::uint64_t> copies{0};
  auto name = "MEMORY:jackdaw-" + std::to_string(++copies);
  auto code = gss().init_context(&context_);
  if (code != 0) return fail(errc::invalid_argument, "invalid Kerberos configuration: run klist to see the cause");
  code = gss().parse_name(context_, principal.c_str(), &principal_);
  if (code == 0) code = open_keytab(context_, path, source_);
  if (code == 0) code = gss().kt_resolve(context_, name.c_str(), &copy_);
  bool has_key = false;
  const auto copy = [&](krb5_keytab_entry& entry) {
    has_key = true;
    return gss().kt_add_entry(context_, copy_, &entry);
  };
  if (code == 0) code = for_each_key(context_, source_, principal_, copy);
  if (code == 0 && has_key) return name;
  const char* const message = gss().get_error_message(context_, code == 0 ? KRB5_KT_NOTFOUND : code);
  auto failure = fail(errc::invalid_argument, message);
  gss().free_error_message(context_, message);
  return failure;
}

}  // namespace jackdaw::net
