// SPDX-License-Identifier: Apache-2.0
#include "tools/server_run.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/clock.h>
#include <absl/time/time.h>
#include <google/protobuf/stubs/logging.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <thread>

#include "tools/open_files.hpp"
#include "tools/output.hpp"
#include "tools/service_notices.hpp"
#include "tools/stop_signals.hpp"

namespace atomix::tools {
namespace {

void log_line(std::string_view severity, std::string_view sentence) {
  const std::string when =
      absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::Now(), absl::UTCTimeZone());
  const std::string line = absl::StrCat(
      std::string(journal_priority(severity)),
      when,
      " ",
      std::string(severity),
      ": ",
      std::string(sentence),
      "\n");
  // One call per line: lines of several threads do not mix.
  std::fwrite(line.data(), 1, line.size(), stderr);
}

void tell_manager(const std::string& state) {
  const absl::Status told = notify_service_manager(state);
  if (!told.ok()) log_line("warning", std::string(told.message()));
}

// The sentence with which a server ends.
int fail_in_log(const absl::Status& why) {
  const std::string_view priority = journal_priority("error");
  std::fwrite(priority.data(), 1, priority.size(), stderr);
  return fail(why);
}

}  // namespace

int run_server(replica_options options) {
  const stop_signals signals;
  allow_all_open_files();
  std::signal(SIGXFSZ, SIG_IGN);  // a limit on file sizes is handled like a full disk
  // It would print a line for each message that is malformed.
  google::protobuf::SetLogHandler(nullptr);
  options.log = [](std::string_view severity, std::string_view sentence) {
    if (severity != "debug") log_line(severity, sentence);
  };
  tell_manager("STATUS=Reading the log");
  absl::StatusOr<replica> member = replica::start(options);
  if (!member.ok()) return fail_in_log(member.status());
  log_line(
      "info",
      absl::StrCat(
          "member ",
          options.name,
          " of cluster '",
          options.cluster,
          "' listens at ",
          member->address(),
          ", data in ",
          options.directory));
  // Ready does not need a leader: at boot there is none until a majority of the machines is up.
  tell_manager(absl::StrCat("READY=1\nSTATUS=Listening at ", member->address()));

  const bell news;
  std::atomic<bool> ended{false};
  absl::Status why;
  std::thread watcher{[&] {
    why = member->wait();
    ended = true;
    news.ring();
  }};
  while (!ended) {
    const std::optional<int> signal = signals.take();
    if (signal && *signal != SIGHUP) {
      log_line("info", "stopping; a second signal ends the process at once");
      tell_manager("STOPPING=1\nSTATUS=Stopping");
      stop_signals::let_next_one_kill();
      member->stop();
      break;
    }
    wait_for_any({signals.fd(), news.fd()});
  }
  watcher.join();
  if (!why.ok()) return fail_in_log(why);
  log_line("info", "stopped");
  return exit_ok;
}

}  // namespace atomix::tools
