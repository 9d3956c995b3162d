// SPDX-License-Identifier: Apache-2.0
#include "net/tls_credentials.hpp"

#include <absl/strings/str_cat.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <limits>
#include <utility>

namespace atomix::net {
namespace {

// Empty if there are several, or it has a zero byte: such a name could be read in two ways.
std::string common_name(const X509* certificate) {
  if (certificate == nullptr) return {};
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return {};
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  const std::string name(text, text + std::max(size, 0));
  OPENSSL_free(text);
  return name.find('\0') == std::string::npos ? name : std::string{};
}

std::int64_t expiry_of(const X509* certificate) {
  std::tm when{};
  ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &when);
  return ::timegm(&when);
}

// An outdated list still revokes what it names, but must not lock everybody out.
int verify_step(int is_valid, X509_STORE_CTX* chain) {
  const int error = X509_STORE_CTX_get_error(chain);
  if (error != X509_V_ERR_UNABLE_TO_GET_CRL && error != X509_V_ERR_CRL_HAS_EXPIRED
      && error != X509_V_ERR_CRL_NOT_YET_VALID)
    return is_valid;
  X509_STORE_CTX_set_error(chain, X509_V_OK);
  return 1;
}

// One of X509_V_*.
int verify_chain(const SSL_CTX* context, X509* certificate, STACK_OF(X509) * intermediates) {
  const std::shared_ptr<X509_STORE_CTX> chain{X509_STORE_CTX_new(), X509_STORE_CTX_free};
  X509_STORE_CTX_init(chain.get(), SSL_CTX_get_cert_store(context), certificate, intermediates);
  X509_STORE_CTX_set_verify_cb(chain.get(), verify_step);
  X509_verify_cert(chain.get());
  ERR_clear_error();
  return X509_STORE_CTX_get_error(chain.get());
}

void set_policy(SSL_CTX* context) {
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_ciphersuites(
      context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  // A resumed session would skip the check of its certificate.
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
}

absl::Status bad_file(const char* what, const std::string& path, const std::string& why) {
  return absl::InvalidArgumentError(
      absl::StrCat("the TLS ", what, " '", path, "' cannot be used: ", why));
}

absl::Status read_files(SSL_CTX* context, const tls_options& o) {
  const auto unreadable = [](const char* what, const std::string& path, const char* expected) {
    return bad_file(what, path, absl::StrCat(take_tls_error(), ". Expected is ", expected));
  };
  if (SSL_CTX_use_certificate_chain_file(context, o.certificate.c_str()) != 1)
    return unreadable("certificate", o.certificate, "a PEM file");
  if (SSL_CTX_use_PrivateKey_file(context, o.key.c_str(), SSL_FILETYPE_PEM) != 1
      || SSL_CTX_check_private_key(context) != 1)
    return unreadable("key", o.key, "the certificate's key, as PEM without a passphrase");
  X509_STORE* const store = SSL_CTX_get_cert_store(context);
  X509_LOOKUP* const files = X509_STORE_add_lookup(store, X509_LOOKUP_file());
  if (X509_load_cert_file(files, o.ca.c_str(), X509_FILETYPE_PEM) < 1)
    return unreadable("CA", o.ca, "a PEM file");
  if (o.crl.empty()) return absl::OkStatus();
  if (X509_load_crl_file(files, o.crl.c_str(), X509_FILETYPE_PEM) < 1)
    return unreadable("revocation list", o.crl, "a PEM file");
  X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
  return absl::OkStatus();
}

std::int64_t first_ca_expiry(const SSL_CTX* context) {
  std::int64_t first = std::numeric_limits<std::int64_t>::max();
  auto* const all = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context));
  for (int i = 0; i < sk_X509_OBJECT_num(all); ++i) {
    if (const X509* const authority = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i)))
      first = std::min(first, expiry_of(authority));
  }
  return first;
}

