// SPDX-License-Identifier: Apache-2.0
/// \file What a handle of a group and its copies know: which member they are, and which messages
/// they wait for.
#pragma once

#include "resources/group/group.hpp"
#include "resources/group/machine.hpp"
#include "resources/handle/loss_notifier.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace atomix {

/// All but `removed` is used on the session's thread only, where completions, events and changes of
/// state come in order.
struct group::presence : std::enable_shared_from_this<presence> {
  using proto_join = resources::group::proto::Join;
  using proto_joined = resources::group::proto::Joined;
  using proto_message = resources::group::proto::Message;
  using proto_handled = resources::group::proto::Handled;
  using handled_listener = std::function<void(const absl::StatusOr<proto_handled>&)>;

  void start(const std::shared_ptr<invoker>& by, const std::string& name);

  void joined(proto_join as, const proto_joined& answer, decltype(group_membership::on_message));
  void left();
  void updated(std::string data) { membership_.set_data(std::move(data)); }
  void wait_for(index_t message, handled_listener end) { sent_.emplace(message, std::move(end)); }

  std::weak_ptr<invoker> session;
  resource_name resource;
  std::uint64_t number = 0;  // tells apart the handles of a session
  // Of members that were removed.
  std::shared_ptr<resources::loss_notifier<std::string>> removed;

 private:
  void hear(index_t at, std::string_view event);
  void follow(session_state state);
  void join_again();
  void joined_again(const absl::StatusOr<proto_joined>& answer);
  void withdraw() const;
  void handle(const proto_message& m);
  void answer(index_t message, const std::string& operation);

  bool is_member_ = false;
  proto_join membership_;  // how to join again
  decltype(group_membership::on_message) on_message_;
  bool joins_again_ = false;  // the session expired: in the next one
  bool asks_again_ = false;   // that is on its way
  std::map<index_t, handled_listener> sent_;
  // Messages that came, until the cluster has the answer: empty while they are handled.
  std::map<index_t, std::string> received_;
  listening events_;
  listening states_;
  // While it is a member the session keeps this: it must answer messages and join again even
  // if all handles are gone. (Nobody here keeps the session: that would be a circle.)
  listening kept_;
};

}  // namespace atomix
