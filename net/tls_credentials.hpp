// SPDX-License-Identifier: Apache-2.0
/// \file Certificate, key, authorities and revocation lists of one process, kept up to date.
#pragma once

#include "net/tls_options.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <openssl/types.h>

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::net {

/// Thread-safe.
class tls_credentials {
 public:
  /// One version of the files.
  struct loaded {
    std::shared_ptr<SSL_CTX> context;
    std::string name;               ///< the certificate's common name
    std::int64_t expires_s = 0;     ///< since 1970
    std::int64_t ca_expires_s = 0;  ///< of the authority that expires first
    bool is_stale = false;          ///< the files have changed, and cannot be used
  };

  /// Null if TLS is off. The certificate must have `name`, unless that is empty.
  /// Errors: invalid_argument – which file is wrong, and why.
  [[nodiscard]] static absl::StatusOr<std::shared_ptr<tls_credentials>> open(
      const tls_options& options, const std::string& name = {});

  [[nodiscard]] tls_mode mode() const { return options_.mode.value_or(tls_mode::require); }
  [[nodiscard]] loaded current() const;
  /// Reads the files if they have changed; false if they have not.
  /// Errors: as `open`, once for each change. The old files stay in use.
  [[nodiscard]] absl::StatusOr<bool> refresh();
  /// Whether the present lists revoke the certificate of the other side.
  [[nodiscard]] bool has_revoked(const SSL& connection) const;
  /// Makes the context of an HTTPS server follow these files. Client certificates are checked, but
  /// optional. Requires: this object outlives `server`.
  void serve(SSL_CTX& server);

 private:
  tls_credentials() = default;

  tls_options options_;
  mutable std::mutex mutex_;
  loaded current_;
  std::string stamp_;  // of the files when they were read last
};

/// The common name of the other side's verified certificate; empty if there is none.
[[nodiscard]] std::string peer_name(const SSL& connection);
/// Takes OpenSSL's errors of this thread, and returns the first one in words.
[[nodiscard]] std::string take_tls_error();

}  // namespace atomix::net
