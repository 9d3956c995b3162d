// SPDX-License-Identifier: Apache-2.0
#include "net/tls/certificate.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <limits>

namespace atomix::net {
namespace {

certificates chain_from(const STACK_OF(X509) * stack) {
  certificates chain;
  for (int i = 0; i < sk_X509_num(stack); ++i) {
    X509* const each = sk_X509_value(stack, i);
    X509_up_ref(each);
    chain.emplace_back(each, X509_free);
  }
  return chain;
}

std::string name_from(const ASN1_STRING* encoded) {
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, encoded);
  const std::string name(text, text + std::max(size, 0));
  OPENSSL_free(text);
  return name.contains('\0') ? std::string{} : name;
}

std::string alternative_name(const X509* holder) {
  const std::shared_ptr<GENERAL_NAMES> names{
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(holder, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free};
  for (const int wanted : {GEN_URI, GEN_DNS}) {
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
      int kind = 0;
      const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &kind);
      if (kind == wanted) return name_from(static_cast<const ASN1_STRING*>(value));
    }
  }
  return {};
}

std::string name_of_holder(const X509* holder) {
  if (holder == nullptr) return {};
  const X509_NAME* const subject = X509_get_subject_name(holder);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0) return alternative_name(holder);
  if (X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return {};
  return name_from(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
}

}  // namespace

absl::StatusOr<certificates> read_certificates(const std::string& path) {
  ERR_clear_error();
  const std::shared_ptr<BIO> file{BIO_new_file(path.c_str(), "re"), BIO_free};
  if (!file) return absl::InvalidArgumentError(take_tls_error());
  certificates all;
  const auto no_passphrase = [](char*, int, int, void*) {
    return -1;
  };
  while (X509* const next = PEM_read_bio_X509_AUX(file.get(), nullptr, no_passphrase, nullptr))
    all.emplace_back(next, X509_free);
  if (all.empty()) return absl::InvalidArgumentError(take_tls_error());
  if (!take_end_of_pem()) return absl::InvalidArgumentError("it is damaged or incomplete");
  return all;
}

certificates verified_chain(const SSL& connection) {
  return chain_from(SSL_get0_verified_chain(&connection));
}

certificates verified_chain(const X509_STORE_CTX& verification) {
  return chain_from(X509_STORE_CTX_get0_chain(&verification));
}

std::string name_in(const certificate& holder) {
  return name_of_holder(holder.get());
}

std::string peer_name(const SSL& connection) {
  return name_of_holder(SSL_get0_peer_certificate(&connection));
}

std::int64_t first_expiry_s(const certificates& all) {
  std::int64_t first = std::numeric_limits<std::int64_t>::max();
  for (const certificate& each : all) {
    std::tm when{};
    ASN1_TIME_to_tm(X509_get0_notAfter(each.get()), &when);
    first = std::min<std::int64_t>(first, ::timegm(&when));
  }
  return first;
}

bool is_ip_address(const std::string& host) {
  const std::shared_ptr<ASN1_OCTET_STRING> number{
      a2i_IPADDRESS(host.c_str()), ASN1_OCTET_STRING_free};
  return number != nullptr;
}

bool names_host(const certificate& holder, const std::string& host) {
  if (is_ip_address(host)) return X509_check_ip_asc(holder.get(), host.c_str(), 0) == 1;
  constexpr unsigned flags = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT;
  const std::size_t size = host.size() - (host.ends_with('.') ? 1 : 0);
  return X509_check_host(holder.get(), host.c_str(), size, flags, nullptr) == 1;
}

bool allows(const certificates& chain, certificate_purpose purpose) {
  const int id =
      purpose == certificate_purpose::server ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT;
  return std::ranges::all_of(chain, [&](const certificate& each) {
    return X509_check_purpose(each.get(), id, each == chain.front() ? 0 : 1) > 0;
  });
}

std::string take_tls_error() {
  const unsigned long error = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(error) == ERR_LIB_SYS) return std::strerror(ERR_GET_REASON(error));
  const char* const reason = ERR_reason_error_string(error);
  return reason != nullptr ? reason : "unknown error";
}

bool take_end_of_pem() {
  const unsigned long error = ERR_peek_last_error();
  ERR_clear_error();
  return ERR_GET_LIB(error) == ERR_LIB_PEM && ERR_GET_REASON(error) == PEM_R_NO_START_LINE;
}

}  // namespace atomix::net
