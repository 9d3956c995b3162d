// SPDX-License-Identifier: Apache-2.0
/// \file Work that is spread over the members of a group.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// A change in the owners of one partition.
struct partition_move {
  std::size_t partition = 0;      ///< its number, from 0
  std::vector<std::string> from;  ///< members that gave it up, or are gone
  std::vector<std::string> to;    ///< members that take it over
};

/// Which members own which partition, by consistent hashing (each partition takes the members with
/// the highest hash of both names): if a member comes or goes, only its partitions move. Clients
/// that know the same members compute the same owners. A value, used by one thread.
class group_partitions {
 public:
  /// Each partition has `copies` owners, or all members if there are fewer.
  explicit group_partitions(std::size_t partitions, std::size_t copies = 1);

  /// Assigns the partitions to these members, whose order does not matter, and returns the moves.
  /// Cost: partitions times members.
  std::vector<partition_move> assign(const std::vector<std::string>& members);

  /// The number of partitions, which never changes.
  [[nodiscard]] std::size_t size() const { return owners_.size(); }
  /// Hashes `key` to a partition below `size()`. The members do not affect it.
  [[nodiscard]] std::size_t partition_of(std::string_view key) const;
  /// Returns the owners of a partition, the preferred one first. Empty if there are no members.
  [[nodiscard]] const std::vector<std::string>& owners(std::size_t partition) const {
    return owners_.at(partition);
  }
  /// The `owners` of the key's partition. The next `assign` may change them.
  [[nodiscard]] const std::vector<std::string>& owners_of(std::string_view key) const {
    return owners(partition_of(key));
  }

 private:
  std::size_t copies_;
  std::vector<std::vector<std::string>> owners_;
};

}  // namespace atomix
