// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/audits/audit_client.hpp"

#include "actors/session/owner_calls.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

audit_client::audit_client(operator_context& context, audit_client_setup setup)
    : setup_(std::move(setup)), client_(context, setup_.host) {
  const certificate own{setup_.name, context.network.paths().name_of(setup_.host)};
  client_.show(setup_.has_tls ? own : certificate{});

  prng rng = context.world.rng_of_life(id(), "audit client");
  actors::session_options options = setup_.options;
  options.label = setup_.name;
  std::ranges::replace(options.label, ' ', '\t');  // the leader shows spaces
  if (setup_.callback_delay) {
    for (const sim_duration delay : {*setup_.callback_delay, sim_duration{0}})
      queues_.push_back(std::make_shared<delayed_callbacks>(context.world, id(), delay, rng));
    options.callbacks = queues_.front();
    options.notices = queues_.back();
  }
  client_.open(options);
  counted_ = std::make_shared<counting_invoker>(client_.shared_session());

  link().watch_state([this](session_state now) {
    if (now == session_state::expired) ++expiries_;
  });
  actors::notify_of_states(
      client_.shared_session(), [this, &where = context.world](session_state now) {
        told_.push_back({where.now(), now});
        if (now == session_state::suspended) suspensions_.push_back(where.now());
      });
  of_leader_ =
      link().cluster().on_leader_change([this](const cluster_leader& now) { told_leader_ = now; });
}

void audit_client::end() {
  for (const auto& queue : queues_)
    queue->end();
  client_.end();
}

bool audit_client::is_idle() const {
  return counted_->open_commands() == 0
         && std::ranges::all_of(queues_, [](const auto& queue) { return queue->is_empty(); });
}

void audit_client::begin_round() {
  told_ = {told_.back()};
  expiries_ = 0;
  lowest_level_ = level_;
  has_outage_ = is_expelled_ = false;
}

void audit_client::note_level(access_level level) {
  level_ = level;
  lowest_level_ = std::min(lowest_level_, level);
}

}  // namespace atomix::sim
