// SPDX-License-Identifier: Apache-2.0
#include "sim/real/forking_launcher.hpp"

#include "actors/run_hooks.hpp"
#include "sim/real/process_events.hpp"
#include "sim/real/routed_datagrams.hpp"
#include "sim/real/routed_transport.hpp"
#include "sim/run/forking.hpp"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <thread>

namespace atomix::sim::real {
namespace {

sigset_t awaited_signals() {
  sigset_t all;
  sigemptyset(&all);
  sigaddset(&all, SIGTERM);
  sigaddset(&all, stop_programs_signal);
  return all;
}

void exit_on_error(const absl::Status& result) {
  if (result.ok()) return;
  std::fprintf(stderr, "%s\n", result.ToString().c_str());
  ::_exit(1);
}

// What the programs in one process of the run know of their host.
struct own_host {
  launch::local_process self;
  host_routes routes;
  std::vector<std::string> servers;
  std::vector<node_address> hosts = {};
};

own_host host_of(const launch::local_process& self, const host_counts& hosts) {
  const run_addresses all{hosts, self.door};
  std::vector<std::string> servers;
  std::vector<net::address> fronts;
  for (const absl::string_view member : absl::StrSplit(self.members, ',', absl::SkipEmpty{})) {
    const auto front =
        net::parse_address(servers.emplace_back(member.substr(member.find('=') + 1)));
    exit_on_error(front.status());
    fronts.push_back(*front);
  }
  return {self, {all, all.host_named(self.name).value_or(0), fronts}, servers};
}

// As in the simulator, an exception that leaves a callback of the program fails the test.
class callback_watch final : public callback_listener {
 public:
  explicit callback_watch(context& c) : context_(c), before_(listen_to_callbacks(this)) {}
  callback_watch(const callback_watch&) = delete;
  callback_watch& operator=(const callback_watch&) = delete;
  ~callback_watch() override { listen_to_callbacks(before_); }

  void on_thrown(const std::string& sentence) override {
    context_.require(false, "callbacks do not throw", sentence);
  }

