// SPDX-License-Identifier: Apache-2.0
#include "server/shared_options.hpp"

#include "command_line/strict_arguments.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace atomix::server {

void add_tls(CLI::App& app, tls_options& into) {
  const auto file =
      [&app](const char* flag, const char* variable, std::string& path, const char* what) {
        app.add_option(flag, path, what)->type_name("FILE")->envname(variable);
      };
  file("--tls-cert", "ATOMIX_TLS_CERT", into.certificate, "Own certificate, PEM; turns TLS on");
  file("--tls-key", "ATOMIX_TLS_KEY", into.key, "Its private key");
  file("--tls-ca", "ATOMIX_TLS_CA", into.ca, "Certificate authorities to trust");
  file("--tls-crl", "ATOMIX_TLS_CRL", into.crl, "Their revocation lists");
  add_choice<std::optional<tls_mode>>(
      app,
      "--tls",
      into.mode,
      {{"require", tls_mode::require}, {"allow", tls_mode::allow}},
      "With --tls-cert: require (the default), or allow connections without TLS too")
      ->type_name("MODE")
      ->envname("ATOMIX_TLS");
}

CLI::Option* add_kind(CLI::App& app, const std::string& name, member_kind& into) {
  std::vector<std::pair<std::string, member_kind>> kinds;
  for (const auto kind : {member_kind::active, member_kind::passive, member_kind::reserve})
    kinds.emplace_back(to_string(kind), kind);
  const char* const help =
      "active: votes; passive: has all data and serves reads; reserve: only waits";
  return add_choice(app, name, into, kinds, help)->type_name("KIND");
}

}  // namespace atomix::server
