// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/command_work.hpp"

#include <sys/prctl.h>

#include <algorithm>
#include <csignal>

namespace atomix::tools {

void adopt_orphans() {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

bool command_work::is_stopped() const {
  const auto all = processes();
  return std::all_of(all.begin(), all.end(), [](const auto& p) { return p.is_stopped; });
}

void command_work::signal(int number) const {
  for (const process_entry& p : processes()) {
    ::kill(p.pid, number);
    if (number != SIGKILL) ::kill(p.pid, SIGCONT);
  }
}

std::vector<process_entry> command_work::processes() const {
  std::vector<process_entry> all = descendants_of(ancestor_, others_);
  std::erase_if(all, [this](const process_entry& p) {
    return p.pid != command_ && p.session != session_ && p.session != command_;
  });
  return all;
}

}  // namespace atomix::tools
