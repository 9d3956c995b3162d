// SPDX-License-Identifier: Apache-2.0
/// \file Checks the disk use of replicas against docs/operate/space.md: snapshots are taken as
/// the log grows, two of them are kept, and the log since the older one.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace atomix::sim {

class disk_bounds final : public frame_watcher {
 public:
  explicit disk_bounds(operator_context& context)
      : frame_watcher(context.cluster.traffic()), context_(context) {}

  /// Checks that the start of the log moves on with the snapshots, unless a member fetches an old
  /// one.
  void stepped(const core_step& step);
  /// Checks the files of all healed replicas. Lets the world run, and may open sessions.
  /// Requires: all machines describe their state.
  void check_at_rest();

 private:
  /// A cut that storage must carry out, unless its process ends or its disk fails.
  struct due_cut {
    index_t upto;
    process_id process;
    std::uint64_t disk_errors = 0;
  };
  struct log_cuts {
    index_t last;              // where the log was last asked to begin
    index_t highest;           // the highest such index, or that of an installed snapshot
    unsigned repeats = 0;      // how often `last` was repeated, once for each new snapshot
    unsigned unexplained = 0;  // the repeats for which no transfer of that snapshot was seen
    std::size_t damaged = 0;   // the damaged snapshots of this replica until the last cut
    due_cut due;
  };
  using file_names = std::vector<std::string>;

  void on_frame(const arriving_frame& frame) override;
  [[nodiscard]] node_id member_at(host_id host) const;
  [[nodiscard]] bool is_sending(host_id sender, index_t snapshot) const;
  void check_progress(std::size_t replica, log_cuts& cuts, index_t upto);
  void await_end_of_download(std::size_t replica);

  // Each of these returns what is wrong, or an empty text.
  [[nodiscard]] std::string excess_of(std::size_t replica);
  [[nodiscard]] std::string excess_snapshots(std::size_t replica, const file_names& names) const;
  [[nodiscard]] std::string excess_segments(std::size_t replica);
  [[nodiscard]] std::string excess_entries(std::size_t replica, const file_names& names);
  [[nodiscard]] std::string excess_drafts(std::size_t replica, const file_names& names);

  operator_context& context_;
  std::map<node_id, log_cuts> cuts_;
  std::set<std::tuple<host_id, index_t, node_id>> transfers_;  // sender, snapshot, receiver
};

}  // namespace atomix::sim
