// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/logins/auth_service.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/substitute.h>

namespace atomix::server::etcd {
namespace {

absl::Status wrong_password() {
  return absl::InvalidArgumentError(
      "etcdserver: authentication failed, invalid user ID or password");
}

}  // namespace

void auth_service::tick(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  start_next();
}

void auth_service::status(call& c, const api::Empty& /*request*/) {
  api::AuthStatusResponse response;
  response.set_enabled(logins_.has_passwords());
  backend_.respond(c, response, backend_.reported());
}

// An unknown name gets a dummy password, so that its check takes as long as that of a known one.
stored_password auth_service::stored_for(const std::string& name) const {
  if (const stored_password* const found = logins_.find(name)) return *found;
  stored_password none;
  none.set_iterations(usual_iterations);
  return none;
}

std::string auth_service::digest_of(const stored_password& stored, const std::string& password) {
  constexpr std::size_t secret_bytes = 32;
  if (secret_.empty()) secret_ = random_bytes(secret_bytes);
  return sha256{}.add(secret_).add(stored.salt()).add(password).finish();
}

// A correct password is answered at once from the cache, which tells a guesser that slow ones are
// wrong. So each wrong one keeps its slot until it is hashed, and no password is looked at while
// its name has no free slot.
void auth_service::authenticate(call& c, const api::AuthenticateRequest& request) {
  constexpr std::size_t password_bytes_max = 1'024;
  constexpr std::ptrdiff_t attempts_of_name_max = 4;
  if (!logins_.has_passwords())
    return c.finish(absl::FailedPreconditionError("etcdserver: authentication is not enabled"));
  if (!c.connection().is_private) return c.finish(not_private());
  if (logins_.is_outdated()) return c.finish(no_leader());
  // The hash ignores zero bytes at the end.
  if (request.password().size() > password_bytes_max || request.password().ends_with('\0'))
    return c.finish(wrong_password());
  const stored_password stored = stored_for(request.name());
  const auto is_of_name = [&stored](const auto& each) {
    return each->stored.principal() == stored.principal();
  };
  if (std::ranges::count_if(attempts_, is_of_name) >= attempts_of_name_max)
    return c.finish(too_many_requests());
  const std::string digest = digest_of(stored, request.password());
  if (const auto known = right_.find(request.name());
      known != right_.end() && known->second.digest == digest)
    return send_token(c, request.name(), known->second.private_key);
  auto same = std::ranges::find(attempts_, digest, &attempt::digest);
  if (same == attempts_.end()) {
    same = attempts_.insert(
        same, std::make_shared<attempt>(attempt{stored, request.password(), digest, {}}));
  }
  (*same)->calls.push_back(c.weak_from_this());
  c.await_cluster(false);  // the hashes of many other names may come first
  start_next();
}

void auth_service::start_next() {
  if (started_ms_ || attempts_.empty() || now_ms_ < next_start_ms_) return;
  started_ms_ = now_ms_;
  const std::shared_ptr<attempt> next = attempts_.front();
  backend_.cluster().in_background(
      [next] { next->private_key = unlock(next->stored, next->password); },
      [this, next, life = std::weak_ptr{life_}] { life.expired() ? void() : end(*next); });
}

// After a wrong password, hashing pauses for as long as it has taken.
void auth_service::end(const attempt& done) {
  const std::uint64_t taken_ms = now_ms_ - std::exchange(started_ms_, {}).value_or(now_ms_);
  attempts_.pop_front();
  const std::string& principal = done.stored.principal();
  const bool is_current = stored_for(principal).salt() == done.stored.salt();
  const std::optional<std::string> key = is_current ? done.private_key : std::nullopt;
  std::erase_if(right_, [this](const auto& each) { return logins_.find(each.first) == nullptr; });
  if (key) right_[principal] = {done.digest, *key};
  if (!key) {
    next_start_ms_ = now_ms_ + std::max<std::uint64_t>(taken_ms, 100);
    note_failure(principal);
  }
  for (const auto& weak : done.calls) {
    if (const auto c = weak.lock())
      key ? send_token(*c, principal, *key) : c->finish(wrong_password());
  }
  start_next();
}

void auth_service::note_failure(const std::string& principal) {
  ++failures_;
  if (backend_.cluster().warn == nullptr || now_ms_ < next_warning_ms_) return;
  next_warning_ms_ = now_ms_ + 10'000;
  backend_.cluster().warn(
      absl::Substitute(
          "a login has failed: $0. Failed logins since the start: $1.",
          principal.empty() ? "its name has no password"
                            : "wrong password for '" + visible(principal) + "'",
          failures_));
}

// All tokens of a principal in one minute are equal, so members check few signatures.
void auth_service::send_token(
    call& c, const std::string& principal, const std::string& private_key) {
  constexpr std::int64_t lifetime_s = 3'600;
  const std::int64_t now_s = backend_.cluster().time_of_day_s();
  api::AuthenticateResponse response;
  response.set_token(make_token({principal, now_s - (now_s % 60) + lifetime_s}, private_key));
  backend_.respond(c, response, backend_.reported());
}

}  // namespace atomix::server::etcd
