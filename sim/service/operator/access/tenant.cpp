// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/access/tenant.hpp"

#include "resources/access/machine.hpp"
#include "resources/store/remote.hpp"

#include <absl/strings/str_cat.h>

#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

actors::session_options tenant_options(const cluster& servers) {
  actors::session_options options = client_options_for(servers);
  options.timeout_ms = servers.options().session_timeout_ms;
  options.calls_for_others = true;  // only members may call for others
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
      rng_(context.world.rng_for("tenant " + principal_)),
      client_(
          context,
          tenant_options(context.cluster),
          principal_,
          context.cluster.host_of_client(client)),
      session_(
          std::make_shared<observed_session>(context, client_.shared_session(), guarded_names())),
      keys_(context, principal_, session_, client) {}

void tenant::act() {
  if (session_->is_opening()) return;
  switch (rng_.below(13)) {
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
      return static_cast<void>(rng_.chance(1, 3) ? value_.destroy() : group_.force_destroy());
    case 11:
      return act_as_administrator();
    default:
      return static_cast<void>(lock_.state(consistency::local));
  }
}

// None of these calls changes the rules while there are none.
void tenant::act_as_administrator() {
  const access_control rules{session_};
  const std::uint64_t kind = rng_.below(4);
  if (kind == 0) return static_cast<void>(rules.list());
  if (kind == 1) return static_cast<void>(rules.allow({principal_, access_level::own, "guarded/"}));
  if (kind == 2) {
    resources::access::proto::SetPassword op;
    op.mutable_password()->set_principal(administrator_name);
    op.set_by(administrator_name);
    return session_->command(
        {resources::access::system_name, resources::access::system_name},
        resources::encode_op<resources::access::machine::commands>(op),
        [](const auto&) {});
  }
  const auto disguised = client_.session().on_behalf_of(administrator_name);
  resources::store::remote{disguised, shared_store}.query<resources::store::proto::Usage>(
      resources::store::proto::GetUsage{},
      consistency::atomic,
      [&context = context_, name = principal_](const auto& reply) {
        if (reply.ok()) context.report("access rules", "reads in the name of another", name);
      });
}

void tenant::write_and_read() {
  static_cast<void>(value_.set(absl::StrCat(principal_, " ", ++writes_)));
  static_cast<void>(value_.get(rng_.chance(1, 2) ? consistency::atomic : consistency::sequential));
}

void tenant::wait_for_all() {
  state_->keeps_tasks = true;
  listen_and_join();
  take();
  acquire();
  work();
  opened_ = atomix::barrier{session_, guarded::barrier}.wait();
  permit_ = atomix::semaphore{session_, guarded::semaphore}.acquire();
  keys_.follow();
}

void tenant::listen_and_join() {
  changes_ = value_.on_change([](const auto&) {});
  changes_.ready().then([state = state_](const absl::Status& how) { state->listens = how.ok(); });
  changes_.on_deleted([state = state_] { state->listens = false; });
  changes_.on_denied([state = state_](const absl::Status&) {
    state->was_denied_events = std::exchange(state->listens, false);
  });
  const atomix::group fresh{session_, guarded::group};
  removal_ = fresh.on_removed([state = state_](const std::string&) { state->is_member = false; });
  fresh.join().then([state = state_](const auto& joined) { state->is_member = joined.ok(); });
}

std::string tenant::waits_at(access_level level) const {
  if (level == access_level::none && state_->listens) return guarded::value;
  if (state_->is_member) return guarded::group;
  if (is_pending(opened_)) return guarded::barrier;
  if (is_pending(permit_)) return guarded::semaphore;
  if (keys_.follows()) return shared_store;
  if (is_pending(taken_)) return guarded::queue;
  return is_pending(acquired_) ? guarded::lock : "";
}

void tenant::watch(subscription& kept, const atomix::value<std::string>& of) {
  if (!kept.is_active() || rng_.chance(1, 4)) kept = of.on_change([](const auto&) {});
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
  if (is_pending(acquired_)) return;
  acquired_ = lock_.acquire();
  acquired_->then([](const auto&) {});  // a grant that nobody reads goes back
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
