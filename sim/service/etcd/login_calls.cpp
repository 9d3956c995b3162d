// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/login_calls.hpp"

namespace atomix::simulated_etcd {
namespace {

// A member trusts its passwords for five seconds, less its ticks.
constexpr std::uint64_t trusted_ms_min = 4'500;
constexpr std::uint64_t trusted_ms_max = 5'000;

}  // namespace

void login_calls::log_in() {
  port_cluster& cluster = port_.cluster();
  const std::uint64_t age_ms = cluster.age_of_passwords_ms();
  if (!cluster.knows_password() || (age_ms > trusted_ms_min && age_ms <= trusted_ms_max))
    return keys_.read();
  if (login_.stream != nullptr
      && (login_.stream_changes != login_.changes || age_ms > trusted_ms_max)) {
    port_.require(login_.stream->has_ended(), "a stream outlives the password of its token");
    port_.cancel(std::exchange(login_.stream, nullptr));
  }
  if (rng_.chance(1, login_.password.empty() ? 2 : 6)) {
    login_.password = rng_.chance(1, 6) ? "" : absl::StrCat("secret ", login_.changes);
    ++login_.changes;
    cluster.set_password(login_.password);
    return port_.after(300 * sim::millisecond, [this] { log_in(); });
  }
  if (rng_.chance(1, 8)) cluster.skip_time_of_day(rng_.chance(1, 2) ? 3'400 : 3'700);
  if (login_.token.empty() ? rng_.chance(3, 4) : rng_.chance(1, 3)) return authenticate();
  if (rng_.chance(7, 8)) return use_token();
  const bool may_not_know = !cluster.has_told_passwords();
  const auto check = [this, may_not_know](const api::AuthStatusResponse& got, const open_call&) {
    port_.require(
        may_not_know || got.enabled() != login_.password.empty(),
        "the status of authentication is wrong");
    caller_.succeed();
  };
  caller_.ask<api::AuthStatusResponse>(rpcs::auth_status, api::Empty{}, check);
}

void login_calls::authenticate() {
  const bool is_right = rng_.chance(3, 4);
  api::AuthenticateRequest request;
  request.set_name(port_cluster::principal);
  request.set_password(is_right ? login_.password : absl::StrCat("secret ", login_.changes + 1));
  expected_end wanted{call_terms{.is_json = rng_.chance(1, 4), .has_certificate = false}};
  if (!is_right) {
    wanted.refusal = absl::InvalidArgumentError(
        "etcdserver: authentication failed, invalid user ID or password");
  }
  if (login_.password.empty()) {
    request.set_name("nobody");
    wanted.refusal = absl::FailedPreconditionError("etcdserver: authentication is not enabled");
  } else {
    wanted.finds_old_passwords = port_.cluster().age_of_passwords_ms() > trusted_ms_max;
  }
  const auto keep = [this](const api::AuthenticateResponse& got, const open_call&) {
    login_.token = got.token();
    login_.token_changes = login_.changes;
    login_.token_given_s = port_.cluster().time_of_day_s();
    rng_.chance(1, 2) ? log_in() : caller_.succeed();
  };
  caller_.ask<api::AuthenticateResponse>(rpcs::authenticate, request, keep, wanted);
}

// A token is valid for an hour, less the part of a minute; longer at a member that has accepted it.
void login_calls::use_token() {
  const std::int64_t age_s = port_.cluster().time_of_day_s() - login_.token_given_s;
  const bool is_used = login_.used_tokens.contains(login_.token);
  if (login_.password.empty() || (!is_used && age_s > 3'500 && age_s < 3'600)) return keys_.read();
  const std::uint64_t kind = login_.token.empty() ? 0 : rng_.below(6);
  call_terms terms{.is_json = rng_.chance(1, 4), .has_certificate = false};
  if (kind != 0) terms.token = login_.token;
  // A forged token that would last longer.
  if (kind == 1) terms.token.insert(terms.token.find('.') + 1, "9");
  expected_end wanted{terms};
  if (kind == 0) {
    wanted.refusal = absl::InvalidArgumentError("etcdserver: user name is empty");
  } else if (kind == 1 || login_.token_changes != login_.changes || (!is_used && age_s >= 3'600)) {
    wanted.refusal = absl::UnauthenticatedError("etcdserver: invalid auth token");
  } else {
    login_.used_tokens.insert(login_.token);
    wanted.finds_old_passwords = port_.cluster().age_of_passwords_ms() > trusted_ms_max;
  }
  if (wanted.refusal.ok() && !wanted.finds_old_passwords && login_.stream == nullptr) {
    login_.stream_changes = login_.changes;
    login_.stream = port_.open<api::LeaseResponse>(
        rpcs::keep_alive, terms, [](const auto&, const auto&) {}, [](const auto&, const auto&) {});
  }
  caller_.ask<api::LeaseList>(
      rpcs::leases, api::Empty{}, [this](const auto&, const auto&) { caller_.succeed(); }, wanted);
}

}  // namespace atomix::simulated_etcd
