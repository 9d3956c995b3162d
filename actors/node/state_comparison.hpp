// SPDX-License-Identifier: Apache-2.0
/// \file Finds members whose resources differ. Pure.
///
/// A leader writes `log::Compare` entries, one slice of the state each, until a pass over all
/// resources is complete. It begins a new pass if anything has changed. Every member hashes the
/// slice when it applies the entry, tells the others, and compares what they tell it.
///
/// While no such pass is due, the leader goes through the slices again and again in quiet rounds.
/// These need no entry: it sends its own hashes, and the others then hash the same slice.
#pragma once

#include "actors/node/independence.hpp"
#include "actors/rules/state_hashes.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

class state_comparison {
 public:
  struct difference {
    resources::resource_number resource = 0;
    std::string name;
    index_t index;
    /// A later pass has found no difference since the start of the resource.
    bool agrees_so_far = false;
  };

  /// Voters that agree with each other, and not with this member.
  struct majority {
    std::vector<node_id> members;  ///< empty: there is no such majority
    /// It is a majority even without members whose state may be a copy.
    bool is_independent = false;
  };

  void note_change(index_t index) { changed_ = index; }
  /// Makes another pass due. Call it when a member or the leader is new.
  void start_over();
  /// Returns the slice that a leader should request now. Returns nothing until its previous request
  /// is applied.
  [[nodiscard]] std::optional<slice_start> take_request();
  /// Returns the next quiet round, with a slice of about `bytes`. Returns nothing while a pass
  /// through the log is due or in progress, or if there has never been a resource.
  [[nodiscard]] std::optional<quiet_round> take_quiet_round(std::uint64_t bytes);

  /// Returns the hashes of this slice to send to the others. Call it before `add_own`.
  [[nodiscard]] state_hashes announce(
      const hashed_slice& own, const std::set<node_id>& other_voters);
  /// Both return the members that are found to differ in another resource than before.
  std::vector<node_id> add_own(hashed_slice own);
  std::vector<node_id> add(node_id from, state_hashes said);
  /// Forgets the differences with all members that are not in `members`.
  void keep_only(const std::set<node_id>& members);

  /// The first difference with each member. It stays until the whole resource is found equal, or is
  /// deleted.
  [[nodiscard]] const std::map<node_id, difference>& differences() const { return differences_; }
  [[nodiscard]] majority majority_against(
      index_t index,
      const std::set<node_id>& voters,
      const std::optional<quiet_round>& quiet = {}) const;

 private:
  using round_id = std::pair<index_t, std::optional<quiet_round>>;  // sorts the oldest first
  struct round {
    std::optional<hashed_slice> own;
    std::map<node_id, state_hashes> others;
  };

  [[nodiscard]] bool is_pass_due() const { return next_ || changed_ > pass_began_; }
  void advance(const hashed_slice& own);
  bool compare(const hashed_slice& own, node_id other, const std::vector<resource_hash>& theirs);
  void note_agreement(const hashed_slice& own, node_id other);
  void forget_old_rounds();

  std::map<round_id, round> rounds_;
  std::map<node_id, difference> differences_;
  independence independence_;
  std::optional<slice_start> next_;  // none: no pass is in progress
  index_t changed_;
  index_t pass_began_;  // none: unknown, or the next pass is due anyway
  bool is_awaited_ = false;
  quiet_round next_quiet_;
};

}  // namespace atomix::actors
