// SPDX-License-Identifier: Apache-2.0
#include "sim/real/real_clients.hpp"

#include "actors/runtime/reactor.hpp"
#include "sim/real/routed_transport.hpp"
#include "sim/world/engine/numbered_names.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim::real {
namespace {

constexpr std::uint64_t session_timeout_ms = 5'000;
/// The precision with which planned calls start.
constexpr std::chrono::milliseconds beat{2};

}  // namespace

real_clients::real_clients(
    const fault_network& network,
    const torture_options& options,
    const std::vector<sim::planned_call>& calls,
    const std::string& directory,
    clock::time_point zero)
    : is_users_(options.about != nullptr),
      about_(is_users_ ? options.about : describe_catalog()),
      zero_(zero),
      servers_(network.fronts()),
      host_addresses_(network.host_addresses()),
      names_(numbered_names("c", options.clients)),
      world_(0),
      events_(directory, options.hosts(), findings_, *system_),
      book_([this] { return now(); }, names_),
      runtime_(std::make_unique<actors::runtime>(options.tls.loaded)) {
  for (std::size_t i = 0; i < servers_.size(); ++i)
    recorder_.add_lane(absl::StrCat("n", i + 1), true);
  for (const std::string& name : names_) {
    recorder_.add_lane(name, false);
    processes_.push_back(world_.add_process(name));
  }
  for (const user_node& node : about_->nodes)
    recorder_.add_node(node.name);
  world_.record(recorder_);
  workload_ = std::make_unique<sim::workload>(world_, *this, findings_, book_, calls);
}

real_clients::~real_clients() {
  end();
  if (is_users_) muted_.emplace();
}

std::uint64_t real_clients::shown_to_client(std::size_t /*client*/) const {
  // The clock that sessions use.
  const auto since = actors::reactor_clock{}.now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

sim::sim_time real_clients::now() const {
  const auto passed = std::chrono::duration_cast<std::chrono::nanoseconds>(clock::now() - zero_);
  return static_cast<sim::sim_time>(passed.count());
}

void real_clients::on_thread(const std::function<void()>& task) {
  runtime_->call([&](caf::actor_system&, const actors::world&) { task(); });
}

void real_clients::start() {
  on_thread([this] {
    world_.run_until(now());
    allow_blocking(!is_users_);
    workload_->start(*system_, about_->programs.size() - about_->added);
  });
  pump_ = std::thread{[this] { pump(); }};
}

void real_clients::pump() {
  sim_time last = now();
  while (!ending_) {
    std::this_thread::sleep_for(beat);
    on_thread([this] { carry_on(); });
    const sim_time present = now();
    const auto lag_ms = static_cast<std::int64_t>((present - last) / millisecond);
    stall_ms_ = std::max<std::int64_t>(stall_ms_, lag_ms);
    stalls_.add_turn(last, present);
    last = present;
  }
}

void real_clients::carry_on() {
  if (!clocks_trusted()) workload_->trust_clocks(false);
  world_.run_until(now());
  events_.read();
}

void real_clients::stop() {
  on_thread([this] {
    workload_->stop();
    events_.on_healed();
  });
}

void real_clients::expect_last_stop() {
  on_thread([this] { events_.on_last_stop(); });
}

void real_clients::check_outcome() {
  on_thread([this] { workload_->check_outcome(); });
}

bool real_clients::at_rest() {
  bool rest = false;
  on_thread([&] { rest = workload_->at_rest() && events_.unsettled().empty(); });
  return rest;
}

std::string real_clients::not_at_rest() {
  std::string who;
  on_thread([&] { who = workload_->at_rest() ? events_.unsettled() : workload_->not_at_rest(); });
  return who;
}

bool real_clients::found_something() {
  bool found = false;
  on_thread([&] { found = !findings_.empty(); });
  return found;
}

bool real_clients::runs_program(host_id host) {
  bool runs = false;
  on_thread([&] { runs = events_.runs_program(host); });
  return runs;
}

void real_clients::on_node(host_id host, std::string_view state) {
  on_thread([&] {
    carry_on();
    state == "down" ? recorder_.ended(host) : recorder_.paused(host, state == "paused");
  });
}

// Ends the actors first, so that calls in progress fail while the programs that made them still
// exist.
void real_clients::end() {
  if (runtime_ == nullptr) return;
  ending_ = true;
  if (pump_.joinable()) pump_.join();
  on_thread([this] {
    events_.read();
    book_.close();
    found_ = findings_.all();
    workload_->kill_contexts();
    thread_local std::optional<muted_callbacks> until_its_end;
    if (is_users_) until_its_end.emplace();
  });
  runtime_.reset();
}

void real_clients::judge() {
  const auto before = std::ssize(findings_.all());
  system_->see_calls(book_);
  system_->judge();
  found_.insert(found_.end(), findings_.all().begin() + before, findings_.all().end());
}

void real_clients::write_down(sim::run_record& into) {
  world_.end_recording();
  recorder_.fill(into);
}

// An answer may show the effect of a process's call. The start of that call is in the file by then,
// and must enter the history before the answer does.
net::transport& real_clients::route_of(std::size_t client, net::transport& tcp) {
  if (!host_addresses_) return tcp;
  net::transport*& known = routes_[client];
  if (known != nullptr) return *known;
  const host_routes routes{*host_addresses_, servers_.size() + client, servers_};
  const auto made = route_connections(tcp, routes, [this] { events_.read(); });
  runtime_->keep(made);
  return *(known = made.get());
}

void real_clients::on_host(std::size_t client, const host_work& work) {
  runtime_->call([&](caf::actor_system& system, actors::world outside) {
    outside.network = &route_of(client, *outside.network);
    work(system, outside);
  });
}

std::shared_ptr<actors::session> real_clients::open_session(std::size_t client) {
  actors::session_options options;
  options.servers = servers_;
  // Each client begins with a different server.
  std::rotate(
      options.servers.begin(),
      options.servers.begin() + static_cast<std::ptrdiff_t>(client % servers_.size()),
      options.servers.end());
  options.timeout_ms = session_timeout_ms;
  options.reopen = reopens_sessions(client);
  options.has_one_thread = true;  // programs and checks are not thread-safe
  std::shared_ptr<actors::session> opened;
  on_host(client, [&](caf::actor_system& system, const actors::world& outside) {
    opened = actors::start_session(system, outside, options);
  });
  return opened;
}

}  // namespace atomix::sim::real
