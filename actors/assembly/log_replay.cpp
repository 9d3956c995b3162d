// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/log_replay.hpp"

#include "actors/applier/applier.hpp"
#include "actors/base/exceptions.hpp"
#include "actors/runtime/runtime.hpp"

#include "raft/base/check.hpp"
#include "raft/storage/files/posix_file_system.hpp"

#include <caf/event_based_actor.hpp>

#include <future>
#include <utility>

namespace atomix::actors {
namespace {

/// Keeps the first outcome. Set on the actors' thread.
class replay_outcome {
 public:
  void set(absl::StatusOr<encoded_snapshot> outcome) {
    if (!std::exchange(is_set_, true)) promise_.set_value(std::move(outcome));
  }
  [[nodiscard]] absl::StatusOr<encoded_snapshot> wait() { return future_.get(); }

 private:
  std::promise<absl::StatusOr<encoded_snapshot>> promise_;
  std::future<absl::StatusOr<encoded_snapshot>> future_ = promise_.get_future();
  bool is_set_ = false;
};

// Joins the portions: nothing may be written before the whole state is known to be savable.
caf::behavior state_receiver(
    caf::event_based_actor* self, const std::shared_ptr<replay_outcome>& result) {
  return {[self, result, all = std::make_shared<encoded_snapshot>()](const state_encoded& in) {
    if (in.state->is_first) {
      *all = std::move(*in.state);
    } else {
      all->append(std::move(*in.state));
    }
    if (all->is_last) return result->set(std::move(*all));
    caf::anon_send(caf::actor_cast<applier_actor>(self->current_sender()), portion_taken{});
  }};
}

/// Returns a function that gives another thread this thread's listener for broken invariants.
auto check_listener_installer() {
#ifdef ATOMIX_SIMULATION
  check_listener* const listener = listen_to_checks(nullptr);
  listen_to_checks(listener);
  return [listener] {
    listen_to_checks(listener);
  };
#else
  return [] {
  };
#endif
}

}  // namespace

absl::StatusOr<encoded_snapshot> replay_log(
    const resources::machine_registry& machines,
    std::shared_ptr<decoded_snapshot> snapshot,
    std::vector<raft::entry> entries) {
  const auto result = std::make_shared<replay_outcome>();
  const auto install_check_listener = check_listener_installer();
  runtime host{nullptr, raft::posix_file_system()};  // for its disk threads: no file is used
  replica_refs all;  // The other actors stay null: messages to them are dropped.
  host.call([&](caf::actor_system& system, const world& real) {
    install_check_listener();
    world world = real;
    world.on_exception = [result](const std::exception_ptr& thrown) {
      result->set(status_of_exception(thrown));
    };
    host.on_exception(world.on_exception);
    all.snapshots = caf::actor_cast<snapshots_actor>(system.spawn(state_receiver, result));
    all.applier =
        system.spawn(applier, world, applier_parts{{}, machines, {}, std::move(snapshot)});
    report_exceptions(all.applier, world.on_exception);
    caf::anon_send(all.applier, all);
    caf::anon_send(all.applier, encode_state{entries.back().id.index});
    caf::anon_send(all.applier, committed_entries{std::move(entries)});
  });
  absl::StatusOr<encoded_snapshot> state = result->wait();
  // The applier holds a reference to itself, so it would never end.
  host.call([&all](caf::actor_system&, const world&) {
    caf::anon_send_exit(std::exchange(all, {}).applier, caf::exit_reason::user_shutdown);
  });
  return state;
}

}  // namespace atomix::actors
