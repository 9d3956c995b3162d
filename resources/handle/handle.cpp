// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/handle.hpp"

#include "resources/handle/retry_when_full.hpp"

namespace atomix {

future<void> handle::remove() const {
  // An empty operation deletes the resource, whatever its machine.
  return command<void>({}, [](const absl::StatusOr<outcome>& reply) { return reply.status(); });
}

future<void> handle::events_handled() const {
  const promise<void> handled{callbacks()};
  // The changes are done already: a refusal would leave the caller unsure of them.
  resources::call_with_retry(
      session_,
      [](invoker& by, completion done) {
        by.query(
            {}, std::string(until_events_are_handled), consistency::sequential, std::move(done));
      },
      [handled](const absl::StatusOr<outcome>& reply) {
        // Older servers list their resources instead.
        const bool is_understood = !reply.ok() || reply->result.empty();
        handled.set(
            is_understood ? reply.status()
                          : absl::UnimplementedError("The servers are older than this call."));
      });
  return handled.get_future();
}

}  // namespace atomix
