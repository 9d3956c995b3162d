// SPDX-License-Identifier: Apache-2.0
#include <absl/strings/str_format.h>

#include "tests/sim/report/sample_author.hpp"

namespace atomix::sim {
namespace {

using checker::certainty;

call_bar sample_call(
    std::size_t client, std::uint64_t process, const char* object, const char* f, sim_time at) {
  call_bar c;
  c.caller = absl::StrCat("c", client + 1);
  c.op.process = process;
  c.op.key = object;
  c.op.f = f;
  c.op.call_time_ns = static_cast<std::int64_t>(at);
  return c;
}

}  // namespace

void sample_author::plan_calls(std::size_t client, std::uint64_t program) {
  sim_time at = (800 + 37 * client + 61 * program) * millisecond;
  while (at < whole - second) {
    planned_.push_back({at, {client, program}});
    at += rng_.between(70, 200) * millisecond;
    const bool no_leader = within(at, cut_from, new_leader);
    if (no_leader) at = new_leader + rng_.between(30, 120) * millisecond;
    if (client == 2 && within(at, cut_from - 200 * millisecond, cut_to))
      at = cut_to + 80 * millisecond;
  }
}

void sample_author::call(sim_time at, std::size_t client, std::uint64_t program) {
  const std::size_t lane = replicas + client;
  const std::size_t leader = leader_at(at);
  const bool write = rng_.chance(1, 2);
  const char* const object = program == 0 ? "r1" : "hits";
  const char* const f = !write ? "get" : program == 0 ? "set" : "add";
  call_bar c = sample_call(client, 2 * client + program, object, f, at);
  if (write) c.op.argument = program == 0 ? value_ + 1 : 1;
  const std::string argument = write ? to_text(c.op.argument) : "";
  log(lane, at, "client", absl::StrCat(object, " ", f, "(", argument, ")"));
  const sim_time asked = send(lane, leader, at, absl::StrCat(object, " ", f));
  if (asked == 0) {
    const certainty known = rng_.chance(1, 2) ? certainty::failed : certainty::unknown;
    if (!rng_.chance(1, 6)) c.end(known, at + 900 * millisecond, 0);
    c.error = "deadline exceeded";
    record_.calls.push_back(c);
    return;
  }
  if (write) (program == 0 ? value_ : count_) += 1;
  c.has_result = !write || program != 0;
  c.op.result = program == 0 ? value_ : count_;
  const std::string result = c.has_result ? to_text(c.op.result) : "";
  const std::string what = absl::StrCat(object, " ", f, " ", argument);
  const sim_time done = write ? replicate(asked, leader, what) : asked + 3 * millisecond;
  const sim_time back = done + latency();
  record_.messages.push_back(
      {leader, lane, done, back, message_fate::arrived, absl::StrCat("reply ", result)});
  c.end(certainty::ok, back, 0);
  c.order = ++orders_[object];
  log(lane, back, "client", absl::StrCat(object, " ", f, " gives ", result));
  record_.calls.push_back(c);
}

/// Returns when it was committed.
sim_time sample_author::replicate(sim_time at, std::size_t leader, const std::string& command) {
  const std::uint64_t term = term_at(at);
  log_entry e{++index_, term, command, {}, {}, {}};
  e.saved.resize(replicas);
  e.committed.resize(replicas);
  e.saved[leader] = at;
  std::vector<sim_time> acks;
  for (std::size_t to = 0; to < replicas; ++to) {
    if (to == leader) continue;
    const std::string label = absl::StrCat(
        "append term=",
        term,
        " previous=",
        term,
        "/",
        index_ - 1,
        " [",
        term,
        "/",
        index_,
        " ",
        command,
        "]");
    const sim_time there = send(leader, to, at + 300 * microsecond, label);
    if (there == 0) continue;
    record_.disk.push_back(
        {to, there, there + 200 * microsecond, "write", "entry " + std::to_string(index_)});
    const sim_time saved = there + rng_.between(700, 2'500) * microsecond;
    record_.disk.push_back({to, there + 200 * microsecond, saved, "sync", ""});
    send(to, leader, saved, absl::StrCat("append-reply term=", term, " match=", index_));
    acks.push_back(saved + latency());
    e.saved[to] = saved;
    e.committed[to] = saved + rng_.between(60, 100) * millisecond;
  }
  record_.disk.push_back(
      {leader, at, at + 2 * millisecond, "sync", "entry " + std::to_string(index_)});
  std::sort(acks.begin(), acks.end());
  const sim_time done = acks.size() > 1 ? acks[1] : at + 8 * millisecond;
  e.committed[leader] = done;
  const sim_time late = within(at, dark_from, dark_to) ? dark_to : std::max(at, cut_to);
  for (std::size_t i = 0; i < replicas; ++i) {
    if (e.committed[i]) continue;
    e.saved[i] = late + 80 * millisecond;
    e.committed[i] = late + 90 * millisecond;
  }
  record_.entries.push_back(std::move(e));
  return done;
}

/// What c3 wrote through the leader of old is replaced by the first entry of the new one.
void sample_author::lost_write(sim_time at) {
  auto first = std::find_if(record_.entries.begin(), record_.entries.end(), [](const log_entry& e) {
    return e.term == 4;
  });
  log_entry lost{first->index, 3, "r1 set 900001", {at}, {first->saved[0]}, {}};
  const std::string index = std::to_string(lost.index);
  record_.entries.insert(first, std::move(lost));
  send(7, 0, at, "r1 set");
  log(7, at, "client", "r1 set(900001)");
  log(0, at + 2 * millisecond, "raft", "appends 3/" + index + " r1 set 900001");
  call_bar c = sample_call(2, 4, "r1", "set", at);
  c.op.argument = 900001;
  c.end(certainty::unknown, at + 2 * second, 0);
  c.error = "deadline exceeded";
  c.why = "Its entry was replaced by the next leader.";
  record_.calls.push_back(c);
}

void sample_author::stale_read(sim_time at) {
  checker::value stale = 0;
  std::string fresh = "0";
  sim_time fresh_at = 0;
  for (const call_bar& c : record_.calls) {
    if (c.object() != "r1" || c.op.f != "set" || !c.is_ok()) continue;
    if (c.ended() < cut_from) stale = c.op.argument;
    if (c.ended() < at && c.ended() > fresh_at) {
      fresh = to_text(c.op.argument);
      fresh_at = c.ended();
    }
  }
  const std::string old = to_text(stale);
  const auto seconds = [](sim_time t) {
    return absl::StrFormat("%.3f s", static_cast<double>(t) / 1e9);
  };
  const sim_time asked = send(7, 0, at, "r1 get");
  const sim_time back = asked + 3 * millisecond;
  record_.messages.push_back(
      {0, 7, asked + millisecond, back, message_fate::arrived, "reply " + old});
  log(7, at, "client", "r1 get()");
  log(0, asked, "log", "answers a read from its own copy");
  log(7, back, "client", "r1 get gives " + old);
  call_bar c = sample_call(2, 5, "r1", "get", at);
  c.op.result = stale;
  c.has_result = true;
  c.end(certainty::ok, back, 0);
  c.impossible = true;
  c.why = absl::StrCat(
      "set(",
      fresh,
      ") was confirmed at ",
      seconds(fresh_at),
      ", before this get() was called at ",
      seconds(at),
      ", yet it returned the older ",
      old,
      ", which nobody set again.");
  log(99, back, "log", "VIOLATION linearizability: " + c.why);
  record_.valid = false;
  record_.findings.push_back(
      {"linearizability",
       absl::StrCat("c3 read ", old, " from r1 after ", fresh, " had been written and confirmed."),
       "r1, client c3",
       back});
  record_.calls.push_back(c);
}

}  // namespace atomix::sim
