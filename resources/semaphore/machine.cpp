// SPDX-License-Identifier: Apache-2.0
#include "resources/semaphore/machine.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::resources::semaphore {

void machine::apply(commit_context& c, const proto::Acquire& op) {
  if (op.permits() == 0 || op.permits() > permits_max)
    return c.fail(absl::InvalidArgumentError("Ask for 1 to 1,000,000,000 permits."));
  if (is_too_large(op.permits())) {
    return c.fail(absl::FailedPreconditionError(absl::StrCat(
        "The call asks for ",
        op.permits(),
        " permits, and the semaphore has only ",
        permit_count(),
        ".")));
  }
  acquire(c, op.permits(), wait_limit_of(op));
}

void machine::apply(commit_context& c, const proto::SetPermits& op) {
  if (op.permits() > permits_max)
    return c.fail(absl::InvalidArgumentError("A semaphore has at most 1,000,000,000 permits."));
  resize(c, op.permits());
}

void machine::query(query_context& c, const proto::GetState&) const {
  proto::State reply;
  reply.set_permits(permit_count());
  reply.set_held(grants().total());
  reply.set_waiting(waiting_count());
  c.reply(reply);
}

}  // namespace atomix::resources::semaphore
