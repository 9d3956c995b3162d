// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/audits/audit_client.hpp"

#include "actors/session/owner_calls.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

audit_client::audit_client(operator_context& context, audit_client_setup setup)
    : setup_(std::move(setup)),
      process_(context.world, context.network.paths().name_of(setup_.host), local_clock{}),
      port_(context.network.attach(setup_.host, process_.id())) {
  const certificate own{setup_.name, context.network.paths().name_of(setup_.host)};
  port_->show(setup_.has_tls ? own : certificate{});
  context.network.expect_refusals(id());

  prng chance = context.world.chance_of_life(id(), "audit client");
  actors::session_options options = setup_.options;
  options.label = setup_.name;
  std::ranges::replace(options.label, ' ', '\t');  // the leader shows spaces
  if (setup_.callback_delay) {
    for (const sim_duration delay : {*setup_.callback_delay, sim_duration{0}})
      queues_.push_back(std::make_shared<delayed_callbacks>(context.world, id(), delay, chance));
    options.callbacks = queues_.front();
    options.notices = queues_.back();
  }
  actors::world outside;
  outside.network = port_.get();
  outside.timer = process_.timer();
  outside.seed = chance.next();
  session_ = actors::start_session(process_.system(), outside, options);
  counted_ = std::make_shared<counting_invoker>(session_);

  session_->watch_state([this](session_state now) {
    if (now == session_state::expired) ++expiries_;
  });
  actors::notify_of_states(session_, [this, &where = context.world](session_state now) {
    told_.push_back({where.now(), now});
  });
  of_leader_ = session_->cluster().on_leader_change(
      [this](const cluster_leader& now) { told_leader_ = now; });
}

void audit_client::end() {
  if (std::exchange(has_ended_, true)) return;
  for (const auto& queue : queues_)
    queue->end();
  port_->detach_now(true);
  process_.kill();
}

bool audit_client::is_idle() const {
  return counted_->open_commands() == 0
         && std::ranges::all_of(queues_, [](const auto& queue) { return queue->is_empty(); });
}

void audit_client::begin_round() {
  told_ = {told_.back()};
  expiries_ = 0;
  lowest_level_ = level_;
  has_outage_ = is_expelled_ = is_new_ = false;
}

void audit_client::note_level(access_level level) {
  level_ = level;
  lowest_level_ = std::min(lowest_level_, level);
}

}  // namespace atomix::sim
