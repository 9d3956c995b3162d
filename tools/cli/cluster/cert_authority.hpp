// SPDX-License-Identifier: Apache-2.0
/// \file A certificate authority in memory, by OpenSSL.
#pragma once

#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

struct evp_pkey_st;
struct x509_st;

namespace atomix::tools {

struct issued_certificate {
  std::string certificate;     ///< PEM
  std::string key;             ///< PEM, without a passphrase
  std::int64_t expires_s = 0;  ///< seconds since 1970
};

class cert_authority {
 public:
  /// Makes a CA with a random name, so that it differs from the CA that it may replace.
  [[nodiscard]] static absl::StatusOr<cert_authority> create(int days);
  /// Errors: failed_precondition – the files cannot be read, or are not those of a valid CA.
  [[nodiscard]] static absl::StatusOr<cert_authority> load(
      const std::string& certificate_path, const std::string& key_path);

  [[nodiscard]] absl::StatusOr<issued_certificate> own_files() const;
  /// With `hosts`, the certificate is valid for a server there and for a client; without, only for
  /// a client. It expires with the CA at the latest.
  [[nodiscard]] absl::StatusOr<issued_certificate> issue(
      const std::string& name, const std::vector<std::string>& hosts, int days) const;

 private:
  std::shared_ptr<x509_st> certificate_;
  std::shared_ptr<evp_pkey_st> key_;
};

}  // namespace atomix::tools
