// SPDX-License-Identifier: Apache-2.0
// What a replica reports about itself: to its owner, and on its admin port.
#include "actors/replica_parts.hpp"

#include "net/tls/tls_credentials.hpp"

#include "raft/base/permanent_error.hpp"

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

struct status_reader {
  std::shared_ptr<actors::runtime> runtime;
  std::shared_ptr<actors::replica_actors> member;  // destroyed before the runtime
  std::shared_ptr<net::tls_credentials> tls;

  absl::StatusOr<member_status> operator()(
      std::chrono::milliseconds timeout, const status_scope& scope) {
    const promise<member_status> answer;
    runtime->call([&](caf::actor_system&, const actors::world&) {
      member->report(scope, [answer](member_status found) { answer.set(std::move(found)); });
    });
    auto result = answer.get_future().get_for(timeout).value_or(
        absl::UnavailableError("this member does not answer"));
    if (!result.ok() || !tls) return result;
    const auto own = tls->identity();
    result->local.certificate_expires_s = net::first_expiry_s(own->chain);
    result->local.ca_expires_s = net::first_expiry_s(own->authorities);
    result->local.tls_reload_failed = std::ranges::any_of(
        tls->last_reloads(), [](const auto& reload) { return !reload.outcome.ok(); });
    return result;
  }
};

}  // namespace

actors::status_source replica::parts::source_of_status() {
  const std::lock_guard lock{mutex};
  if (stopped) return nullptr;
  return status_reader{runtime, actors, tls};
}

absl::StatusOr<member_status> replica::status(
    std::chrono::milliseconds timeout, const status_scope& scope) const {
  if (parts_->origin.is_inherited()) return inherited_by_fork();
  const actors::status_source source = parts_->source_of_status();
  if (!source) return absl::UnavailableError("this member has stopped");
  return source(timeout, scope);
}

absl::Status replica::parts::open_admin_port(const actors::log_sink& log) {
  if (&atomix_admin_port == nullptr) {
    return permanent(
        absl::InvalidArgumentError(
            "'admin' is set, but this program has no admin port. Link atomix::server, of an Atomix "
            "that is built with ATOMIX_PROGRAMS=ON."));
  }
  replica_options served = options;
  served.tls.loaded = tls;
  served.log = [log](std::string_view /*severity*/, std::string_view sentence) {
    log(actors::severity::warning, std::string{sentence});  // the port logs only warnings
  };
  return actors::with_runtime([&] {
    admin = atomix_admin_port(served);
    const absl::StatusOr<std::string> url = admin->listen();
    if (!url.ok()) return url.status();
    admin_url = *url;
    log(actors::severity::info, "health checks, metrics and the web page are at " + admin_url);
    return absl::OkStatus();
  });
}

std::string replica::admin_url() const {
  return parts_->admin_url;
}

}  // namespace atomix
