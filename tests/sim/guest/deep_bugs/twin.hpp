// SPDX-License-Identifier: Apache-2.0
/// \file What the programs with a deep bug share. Each has a correct twin, and checks itself.
#pragma once

#include <chrono>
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

/// Whether this is the first node of its role.
inline bool is_first_node() {
  const char* const index = std::getenv("INDEX");
  return index != nullptr && std::string{index} == "1";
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

}  // namespace deep_bugs