 private:
  context& context_;
  callback_listener* before_;
};

task<absl::Status> run_watched(const program_function& main, context& c) {
  const callback_watch watch{c};
  co_return co_await main(c);
}

void supervise(const own_host& at, const placed_program& placed, const future<void>& stop) {
  const launch::local_process& self = at.self;
  const process_program& program = placed.program;
  const auto events = std::make_shared<event_writer>(self.directory, self.name, program.name);
  atomix::run_options options{
      .name = self.name,
      .directory = self.directory + "/files/" + self.name + "/" + program.name,
      .log = [&events](std::string_view line) { events->on_log(line); },
      .handle_signals = false,
      .stop = stop,
      .without_cluster = at.servers.empty(),
      .hosts = at.hosts};
  options.client.servers = at.servers;
  const actors::run_hooks hooks{
      at.routes.all().of_program(placed.host, program.name, placed.position),
      events,
      [&at](net::transport& tcp) { return route_connections(tcp, at.routes); },
      [&at](net::datagram_transport& udp) { return route_datagrams(udp, at.routes); }};
  const std::chrono::milliseconds pause{restart_after_error / millisecond};
  for (bool goes_on = true; goes_on;) {
    events->on_start();
    const absl::Status result = actors::run_with_hooks(
        options, std::bind_front(run_watched, std::cref(program.main)), hooks);
    events->on_result(result);
    goes_on = !result.ok() && !stop.get_for(pause);
  }
}

replica start_member(const launch::local_process& self, client_programs& system) {
  replica_options options;
  options.name = self.name;
  options.members = absl::StrSplit(self.members, ',');
  options.listen = self.listen;
  options.directory = self.data();
  options.segment_bytes = 1U << 20U;
  options.machines = std::make_shared<resources::machine_registry>(system.machines());
  auto started = replica::start(options);
  exit_on_error(started.status());
  return *std::move(started);
}

[[noreturn]] void live(
    const launch::local_process& self, const cluster_description& about, const host_counts& hosts) {
  const int output = ::open(self.output().c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (output < 0) ::_exit(1);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  // The test checks the invariants of machines itself, when it replays the log.
  world unused{0};
  findings ignored{unused};
  const auto system = about.make_programs(ignored);
  std::optional<replica> member;
  if (!self.listen.empty()) {
    const replica& running = member.emplace(start_member(self, *system));
    std::thread{[&running] { exit_on_error(running.wait()); }}.detach();
  }
  const promise<void> stop;
  own_host own = host_of(self, hosts);
  const std::vector<placed_program> all = place_programs(*system, hosts);
  for (const auto& [host, program, position] : all)
    own.hosts.push_back(own.routes.all().of_program(host, program.name, position));
  std::vector<std::jthread> programs;
  for (const placed_program& each : all) {
    if (each.host == own.routes.self())
      programs.emplace_back(supervise, own, each, stop.get_future());
  }
  const sigset_t awaited = awaited_signals();
  for (int signal = 0; signal != SIGTERM;) {
    ::sigwait(&awaited, &signal);
    stop.set(absl::OkStatus());
  }
  programs.clear();
  if (member) member->stop();
  ::_exit(0);
}

}  // namespace

forking_launcher::forking_launcher(const cluster_description& about, const host_counts& hosts) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  first_copy_ = fork_child();
  socket_ = first_copy_ == 0 ? ends[1] : ends[0];
  ::close(first_copy_ == 0 ? ends[0] : ends[1]);
  try {
    if (first_copy_ == 0) serve(about, hosts);
  } catch (...) {
    std::terminate();  // the forked child must not continue with the tests
  }
}

forking_launcher::~forking_launcher() {
  ::close(socket_);
  if (first_copy_ > 0) ::waitpid(first_copy_, nullptr, 0);
}

// A request is a process id to reap, or the fields of a `local_process`. -1 answers "none".
void forking_launcher::serve(const cluster_description& about, const host_counts& hosts) {
  const sigset_t blocked = awaited_signals();
  ::sigprocmask(SIG_BLOCK, &blocked, nullptr);
  ::signal(SIGCHLD, SIG_DFL);
  std::array<char, 8192> request{};
  for (;;) {
    const ssize_t size = TEMP_FAILURE_RETRY(::recv(socket_, request.data(), request.size(), 0));
    if (size <= 0) ::_exit(0);
    const std::vector<std::string> f = absl::StrSplit(
        absl::string_view{request.data(), static_cast<std::size_t>(size)}, absl::MaxSplits(' ', 4));
    const bool starts = f.size() > 1;
    const int answer =
        starts ? fork_child() : launch::process_launcher::reap(std::stoi(f[0])).value_or(-1);
    if (starts && answer == 0)
      live({f[0], f[1], f[2], f[4], static_cast<std::uint16_t>(std::stoi(f[3]))}, about, hosts);
    ::send(socket_, &answer, sizeof answer, MSG_NOSIGNAL);
  }
}

int forking_launcher::ask(const std::string& request) const {
  int answer = -1;
  ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL);
  TEMP_FAILURE_RETRY(::recv(socket_, &answer, sizeof answer, 0));
  return answer;
}

absl::StatusOr<pid_t> forking_launcher::start(const launch::local_process& what) {
  const std::string door = std::to_string(what.door);
  const pid_t made =
      ask(absl::StrJoin({what.name, what.members, what.listen, door, what.directory}, " "));
  if (made < 0) return absl::ResourceExhaustedError("no process can be started for " + what.name);
  return made;
}

std::optional<int> forking_launcher::reap(pid_t process) {
  const int code = ask(std::to_string(process));
  return code < 0 ? std::nullopt : std::optional{code};
}

}  // namespace atomix::sim::real
