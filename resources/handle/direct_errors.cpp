// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/direct_errors.hpp"

#include "resources/handle/consistency.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/string_view.h>

namespace atomix::resources {
namespace {

constexpr absl::string_view service_mark = "error of service";

bool is_refusal_of_request(const absl::Status& status) {
  const absl::Status plain{status.code(), status.message()};
  return plain == no_such_service() || plain == too_many_requests() || plain == sender_denied()
         || plain == rules_unknown();
}

}  // namespace

absl::Status no_such_service() {
  return absl::NotFoundError("this client does not consume the topic any more");
}

absl::Status too_many_requests() {
  return absl::ResourceExhaustedError("the consumer has too many requests");
}

absl::Status sender_denied() {
  return absl::PermissionDeniedError(
      "permission denied: sender and consumer need the level 'write' for the bus (see atomix "
      "access --help)");
}

absl::Status rules_unknown() {
  return absl::UnavailableError("the consumer cannot ask the cluster for the access rules");
}

absl::Status error_of_service(const absl::Status& returned) {
  // A service may pass on the refusal of a request that it made itself.
  const char* const prefix = is_refusal_of_request(returned) ? "The consumer answered: " : "";
  absl::Status error{returned.code(), absl::StrCat(prefix, returned.message())};
  const bool is_thrown =
      absl::IsInternal(error) && absl::StartsWith(error.message(), "A consumer threw ");
  error = unknown_outcome(error);
  // The mark shares the existing payload, because Abseil prints several payloads in an order that
  // differs between runs.
  if (!is_thrown) error.SetPayload(unknown_outcome_payload, absl::Cord(service_mark));
  return error;
}

absl::Status error_of_peer(const absl::Status& received) {
  return is_refusal_of_request(received) ? received : error_of_service(received);
}

bool is_error_of_service(const absl::Status& status) {
  return status.GetPayload(unknown_outcome_payload) == absl::Cord(service_mark);
}

}  // namespace atomix::resources
