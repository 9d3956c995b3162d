// SPDX-License-Identifier: Apache-2.0
#include "server/standard_error.hpp"

#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <utility>

namespace atomix::server {
namespace {

// The handlers of exits and signals take no arguments of ours.
struct process_output {
  actors::queued_output* queue = nullptr;  // never destroyed: threads may print during the exit
  std::array<struct sigaction, NSIG> earlier_actions = {};
};

process_output& output_of_process() {
  static process_output only;
  return only;
}

void drain_standard_error() {
  output_of_process().queue->drain();
}

// After a fault, the instruction runs again, and the earlier action sees the original cause.
void drain_and_pass_on(int signal, siginfo_t* cause, void* /*context*/) {
  drain_standard_error();
  ::sigaction(
      signal, &output_of_process().earlier_actions.at(static_cast<std::size_t>(signal)), nullptr);
  if (cause->si_code <= 0) std::raise(signal);
}

void drain_at(int signal) {
  struct sigaction action{};
  action.sa_sigaction = drain_and_pass_on;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  ::sigaction(
      signal, &action, &output_of_process().earlier_actions.at(static_cast<std::size_t>(signal)));
}

}  // namespace

// The stream itself is replaced, because failed checks and the C++ runtime print there too. On a
// full pipe they would hang instead of ending the process.
void queue_standard_error(actors::queued_output::warning_format format) {
  cookie_io_functions_t functions{};
  functions.write = [](void* /*cookie*/, const char* text, std::size_t size) {
    output_of_process().queue->write({text, size});
    return static_cast<ssize_t>(size);
  };
  std::FILE* const stream = ::fopencookie(nullptr, "w", functions);
  if (stream == nullptr) return;
  output_of_process().queue =
      std::make_unique<actors::queued_output>(STDERR_FILENO, std::move(format)).release();
  std::setvbuf(stream, nullptr, _IONBF, 0);
  stderr = stream;
  std::atexit(drain_standard_error);
  std::at_quick_exit(drain_standard_error);
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGILL, SIGFPE})
    drain_at(signal);
}

}  // namespace atomix::server
