// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_interruption.hpp"

#include "command_line/inherited_signals.hpp"

#include <unistd.h>

#include <csignal>
#include <iostream>

#include "tools/sim/check/check_input.hpp"
#include "tools/sim/check/check_outcome.hpp"

namespace atomix::tools {
namespace {

std::atomic<const check_interruption*> present_interruption = nullptr;

}  // namespace

check_interruption::check_interruption(const check_flags& flags)
    : process_(::getpid()), code_(exit_unknown) {
  const char* const why = "The check was interrupted by a signal. Run it again.";
  for (const std::string& file : flags.files)
    outputs_.push_back(output_of(flags, unknown_outcome(check_input::name_of(file), {}, why)));
  present_interruption = this;
  struct sigaction action = {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  sigfillset(&action.sa_mask);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP})
    if (signal != SIGHUP || !was_ignored_at_start(SIGHUP)) ::sigaction(signal, &action, nullptr);
}

check_interruption::~check_interruption() {
  present_interruption = nullptr;
}

void check_interruption::on_end_of_file(int code) {
  std::cout.flush();
  code_ = worse(code, exit_unknown);
  ++done_;
}

// The child that checks a file also gets a Ctrl-C. It ends with its parent.
void check_interruption::on_signal(int /*signal*/) {
  const check_interruption* const self = present_interruption;
  if (self == nullptr || ::getpid() != self->process_ || self->done_ == self->outputs_.size())
    return;
  for (std::size_t i = self->done_; i < self->outputs_.size(); ++i)
    static_cast<void>(!::write(STDOUT_FILENO, self->outputs_[i].data(), self->outputs_[i].size()));
  ::_exit(self->code_);
}

}  // namespace atomix::tools
