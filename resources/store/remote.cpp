// SPDX-License-Identifier: Apache-2.0
#include "resources/store/remote.hpp"

namespace atomix::resources::store {

void remote::call(std::string operation, std::optional<consistency> level, completion done) const {
  const auto session = session_.lock();
  if (session == nullptr) return done(absl::FailedPreconditionError("The session is closed."));
  if (!waits_for_room_) {
    if (level) return session->query(resource_, std::move(operation), *level, std::move(done));
    return session->command(resource_, std::move(operation), std::move(done));
  }
  if (!level) return command_with_retry(session, resource_, operation, done);
  const auto ask = [to = resource_, operation = std::move(operation), level](
                       invoker& by, completion ended) {
    by.query(to, operation, *level, std::move(ended));
  };
  call_with_retry(session, ask, done);
}

void remote::send_write(std::string operation, const completion& done) const {
  const auto session = session_.lock();
  if (session == nullptr) return done(absl::FailedPreconditionError("The session is closed."));
  const auto send = [to = resource_, operation = std::move(operation)](
                        invoker& by, completion ended) {
    by.guarded_command(to, std::string{operation}, std::move(ended));
  };
  call_with_retry(session, send, done);
}

}  // namespace atomix::resources::store
