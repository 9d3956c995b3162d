// SPDX-License-Identifier: Apache-2.0
#include "actors/replica.hpp"

#include "actors/admin/server_requests.hpp"
#include "actors/base/former_leader.hpp"
#include "actors/client.hpp"
#include "actors/replica_options.hpp"
#include "actors/replica_parts.hpp"
#include "actors/runtime/queued_output.hpp"
#include "actors/runtime/reactor.hpp"
#include "actors/runtime/user_log.hpp"

#include "net/tcp/tcp_lookup.hpp"
#include "resources/handle/callbacks/callback_guard.hpp"

#include "raft/base/permanent_error.hpp"
#include "raft/storage/files/memory_file_system.hpp"
#include "raft/storage/files/posix_file_system.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <unistd.h>

#include <algorithm>
#include <mutex>
#include <tuple>
#include <utility>

namespace atomix {

namespace {

actors::world with_time_of_day(actors::world world) {
  world.time_of_day_ms = [] {
    const auto since_1970 = actors::time_of_day().time_since_epoch();
    return static_cast<std::uint64_t>(
        std::max<std::int64_t>(since_1970 / std::chrono::milliseconds{1}, 0));
  };
  return world;
}

actors::log_sink sink_of(const replica_options& options) {
  if (options.log) return actors::sink_for_user(options.log);
  const auto output = std::make_shared<actors::queued_output>(
      STDERR_FILENO, [](const std::string& sentence) { return "warning: " + sentence + "\n"; });
  return [output](actors::severity level, const std::string& sentence) {
    if (level == actors::severity::debug) return;
    output->write(absl::StrCat(std::string(severity_name(level)), ": ", sentence, "\n"));
  };
}

// Lists this replica's own address first. With TLS that is the address that others use, because the
// certificate names it.
std::vector<net::address> servers_for_own_session(
    const actors::replica_setup& setup, const net::address& bound) {
  std::vector<net::address> servers;
  if (const auto told = net::parse_address(setup.address); setup.tls && told.ok())
    servers.push_back(*told);
  for (const actors::member& m : setup.members) {
    servers.insert(
        m.name == setup.name && setup.address.empty() ? servers.begin() : servers.end(), m.address);
  }
  if (!setup.tls || servers.empty()) servers.insert(servers.begin(), bound);
  servers.insert(servers.end(), setup.join.begin(), setup.join.end());
  return servers;
}

std::string own_host(const actors::replica_setup& setup) {
  if (const auto told = net::parse_address(setup.address); told.ok()) return told->host;
  for (const actors::member& m : setup.members)
    if (m.name == setup.name) return m.address.host;
  return setup.listen.host;
}

absl::StatusOr<std::shared_ptr<net::tls_credentials>> credentials_of(
    const replica_options& options, const actors::replica_setup& setup) {
  auto tls = net::tls_credentials::open(options.tls);
  if (!tls.ok() || !*tls) return tls;
  const auto warnings = (*tls)->use_for_member(options.name, own_host(setup));
  if (!warnings.ok()) return warnings.status();
  for (const std::string& warning : *warnings)
    sink_of(options)(actors::severity::warning, warning);
  return tls;
}

// Binding to a loopback name succeeds, but no other host can ever connect.
void warn_of_loopback(
    const actors::replica_setup& setup, const net::address& bound, const actors::log_sink& log) {
  log(actors::severity::warning,
      absl::Substitute(
          "$0 listens on loopback alone, because '$1' means that on this machine (see /etc/hosts): "
          "no other machine can connect to it. Start it with --listen 0.0.0.0:$2.",
          setup.name,
          bound.host,
          bound.port));
}

void warn_of_insecure(const actors::replica_setup& setup, const actors::log_sink& log) {
  if (setup.tls == tls_mode::require) return;
  log(actors::severity::warning,
      absl::Substitute(
          "$0 runs with --insecure: whoever reaches it needs no certificate. To require TLS, see "
          "atomix cert --help.",
          setup.name));
}

void watch_directory(
    caf::actor_system& system,
    const actors::world& world,
    const actors::replica_setup& setup,
    actors::replica_actors& member,
    std::optional<actors::directory_watch>& watch) {
  watch.emplace(
      system,
      world,
      setup.directory,
      [&member](bool is_gone) { member.note_directory(is_gone); },
      [&member, on_failure = setup.on_failure](const absl::Status& why) {
        member.stop();
        on_failure(why);
      });
}

}  // namespace

replica::replica(std::unique_ptr<parts> p) : parts_(std::move(p)) {}
replica::replica(replica&&) noexcept = default;
// NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the process
replica& replica::operator=(replica&& other) noexcept {
  std::swap(parts_, other.parts_);
  if (this != &other && other.parts_) other.stop();
  return *this;
}

replica::~replica() {  // NOLINT(bugprone-exception-escape): an exception ends the process
  if (parts_ == nullptr) return;
  // In a forked child the threads and the directory belong to the parent, so leak them.
  if (parts_->origin.is_inherited()) std::ignore = parts_.release();
  if (parts_ != nullptr) stop();
}

actors::reachability_check::parts replica::parts::what_to_watch(
    const actors::replica_setup& setup) const {
  return {
      .name = setup.name,
      .members = setup.members,
      .listening_on = actors->listening_on(),
      .pause = 10 * options.election_timeout,
      .is_content =
          [member = actors.get(), over = over.get_future()] {
            return over.is_ready() || !member->view().raft.leader.is_none();
          },
      .hears = [member = actors.get()](
                   const std::string& name) { return member->view().heard.contains(name); },
      .what_is_missing = [member = actors.get()] { return member->view().missing; }};
}

absl::Status replica::parts::start_runtime(bool is_in_memory) {
  return actors::with_runtime([&] {
    runtime = std::make_shared<actors::runtime>(
        tls,
        is_in_memory ? raft::memory_file_system() : raft::posix_file_system(),
        sink_of(options));
    queues = runtime->queues();
    return absl::OkStatus();
  });
}

absl::StatusOr<replica> replica::start(const replica_options& options) {
  auto setup = actors::setup_from(options);
  if (!setup.ok()) return permanent(setup.status());
  auto p = std::make_unique<parts>();
  p->options = options;
  auto tls = credentials_of(options, *setup);
  if (!tls.ok()) return tls.status();
  p->tls = *std::move(tls);
  if (auto s = actors::check_exposure(options, setup->listen); !s.ok()) return s;
  setup->on_failure = [over = p->over, is_leaving = p->is_leaving](const absl::Status& why) {
    if (*is_leaving && is_permanent(why)) return over.set(absl::OkStatus());
    if (absl::IsFailedPrecondition(why) || absl::IsUnknown(why)) return over.set(why);
    over.set(
        absl::InternalError("the log cannot be read or written: " + std::string(why.message())));
  };
  // The admin port opens first, because /livez must answer while a large state is loaded.
  if (!options.admin.empty()) {
    if (auto s = p->open_admin_port(sink_of(options)); !s.ok()) return s;
  }
  if (auto s = p->start_runtime(setup->is_in_memory); !s.ok()) return s;
  const bool only_here = net::is_name_of_loopback(setup->listen.host);
  absl::Status started;
  p->runtime->call([&](caf::actor_system& system, const actors::world& world) {
    auto made = actors::replica_actors::start(system, with_time_of_day(world), *setup);
    started = made.status();
    if (!made.ok()) return;
    p->actors = std::move(*made);
    p->applied = p->actors->applied();
    // The runtime keeps the actors for as long as it runs.
    p->runtime->on_exception(
        [member = p->actors.get()](const std::exception_ptr& thrown) { member->abort(thrown); });
    p->watch = std::make_shared<parts::watches>();
    p->watch->leader.emplace(system, world, p->what_to_watch(*setup));
    watch_directory(system, world, *setup, *p->actors, p->watch->directory);
    if (only_here) warn_of_loopback(*setup, p->actors->listening_on(), world.log);
    if (options.insecure) warn_of_insecure(*setup, world.log);
  });
  if (!started.ok()) return started;
  p->runtime->keep(p->actors);
  p->address = p->actors->listening_on().to_string();
  p->servers = servers_for_own_session(*setup, p->actors->listening_on());
  if (p->admin != nullptr) p->admin->watch(p->source_of_status(), p->over.get_future());
  return replica{std::move(p)};
}

const replica_options& replica::options() const {
  return parts_->options;
}

std::string replica::address() const {
  return parts_->address;
}

bool replica::parts::call(const std::function<void(actors::replica_actors&)>& task) {
  if (origin.is_inherited()) return false;
  std::shared_ptr<actors::runtime> host;
  std::shared_ptr<actors::replica_actors> member;  // destroyed before the runtime
  {
    const std::lock_guard lock{mutex};
    if (stopped) return false;
    host = runtime;
    member = actors;
  }
  host->call([&](caf::actor_system&, const actors::world&) { task(*member); });
  return true;
}

bool replica::is_leader() const {
  bool leads = false;
  parts_->call(
      [&](const auto& member) { leads = member.view().raft.role == raft::role_name::leader; });
  return leads;
}

bool replica::wait_until_applied(index_t index, std::chrono::microseconds timeout) const {
  return !parts_->origin.is_inherited() && parts_->applied->wait_for(index, timeout);
}

namespace {

void close_sessions(const std::vector<std::weak_ptr<actors::session>>& sessions) {
  std::vector<future<void>> closed;
  for (const auto& each : sessions) {
    const auto session = each.lock();
    if (!session) continue;
    session->finish_work(client_options{}.task_grace);
    const promise<void> done;
    session->close([done] { done.set(absl::OkStatus()); });
    closed.push_back(done.get_future());
  }
  for (const future<void>& each : closed)
    (void)each.get_for(std::chrono::milliseconds{1500});
}

void wind_down(
    std::shared_ptr<actors::runtime> runtime,
    std::shared_ptr<actors::replica_actors> actors,
    const std::vector<std::weak_ptr<actors::session>>& sessions,
    std::chrono::milliseconds election_timeout) {
  close_sessions(sessions);
  const promise<void> retired;
  runtime->call([&](caf::actor_system&, const actors::world&) {
    actors->retire([retired] { retired.set(absl::OkStatus()); });
  });
  (void)retired.get_future().get_for(10 * election_timeout);
  const promise<void> handed_over;
  runtime->call([&](caf::actor_system&, const actors::world&) {
    actors->hand_over([handed_over](const absl::Status& outcome) { handed_over.set(outcome); });
  });
  // Without a successor the others elect one when the connections close.
  (void)handed_over.get_future().get_for(2 * election_timeout);
  const promise<void> closed;
  runtime->call([&](caf::actor_system&, const actors::world&) {
    actors->close([closed] { closed.set(absl::OkStatus()); });
  });
  (void)closed.get_future().get_for(std::chrono::seconds{5});
  actors.reset();
  // Closes the connections: the others notice at once. Then waits for callbacks.
  runtime.reset();
}

}  // namespace

void replica::stop() {
  auto& p = *parts_;
  if (p.origin.is_inherited()) return;
  std::shared_ptr<actors::runtime> runtime;
  std::shared_ptr<actors::replica_actors> actors;
  std::shared_ptr<parts::watches> watch;
  std::shared_ptr<actors::admin_port> admin;
  {
    const std::lock_guard lock{p.mutex};
    if (std::exchange(p.stopped, true)) return;
    runtime = std::move(p.runtime);
    actors = std::move(p.actors);
    watch = std::move(p.watch);
    admin = std::move(p.admin);
  }
  const actors::runtime& host = *runtime;
  auto end = [runtime = std::move(runtime),
              actors = std::move(actors),
              watch = std::move(watch),
              admin = std::move(admin),
              sessions = p.sessions,
              timeout = p.options.election_timeout,
              over = p.over]() mutable {
    admin.reset();
    runtime->call([&](caf::actor_system&, const actors::world&) { watch.reset(); });
    wind_down(std::move(runtime), std::move(actors), sessions, timeout);
    over.set(absl::OkStatus());
  };
  // A callback of this replica cannot wait for its own end, so another thread stops the replica.
  if (host.is_within()) {
    host.run_detached(std::move(end));
  } else {
    end();
  }
}

absl::StatusOr<init_outcome> replica::init(std::chrono::milliseconds timeout) const {
  if (parts_->origin.is_inherited()) return inherited_by_fork();
  return init_cluster(servers(), timeout, parts_->options.tls, parts_->options.cluster);
}

// A leader that leaves hands over first, so the request may have to be repeated.
absl::Status replica::leave(std::chrono::milliseconds timeout) {
  auto& p = *parts_;
  if (p.origin.is_inherited()) return inherited_by_fork();
  const future<void> over = p.over.get_future();
  if (over.is_ready()) return absl::FailedPreconditionError("this member has stopped");
  const auto remove = [&p](std::chrono::milliseconds left) {
    std::string leader;
    p.call([&leader](const actors::replica_actors& member) {
      for (const actors::known_member& m : member.view().members)
        if (!m.id.is_none() && m.id == member.view().raft.leader) leader = m.address;
    });
    if (leader.empty()) return absl::UnavailableError("there is no leader that could remove it");
    const absl::Status answer = actors::remove_member(leader, p.options.name, left, p.options.tls);
    return absl::IsNotFound(answer) ? absl::OkStatus()
                                    : actors::repeatable_if_leader_changed(answer);
  };
  constexpr std::chrono::milliseconds pause{50};
  *p.is_leaving = true;
  absl::Status outcome = remove(timeout);
  while (absl::IsUnavailable(outcome) && (timeout -= pause).count() > 0)
    outcome = over.get_for(pause) ? over.get() : remove(timeout);
  *p.is_leaving = outcome.ok();
  if (outcome.ok()) stop();
  return outcome;
}

absl::Status replica::wait() const {
  return parts_->over.get_future().get();
}

}  // namespace atomix
