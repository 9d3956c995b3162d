// SPDX-License-Identifier: Apache-2.0
// `atomix election VERB NAME ...`
#include "command_line/stop_signals.hpp"

#include "resources/election/election.hpp"
#include "resources/handle/denial_notice.hpp"

#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <array>
#include <atomic>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/holder_labels.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::election_command {
namespace {

struct arguments : verb_arguments {
  std::string candidate;
};

std::string default_candidate() {
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host = {};
  return absl::StrCat(host.data(), ":", ::getpid());
}

// Shared with the session's thread.
struct candidacy {
  bell news;
  std::atomic<bool> lost{false};
  std::atomic<bool> suspended{false};
  promise<void> denied;
  promise<void> ended;  // the session has ended
};

void note_state(candidacy& shared, session_state now) {
  if (now == session_state::suspended) shared.suspended = true;
  if (now == session_state::expired || now == session_state::closed) {
    shared.lost = true;
    shared.ended.set(absl::OkStatus());
  }
  shared.news.ring();
}

// A refusal by the cluster shows after the next handshake, which a busy machine delays. It is not
// an outage.
void report_outage(const client& c, candidacy& shared) {
  if (!shared.suspended.exchange(false)) return;
  static_cast<void>(shared.ended.get_future().get_for(std::chrono::seconds{1}));
  if (!is_turned_away(c)) say("The cluster is out of reach; the leadership may be lost soon.");
}

int report_loss(const client& c, const candidacy& shared) {
  if (is_turned_away(c)) return fail("The session is over, and with it the candidacy.");
  if (c.state() != session_state::connected)
    return fail("The session is over, and with it the candidacy: the cluster was out of reach.");
  if (const auto denial = shared.denied.get_future(); denial.is_ready())
    return fail(absl::StrCat("The candidacy is over: ", denial.get().message(), "."));
  return fail("The election was deleted, and with it the candidacy.");
}

void announce(output_format format, index_t epoch) {
  if (format == output_format::json)
    return print_record(format, {{"elected", true}, {"epoch", epoch.value()}});
  print_record(format, {{"elected", absl::StrCat("elected epoch=", epoch.value())}});
}

int run(const arguments& a) {
  const stop_signals signals;
  const auto shared = std::make_shared<candidacy>();
  return with_client(a, signals, [&](const client& c) {
    c.on_state_change([shared](session_state now) { note_state(*shared, now); });
    // Listen before the handle does, so that the reason is known when the handle reports its loss.
    const listening denials =
        resources::listen_for_denials(c.session(), a.name, [shared](index_t, const auto& why) {
          shared->denied.set(why.error());
        });
    const auto race = c.get<election>(a.name);
    const auto elected = [shared, format = a.output](index_t epoch) {
      announce(format, epoch);
      shared->news.ring();  // if printing failed, the process must not lead unnoticed
    };
    // This also fires if the election is deleted, which ends the leadership but not the session.
    const listening losses = race.on_lost([shared](index_t) {
      shared->lost = true;
      shared->news.ring();
    });
    const std::string candidate = a.candidate.empty() ? default_candidate() : a.candidate;
    const absl::Status entered = await(race.run(candidate, elected), a.timeout);
    if (!entered.ok()) return show(a, entered);
    say(absl::StrCat("candidate '", candidate, "'; Ctrl-C resigns."));
    while (!shared->lost && !signals.take() && !has_output_failed()) {
      wait_for_any({signals.fd(), shared->news.fd()});
      shared->news.clear();
      if (!shared->lost) report_outage(c, *shared);
    }
    if (!shared->lost) {
      const auto resigned = await(race.resign(), a.timeout);
      return resigned.ok() ? static_cast<int>(exit_ok) : fail(a, resigned.status());
    }
    return report_loss(c, *shared);
  });
}

int print_leader(const client& c, const arguments& a) {
  const auto leader = await(c.get<election>(a.name).leader(a.level), a.timeout);
  if (!leader.ok()) return show(a, leader.status());
  if (!*leader) {
    if (a.output == output_format::json)
      print_record(a.output, {{"candidate", {}}, {"epoch", {}}, {"label", {}}});
    return exit_no;
  }
  const auto& [session, epoch, candidate] = **leader;
  const field label{"label", holder_labels{c, a, {session}}.of(session)};
  print_record(a.output, {{"candidate", candidate}, {"epoch", epoch.value()}, label});
  return exit_ok;
}

int print_candidates(const client& c, const arguments& a) {
  const auto all = await(c.get<election>(a.name).candidates(a.level), a.timeout);
  if (!all.ok()) return show(a, all.status());
  std::vector<session_id> sessions(all->size());
  std::ranges::transform(*all, sessions.begin(), &election_candidate::session);
  const holder_labels labels{c, a, sessions};
  return show_table(a, all, {"candidate", "session", "label"}, [&](const election_candidate& one) {
    return table_row{one.candidate, one.session.value(), labels.of(one.session)};
  });
}

record line_of(const election_change& change) {
  const index_t at = change.index;
  if (!change.leader) return {{"index", at.value()}, {"candidate", {}}, {"epoch", {}}};
  return {
      {"index", at.value()},
      {"candidate", change.leader->candidate},
      {"epoch", change.leader->epoch.value()}};
}

subscription print_changes(const election& of, const arguments& /*a*/, const line_sink& print) {
  return of.on_change([print](const election_change& e) { print(line_of(e)); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<election, arguments> verbs{
      app, exit_code, "election", "One leader among candidates, with epochs"};
  verbs.add_program(
      "run",
      "Be a candidate until a signal comes; prints `elected epoch=N` when elected. Exit code 1\n"
      "if the candidacy was lost, 3 if the call failed",
      {takes::option(
           "--candidate",
           &arguments::candidate,
           "Name that others see; default: host name and process",
           {.type_name = "TEXT"}),
       takes::option(
           "--session-timeout",
           &arguments::session_timeout,
           "After this long without contact, the leadership is lost"),
       takes::no_as_answer},
      run);
  verbs.add_with_client(
      "leader",
      "Print the leader, its epoch and its label; exit code 1 if there is none",
      {takes::level, takes::no_as_answer},
      print_leader);
  verbs.add_with_client(
      "candidates",
      "Print the leader and those who wait, in order",
      {takes::no_header, takes::level},
      print_candidates);
  verbs.add_follow("watch", "Print each change: log index, leader, epoch", print_changes);
}

// Each operation makes two writes.
bench_operation bench_write(const client& c) {
  return [by = c.session()](std::uint64_t number, const std::function<void(bool)>& done) {
    const election e{by, "bench election " + std::to_string(number)};
    e.run("bench", [](index_t) {}).then([e, done](const absl::Status& entered) {
      if (!entered.ok()) return done(absl::IsFailedPrecondition(entered));
      e.resign().then(tells(done));
    });
  };
}

}  // namespace atomix::tools::election_command
