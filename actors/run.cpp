// SPDX-License-Identifier: Apache-2.0
#include "actors/client_options.hpp"
#include "actors/program/running_program.hpp"
#include "actors/program/stop_signal_set.hpp"
#include "actors/run_hooks.hpp"
#include "actors/runtime/runtime.hpp"

#include "net/udp.hpp"

#include "raft/base/signal_mask.hpp"
#include "raft/base/visible_text.hpp"
#include "raft/storage/files/posix_file_system.hpp"

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/host_name.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <csignal>
#include <cstdio>

namespace atomix {
namespace {

void log_to_standard_error(std::string_view line) {
  std::fprintf(stderr, "%s\n", visible(line).c_str());
}

void destroy_program(actors::running_program* program) {
  const muted_callbacks muted;
  delete program;
}

// Calls wait for the first session without a limit, and a wrong address must not go unnoticed.
task<> report_lack_of_session(
    context& c, const actors::session& session, std::chrono::milliseconds timeout) {
  co_await c.sleep(timeout);
  if (c.stopping() || session.state() != session_state::connecting) co_return;
  const std::string errors = session.server_errors();
  c.log("no session yet, still trying: " + (errors.empty() ? "no server has answered" : errors));
}

/// The calling thread waits for signals and for the end, while the runtime's thread works.
class real_process {
 public:
  real_process(
      const run_options& options,
      const actors::run_hooks& hooks,
      const std::shared_ptr<net::tls_credentials>& tls)
      : options_(options), hooks_(hooks), runtime_(tls, raft::posix_file_system()) {}

  /// `session` is null without a cluster.
  absl::Status run(const actors::session_options* session, const program_function& main) {
    if (options_.handle_signals) signals_.listen([this](int signal) { on_signal(signal); });
    const signal_mask mask = signal_mask::of_this_thread();
    runtime_.call([&](caf::actor_system& system, actors::world world) {
      // The whole program is one callback of the calling thread.
      runtime_.keep(std::make_shared<under_signal_mask>(mask));
      if (hooks_.wrap_tcp) world.network = keep(hooks_.wrap_tcp(*world.network));
      const auto opened =
          session == nullptr ? nullptr : actors::start_session(system, world, *session);
      start(system, world, opened, main);
    });
    if (options_.stop) stop_after(*options_.stop);
    const auto work = asio::make_work_guard(*waiting_);
    waiting_->run();
    return result_;
  }

 private:
  template <class Transport>
  Transport* keep(const std::shared_ptr<Transport>& transport) {
    runtime_.keep(transport);
    return transport.get();
  }

  net::datagram_transport* open_datagrams() {
    auto* const udp = keep(std::shared_ptr{net::make_udp_transport(runtime_.loop())});
    return hooks_.wrap_udp ? keep(hooks_.wrap_udp(*udp)) : udp;
  }

  void start(
      caf::actor_system& system,
      const actors::world& world,
      const std::shared_ptr<actors::session>& session,
      const program_function& main) {
    actors::program_setup setup{
        .name = options_.name,
        .directory = options_.directory,
        .stop_timeout = options_.stop_timeout,
        .session = session,
        .calls = session,
        .log = options_.log,
        .on_result = [this](const absl::Status& result) { result_ = result; },
        .on_end = [this] { waiting_->stop(); },
        .self = hooks_.self,
        .hosts = std::make_shared<const std::vector<node_address>>(options_.hosts),
        .observer = hooks_.observer,
        .datagrams = open_datagrams()};
    const std::shared_ptr<actors::running_program> program{
        new actors::running_program{system, world, std::move(setup), main}, destroy_program};
    runtime_.keep(program);
    program_ = program.get();
    if (session == nullptr) return;
    program->spawn(report_lack_of_session(*program, *session, options_.client.connect_timeout));
    session->watch_state([weak = std::weak_ptr{program}, &of = *session](session_state now) {
      const auto running = now == session_state::closed ? weak.lock() : nullptr;
      if (running)
        running->finish(absl::FailedPreconditionError("no session: " + of.server_errors()));
    });
  }

  void stop_after(const future<void>& stop) {
    stop.then([this, weak = std::weak_ptr{waiting_}](const absl::Status&) {
      if (const auto loop = weak.lock()) asio::post(*loop, [this] { request_stop(); });
    });
  }

  void request_stop() {
    runtime_.post([this] { program_->request_stop(); });
  }

  // Nothing else ends a program that blocks its thread.
  void kill_after(std::chrono::milliseconds grace, int signal) {
    last_chance_.expires_after(grace + std::chrono::seconds{3});
    last_chance_.async_wait([this, signal](const std::error_code& error) {
      if (error) return;
      log_to_standard_error("the program blocks its thread, so the signal ends the process");
      signals_.stop_listening();
      std::signal(signal, SIG_DFL);  // a signal set of the user's would catch it
      std::raise(signal);
    });
  }

  void on_signal(int signal) {
    kill_after(was_signalled_ ? std::chrono::milliseconds{} : options_.stop_timeout, signal);
    if (!std::exchange(was_signalled_, true)) return request_stop();
    signals_.stop_listening();  // a third signal kills at once
    runtime_.post([this] {
      program_->finish(absl::CancelledError("the program was ended by a second signal"));
    });
  }

  const run_options& options_;
  const actors::run_hooks& hooks_;
  std::shared_ptr<asio::io_context> waiting_ = std::make_shared<asio::io_context>();
  actors::stop_signal_set signals_{*waiting_};
  asio::steady_timer last_chance_{*waiting_};
  bool was_signalled_ = false;
  absl::Status result_;
  actors::running_program* program_ = nullptr;  // kept by the runtime
  actors::runtime runtime_;
};

}  // namespace

run_options actors::with_defaults(run_options options) {
  if (options.name.empty()) options.name = asio::ip::host_name();
  if (!options.log) options.log = log_to_standard_error;
  return options;
}

absl::Status actors::run_with_hooks(
    const run_options& options, const program_function& program, const run_hooks& hooks) {
  if (!program) return absl::InvalidArgumentError("there is no program to run");
  if (options.without_cluster && !options.client.servers.empty()) {
    return absl::InvalidArgumentError(
        "run_options has both without_cluster and client.servers: leave one of them out");
  }
  const auto tls = net::tls_credentials::open(options.client.tls);
  if (!tls.ok()) return tls.status();
  if (options.without_cluster)
    return with_runtime([&] { return real_process{options, hooks, *tls}.run(nullptr, program); });
  auto session = session_options_from(options.client);
  if (!session.ok()) return session.status();
  session->has_one_thread = true;
  return with_runtime([&] { return real_process{options, hooks, *tls}.run(&*session, program); });
}

}  // namespace atomix
