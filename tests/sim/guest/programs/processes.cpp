// SPDX-License-Identifier: Apache-2.0
// Processes and signals.
#include <spawn.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

#include <array>
#include <csignal>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

char* volatile guarded_page = nullptr;

void on_signal(int signal, siginfo_t* info, void* /*context*/) {
  stack_t stack{};
  sigaltstack(nullptr, &stack);
  std::printf("signal %d, code %d, stack %d\n", signal, info->si_code, stack.ss_flags);
  if (signal == SIGSEGV && info->si_addr == guarded_page) mprotect(guarded_page, 4096, PROT_WRITE);
}

void handle(int signal, int flags = 0) {
  struct sigaction action{};
  action.sa_sigaction = on_signal;
  action.sa_flags = SA_SIGINFO | flags;
  sigaction(signal, &action, nullptr);
}

sigset_t set_of(int signal) {
  sigset_t set{};
  sigaddset(&set, signal);
  return set;
}

}  // namespace

void use_processes() {
  SHOW(status_of(start_child([] { _exit(3); })));
  SHOW(waitpid(-1, nullptr, 0));
  const pid_t sleeper = start_child([] { pause(); });
  SHOW(setpgid(sleeper, 0) + (getpgid(sleeper) == sleeper));
  SHOW(waitpid(sleeper, nullptr, WNOHANG));
  SHOW(kill(sleeper, SIGSTOP) + status_of(sleeper, WUNTRACED));
  SHOW(kill(sleeper, SIGCONT) + status_of(sleeper, WCONTINUED));
  siginfo_t info{};
  SHOW(
      kill(-sleeper, SIGTERM)
      + waitid(P_PID, static_cast<id_t>(sleeper), &info, WEXITED | WNOWAIT));
  SHOW(info.si_code * 100 + info.si_status);
  SHOW(status_of(sleeper));
  SHOW(kill(sleeper, 0));
  SHOW(status_of(start_child([] {
    SHOW(setsid() == getsid(0));
    SHOW(setsid());
  })));

  const int script = open("script", O_CREAT | O_WRONLY, 0700);
  const std::string text =
      "#!/bin/sh -e\necho $0 $1 $WORD; echo kept >&8; ! echo closed 2>/dev/null >&9\n";
  SHOW(
      write(script, text.data(), text.size()) + close(script) + dup2(1, 8) + dup3(1, 9, O_CLOEXEC));
  std::array<std::string, 3> words{"name", "first", "WORD=second"};
  const std::array<char*, 3> arguments{words[0].data(), words[1].data()};
  const std::array<char*, 2> environment{words[2].data()};
  for (const char* path : {"./script", "./absent", "."}) {
    pid_t child = 0;
    const int error =
        posix_spawn(&child, path, nullptr, nullptr, arguments.data(), environment.data());
    SHOW(error == 0 ? status_of(child) : error);
  }
  const rlimit few{5, 5};
  SHOW(setrlimit(RLIMIT_NOFILE, &few) + dup(0) + dup(0));
  SHOW(dup(0));
  char name[16] = {};
  SHOW(prctl(PR_SET_NAME, "a name that is too long") + prctl(PR_GET_NAME, name));
  std::puts(name);
}

void use_signals() {
  const sigset_t first = set_of(SIGUSR1);
  const sigset_t none{};
  handle(SIGUSR1);
  SHOW(raise(SIGUSR1));
  SHOW(sigprocmask(SIG_BLOCK, &first, nullptr) + kill(getpid(), SIGUSR1) + kill(getpid(), SIGUSR1));
  sigset_t pending{};
  SHOW(sigpending(&pending) == 0 && sigismember(&pending, SIGUSR1) == 1);
  SHOW(sigsuspend(&none));
  const timespec no_time{};
  SHOW(sigtimedwait(&first, nullptr, &no_time));
  SHOW(sigqueue(getpid(), SIGUSR1, {7}) == 0 ? sigtimedwait(&first, nullptr, &no_time) : 0);
  const int file = signalfd(-1, &first, SFD_NONBLOCK);
  signalfd_siginfo info{};
  SHOW(read(file, &info, sizeof info));
  SHOW(raise(SIGUSR1) == 0 && read(file, &info, sizeof info) > 0 ? info.ssi_signo : 0);
  SHOW(raise(SIGUSR1));
  SHOW(sigprocmask(SIG_UNBLOCK, &first, nullptr));

  static std::array<char, 1U << 16U> memory;
  const stack_t stack{memory.data(), 0, memory.size()};
  SHOW(sigaltstack(&stack, nullptr));
  handle(SIGSEGV, SA_ONSTACK);
  guarded_page =
      static_cast<char*>(mmap(nullptr, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  *static_cast<volatile char*>(guarded_page) = 1;
  SHOW(status_of(start_child([] {
    handle(SIGUSR2, static_cast<int>(SA_RESETHAND));
    raise(SIGUSR2);
    raise(SIGUSR2);
  })));
  SHOW(signal(SIGCHLD, SIG_IGN) != SIG_ERR ? waitpid(start_child([] {}), nullptr, 0) : 0);
  SHOW(signal(SIGKILL, SIG_IGN) == SIG_ERR);
}

}  // namespace guest_program
