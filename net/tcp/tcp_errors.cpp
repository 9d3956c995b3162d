// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_errors.hpp"

#include <absl/strings/str_cat.h>
#include <asio/error.hpp>
#include <sys/resource.h>

namespace atomix::net {

absl::Status dial_error(const std::error_code& error, const std::string& place) {
  if (error == asio::error::connection_refused) {
    return absl::UnavailableError(
        absl::StrCat(
            "Connection refused by ",
            place,
            ": no program listens there. Is it running, and is this its address?"));
  }
  if (error == asio::error::timed_out) {
    return absl::DeadlineExceededError(
        absl::StrCat(
            "No connection to ",
            place,
            " in time: is the machine up, and does a firewall drop packets?"));
  }
  if (error == asio::error::no_descriptors) {
    return absl::UnavailableError(
        absl::StrCat(
            "No connection to ",
            place,
            ": this process has too many open files; raise its limit (ulimit -n)."));
  }
  return absl::UnavailableError(
      absl::StrCat(
          "No connection to ",
          place,
          ": ",
          error.message(),
          "; check the address and the network."));
}

absl::Status handshake_timeout_error(const std::string& place) {
  return absl::DeadlineExceededError(
      absl::StrCat(
          place,
          " accepts connections but does not answer the TLS handshake: it is stopped or "
          "overloaded."));
}

absl::Status lookup_error(const std::error_code& error, const std::string& place) {
  return absl::UnavailableError(
      absl::StrCat(
          "The name in ",
          place,
          " cannot be looked up: ",
          error.message(),
          "; check it and the DNS."));
}

absl::Status stream_error(const std::error_code& error, const std::string& place) {
  if (error == asio::error::eof) {
    return absl::UnavailableError(
        absl::StrCat(
            "The connection was closed by ",
            place,
            ": the process stopped or refused the connection."));
  }
  if (error == asio::error::connection_reset || error == asio::error::broken_pipe) {
    return absl::UnavailableError(
        absl::StrCat("The connection was reset by ", place, ": the process there ended."));
  }
  return absl::UnavailableError(
      absl::StrCat(
          "The connection with ", place, " broke: ", error.message(), "; check the network."));
}

absl::Status listen_error(const std::error_code& error, const address& local) {
  const std::string start = absl::StrCat("Cannot listen on ", local.to_string(), ": ");
  if (error == asio::error::address_in_use) {
    return absl::AlreadyExistsError(
        absl::StrCat(
            start,
            "the port is in use; stop the other process or choose another port in --cluster or "
            "--listen."));
  }
  if (error == asio::error::access_denied) {
    return absl::InvalidArgumentError(
        absl::StrCat(
            start,
            "ports below 1024 need privileges; choose a higher one in --cluster or --listen."));
  }
  if (error == asio::error::no_descriptors) return accept_error(error);
  return absl::InvalidArgumentError(
      absl::StrCat(
          start,
          error.message(),
          "; if the member's address is not one of this machine (NAT, a container), say where to "
          "listen "
          "instead: --listen 0.0.0.0:",
          local.port,
          "."));
}

absl::Status accept_error(const std::error_code& error) {
  if (error != asio::error::no_descriptors) {
    return absl::ResourceExhaustedError(
        absl::StrCat(
            "No connection can be accepted for now: ",
            error.message(),
            "; this machine lacks memory or open files for it."));
  }
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return absl::ResourceExhaustedError(
      absl::StrCat(
          "No connection can be accepted for now: this process may have ",
          limit.rlim_cur,
          " open files and has none left for it. Raise the limit (ulimit -n, or LimitNOFILE= in "
          "its "
          "systemd unit) and start it again."));
}

}  // namespace atomix::net
