// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/init_commands.hpp"

#include <utility>

namespace atomix::sim {
namespace {

constexpr const char* init_check = "only init creates a cluster";
constexpr sim_duration init_pause = 50 * millisecond;
constexpr sim_duration init_timeout = 2 * second;
// The year 2001, so that the log stays below that of a restored cluster.
constexpr std::uint64_t clock_at_start_us = 1'000'000'000'000'000;

}  // namespace

init_commands::init_commands(operator_context& context) : context_(context) {
  if (context_.cluster.options().blank == 0) return;
  begin_command();
  after(rng_.between(0, 100) * millisecond, &init_commands::ask_all);
}

void init_commands::stepped(const core_step& step) const {
  if (context_.cluster.options().blank == 0 || !is_founding(step.after, step.in, step.out)) return;
  if (ordered_.size() == context_.cluster.replicas()) return;
  context_.report(init_check, "a cluster forms before all members have the order");
}

void init_commands::after(sim_duration wait, void (init_commands::*act)()) {
  context_.world.after(wait, process_id{}, [this, act] { (this->*act)(); });
}

void init_commands::begin_command() {
  if (!reads_clock_) return;
  clock_ = index_t{clock_at_start_us + context_.world.now() / microsecond};
  if (!cluster_exists()) context_.cluster.properties().allow_beginning(clock_);
}

bool init_commands::cluster_exists() const {
  return !context_.cluster.properties().log().empty();
}

void init_commands::ask_all() {
  connections_.clear();
  answers_.clear();
  if (cluster_exists() && std::exchange(was_repeated_, true)) return;
  if (was_repeated_) begin_command();
  for (std::size_t i = 0; i < context_.cluster.replicas(); ++i) {
    connections_.push_back(context_.connect(i));
    send(i, true);
  }
  asked_at_ = context_.world.now();
  after(5 * millisecond, &init_commands::act_on_answers);
}

void init_commands::send(std::size_t replica, bool only_asks) {
  wire::Request request;
  request.mutable_init_cluster()->set_only_asks(only_asks);
  request.mutable_init_cluster()->set_begins_behind(clock_.value());
  if (!only_asks) ordered_.insert(replica);
  connections_[replica]->ask(request, [this, replica](const absl::StatusOr<wire::Response>& got) {
    if (got.ok()) answers_.emplace(std::to_string(replica), got->init_state());
    if (!got.ok()) answers_.emplace(std::to_string(replica), got.status());
  });
}

void init_commands::act_on_answers() {
  const std::size_t all = context_.cluster.replicas();
  if (answers_.size() < all) {
    if (context_.world.now() >= asked_at_ + init_timeout) return ask_all();
    return after(5 * millisecond, &init_commands::act_on_answers);
  }
  const bool may_order = actors::plan_init(answers_).to_order.size() == all;
  if (may_order && was_repeated_)
    context_.report(init_check, "all members of an existing cluster say they are empty");
  const bool stops_early = may_order && std::exchange(is_interrupted_, false);
  const std::size_t left_out = stops_early ? rng_.below(all) : all;
  for (std::size_t i = 0; i < all; ++i) {
    // A late order of an earlier command may reach a member that has data by now.
    const auto& said = answers_.at(std::to_string(i));
    const bool is_late = was_repeated_ && said.ok() && said->knows_leader();
    if ((may_order && i != left_out) || is_late) send(i, false);
  }
  if (stops_early) begin_command();
  after(stops_early ? 2 * init_pause : init_pause, &init_commands::ask_all);
}

}  // namespace atomix::sim
