// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/operator_desk.hpp"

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

constexpr sim_duration between_looks = 50 * millisecond;
constexpr std::uint16_t first_operator_port = 6'000;

}  // namespace

operator_desk::~operator_desk() {
  if (life_ == nullptr) return;
  port_->detach_now(false);
  life_->kill();
}

void operator_desk::move_in() {
  if (life_ != nullptr) return;
  host_ = net.paths().add_host(operator_name);
  if (recorder* const record = where.recording()) record->add_lane(operator_name, false);
  life_ = std::make_unique<process>(where, operator_name, local_clock{});
  port_ = net.attach(host_, life_->id());
  surroundings_.network = port_.get();
  surroundings_.seed = where.chance_for(operator_name).next();
}

host_id operator_desk::host() {
  move_in();
  return host_;
}

const actors::world& operator_desk::surroundings() {
  move_in();
  return surroundings_;
}

caf::actor_system& operator_desk::system() {
  move_in();
  return life_->system();
}

net::address operator_desk::new_address() {
  move_in();
  return {operator_name, static_cast<std::uint16_t>(first_operator_port + ++ports_used_)};
}

std::string operator_desk::new_uuid() {
  return absl::StrFormat("00000000-0000-4000-a000-%012d", ++drawn_);
}

std::unique_ptr<disk> operator_desk::new_disk() {
  return std::make_unique<disk>(where.chance_for(absl::StrCat("operator's media ", ++drawn_)));
}

void operator_desk::report(const char* check, std::string sentence, const std::string& who) const {
  if (!where.halted()) members.its_findings().add(check, std::move(sentence), who);
}

void operator_desk::when(condition holds, sim_time until, std::function<void()> act) {
  if (holds()) return act();
  if (where.now() + between_looks >= until) return;
  where.after(
      between_looks,
      process_id{},
      [this, holds = std::move(holds), until, act = std::move(act)]() mutable {
        when(std::move(holds), until, std::move(act));
      });
}

bool operator_desk::is_settled() const {
  const raft::configuration& now = members.properties().committed_under();
  return members.can_spare_one() && now.features.contains(actors::feature_successors);
}

bool operator_desk::wait_until(const condition& holds, sim_duration limit) {
  const sim_time end = where.now() + limit;
  while (!where.halted() && !holds() && where.now() < end) {
    where.run_until(where.now() + between_looks);
    if (where.stuck()) report("progress", "Actors go on for ever without time passing.", "world");
  }
  return !where.halted() && holds();
}

void operator_desk::wait(sim_duration time) {
  wait_until([] { return false; }, time);
}

actors::member_answers operator_desk::ask_all(const std::vector<net::address>& servers) {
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
    asked.push_back(actors::ask_member(*surroundings().network, at, question, note));
  }
  wait_until([&] { return given.size() == servers.size(); }, 500 * millisecond);
  for (const net::address& at : servers)
    given.emplace(at.to_string(), absl::DeadlineExceededError("no answer"));
  return given;
}

actors::cluster_health operator_desk::health_of(const std::vector<net::address>& servers) {
  const actors::member_answers first = ask_all(servers);
  actors::cluster_health health = actors::judge_health(first);
  if (health.doubts.empty()) return health;
  constexpr std::chrono::milliseconds between{500};
  wait(between.count() * millisecond);
  return actors::judge_health(ask_all(servers), first, between);
}

}  // namespace atomix::sim
