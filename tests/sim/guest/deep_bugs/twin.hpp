// SPDX-License-Identifier: Apache-2.0
/// \file What the programs with a deep bug share. Each has a correct twin, and checks itself.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <thread>

namespace deep_bugs {

/// Lets up to so much simulated time pass, as between two requests.
inline void idle(unsigned most_ms) {
  std::this_thread::sleep_for(std::chrono::microseconds{::arc4random_uniform(most_ms * 1'000)});
}

inline void say(const std::string& line) {
  std::puts(line.c_str());
}

/// The system files fail a run in which this prints.
inline void expect(bool holds, const char* otherwise) {
  if (!holds) say(std::string{"BUG: "} + otherwise);
}

/// The position of this node in its role, from 1.
inline int node_number() {
  const char* const index = std::getenv("INDEX");
  return index == nullptr ? 0 : std::stoi(index);
}

inline bool is_first_node() {
  return node_number() == 1;
}

// Races between threads or processes.
void overdraw(bool has_bug);
void release_twice(bool has_bug);
void read_torn_pair(bool has_bug);
void lose_wakeup(bool has_bug);
void reuse_stack_top(bool has_bug);
void publish_early(bool has_bug);

// Crashes. The first two serve `watch_counter`.
void truncate_before_rename(bool has_bug);
void serve_unsynced_recovery(bool has_bug);
void drop_journal_early(bool has_bug);
void watch_counter(bool has_bug);

// Partitions between two nodes.
void take_token_back(bool has_bug);
void abort_after_vote(bool has_bug);
void mix_snapshots(bool has_bug);

// Faults on several members. Each bug is written after the published one that its comment names.
enum class cluster_bug : std::uint8_t {
  none,
  /// A leader commits an entry of an earlier term by counting copies: figure 8 of the Raft paper.
  old_term_commit,
  /// A follower takes the leader's epoch before it has the leader's log: ZOOKEEPER-4643.
  epoch_before_log,
  /// A follower keeps an entry of an epoch that its leader has never seen: Kafka's KIP-279.
  diverged_epochs,
  /// Entries that were truncated come back from the disk: ZOOKEEPER-1549.
  truncation_in_memory,
  /// A follower cuts its log at its commit index when the leader changes: Kafka's KIP-101.
  truncation_to_commit,
  /// A follower that catches up acknowledges entries before it syncs them: ZOOKEEPER-3911.
  unsynced_catch_up,
};
[[noreturn]] void run_member(cluster_bug bug);
void observe_cluster(bool has_bug);

template <cluster_bug Bug>
void member_with(bool has_bug) {
  run_member(has_bug ? Bug : cluster_bug::none);
}

}  // namespace deep_bugs
