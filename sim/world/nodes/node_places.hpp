// SPDX-License-Identifier: Apache-2.0
/// \file Follows one guest through its program, in all its lives: notes the places that it reaches,
/// and fires the faults that wait there.
#pragma once

#include "sim/world/disk/disk.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/nodes/place_notes.hpp"
#include "sim/world/nodes/run_features.hpp"
#include "sim/world/nodes/watched_files.hpp"

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace atomix::sim {

/// What all nodes of a run share.
struct place_setup {
  const world& clock;
  std::span<const placed_fault> faults;  ///< sorted by start
  std::span<const user_node> nodes;
  sim_time end = 0;  ///< of the time with faults
  place_learning learning = place_learning::nothing;
  bool explains = false;
  place_notes& notes;
  run_features* features = nullptr;  ///< null unless the run learns
  /// Carries a fault out, or only records it if it is a hold. May be called within a step.
  std::function<void(const placed_fault&)> strike;
};

class node_places {
 public:
  node_places(place_setup setup, std::size_t position, const user_node& node);

  /// Replaces the faults. Requires: `all` begins with the present ones, which stay valid, and the
  /// start of the others has not come.
  void extend_faults(std::span<const placed_fault> all);

  /// Whether places of this kind matter now. The functions below do nothing for other ones.
  [[nodiscard]] bool watches(place_kind kind) const;
  [[nodiscard]] bool surveys() const {
    return setup_.learning == place_learning::survey && node_.has_faults;
  }
  [[nodiscard]] bool is_ready() const { return is_ready_; }

  void on_start(bool is_ready);
  void on_crash(bool has_power);
  void on_file_call(const file_call& call);
  /// The guest has sent or printed something. `is_syncing`: one of its threads waits for a sync.
  void on_output(const disk& media, bool is_syncing);
  void on_line(const std::string& line, bool is_ready);
  void on_passed_assertion(const std::string& claim) const;
  void on_edges(std::span<const std::uint32_t> edges) const;

  /// A thread has reached the place. Returns how long it is held there, if it is. `describe`
  /// returns its name and its stack.
  [[nodiscard]] std::optional<sim_duration> on_thread_at(
      const program_place& at, std::uint8_t traits, const std::function<std::string()>& describe);
  /// A survey has found no function in this file.
  void on_code_without_places(const std::string& file) {
    setup_.notes.files_without_places.insert(file);
  }
  /// The instructions at which holds have begun to wait, in that order. The list only grows.
  [[nodiscard]] std::span<const program_place* const> armed_instructions();
  [[nodiscard]] bool has_fault_at(const program_place& at) const { return armed_.contains(at); }

 private:
  struct waiting_fault {
    std::size_t position = 0;
    std::uint64_t skips_left = 0;
  };
  struct written_file {
    std::string path;
    std::uint64_t life = 0;
  };

  void arm_due_faults();
  void note(const program_place& at, std::uint8_t traits, bool follows_crash);
  /// Returns the fault that fires now, if one does.
  [[nodiscard]] const placed_fault* take_fault_at(const program_place& at);
  void reach(const program_place& at, bool follows_crash);
  void tell(const user_node& about, const std::string& event);
  [[nodiscard]] bool is_recovering() const;

  place_setup setup_;
  std::size_t position_;
  const user_node& node_;
  std::set<place_kind> awaited_kinds_;
  std::size_t next_fault_ = 0;  // the first one whose start has not come
  std::map<program_place, std::deque<waiting_fault>> armed_;
  std::vector<const program_place*> armed_instructions_;

  bool is_ready_ = true;      // the places begin to matter when all guests are
  bool has_crashed_ = false;  // the guest runs on until the end of its turn, without any effect
  std::size_t new_lines_ = 0;
  std::uint64_t life_ = 0;
  sim_time started_at_ = 0;
  std::string last_file_call_;
  std::optional<program_place> last_place_;  // where a crash is taken to have happened
  std::optional<crash_at_place> last_crash_;
  std::deque<written_file> written_;  // the latest ones that may not be durable
};

}  // namespace atomix::sim
