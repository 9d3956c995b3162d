// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/operator_context.hpp"

#include "actors/base/member_question.hpp"
#include "actors/base/status_reply.hpp"
#include "sim/recording/recorder.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <chrono>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration poll_interval = 50 * millisecond;
constexpr std::uint16_t first_operator_port = 6'000;

}  // namespace

operator_context::~operator_context() {
  if (process_ == nullptr) return;
  port_->detach_now(false);
  process_->kill();
}

void operator_context::create_host() {
  if (process_ != nullptr) return;
  host_ = network.paths().add_host(operator_name);
  if (recorder* const record = world.recording()) record->add_lane(operator_name, false);
  process_ = std::make_unique<process>(world, operator_name, local_clock{});
  port_ = network.attach(host_, process_->id());
  actor_world_.network = port_.get();
  actor_world_.seed = world.chance_for(operator_name).next();
}

host_id operator_context::host() {
  create_host();
  return host_;
}

const actors::world& operator_context::actor_world() {
  create_host();
  return actor_world_;
}

caf::actor_system& operator_context::system() {
  create_host();
  return process_->system();
}

net::address operator_context::new_address() {
  create_host();
  return {operator_name, static_cast<std::uint16_t>(first_operator_port + ++ports_used_)};
}

std::string operator_context::new_uuid() {
  return absl::StrFormat("00000000-0000-4000-a000-%012d", ++drawn_);
}

std::unique_ptr<disk> operator_context::new_disk() {
  return std::make_unique<disk>(world.chance_for(absl::StrCat("operator's media ", ++drawn_)));
}

void operator_context::announce(const fault& f, told_fault what, condition mattered) const {
  faults.effects().open(f.kind, std::move(mattered));
  faults.describe(to_string(f.kind), f.duration, std::move(what));
}

void operator_context::report(
    const char* check, std::string sentence, const std::string& who) const {
  if (!world.halted()) violations.add(check, std::move(sentence), who);
}

void operator_context::when(condition holds, sim_time until, std::function<void()> act) {
  if (holds()) return act();
  if (world.now() + poll_interval >= until) return;
  world.after(
      poll_interval,
      process_id{},
      [this, holds = std::move(holds), until, act = std::move(act)]() mutable {
        when(std::move(holds), until, std::move(act));
      });
}

bool operator_context::is_settled() const {
  const raft::configuration& now = cluster.properties().committed_under();
  return cluster.can_spare_one() && now.features.contains(actors::feature_successors);
}

bool operator_context::wait_until(const condition& holds, sim_duration limit) {
  const sim_time end = world.now() + limit;
  while (!world.halted() && !holds() && world.now() < end) {
    world.run_until(world.now() + poll_interval);
    if (world.stuck()) report("progress", "Actors run endlessly while no time passes.", "world");
  }
  return !world.halted() && holds();
}

void operator_context::wait(sim_duration time) {
  wait_until([] { return false; }, time);
}

actors::member_answers operator_context::ask_all(const std::vector<net::address>& servers) {
  actors::member_answers given;
  wire::Request question;
  question.mutable_status();
  std::vector<std::shared_ptr<void>> asked;
  asked.reserve(servers.size());
  for (const net::address& at : servers) {
    const auto note = [&given, at](const absl::StatusOr<wire::Response>& answer) {
      if (answer.ok()) given.emplace(at.to_string(), actors::read_status(answer->status()));
      if (!answer.ok()) given.emplace(at.to_string(), answer.status());
    };
    asked.push_back(actors::ask_member(*actor_world().network, at, question, note));
  }
  wait_until([&] { return given.size() == servers.size(); }, 500 * millisecond);
  for (const net::address& at : servers)
    given.emplace(at.to_string(), absl::DeadlineExceededError("no answer"));
  return given;
}

actors::cluster_health operator_context::health_of(const std::vector<net::address>& servers) {
  const actors::member_answers first = ask_all(servers);
  actors::cluster_health health = actors::judge_health(first);
  if (health.doubts.empty()) return health;
  constexpr std::chrono::milliseconds between{500};
  wait(between.count() * millisecond);
  return actors::judge_health(ask_all(servers), first, between);
}

}  // namespace atomix::sim
