// SPDX-License-Identifier: Apache-2.0
/// \file The errors of etcd's API. Clients compare their whole text.
#pragma once

#include <absl/status/status.h>

namespace atomix::server::etcd {

[[nodiscard]] inline absl::Status no_leader() {
  return absl::UnavailableError("etcdserver: no leader");
}
[[nodiscard]] inline absl::Status server_stopped() {
  return absl::UnavailableError("etcdserver: server stopped");
}
[[nodiscard]] inline absl::Status timed_out() {
  return absl::UnavailableError("etcdserver: request timed out");
}
[[nodiscard]] inline absl::Status too_many_requests() {
  return absl::ResourceExhaustedError("etcdserver: too many requests");
}
[[nodiscard]] inline absl::Status request_too_large() {
  return absl::InvalidArgumentError("etcdserver: request is too large");
}
[[nodiscard]] inline absl::Status invalid_token() {
  return absl::UnauthenticatedError("etcdserver: invalid auth token");
}
[[nodiscard]] inline absl::Status no_user_name() {
  return absl::InvalidArgumentError("etcdserver: user name is empty");
}

/// Translates an error of the store or of a session to etcd's. An error that etcd lacks keeps its
/// text.
[[nodiscard]] absl::Status translate(const absl::Status& error);
[[nodiscard]] int http_status_of(absl::StatusCode code);
/// Returns the HTTP reason phrase, such as "Service Unavailable".
[[nodiscard]] const char* http_phrase_of(absl::StatusCode code);

}  // namespace atomix::server::etcd
