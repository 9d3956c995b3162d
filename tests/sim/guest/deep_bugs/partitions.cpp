// SPDX-License-Identifier: Apache-2.0
// Bugs that need a partition between two particular messages. No node crashes.
#include <cstdint>
#include <set>
#include <string>

#include "tests/sim/guest/deep_bugs/link.hpp"
#include "tests/sim/guest/deep_bugs/twin.hpp"

namespace deep_bugs {
namespace {

constexpr int timeout_ms = 100;

enum message_kind : std::uint8_t { hand_over, accept, prepare, commit, fetch };

link link_to_other() {
  const link other{is_first_node() ? "node2" : "node1"};
  say("ready");
  return other;
}

message ask_until_answered(const link& other, const message& request) {
  for (;;)
    if (const auto reply = other.ask(request, timeout_ms)) return *reply;
}

// Returns whether the other node has shown that it has the token.
bool hand_token_over(const link& other, std::int64_t generation) {
  other.send({hand_over, generation});
  while (const auto got = other.receive(timeout_ms)) {
    if (got->kind == hand_over && got->number < generation) other.send({accept, got->number});
    if (got->number >= generation) return true;
  }
  return false;
}

// Returns false if it gives up.
bool keep_handing_over(const link& other, std::int64_t generation, bool gives_up) {
  for (int attempts = 0; !gives_up || attempts < 5; ++attempts)
    if (hand_token_over(other, generation)) return true;
  return false;
}

// Returns the versions of the chunks that it has received.
std::set<std::int64_t> fetch_snapshot(const link& other, std::int64_t& request, bool has_bug) {
  constexpr std::int64_t chunks = 3;
  std::set<std::int64_t> versions;
  for (std::int64_t chunk = 0; chunk < chunks; ++chunk) {
    const std::int64_t version = ask_until_answered(other, {fetch, ++request}).value;
    if (!has_bug && !versions.contains(version)) {
      versions.clear();
      chunk = 0;
    }
    versions.insert(version);
    if (chunk == 0) say("receives the snapshot " + std::to_string(version));
  }
  return versions;
}

}  // namespace

// Two nodes pass a token. The bug takes it back after five attempts, although it may have arrived.
void take_token_back(bool has_bug) {
  const link other = link_to_other();
  std::set<std::int64_t> held{is_first_node() ? 1 : -1};
  for (bool holds = is_first_node();;) {
    const std::int64_t newest = *held.rbegin();
    if (holds) {
      idle(4'000);
      holds = !keep_handing_over(other, newest + 1, has_bug);
      if (holds) held.insert(newest + 1);
    } else if (const auto got = other.receive(-1); got && got->kind == hand_over) {
      expect(!held.contains(got->number - 1), "both nodes have held the token");
      holds = got->number > newest;
      if (holds) held.insert(got->number);
      if (holds) say("has the token of generation " + std::to_string(got->number));
      other.send({accept, got->number});
    }
  }
}

// The bug aborts on a timeout, although it has voted to commit.
void abort_after_vote(bool has_bug) {
  const link other = link_to_other();
  for (std::int64_t number = 1; is_first_node(); ++number) {
    idle(4'000);
    if (ask_until_answered(other, {prepare, number}).value == 0) continue;
    say("commits " + std::to_string(number));
    ask_until_answered(other, {commit, number});
  }
  std::set<std::int64_t> aborted;
  std::int64_t decided = 0;
  for (std::int64_t prepared = 0;;) {
    const auto got = other.receive(5 * timeout_ms);
    if (!got && has_bug && prepared > decided) aborted.insert(decided = prepared);
    if (!got) continue;
    if (got->kind == prepare && got->number > prepared)
      say("prepares " + std::to_string(prepared = got->number));
    if (got->kind == commit && got->number > decided) decided = got->number;
    expect(
        got->kind != commit || !aborted.contains(got->number),
        "an aborted transaction is committed");
    other.send({got->kind, got->number, aborted.contains(got->number) ? 0 : 1});
  }
}

// The sender replaces its snapshot when nobody reads it. The bug resumes a transfer without a look
// at the version.
void mix_snapshots(bool has_bug) {
  const link other = link_to_other();
  for (std::int64_t version = 1; is_first_node();) {
    const auto got = other.receive(5 * timeout_ms);
    if (got) other.send({fetch, got->number, version});
    version += got ? 0 : 1;
  }
  for (std::int64_t request = 0;; idle(4'000))
    expect(fetch_snapshot(other, request, has_bug).size() == 1, "a snapshot mixes two versions");
}

}  // namespace deep_bugs
