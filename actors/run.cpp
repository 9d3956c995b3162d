// SPDX-License-Identifier: Apache-2.0
#include "actors/run.hpp"

#include "actors/client_options.hpp"
#include "actors/program/running_program.hpp"
#include "actors/runtime/runtime.hpp"

#include "raft/base/visible_text.hpp"
#include "raft/storage/posix_file_system.hpp"

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/host_name.hpp>
#include <asio/post.hpp>
#include <asio/signal_set.hpp>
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
    context& c, const actors::session& session, std::chrono::milliseconds patience) {
  co_await c.sleep(patience);
  if (c.stopping() || session.state() != session_state::connecting) co_return;
  const std::string errors = session.server_errors();
  c.log("no session yet, still trying: " + (errors.empty() ? "no server has answered" : errors));
}

/// The calling thread waits for signals and for the end, while the runtime's thread works.
class real_process {
 public:
  real_process(const run_options& options, const std::shared_ptr<net::tls_credentials>& tls)
      : options_(options), runtime_(tls, raft::posix_file_system()) {}

  absl::Status run(const actors::session_options& session, const program_function& main) {
    if (options_.handle_signals) {
      signals_.add(SIGINT);
      signals_.add(SIGTERM);
      await_signal();
    }
    runtime_.call([&](caf::actor_system& system, const actors::world& world) {
      start(system, world, actors::start_session(system, world, session), main);
    });
    if (options_.stop) stop_after(*options_.stop);
    const auto work = asio::make_work_guard(*waiting_);
    waiting_->run();
    return result_;
  }

 private:
  void start(
      caf::actor_system& system,
      const actors::world& world,
      const std::shared_ptr<actors::session>& session,
      const program_function& main) {
    actors::program_setup setup{
        .name = options_.name.empty() ? asio::ip::host_name() : options_.name,
        .directory = options_.directory,
        .stop_timeout = options_.stop_timeout,
        .session = session,
        .calls = session,
        .log = options_.log ? options_.log : log_to_standard_error,
        .on_result = [this](const absl::Status& result) { result_ = result; },
        .on_end =
            [this] {
              waiting_->stop();
            }};
    const std::shared_ptr<actors::running_program> program{
        new actors::running_program{system, world, std::move(setup), main}, destroy_program};
    runtime_.keep(program);
    program_ = program.get();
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

  void await_signal() {
    signals_.async_wait([this](const std::error_code& error, int signal) {
      if (!error) on_signal(signal);
    });
  }

  // Nothing else ends a program that blocks its thread.
  void kill_after(std::chrono::milliseconds grace, int signal) {
    last_chance_.expires_after(grace + std::chrono::seconds{3});
    last_chance_.async_wait([this, signal](const std::error_code& error) {
      if (error) return;
      log_to_standard_error("the program blocks its thread, so the signal ends the process");
      signals_.clear();
      std::raise(signal);
    });
  }

  void on_signal(int signal) {
    kill_after(was_signalled_ ? std::chrono::milliseconds{} : options_.stop_timeout, signal);
    if (!std::exchange(was_signalled_, true)) {
      await_signal();
      return request_stop();
    }
    signals_.clear();  // a third one kills at once
    runtime_.post([this] {
      program_->finish(absl::CancelledError("the program was ended by a second signal"));
    });
  }

  const run_options& options_;
  std::shared_ptr<asio::io_context> waiting_ = std::make_shared<asio::io_context>();
  asio::signal_set signals_{*waiting_};
  asio::steady_timer last_chance_{*waiting_};
  bool was_signalled_ = false;
  absl::Status result_;
  actors::running_program* program_ = nullptr;  // kept by the runtime
  actors::runtime runtime_;
};

}  // namespace

absl::Status run(const run_options& options, const program_function& program) {
  if (!program) return absl::InvalidArgumentError("there is no program to run");
  auto session = actors::session_options_from(options.client);
  if (!session.ok()) return session.status();
  session->has_one_thread = true;
  const auto tls = net::tls_credentials::open(options.client.tls);
  if (!tls.ok()) return tls.status();
  return actors::with_runtime([&] { return real_process{options, *tls}.run(*session, program); });
}

}  // namespace atomix
