// SPDX-License-Identifier: Apache-2.0
// `atomix top`
#include "actors/admin/server_requests.hpp"
#include "actors/base/escaped_text.hpp"
#include "actors/config/quantities.hpp"
#include "server/admin/overview.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <iostream>
#include <memory>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::top_command {
namespace {

struct arguments : call_arguments {
  std::chrono::milliseconds interval{1000};
  std::uint64_t count = 0;
};

// If the user has named several clusters, the examination says so.
actors::member_answers ask_own_members(const arguments& a) {
  const actors::member_answers given = members_of(a, a.timeout);
  return actors::of_one_cluster(given, split_list(a.servers)).value_or(given);
}

member_status resources_of(const actors::member_answers& members, const arguments& a) {
  std::string endpoint;
  const member_status* const leader = actors::leader_in(members, &endpoint);
  if (leader == nullptr) return {};
  return actors::overview_of(actors::endpoint_of(*leader, endpoint), a.timeout, a.tls)
      .value_or(member_status{});
}

// Names come from users: their control characters must not reach the terminal.
std::vector<std::string> table_of(std::vector<record> rows) {
  for (record& row : rows) {
    for (field& f : row)
      f.value = actors::escaped(to_text(f.value));
  }
  return table_lines(keys_of(rows.front()), rows);
}

// The terminal cuts long lines, and the remedy is at the end of a sentence.
void add_wrapped(const std::string& text, std::vector<std::string>& lines) {
  constexpr std::size_t width = 80;
  lines.emplace_back("-");
  for (const absl::string_view word : absl::StrSplit(text, ' ')) {
    if (lines.back().size() + 1 + word.size() > width) lines.emplace_back(" ");
    absl::StrAppend(&lines.back(), " ", word);
  }
}

std::vector<std::string> lines_of(const server::overview& view) {
  std::vector<std::string> lines{actors::escaped(view.summary, actors::sentence_bytes_max)};
  lines.push_back(view.verdict);
  for (const actors::health_finding& f : view.findings)
    add_wrapped(f.sentence, lines);
  for (const server::overview::table& t : view.tables) {
    if (t.rows.empty()) continue;
    const std::vector<std::string> more = table_of(t.rows);
    lines.emplace_back();
    lines.insert(lines.end(), more.begin(), more.end());
  }
  return lines;
}

// Overwrites the screen without wrapping lines, and leaves no mode of the terminal changed.
void redraw(std::vector<std::string> lines) {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 2
      && lines.size() >= size.ws_row) {
    lines.resize(size.ws_row - 2U);
    lines.emplace_back("... more with: atomix top | less");
  }
  std::string screen = "\x1b[H\x1b[?7l";
  for (const std::string& line : lines)
    screen += "\x1b[K" + line + "\n";
  std::cout << screen << "\x1b[J\x1b[?7h";
}

void print(const server::overview& view, output_format format, bool is_live) {
  if (format == output_format::json) {
    std::cout << view.json() << "\n";
  } else if (is_live) {
    redraw(lines_of(view));
  } else {
    for (const std::string& line : lines_of(view))
      std::cout << line << "\n";
  }
  std::cout << std::flush;
}

int run(arguments a) {
  const stop_signals signals;
  const bool is_terminal = ::isatty(STDOUT_FILENO) == 1;
  if (a.count == 0 && !is_terminal) a.count = 1;
  server::overview_builder builder;
  server::health_watch watch;
  for (std::uint64_t shown = 1; !signals.take() && !is_reader_gone(); ++shown) {
    const server::examination found = watch.examine([&] { return ask_own_members(a); });
    const actors::member_answers& members = found.answers;
    if (const absl::Status refused = actors::refusal_in(members); !refused.ok())
      return fail(refused);
    const server::overview view = builder.next(found, resources_of(members, a));
    print(view, a.output, is_terminal && a.count != 1);
    if (shown == a.count) return view.is_healthy ? exit_ok : exit_no;
    // Ask all that answered next time, because the member that the user named may be the next to
    // fail.
    std::string answered;
    for (const auto& [endpoint, answer] : members)
      if (answer.ok()) answered += (answered.empty() ? "" : ",") + endpoint;
    if (actors::leader_in(members) != nullptr) a.servers = answered;
    wait_for_any({signals.fd()}, a.interval);
  }
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  a->timeout = std::chrono::seconds{1};
  CLI::App* const verb =
      app.add_subcommand("top", "Show members, latency and resources, live, until Ctrl-C");
  add_connect(*verb, *a);
  add_cluster_name(*verb, *a);
  add_duration(*verb, "--timeout", a->timeout, "Wait this long for each member")
      ->check(must_be::positive_duration());
  add_duration(*verb, "--interval", a->interval, "Pause between updates");
  verb->add_option("--count", a->count, "End after this many updates; without a terminal: 1");
  add_output(*verb, a->output);
  on_request(*verb, a, exit_code, run);
}

}  // namespace atomix::tools::top_command
