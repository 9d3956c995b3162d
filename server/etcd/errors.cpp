// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/errors.hpp"

#include "resources/store/remote.hpp"
#include "resources/store/requests.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace atomix::server::etcd {
namespace {

std::pair<int, const char*> http_answer_for(absl::StatusCode code) {
  using enum absl::StatusCode;
  switch (code) {
    case kOk:
      return {200, "OK"};
    case kInvalidArgument:
    case kFailedPrecondition:
    case kOutOfRange:
      return {400, "Bad Request"};
    case kUnauthenticated:
      return {401, "Unauthorized"};
    case kPermissionDenied:
      return {403, "Forbidden"};
    case kNotFound:
      return {404, "Not Found"};
    case kCancelled:
      return {408, "Request Timeout"};
    case kAlreadyExists:
    case kAborted:
      return {409, "Conflict"};
    case kResourceExhausted:
      return {429, "Too Many Requests"};
    case kUnimplemented:
      return {501, "Not Implemented"};
    case kUnavailable:
      return {503, "Service Unavailable"};
    case kDeadlineExceeded:
      return {504, "Gateway Timeout"};
    default:
      return {500, "Internal Server Error"};
  }
}

}  // namespace

absl::Status translate(const absl::Status& error) {
  using enum resources::store::refusal;
  constexpr std::pair<resources::store::refusal, const char*> texts[] = {
      {no_key, "key is not provided"},
      {missing_key, "key not found"},
      {needless_value, "value is provided"},
      {needless_lease, "lease is provided"},
      {too_many_steps, "too many operations in txn request"},
      {duplicate_key, "duplicate key given in txn request"},
      {unknown_order, "invalid sort option"},
      {unknown_lease, "requested lease not found"},
      {lease_too_long, "too large lease TTL"},
      {over_quota, "mvcc: database space exceeded"},
      {compacted, "mvcc: required revision has been compacted"},
      {future_revision, "mvcc: required revision is a future revision"}};
  for (const auto& [why, text] : texts)
    if (is_error_for(why, error)) return {error.code(), absl::StrCat("etcdserver: ", text)};
  if (is_error_for(lease_exists, error))
    return absl::FailedPreconditionError("etcdserver: lease already exists");
  if (absl::IsPermissionDenied(error))
    return absl::PermissionDeniedError("etcdserver: permission denied");
  if (absl::StartsWith(error.message(), "the cluster takes no more data"))
    return translate(error_for(over_quota));
  if (is_too_many_at_once(error)) return too_many_requests();
  return resources::is_outage(error) ? timed_out() : error;
}

int http_status_of(absl::StatusCode code) {
  return http_answer_for(code).first;
}

const char* http_phrase_of(absl::StatusCode code) {
  return http_answer_for(code).second;
}

}  // namespace atomix::server::etcd
