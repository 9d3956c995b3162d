// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/context/operator_context.hpp"

#include "actors/base/member_question.hpp"
#include "actors/base/status_reply.hpp"
#include "actors/rules/replica_start.hpp"
#include "sim/service/damage/snapshot_damage.hpp"
#include "sim/world/recording/recorder.hpp"

#include "resources/session.pb.h"

#include "raft/core/configuration.hpp"
#include "raft/core/log_view.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::uint16_t first_operator_port = 6'000;
/// The time after a fault within which all disk work and frames that it delayed are done.
constexpr sim_duration aftermath = 5'500 * millisecond;
/// With a shorter election timeout, one slow sync can cost an election.
constexpr sim_duration steady_election_timeout = 200 * millisecond;

}  // namespace

wire::Request open_request(const std::string& token, std::uint64_t timeout_ms) {
  log::Entry entry;
  entry.mutable_open_session()->set_token(token);
  entry.mutable_open_session()->set_timeout_ms(timeout_ms);
  wire::Request request;
  request.mutable_open_session()->set_token(token);
  request.mutable_open_session()->set_entry(entry.SerializeAsString());
  return request;
}

wire::Request attach_request(std::uint64_t session, std::uint64_t attempt) {
  wire::Request request;
  request.mutable_attach()->set_session(session);
  request.mutable_attach()->set_next_sequence(1);
  request.mutable_attach()->set_attempt(attempt);
  return request;
}

operator_context::~operator_context() {
  if (process_ == nullptr) return;
  port_->detach_now(false);
  process_->kill();
}

host_id operator_context::add_host(const std::string& name) const {
  if (recorder* const record = world.recording()) record->add_lane(name, false);
  return network.paths().add_host(name);
}

void operator_context::create_host() {
  if (process_ != nullptr) return;
  host_ = add_host(operator_name);
  process_ = std::make_unique<process>(world, operator_name, local_clock{});
  port_ = network.attach(host_, process_->id());
  port_->use_for_operator();
  actor_world_.network = port_.get();
  actor_world_.timer = process_->timer();
  actor_world_.seed = world.rng_for(operator_name).next();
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
  return std::make_unique<disk>(world.rng_for(absl::StrCat("operator's media ", ++drawn_)));
}

void operator_context::announce(const fault& f, told_fault what, condition mattered) const {
  faults.effects().open(f.kind, std::move(mattered));
  faults.describe(to_string(f.kind), f.duration, std::move(what));
}

condition operator_context::has_sent_to(std::size_t replica) {
  const host_pairs link{{host(), cluster.host_of_replica(replica)}};
  return has_changed_on(network.paths(), link, &link_counts::carried);
}

void operator_context::report(
    const char* check, std::string sentence, const std::string& who) const {
  if (!world.halted()) violations.add(check, std::move(sentence), who);
}

void operator_context::set_sync_time(sim_duration time) const {
  for (std::size_t i = 0; i < cluster.replicas(); ++i)
    cluster.manner_of(i).sync_takes = time;
}

std::unique_ptr<actors::member_connection> operator_context::connect(std::size_t replica) {
  const host_id here = host();
  const host_id there = cluster.host_of_replica(replica);
  links& paths = network.paths();
  const link_quality whole{paths.normal().base, paths.normal().tail};
  paths.set_quality(here, there, whole);
  paths.set_quality(there, here, whole);
  return std::make_unique<actors::member_connection>(*port_, cluster.members()[replica].address);
}

raft::configuration operator_context::committed_members() const {
  const std::vector<committed_entry>& entries = cluster.properties().log();
  const auto last = std::find_if(entries.rbegin(), entries.rend(), [](const committed_entry& e) {
    return e.entry.kind == raft::entry_kind::configuration;
  });
  if (last == entries.rend()) return {};
  return raft::decode_configuration(last->entry.data.view()).value_or(raft::configuration{});
}

std::uint64_t operator_context::log_bytes(index_t after, index_t last) {
  const std::vector<committed_entry>& entries = cluster.properties().log();
  for (std::size_t i = log_bytes_upto_.size() - 1; i < entries.size(); ++i)
    log_bytes_upto_.push_back(log_bytes_upto_.back() + raft::log_view::cost(entries[i].entry));
  const std::size_t end = count_upto(entries, last);
  return log_bytes_upto_[end] - log_bytes_upto_[std::min(count_upto(entries, after), end)];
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
  // A log of format 1 names no members, so it cannot record a replacement.
  return cluster.can_spare_one() && !cluster.properties().committed_under().members.empty();
}

bool operator_context::has_durable_members(std::size_t replica) const {
  const auto held = recover_copy(cluster.disk_of(replica));
  return held.ok()
         && actors::configurations_in(held->recovered).last
                == cluster.properties().committed_under();
}

bool operator_context::wait_until(const condition& holds, sim_duration limit, sim_duration step) {
  // A wait for a recovery also lasts as long as a large snapshot needs.
  const auto end = [this, limit, begin = world.now()] {
    return (limit < 10 * second ? begin : std::max(begin, last_long_transfer_)) + limit;
  };
  while (!world.halted() && !holds() && world.now() < end()) {
    world.run_until(world.now() + step);
    if (world.stuck()) report("progress", "Actors run endlessly while no time passes.", "world");
  }
  return !world.halted() && holds();
}

void operator_context::wait(sim_duration time, sim_duration step) {
  wait_until([] { return false; }, time, step);
}

bool operator_context::wait_until_steady(sim_duration limit) {
  if (cluster.election_timeout() < steady_election_timeout) return false;
  wait_until([this] { return world.now() >= faults_ended_ + aftermath; }, aftermath);
  const auto is_steady = [this] {
    return cluster.leader() && (cluster.replicas() < 3 || is_settled()) && cluster.are_all_linked();
  };
  if (!wait_until(is_steady, limit)) return false;
  wait(cluster.election_timeout());  // lets the leader hear from all members
  return wait_until(is_steady, limit);
}

session_id operator_context::open_session(std::uint64_t timeout_ms) {
  const auto leader = cluster.leader();
  if (!leader) return {};
  wire::Request request = open_request(new_uuid(), timeout_ms);
  std::optional<session_id> opened;
  const auto connection = connect(*leader);
  connection->ask(std::move(request), [&opened](const absl::StatusOr<wire::Response>& answer) {
    opened = session_id{answer.ok() ? answer->session_opened().session() : 0};
  });
  wait_until([&opened] { return opened.has_value(); }, 500 * millisecond);
  return opened.value_or(session_id{});
}

std::optional<member_status> operator_context::status_of(std::size_t replica) {
  actors::replica_actors* const running = cluster.actors_of(replica);
  if (running == nullptr) return std::nullopt;
  const auto given = std::make_shared<std::optional<member_status>>();
  running->report({}, [given](member_status status) { *given = std::move(status); });
  wait_until([&given] { return given->has_value(); }, 500 * millisecond);
  return *given;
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

actors::cluster_health operator_context::health_of(
    const std::vector<net::address>& servers, std::chrono::milliseconds between) {
  const actors::member_answers first = ask_all(servers);
  actors::cluster_health health = actors::judge_health(first);
  if (health.doubts.empty()) return health;
  wait(static_cast<sim_duration>(between.count()) * millisecond);
  return actors::judge_health(ask_all(servers), first, between);
}

std::string operator_context::damage_snapshot_of(std::size_t replica, prng rng) {
  std::string words = damage_newest_snapshot(cluster.disk_of(replica), rng);
  if (!words.empty()) damaged_.insert(replica);
  return words;
}

}  // namespace atomix::sim
