// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/access/tenant.hpp"

#include <absl/strings/str_cat.h>

#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

actors::session_options tenant_options(const cluster& servers) {
  actors::session_options options = client_options_for(servers);
  options.timeout_ms = servers.options().session_timeout_ms;
  return options;
}

std::vector<std::string> guarded_names() {
  namespace g = guarded;
  return {g::value, g::lock, g::queue, g::tasks, g::election, g::group, g::disputed};
}

template <class T>
bool is_pending(const std::optional<future<T>>& call) {
  return call && !call->is_ready();
}

}  // namespace

tenant::tenant(operator_context& context, std::string principal, std::size_t client)
    : context_(context),
      principal_(std::move(principal)),
      chance_(context.world.chance_for("tenant " + principal_)),
      client_(
          context,
          tenant_options(context.cluster),
          context.cluster.host_of_client(client),
          context.cluster.all_clients().name_of_client(client),
          principal_),
      session_(std::make_shared<audited_session>(client_.shared_session(), guarded_names())) {}

void tenant::act() {
  // Calls for the first session wait without a limit.
  if (client_.session().state() == session_state::connecting && trail().empty()) return;
  switch (chance_.below(12)) {
    case 0:
      return write_and_read();
    case 1:
      return watch(changes_, value_);
    case 2:
      return watch(dispute_, disputed_);
    case 3:
      return take();
    case 4:
      return acquire();
    case 5:
      return static_cast<void>(lock_.release());
    case 6:
      return work();
    case 7:
      return static_cast<void>(election_.run(principal_, nullptr));
    case 8:
      return static_cast<void>(election_.resign());
    case 9:
      return static_cast<void>(group_.join());
    case 10:
      return static_cast<void>(chance_.chance(1, 3) ? value_.destroy() : group_.destroy());
    default:
      return static_cast<void>(lock_.state(consistency::local));
  }
}

void tenant::write_and_read() {
  static_cast<void>(value_.set(absl::StrCat(principal_, " ", ++writes_)));
  static_cast<void>(
      value_.get(chance_.chance(1, 2) ? consistency::atomic : consistency::sequential));
}

void tenant::wait_for_all() {
  state_->keeps_tasks = true;
  watch(changes_, value_);
  take();
  acquire();
  work();
}

std::string tenant::waits_at() const {
  if (is_pending(taken_)) return guarded::queue;
  return is_pending(acquired_) ? guarded::lock : "";
}

void tenant::watch(subscription& kept, const atomix::value<std::string>& of) {
  if (!kept.is_active() || chance_.chance(1, 4)) kept = of.on_change([](const auto&) {});
}

void tenant::take() {
  if (is_pending(taken_)) return;
  taken_ = queue_.take();
  taken_->then([state = state_](const absl::StatusOr<std::string>& element) {
    if (element.ok()) state->received.insert(*element);
    if (certainty_of(element.status()) == certainty::unknown) ++state->unknown_takes;
  });
}

void tenant::acquire() {
  if (!is_pending(acquired_)) acquired_ = lock_.acquire();
}

void tenant::work() {
  if (!std::exchange(state_->is_denied_work, false)) return;
  const auto handle = [&world = context_.world,
                       state = state_](const assigned_task<std::string>& task) {
    const promise<void> done;
    task.revoked.then([done](const absl::Status& why) { done.set(why); });
    if (state->keeps_tasks) return done.get_future();
    const sim_duration takes = (task.number.value() % 8) * 100 * millisecond;
    world.after(takes, process_id{}, [done, life = std::weak_ptr{state}, content = task.content] {
      const auto alive = life.lock();
      if (!alive || done.get_future().is_ready()) return;
      alive->received.insert(content);
      done.set(absl::OkStatus());
    });
    return done.get_future();
  };
  worker_ = tasks_.work(handle);
  worker_.on_denied([state = state_](const absl::Status&) { state->is_denied_work = true; });
}

}  // namespace atomix::sim
