// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/cert_authority.hpp"

#include "net/tls/certificate.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <utility>

namespace atomix::tools {
namespace {

using private_key = std::shared_ptr<EVP_PKEY>;
using extension_list = std::vector<std::pair<int, std::string>>;

absl::Status openssl_failure() {
  return absl::InternalError(
      absl::StrCat("OpenSSL cannot make a certificate: ", net::take_tls_error(), "."));
}

// Browsers, which open the dashboard, accept this curve but not Ed25519.
private_key new_private_key() {
  return {EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free};
}

// Returns null if OpenSSL fails.
net::certificate unsigned_certificate(const std::string& name, EVP_PKEY* key, int days) {
  constexpr int serial_bits = 127;
  const net::certificate made{X509_new(), X509_free};
  const std::shared_ptr<BIGNUM> serial{BN_new(), BN_free};
  const auto* const text = reinterpret_cast<const unsigned char*>(name.c_str());
  // It is valid from yesterday, because the clock of another host may be behind.
  const bool is_made =
      made && serial && key != nullptr && X509_set_version(made.get(), X509_VERSION_3) == 1
      && BN_rand(serial.get(), serial_bits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1
      && BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(made.get())) != nullptr
      && X509_time_adj_ex(X509_getm_notBefore(made.get()), -1, 0, nullptr) != nullptr
      && X509_time_adj_ex(X509_getm_notAfter(made.get()), days, 0, nullptr) != nullptr
      && X509_NAME_add_entry_by_NID(
             X509_get_subject_name(made.get()), NID_commonName, MBSTRING_UTF8, text, -1, -1, 0)
             == 1
      && X509_set_pubkey(made.get(), key) == 1;
  return is_made ? made : nullptr;
}

bool sign_certificate(
    X509* subject, const extension_list& extensions, X509* issuer, EVP_PKEY* key) {
  if (X509_set_issuer_name(subject, X509_get_subject_name(issuer)) != 1) return false;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, subject, nullptr, nullptr, 0);
  for (const auto& [id, value] : extensions) {
    const std::shared_ptr<X509_EXTENSION> extension{
        X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()), X509_EXTENSION_free};
    if (!extension || X509_add_ext(subject, extension.get(), -1) != 1) return false;
  }
  const bool has_own_digest =
      EVP_PKEY_is_a(key, "ED25519") == 1 || EVP_PKEY_is_a(key, "ED448") == 1;
  return X509_sign(subject, key, has_own_digest ? nullptr : EVP_sha256()) > 0;
}

std::string take_text(BIO* from) {
  std::string text(BIO_ctrl_pending(from), '\0');
  BIO_read(from, text.data(), static_cast<int>(text.size()));
  return text;
}

absl::StatusOr<issued_certificate> as_pem(const net::certificate& holder, const private_key& key) {
  const std::shared_ptr<BIO> out{BIO_new(BIO_s_mem()), BIO_free};
  issued_certificate files;
  if (!out || PEM_write_bio_X509(out.get(), holder.get()) != 1) return openssl_failure();
  files.certificate = take_text(out.get());
  if (PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return openssl_failure();
  files.key = take_text(out.get());
  files.expires_s = net::first_expiry_s({holder});
  return files;
}

absl::Status unusable_file(const std::string& path, absl::string_view why) {
  return absl::FailedPreconditionError(absl::StrCat("Cannot use ", path, ": ", why, "."));
}

}  // namespace

absl::StatusOr<cert_authority> cert_authority::create(int days) {
  std::string random(4, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(random.data()), static_cast<int>(random.size()))
      != 1)
    return openssl_failure();
  cert_authority made;
  made.key_ = new_private_key();
  made.certificate_ =
      unsigned_certificate("Atomix CA " + absl::BytesToHexString(random), made.key_.get(), days);
  const extension_list extensions{
      {NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
      {NID_key_usage, "critical,keyCertSign,cRLSign"},
      {NID_subject_key_identifier, "hash"}};
  X509* const own = made.certificate_.get();
  if (own == nullptr || !sign_certificate(own, extensions, own, made.key_.get()))
    return openssl_failure();
  return made;
}

absl::StatusOr<cert_authority> cert_authority::load(
    const std::string& certificate_path, const std::string& key_path) {
  const auto chain = net::read_certificates(certificate_path);
  if (!chain.ok()) return unusable_file(certificate_path, chain.status().message());
  const std::shared_ptr<BIO> file{BIO_new_file(key_path.c_str(), "re"), BIO_free};
  if (!file) return unusable_file(key_path, net::take_tls_error());
  const auto no_passphrase = [](char*, int, int, void*) {
    return -1;
  };
  cert_authority found;
  found.key_ = {
      PEM_read_bio_PrivateKey(file.get(), nullptr, no_passphrase, nullptr), EVP_PKEY_free};
  if (!found.key_) return unusable_file(key_path, "it is no key in PEM, or it has a passphrase");
  // While the CA is being changed, the file holds both the old and the new one.
  for (const net::certificate& each : *chain) {
    if (X509_check_ca(each.get()) == 0 || X509_check_private_key(each.get(), found.key_.get()) != 1)
      continue;
    if (X509_cmp_current_time(X509_get0_notAfter(each.get())) <= 0) {
      return unusable_file(
          certificate_path, "it has expired. Create a new CA in another directory");
    }
    found.certificate_ = each;
    return found;
  }
  return unusable_file(certificate_path, absl::StrCat("it holds no CA with the key ", key_path));
}

absl::StatusOr<issued_certificate> cert_authority::own_files() const {
  return as_pem(certificate_, key_);
}

absl::StatusOr<issued_certificate> cert_authority::issue(
    const std::string& name, const std::vector<std::string>& hosts, int days) const {
  const private_key key = new_private_key();
  const net::certificate made = unsigned_certificate(name, key.get(), days);
  if (!made) return openssl_failure();
  const ASN1_TIME* const latest = X509_get0_notAfter(certificate_.get());
  if (ASN1_TIME_compare(X509_get0_notAfter(made.get()), latest) > 0
      && X509_set1_notAfter(made.get(), latest) != 1)
    return openssl_failure();
  extension_list extensions{
      {NID_basic_constraints, "critical,CA:FALSE"},
      {NID_key_usage, "critical,digitalSignature"},
      {NID_ext_key_usage, hosts.empty() ? "clientAuth" : "serverAuth,clientAuth"},
      {NID_subject_key_identifier, "hash"},
      {NID_authority_key_identifier, "keyid,issuer"}};
  const auto with_kind = [](std::string* out, const std::string& host) {
    absl::StrAppend(out, net::is_ip_address(host) ? "IP:" : "DNS:", host);
  };
  if (!hosts.empty())
    extensions.emplace_back(NID_subject_alt_name, absl::StrJoin(hosts, ",", with_kind));
  if (!sign_certificate(made.get(), extensions, certificate_.get(), key_.get()))
    return openssl_failure();
  return as_pem(made, key);
}

}  // namespace atomix::tools
