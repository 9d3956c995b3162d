// SPDX-License-Identifier: Apache-2.0
#include "server/server_run.hpp"

#include "command_line/open_files.hpp"
#include "command_line/output.hpp"
#include "command_line/stop_signals.hpp"
#include "server/admin/admin_server.hpp"
#include "server/etcd/encoding.hpp"
#include "server/etcd/port.hpp"
#include "server/service_notices.hpp"
#include "server/standard_error.hpp"

#include "net/tls/tls_credentials.hpp"

#include "raft/base/permanent_error.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/time/clock.h>
#include <absl/time/time.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <functional>
#include <thread>
#include <utility>

namespace atomix::server {
namespace {

struct server_log {
  std::string member;
  log_format format;

  [[nodiscard]] std::string line(std::string_view severity, std::string_view sentence) const {
    const std::string when =
        absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::Now(), absl::UTCTimeZone());
    const std::string level{severity};
    const std::string text{sentence};
    const record fields{{"time", when}, {"level", level}, {"member", member}, {"message", text}};
    const bool is_json = format == log_format::json;
    const std::string body =
        is_json ? json_text(fields) : absl::StrCat(when, " ", level, ": ", visible(text));
    return absl::StrCat(std::string(journal_priority(severity)), body, "\n");
  }

  void operator()(std::string_view severity, std::string_view sentence) const {
    if (severity == "debug") return;
    const std::string text = line(severity, sentence);
    // One call per line, so that lines of several threads do not mix.
    std::fwrite(text.data(), 1, text.size(), stderr);
  }

  void tell_manager(const std::string& state) const {
    const absl::Status told = notify_service_manager(state);
    if (!told.ok()) (*this)("warning", std::string(told.message()));
  }

  // Logs why the server ends, and returns the exit code.
  [[nodiscard]] int fatal(const absl::Status& why) const {
    const int code = is_permanent(why) ? exit_usage : exit_failed;
    if (format == log_format::json) {
      (*this)("error", std::string(why.message()));
      return code;
    }
    const std::string_view priority = journal_priority("error");
    std::fwrite(priority.data(), 1, priority.size(), stderr);
    say(std::string(why.message()));
    return code;
  }
};

absl::Status serve_until_stopped(
    replica& member,
    std::unique_ptr<etcd::port> etcd_port,
    const stop_signals& signals,
    const server_log& log) {
  const bell news;
  std::atomic<bool> ended{false};
  absl::Status why;
  std::thread watcher{[&] {
    why = member.wait();
    ended = true;
    news.ring();
  }};
  while (!ended) {
    const std::optional<int> signal = signals.take();
    if (signal && *signal != SIGHUP) {
      log("info", "stopping; a second signal ends the process at once");
      log.tell_manager("STOPPING=1\nSTATUS=Stopping");
      stop_signals::let_next_one_kill();
      etcd_port.reset();  // its last calls may need this member
      member.stop();
      break;
    }
    wait_for_any({signals.fd(), news.fd()});
  }
  watcher.join();
  return why;
}

}  // namespace

int run_server(const server_settings& settings) {
  const stop_signals signals;
  allow_all_open_files();
  std::signal(SIGXFSZ, SIG_IGN);  // a limit on file sizes is handled like a full disk
  etcd::silence_protobuf();
  const server_log log{settings.options.name, settings.logs};
  queue_standard_error(
      [log](const std::string& sentence) { return log.line("warning", sentence); });
  replica_options options = settings.options;
  options.log = log;
  // Load the files once for the member and its admin port, so that both keep the old files if new
  // ones are unusable.
  auto tls = net::with_files_loaded(options.tls);
  if (!tls.ok()) return log.fatal(tls.status());
  options.tls = *std::move(tls);
  absl::StatusOr<replica> member;  // outlives `admin`
  // The admin port starts first, because /livez must answer while a large state is loaded.
  admin_server admin{options};
  // The replica opens no port of its own, because this one also has the metrics of etcd's API.
  if (!std::exchange(options.admin, {}).empty()) {
    const auto url = admin.listen();
    if (!url.ok()) return log.fatal(url.status());
    log("info", "health checks, metrics and the web page are at " + *url);
  }
  absl::StatusOr<std::unique_ptr<etcd::port>> etcd_port = nullptr;
  if (!settings.etcd.listen.empty() || !settings.etcd.advertise.empty())
    etcd_port = etcd::port::open(options, settings.etcd);
  if (!etcd_port.ok()) return log.fatal(etcd_port.status());
  log.tell_manager("STATUS=Reading the log");
  member = replica::start(options);
  if (!member.ok()) return log.fatal(member.status());
  const promise<void> never;  // the process ends with its member
  admin.watch(std::bind_front(&replica::status, &*member), never.get_future());
  if (*etcd_port != nullptr) {
    (*etcd_port)->serve(*member);
    admin.add_metrics((*etcd_port)->metrics());
    log("info", "etcd's API is at " + (*etcd_port)->url());
  }
  log("info",
      absl::StrFormat(
          "member %s of cluster '%s' listens at %s, data in %s",
          options.name,
          options.cluster,
          member->address(),
          options.directory.empty() ? "memory" : options.directory));
  // READY must not wait for a leader: at boot there is none until a majority of the hosts is
  // up.
  log.tell_manager(absl::StrCat("READY=1\nSTATUS=Listening at ", member->address()));
  if (const absl::Status why = serve_until_stopped(*member, *std::move(etcd_port), signals, log);
      !why.ok())
    return log.fatal(why);
  log("info", "stopped");
  return exit_ok;
}

}  // namespace atomix::server
