// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_identity.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/str_cat.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <ctime>

namespace atomix::net {
namespace {

// Only a port that serves HTTP/2 marks its connections. gRPC clients insist on this answer.
void offer_http(SSL_CTX* context) {
  const auto choose =
      [](SSL* connection, auto** chosen, auto* size, auto* offered, unsigned offered_size, void*) {
        static constexpr unsigned char own[] = "\x02h2\x08http/1.1";
        unsigned char* found = nullptr;
        if (SSL_get_ex_data(connection, 0) == nullptr
            || SSL_select_next_proto(&found, size, own, sizeof own - 1, offered, offered_size)
                   != OPENSSL_NPN_NEGOTIATED)
          return SSL_TLSEXT_ERR_NOACK;
        *chosen = found;
        return SSL_TLSEXT_ERR_OK;
      };
  SSL_CTX_set_alpn_select_cb(context, choose, nullptr);
}

void set_policy(SSL_CTX* context) {
  offer_http(context);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_ciphersuites(
      context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  // A resumed session would skip the check of its certificate.
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  // An intermediate CA can be the anchor. Then the other CAs of its root are not trusted.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
}

absl::Status read_files(tls_identity& into, const tls_options& o) {
  SSL_CTX* const context = into.context.get();
  const auto expected = [](absl::string_view error, const char* what) {
    return absl::StrCat(error, ". Expected is ", what);
  };
  if (SSL_CTX_use_certificate_chain_file(context, o.certificate.c_str()) != 1)
    return unusable_file("certificate", o.certificate, expected(take_tls_error(), "a PEM file"));
  if (SSL_CTX_use_PrivateKey_file(context, o.key.c_str(), SSL_FILETYPE_PEM) != 1
      || SSL_CTX_check_private_key(context) != 1) {
    const char* const key = "the certificate's key, as PEM without a passphrase";
    return unusable_file("key", o.key, expected(take_tls_error(), key));
  }
  auto authorities = read_certificates(o.ca);
  if (!authorities.ok())
    return unusable_file("CA", o.ca, expected(authorities.status().message(), "a PEM file"));
  into.authorities = *std::move(authorities);
  for (const certificate& each : into.authorities)
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), each.get());
  return absl::OkStatus();
}

void verify_own_chain(tls_identity& own) {
  SSL_CTX* const context = own.context.get();
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&intermediates));
  const std::shared_ptr<X509_STORE_CTX> check{X509_STORE_CTX_new(), X509_STORE_CTX_free};
  X509_STORE_CTX_init(
      check.get(),
      SSL_CTX_get_cert_store(context),
      SSL_CTX_get0_certificate(context),
      intermediates);
  X509_verify_cert(check.get());
  ERR_clear_error();
  own.verdict = X509_STORE_CTX_get_error(check.get());
  own.chain = verified_chain(*check);
}

// OpenSSL would build the chain anew for each handshake, and send the root too. The other side has
// the root if it trusts it, and to parse a certificate costs it more than to check a signature.
void fix_sent_chain(const tls_identity& own) {
  SSL_CTX* const context = own.context.get();
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
  STACK_OF(X509)* from_file = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&from_file));
  if (from_file != nullptr) return;
  for (std::size_t i = 1; i < own.chain.size(); ++i) {
    X509* const issuer = own.chain[i].get();
    if (X509_self_signed(issuer, 0) != 1) SSL_CTX_add1_chain_cert(context, issuer);
  }
}

bool depends_on_time(int verdict) {
  return verdict == X509_V_ERR_CERT_HAS_EXPIRED || verdict == X509_V_ERR_CERT_NOT_YET_VALID;
}

}  // namespace

absl::Status unusable_file(const char* what, const std::string& path, absl::string_view why) {
  return permanent(
      absl::InvalidArgumentError(
          absl::StrCat("the TLS ", what, " '", path, "' cannot be used: ", why)));
}

absl::StatusOr<tls_identity> read_identity(const tls_options& files) {
  ERR_clear_error();
  tls_identity made;
  made.context = {SSL_CTX_new(TLS_method()), SSL_CTX_free};
  set_policy(made.context.get());
  if (auto s = read_files(made, files); !s.ok()) return s;
  verify_own_chain(made);
  fix_sent_chain(made);
  if (!made.chain.empty()) made.name = name_in(made.chain.front());
  if (!made.name.empty()) return made;
  return unusable_file(
      "certificate",
      files.certificate,
      "it needs exactly one common name (CN), or none and a URI or DNS name");
}

absl::Status check_chain(const tls_identity& own, const tls_options& files) {
  if (own.verdict == X509_V_OK) return absl::OkStatus();
  const absl::Status error = unusable_file(
      "certificate",
      files.certificate,
      absl::StrCat(
          X509_verify_cert_error_string(own.verdict), " (checked against '", files.ca, "')"));
  // The clock may be wrong at boot, or the renewal may be on its way.
  return depends_on_time(own.verdict) ? absl::Status{error.code(), error.message()} : error;
}

std::vector<std::string> defects_for_member(const certificates& chain, const std::string& host) {
  std::vector<std::string> defects;
  if (!allows(chain, certificate_purpose::server))
    defects.emplace_back("it is not for servers (key usage serverAuth)");
  if (!allows(chain, certificate_purpose::client))
    defects.emplace_back("it is not for clients (key usage clientAuth)");
  if (!host.empty() && !names_host(chain.front(), host))
    defects.push_back(absl::StrCat("it lacks the subject alternative name ", host));
  return defects;
}

absl::Status check_renewal(
    const tls_identity& present,
    const tls_identity& next,
    const tls_options& files,
    const std::string& host) {
  const auto unusable = [&files](const std::string& why) {
    return unusable_file("certificate", files.certificate, why);
  };
  if (next.name != present.name)
    return unusable(absl::StrCat("its name is '", next.name, "', not '", present.name, "'"));
  // A client's own CA need not be among those that it trusts.
  const bool was_verified = present.verdict == X509_V_OK || depends_on_time(present.verdict);
  if (was_verified || depends_on_time(next.verdict)) {
    if (auto ok = check_chain(next, files); !ok.ok()) return ok;
  }
  if (first_expiry_s({next.chain.front()}) < std::time(nullptr)) return unusable("it has expired");
  if (host.empty()) {
    const auto purpose = certificate_purpose::client;
    if (allows(next.chain, purpose) || !allows(present.chain, purpose)) return absl::OkStatus();
    return unusable("it is not for clients (key usage clientAuth)");
  }
  const std::vector<std::string> known = defects_for_member(present.chain, host);
  for (const std::string& defect : defects_for_member(next.chain, host))
    if (!std::ranges::contains(known, defect)) return unusable(defect);
  return absl::OkStatus();
}

}  // namespace atomix::net
