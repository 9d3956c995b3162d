// SPDX-License-Identifier: Apache-2.0
/// \file The errors in answers to direct requests. Either the other client refused the request, or
/// its service ran and failed. Only a code and a text are sent, so refusals have reserved texts.
#pragma once

#include <absl/status/status.h>

namespace atomix::resources {

// Refusals: no service has seen the request.
[[nodiscard]] absl::Status no_such_service();
[[nodiscard]] absl::Status too_many_requests();
[[nodiscard]] absl::Status sender_denied();
[[nodiscard]] absl::Status rules_unknown();

/// Returns the error to send for the error that a service returned. It never has the text of a
/// refusal.
/// Certainty: unknown.
[[nodiscard]] absl::Status error_of_service(const absl::Status& returned);
/// Classifies a received error as a refusal, or else as an `error_of_service`.
[[nodiscard]] absl::Status error_of_peer(const absl::Status& received);
/// Whether a service has returned this error. False for an exception that it threw.
[[nodiscard]] bool is_error_of_service(const absl::Status& status);

}  // namespace atomix::resources
