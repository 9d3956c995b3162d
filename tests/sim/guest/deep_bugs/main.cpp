// SPDX-License-Identifier: Apache-2.0
// Usage: deep_bugs NAME bug|correct
#include <cstdio>
#include <map>
#include <string>

#include "tests/sim/guest/deep_bugs/twin.hpp"

int main(int argc, char** argv) {
  using enum deep_bugs::cluster_bug;
  const std::map<std::string, void (*)(bool)> programs{
      {"overdraft", deep_bugs::overdraw},
      {"double-release", deep_bugs::release_twice},
      {"torn-read", deep_bugs::read_torn_pair},
      {"lost-wakeup", deep_bugs::lose_wakeup},
      {"aba", deep_bugs::reuse_stack_top},
      {"early-publish", deep_bugs::publish_early},
      {"compaction", deep_bugs::truncate_before_rename},
      {"unsynced-recovery", deep_bugs::serve_unsynced_recovery},
      {"crash-in-recovery", deep_bugs::drop_journal_early},
      {"counter-client", deep_bugs::watch_counter},
      {"token", deep_bugs::take_token_back},
      {"two-phase-commit", deep_bugs::abort_after_vote},
      {"snapshot-transfer", deep_bugs::mix_snapshots},
      {"old-term-commit", deep_bugs::member_with<old_term_commit>},
      {"epoch-before-log", deep_bugs::member_with<epoch_before_log>},
      {"diverged-epochs", deep_bugs::member_with<diverged_epochs>},
      {"truncation-in-memory", deep_bugs::member_with<truncation_in_memory>},
      {"truncation-to-commit", deep_bugs::member_with<truncation_to_commit>},
      {"unsynced-catch-up", deep_bugs::member_with<unsynced_catch_up>},
      {"observer", deep_bugs::observe_cluster}};
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  if (argc != 3 || !programs.contains(argv[1])) return 2;
  programs.at(argv[1])(std::string{argv[2]} == "bug");
}
