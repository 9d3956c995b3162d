// SPDX-License-Identifier: Apache-2.0
/// \file What a machine is given for the numbers that histories do not tell: places in the log, and
/// sessions.
///
/// A machine hands such numbers out, as versions, tokens and epochs. A *stand-in* is a number that
/// no program uses by itself; the first result that shows it says what the cluster had there. From
/// then on both mean the same. Places grow in the order of the commands, and so must what is told.
#pragma once

#include "actors/history/value.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

class stand_ins {
 public:
  /// Above all places given before.
  [[nodiscard]] index_t next_place();
  [[nodiscard]] static session_id session(std::int64_t process);
  [[nodiscard]] static bool is_place(std::uint64_t number);
  [[nodiscard]] static bool is_session(std::uint64_t number);

  /// A result shows `told` where the machine has the stand-in `own`. False if that cannot be: it is
  /// another one's, or out of order. Each number is taken to be given once: a lock that went on
  /// twice at one entry, whose second token may equal the next entry's place, is not understood.
  [[nodiscard]] bool equate(std::uint64_t own, std::uint64_t told);
  [[nodiscard]] std::optional<std::uint64_t> place_told_as(std::uint64_t told) const;
  /// For people: as told, or "?", or the process whose session it is.
  [[nodiscard]] std::string name(std::uint64_t own) const;
  /// It ended: the process may open another one.
  void forget(session_id session) { sessions_.erase(session.value()); }

  /// Forgets what says nothing more, if `live` are the places that the machine still holds, sorted.
  void keep(const std::vector<std::uint64_t>& live);
  /// What is known, relative to the places that the machine holds: equal texts, equal knowledge.
  [[nodiscard]] std::string text(const std::vector<std::uint64_t>& live) const;

 private:
  using told_by_own = std::map<std::uint64_t, std::uint64_t>;

  std::uint64_t places_given_ = 0;
  told_by_own places_;
  told_by_own sessions_;
};

/// Whether a result says the same as the machine's own, and what it tells of places and sessions.
/// Maps may leave out keys, and texts that are decimal numbers may be told as such.
[[nodiscard]] bool shows(const value& told, const value& own, stand_ins& known);
/// For people: the machine's own result, with places and sessions by their names.
[[nodiscard]] value with_names(const value& own, const stand_ins& known);

}  // namespace atomix::checker
