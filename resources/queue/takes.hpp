// SPDX-License-Identifier: Apache-2.0
/// \file The `take` and `poll` calls of one session on one queue. Each asks, is told that an
/// element is ready, and accepts it:
///
///   asking --> waiting <--> accepting --> has the element
///
/// An abandoned call is withdrawn; if it has accepted an element that is never read, it puts that
/// back. Before version 1 of the queue the element comes unasked, and nothing is withdrawn.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/waiting/resource_observer.hpp"
#include "resources/queue/element_return.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::resources::queue {

class takes final : public resource_observer {
 public:
  using element = std::optional<std::string>;

  /// Sends the encoded `Take`. Any thread may call it.
  [[nodiscard]] future<element> ask(
      const std::shared_ptr<invoker>& by,
      std::string operation,
      std::shared_ptr<element_return> back);
  /// Asks without a wait. Unless `fence` is null, it is `by` with a fence, and carries the request
  /// and the acceptance. Any thread may call it.
  [[nodiscard]] future<element> poll(
      const std::shared_ptr<invoker>& by,
      const std::shared_ptr<invoker>& fence,
      std::shared_ptr<element_return> back);

 private:
  class call;

  void send_request(
      invoker& by,
      const std::shared_ptr<invoker>& fence,
      const std::shared_ptr<call>& one,
      std::string operation);
  void on_asked(
      const std::shared_ptr<call>& one,
      const std::shared_ptr<invoker>& fence,
      const absl::StatusOr<outcome>& reply);
  void accept(index_t request, const std::shared_ptr<invoker>& fence = nullptr);
  void on_accepted(index_t request, const absl::StatusOr<outcome>& reply);
  void on_event(index_t at, std::string_view event) override;
  void on_deleted(index_t request);
  void on_state(session_state state) override;
  void on_denied(const denial_notice& notice) override { fail_all(notice.error()); }
  void fail_all(const absl::Status& why);
  /// Ignores the requests of other handles.
  void end(index_t request, absl::StatusOr<element> result);
  [[nodiscard]] std::shared_ptr<call> remove(index_t request);

  std::map<index_t, std::shared_ptr<call>> open_;  // by request
};

}  // namespace atomix::resources::queue
