// SPDX-License-Identifier: Apache-2.0
/// \file The client's side of `request_line`: what a session waits for or holds in a resource.
#pragma once

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/holding.hpp"
#include "resources/handle/waiting/pending_requests.hpp"
#include "resources/handle/waiting/timed_wait.hpp"
#include "resources/machine/request_line.hpp"

#include <chrono>

namespace atomix::resources {

class waiting_calls final : public pending_requests<index_t> {
 public:
  /// How long a call waits; absent: forever.
  using optional_timeout = std::optional<std::chrono::milliseconds>;

  [[nodiscard]] static std::shared_ptr<waiting_calls> of(
      const std::shared_ptr<invoker>& session, const resource_name& resource);

  /// Sends a command that may wait. Its token is converted to `T`: a `fenced_grant`, the `index_t`
  /// itself, or a `bool`; an optional one if the call may give up. Dropping the future unread
  /// withdraws the call, and releases what it was granted. Any thread may call it.
  template <class T, class Machine, class Command>
  [[nodiscard]] future<T> ask(Command op, optional_timeout limit) {
    if (limit && limit->count() < 0)
      return ready_future<T>(absl::InvalidArgumentError("The time to wait must not be negative."));
    if (limit) op.set_wait_ms(static_cast<std::uint64_t>(limit->count()));
    const promise<T> result{session()->callbacks()};
    const promise<index_t> token;
    const own_callbacks internal;
    token.get_future().then([calls = shared(), result](const absl::StatusOr<index_t>& got) {
      result.set(got.ok() ? calls->template convert<T>(*got) : got.status());
    });
    return limit_wait(
        session(),
        limit,
        result.get_future().controlled_by(
            send(encode_op<typename Machine::commands>(op), token, is_grant<T>)));
  }

 private:
  template <class T>
  static constexpr bool is_grant = std::is_constructible_v<T, fenced_grant>;

  template <class T>
  [[nodiscard]] result_t<T> convert(index_t token) {
    if constexpr (std::is_void_v<T>) {
      return absl::OkStatus();
    } else if constexpr (std::is_same_v<T, bool>) {
      return !token.is_none();
    } else if constexpr (requires(T value) { value.has_value(); }) {
      return token.is_none() ? T{} : T{*convert<typename T::value_type>(token)};
    } else if constexpr (is_grant<T>) {
      return hold(token);
    } else {
      return token;
    }
  }

  [[nodiscard]] std::shared_ptr<waiting_calls> shared() {
    return std::static_pointer_cast<waiting_calls>(shared_from_this());
  }
  /// `token` is set to none if the call gives up.
  [[nodiscard]] std::shared_ptr<call_control> send(
      std::string operation, const promise<index_t>& token, bool grants);
  void withdraw(index_t request, const future<index_t>& token);
  [[nodiscard]] fenced_grant hold(index_t token);
  /// Any thread may call it.
  future<bool> release(index_t token);
  void lose_grants();

  void on_event(index_t at, std::string_view event) override;
  void on_state(session_state state) override;
  void on_unseen_deletion() override { lose_grants(); }
  [[nodiscard]] bool holds_grants() const override { return !held_.empty(); }

  std::map<index_t, std::shared_ptr<holding>> held_;
};

}  // namespace atomix::resources
