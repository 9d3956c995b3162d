// SPDX-License-Identifier: Apache-2.0
#include "tools/etcd/errors.hpp"

#include "resources/store/remote.hpp"
#include "resources/store/requests.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace atomix::tools::etcd {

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
  return resources::store::is_outage(error) ? timed_out() : error;
}

int http_status_of(absl::StatusCode code) {
  constexpr int by_code[] = {
      200, 408, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401};
  const auto number = static_cast<std::size_t>(code);
  return number < std::size(by_code) ? by_code[number] : 500;
}

}  // namespace atomix::tools::etcd
