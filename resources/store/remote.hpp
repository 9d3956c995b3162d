// SPDX-License-Identifier: Apache-2.0
/// \file Calls to one store, for work that takes several of them.
#pragma once

#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/store/operations.hpp"

#include <functional>
#include <memory>

namespace atomix::resources::store {

template <class T>
using receiver = std::function<void(absl::StatusOr<T>)>;

/// Receivers run on the session's thread. It does not own the session, which could otherwise be
/// destroyed on its own thread.
class remote {
 public:
  remote(const std::shared_ptr<invoker>& session, const std::string& name)
      : session_(session), resource_{name, std::string{operations::type_name}} {}

  /// A copy whose calls wait while the session has too many: for calls that no user can repeat.
  [[nodiscard]] remote patient() const {
    remote copy = *this;
    copy.waits_for_room_ = true;
    return copy;
  }

  template <class Reply, class Command, class Done>
  void command(const Command& op, Done done) const {
    call(encode_op<operations::commands>(op), std::nullopt, parsing<Reply>(std::move(done)));
  }
  /// Sends a user's write, which is refused while a guard is lost. It waits for room.
  template <class Reply, class Command, class Done>
  void write(const Command& op, Done done) const {
    send_write(encode_op<operations::commands>(op), parsing<Reply>(std::move(done)));
  }
  template <class Reply, class Query, class Done>
  void query(const Query& op, consistency level, Done done) const {
    call(encode_op<operations::queries>(op), level, parsing<Reply>(std::move(done)));
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) const {
    if (const auto by = session_.lock()) by->call_after(delay, then);
  }
  [[nodiscard]] const std::string& name() const { return resource_.name; }

 private:
  template <class Reply, class Done>
  static completion parsing(Done done) {
    return [done = std::move(done)](const absl::StatusOr<outcome>& reply) {
      done(parse_reply<Reply>(reply));
    };
  }
  /// Sends a query at `level`, or a command if `level` is absent.
  void call(std::string operation, std::optional<consistency> level, completion done) const;
  void send_write(std::string operation, const completion& done) const;

  std::weak_ptr<invoker> session_;
  resource_name resource_;
  bool waits_for_room_ = false;
};

}  // namespace atomix::resources::store
