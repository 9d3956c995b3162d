// SPDX-License-Identifier: Apache-2.0
/// \file Mutual TLS for clients and replicas: docs/operate/security.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace atomix {

namespace net {
class tls_credentials;
}  // namespace net

/// Whether a process with a certificate also accepts plain connections.
enum class tls_mode : std::uint8_t {
  require,  ///< connections without TLS are refused
  allow,    ///< TLS if the other side has it. Protects nothing: for turning TLS on step by step
};

/// Paths of PEM files. They are read again within a second after a change. All empty: no TLS.
struct tls_options {
  std::string certificate = {};  ///< with its chain; it gives this process its name
  std::string key = {};          ///< without a passphrase
  std::string ca = {};           ///< the authorities that the other side is checked against
  std::string crl = {};          ///< revocation lists; optional
  std::optional<tls_mode> mode = std::nullopt;  ///< not set: `require`, if there are files
  /// For replicas: a certificate with this name is valid for any member. Empty: each needs its own.
  std::string shared_name = {};
  /// Internal: the files, if they have been read already.
  std::shared_ptr<net::tls_credentials> loaded = nullptr;

  /// True if `mode` or any path is set. Does not check the files.
  [[nodiscard]] bool is_on() const {
    return mode || !certificate.empty() || !key.empty() || !ca.empty() || !crl.empty();
  }
};

}  // namespace atomix
