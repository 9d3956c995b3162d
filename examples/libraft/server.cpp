// SPDX-License-Identifier: Apache-2.0
// A server: starts libraft, passes the users' calls to it, and tells the test what it does.
#include <absl/strings/str_cat.h>

#include "adapter.hpp"
#include "commit_guard.hpp"
#include "programs.hpp"
#include "register_machine.hpp"
#include "reply_guard.hpp"

namespace libraft_example {
namespace {

using namespace std::chrono_literals;

class server {
 public:
  server(atomix::context& c, variant kind)
      : context_(c), kind_(kind), machine_(c), adapter_(c, kind, hooks()) {}

  absl::Status start() {
    int error = 0;
    adapter_.enter([&] { error = start_library(); });
    if (error == 0 || !status().ok()) return status();
    return absl::InternalError(absl::StrCat("libraft does not start: ", raft_strerror(error)));
  }

  const absl::Status& status() const { return adapter_.status(); }

  // Each channel carries one call.
  atomix::task<> answer(std::shared_ptr<atomix::channel> user) {
    const auto call = co_await context_.within(1s, user->receive());
    if (!call.ok()) co_return;
    proposal pending{machine_};
    adapter_.enter([&] { propose(*call, pending); });
    const auto reply = co_await pending.reply.get_future();
    if (reply.ok()) user->send(*reply).IgnoreError();
  }

 private:
  struct proposal {
    const register_machine& machine;
    atomix::promise<std::string> reply = {};
    struct raft_apply request = {};

    void end(wire::Reply::Outcome outcome) const {
      wire::Message message;
      message.mutable_reply()->set_outcome(outcome);
      message.mutable_reply()->set_value(machine.value());
      reply.set(message.SerializeAsString());
    }
  };

  adapter::hooks hooks() {
    const auto before_receive = [this](raft_message& message) {
      commit_guard_.filter(message);
      reply_guard_.on_receive(message);
    };
    const auto before_send = [this](raft_message& message) {
      if (kind_ != variant::without_reply_guard) reply_guard_.filter(message);
    };
    return {before_receive, before_send, std::bind_front(&server::observe, this)};
  }

  int start_library() {
    const std::vector<atomix::node_address> servers = context_.hosts("server");
    const atomix::node_address self = context_.self();
    const raft_id id = std::ranges::find(servers, self) - servers.begin() + 1;
    if (const int error =
            raft_init(&raft_, adapter_.io(), machine_.fsm(), id, self.address.c_str()))
      return error;
    // Small limits, so that a short run has many elections and snapshots.
    raft_set_election_timeout(&raft_, 300);
    raft_set_heartbeat_timeout(&raft_, 50);
    raft_set_install_snapshot_timeout(&raft_, 500);
    raft_set_snapshot_threshold(&raft_, 16);
    raft_set_snapshot_trailing(&raft_, 8);

    raft_configuration members;
    raft_configuration_init(&members);
    for (const atomix::node_address& each : servers)
      raft_configuration_add(&members, members.n + 1, each.address.c_str(), RAFT_VOTER);
    const int error = raft_bootstrap(&raft_, &members);
    raft_configuration_close(&members);
    return error == 0 || error == RAFT_CANTBOOTSTRAP ? raft_start(&raft_) : error;
  }

  void propose(std::string_view call, proposal& pending) {
    if (raft_state(&raft_) != RAFT_LEADER) return pending.end(wire::Reply::REFUSED);
    const raft_buffer command = to_raft(call);
    pending.request.data = &pending;
    const auto on_applied = [](struct raft_apply* request, int error, void*) {
      // After RAFT_LEADERSHIPLOST, the next leader may still commit the command.
      const auto outcome = error == 0 ? wire::Reply::DONE : wire::Reply::UNKNOWN;
      static_cast<proposal*>(request->data)->end(outcome);
    };
    if (raft_apply(&raft_, &pending.request, &command, 1, on_applied) != 0)
      pending.end(wire::Reply::UNKNOWN);
  }

  // The test aims faults at the tags, and checks the log lines.
  void observe() {
    const int state = raft_state(&raft_);
    context_.require(
        state != RAFT_UNAVAILABLE,
        "libraft does not shut itself down",
        "it does so if the leader's log conflicts with a committed entry");
    const bool has_voted = raft_.voted_for != 0 && raft_.voted_for != raft_.id;
    const bool awaits_leader =
        state == RAFT_FOLLOWER && raft_.follower_state.current_leader.id == 0;
    context_.tag("voter", has_voted && awaits_leader);
    context_.tag("leader", state == RAFT_LEADER);
    if (state == RAFT_LEADER && led_term_ != raft_.current_term) on_elected();
  }

  void on_elected() {
    led_term_ = raft_.current_term;
    context_.log(absl::StrCat("term ", led_term_, " is led by ", raft_.id));
    context_.sometimes(raft_last_applied(&raft_) > 1, "a new leader takes over");
    if (kind_ == variant::without_commit_guard) return;
    adapter_.enter(
        [this] { context_.require(commit_guard_.on_elected() == 0, "a leader can append"); });
  }

  atomix::context& context_;
  variant kind_;
  register_machine machine_;
  adapter adapter_;
  struct raft raft_ = {};
  commit_guard commit_guard_{raft_};
  reply_guard reply_guard_;
  raft_term led_term_ = 0;
};

}  // namespace

atomix::task<absl::Status> serve(atomix::context& c, variant kind) {
  server own{c, kind};
  if (const absl::Status started = own.start(); !started.ok()) co_return started;
  const auto listener = c.listen(c.self().address);
  if (!listener.ok()) co_return listener.status();
  const auto accepting = c.on_accept(*listener, [&](auto user) { c.spawn(own.answer(user)); });
  (co_await c.stop_requested()).IgnoreError();
  co_return own.status();
}

}  // namespace libraft_example
