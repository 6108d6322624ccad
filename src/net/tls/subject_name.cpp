#include "jackdaw/net/subject_name.hpp"

#include <openssl/asn1.h>
#include <openssl/crypto.h>
#include <openssl/objects.h>
#include <openssl/x509.h>

#include <array>
#include <boost/algorithm/hex.hpp>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

namespace jackdaw::net {
namespace {

struct known_type {
  int id;
  std::string_view name;
};
// RFC 2253, 2.3. All others are written by their numbers.
constexpr known_type known_types[] = {{NID_commonName, "CN"},
                                      {NID_localityName, "L"},
                                      {NID_stateOrProvinceName, "ST"},
                                      {NID_organizationName, "O"},
                                      {NID_organizationalUnitName, "OU"},
                                      {NID_countryName, "C"},
                                      {NID_streetAddress, "STREET"},
                                      {NID_domainComponent, "DC"},
                                      {NID_userId, "UID"}};

// As Java's X500Principal writes it, since ACLs have its names: it escapes more than RFC 2253 asks for.
std::string escaped(std::string_view value) {
  const auto first = value.find_first_not_of(" \r");
  const auto last = value.find_last_not_of(" \r");
  std::string out;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const char c = value[i];
    if (c == '\0') {
      out += "\\00";
      continue;
    }
    if (i < first || i > last || std::string_view(",=+<>#;\"\\").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

std::string text_of(const ASN1_STRING* value) {
  unsigned char* utf8 = nullptr;
  const int size = ASN1_STRING_to_UTF8(&utf8, value);
  if (size < 0) return {};
  std::string out(reinterpret_cast<const char*>(utf8), static_cast<std::size_t>(size));
  OPENSSL_free(utf8);
  return out;
}

// "1.2.840.113549.1.9.1=#1603..." : the value as it is encoded.
std::string by_number(const ASN1_OBJECT* type, const ASN1_STRING* value) {
  std::array<char, 128> number{};
  OBJ_obj2txt(number.data(), static_cast<int>(number.size()), type, 1);
  std::string out = std::string(number.data()) + "=#";
  unsigned char* bytes = nullptr;
  const int size = i2d_ASN1_PRINTABLE(value, &bytes);
  if (size > 0) boost::algorithm::hex_lower(bytes, bytes + size, std::back_inserter(out));
  OPENSSL_free(bytes);
  return out;
}

std::string part_of(const X509_NAME_ENTRY* entry) {
  const auto* type = X509_NAME_ENTRY_get_object(entry);
  const auto* value = X509_NAME_ENTRY_get_data(entry);
  const int id = OBJ_obj2nid(type);
  for (const auto& known : known_types) {
    if (known.id == id) return std::string(known.name) + '=' + escaped(text_of(value));
  }
  return by_number(type, value);
}

}  // namespace

std::string subject_of(const X509& certificate) {
  const auto* name = X509_get_subject_name(&certificate);
  std::vector<std::string> sets;
  int last_set = -1;
  for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
    const auto* entry = X509_NAME_get_entry(name, i);
    if (std::exchange(last_set, X509_NAME_ENTRY_set(entry)) == X509_NAME_ENTRY_set(entry)) {
      sets.back() += '+' + part_of(entry);
    } else {
      sets.push_back(part_of(entry));
    }
  }
  // The last set comes first; the parts of one set keep their order.
  std::string out;
  for (auto set = sets.rbegin(); set != sets.rend(); ++set) out += (out.empty() ? "" : ",") + *set;
  return out;
}

}  // namespace jackdaw::net