absl::StatusOr<tls_credentials::loaded> load_files(const tls_options& o, const std::string& name) {
  ERR_clear_error();
  const std::shared_ptr<SSL_CTX> context{SSL_CTX_new(TLS_method()), SSL_CTX_free};
  set_policy(context.get());
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, verify_step);
  if (auto s = read_files(context.get(), o); !s.ok()) return s;
  X509* const own = SSL_CTX_get0_certificate(context.get());
  tls_credentials::loaded made{
      context, common_name(own), expiry_of(own), first_ca_expiry(context.get())};
  if (made.name.empty())
    return bad_file("certificate", o.certificate, "it needs exactly one common name (CN)");
  if (name.empty()) return made;
  if (made.name != name) {
    return bad_file(
        "certificate",
        o.certificate,
        absl::StrCat("its common name is '", made.name, "', not '", name, "'"));
  }
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(context.get(), static_cast<void*>(&intermediates));
  const int verdict = verify_chain(context.get(), own, intermediates);
  // A list that revokes this process must still take effect for the others.
  if (verdict == X509_V_OK || verdict == X509_V_ERR_CERT_REVOKED) return made;
  return bad_file(
      "certificate",
      o.certificate,
      absl::StrCat(X509_verify_cert_error_string(verdict), " (checked against '", o.ca, "')"));
}

std::string stamp_of(const tls_options& o) {
  std::string stamp;
  for (const std::string* path : {&o.certificate, &o.key, &o.ca, &o.crl}) {
    struct stat file {};
    ::stat(path->c_str(), &file);
    absl::StrAppend(
        &stamp,
        file.st_ino,
        " ",
        file.st_size,
        " ",
        file.st_ctim.tv_sec,
        ".",
        file.st_ctim.tv_nsec,
        " ");
  }
  return stamp;
}

}  // namespace

absl::StatusOr<std::shared_ptr<tls_credentials>> tls_credentials::open(
    const tls_options& options, const std::string& name) {
  if (!options.is_on()) return std::shared_ptr<tls_credentials>{};
  if (options.certificate.empty() || options.key.empty() || options.ca.empty()) {
    return absl::InvalidArgumentError(
        "TLS needs a certificate, its key and a CA: --tls-cert, --tls-key, --tls-ca");
  }
  std::shared_ptr<tls_credentials> made{new tls_credentials};
  made->options_ = options;
  made->current_.name = name;
  if (const auto first = made->refresh(); !first.ok()) return first.status();
  return made;
}

tls_credentials::loaded tls_credentials::current() const {
  const std::lock_guard lock{mutex_};
  return current_;
}

absl::StatusOr<bool> tls_credentials::refresh() {
  const std::lock_guard lock{mutex_};
  const std::string stamp = stamp_of(options_);
  const bool has_changed = std::exchange(stamp_, stamp) != stamp;
  // Bad files are tried again: a certificate may not have been valid yet.
  if (!has_changed && !current_.is_stale) return false;
  auto next = load_files(options_, current_.name);
  if (next.ok()) {
    current_ = *std::move(next);
    return true;
  }
  current_.is_stale = true;
  if (has_changed) return next.status();
  return false;
}

bool tls_credentials::has_revoked(const SSL& connection) const {
  X509* const other = SSL_get0_peer_certificate(&connection);
  return !options_.crl.empty() && other != nullptr
         && verify_chain(current().context.get(), other, SSL_get_peer_cert_chain(&connection))
                == X509_V_ERR_CERT_REVOKED;
}

void tls_credentials::serve(SSL_CTX& server) {
  set_policy(&server);
  SSL_CTX_set_verify(&server, SSL_VERIFY_PEER, verify_step);
  const auto on_hello = [](SSL* connection, int*, void* argument) {
    auto* const self = static_cast<tls_credentials*>(argument);
    self->refresh().IgnoreError();
    SSL_set_SSL_CTX(connection, self->current().context.get());
    return SSL_CLIENT_HELLO_SUCCESS;
  };
  SSL_CTX_set_client_hello_cb(&server, on_hello, this);
}

std::string peer_name(const SSL& connection) {
  return common_name(SSL_get0_peer_certificate(&connection));
}

std::string take_tls_error() {
  const unsigned long error = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(error) == ERR_LIB_SYS) return std::strerror(ERR_GET_REASON(error));
  const char* const reason = ERR_reason_error_string(error);
  return reason != nullptr ? reason : "unknown error";
}

}  // namespace atomix::net
